package gateway

import (
	"context"
	"encoding/json"
	"slices"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/store/journal"
)

// PartEndsExhibit is the name of the exhibit that records how the payload of a multipart message is divided. The parts are
// stored back to back, and most have no trailer that would show where they end.
const PartEndsExhibit = "part-ends.json"

// partLayout is the content of PartEndsExhibit. It is zero for a payload that was received in one part.
type partLayout struct {
	Ends        []int64  `json:"ends"`                   // Delivery.Parts
	Names       []string `json:"names,omitempty"`        // Delivery.PartNames
	DecodedEnds []int64  `json:"decoded_ends,omitempty"` // of the received bytes, and of each file that was unwrapped behind them
}

func (l *partLayout) isMultipart() bool { return len(l.Ends) > 0 }

// fileAt returns the range of the part or unwrapped file that contains an offset, in a payload of the given size.
func (l *partLayout) fileAt(offset, size int64) (from, to int64) {
	to = size
	for _, end := range slices.Concat(l.Ends, l.DecodedEnds) {
		if end <= offset {
			from = max(from, end)
		} else {
			to = min(to, end)
		}
	}
	return from, to
}

// keepLayout sets in.layout and adds it to the evidence. received is the delivery before it was unwrapped.
func (in *deliveryState) keepLayout(received *Delivery) error {
	if len(received.Parts) == 0 {
		return nil
	}
	in.layout = partLayout{Ends: received.Parts, Names: received.PartNames}
	if in.isDecoded() {
		in.layout.DecodedEnds = append([]int64{in.textStart}, in.Parts...)
	}
	if slices.ContainsFunc(in.Evidence, func(x journal.Exhibit) bool { return x.Name == PartEndsExhibit }) { // it is received again
		return nil
	}
	text, err := json.Marshal(in.layout)
	in.Evidence = append(slices.Clip(in.Evidence), journal.Exhibit{Name: PartEndsExhibit, MediaType: "application/json", Body: edi.Bytes(text)})
	return err
}

// ownRange returns the bytes that are stored for the owner of p if a hub delivered it: the file that has no other
// interchange, or else the interchange alone.
func (in *deliveryState) ownRange(p *part) (offset, length int64) {
	from, to := in.layout.fileAt(p.ic.Offset, in.Payload.Size())
	isContainer := in.isDecoded() && !in.layout.isMultipart()
	sharesFile := func(other *part) bool { return other != p && from <= other.ic.Offset && other.ic.Offset < to }
	if isContainer || slices.ContainsFunc(in.parts, sharesFile) {
		return p.ic.Offset, p.ic.Length
	}
	return from, to - from
}

// as4SecondPart is the exhibit by which a multipart AS4 message can be recognised if an earlier release stored it.
const as4SecondPart = "part-2"

// storedLayout returns the layout of the payload of v. unknown is true if it has several parts, but an earlier release
// stored it without their ends.
func (g *Gateway) storedLayout(ctx context.Context, partner string, v *dedup.Variant) (l partLayout, unknown bool, err error) {
	exhibits, err := journal.ReadEvidence(ctx, g.Pool, partner, v.Payload.ID, v.Payload.Month)
	for _, x := range exhibits {
		if x.Name == PartEndsExhibit {
			err = json.NewDecoder(x).Decode(&l)
		}
		unknown = unknown || x.Name == as4SecondPart
	}
	return l, unknown && !l.isMultipart(), wrap("read the parts of a stored payload", err)
}

// StoredFile returns the range of the stored payload in which the interchange v arrived. That is its part of a multipart
// message, and otherwise the whole payload, whose size the caller supplies.
func (g *Gateway) StoredFile(ctx context.Context, partner string, v *dedup.Variant, size int64) (offset, length int64, err error) {
	l, unknown, err := g.storedLayout(ctx, partner, v)
	if unknown || err != nil {
		return v.Offset, v.Length, err
	}
	from, to := l.fileAt(v.Offset, size)
	return from, to - from, nil
}
