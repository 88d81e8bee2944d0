package submit

import (
	"bytes"
	"fmt"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/outbound"
)

// maxPartSize is the size of the largest submission that shares an interchange with others, in bytes.
const maxPartSize = 256 << 10

// part returns the validated submission in as a part of a larger interchange, or nil if it is sent by itself. Only
// messages of one type in an envelope that the gateway wrote are collected. A despatch advice never is, because it has
// to arrive before the goods.
func (j *job) part(in *outbound.Prepared, payload *edi.Payload, ic *edi.Interchange) (*outbound.Part, error) {
	if j.bare == nil || in.DocumentCount >= j.partner.Send.BatchDocuments || in.Class == model.ClassDespatch ||
		payload.Size() > maxPartSize || len(in.Slots) == 0 || len(ic.Groups) > 1 || ic.Offset != 0 {
		return nil, nil
	}
	text, err := payload.Slice(0, payload.Size())
	if err != nil {
		return nil, fmt.Errorf("read the submission: %w", err)
	}
	text = bytes.Clone(text)
	inHeader, format := 1, "%d" // UNH 0062; ST02 has at least four digits
	if ic.Syntax == syntaxX12 {
		inHeader, format = 2, "%04d"
	}
	type span struct{ from, to int64 }
	var references []span // of each message's header and trailer
	for _, m := range ic.Messages {
		if m.Type.Type != in.Type {
			return nil, nil
		}
		segments := edi.NewBody(text[m.Offset:m.Offset+m.Length], m.Offset, 1, ic.Delimiters, nil).Segments
		for i, s := range []*edi.Segment{&segments[0], &segments[len(segments)-1]} {
			element := []int{inHeader, 2}[i]
			value, at := s.RawElement(element), s.Location(element, 0).Offset
			if len(value) == 0 || !bytes.HasPrefix(text[at:], value) || !sameNumber(s.Get(element, 1), m.Reference) {
				return nil, nil // a line break hides the reference
			}
			references = append(references, span{at, at + int64(len(value))})
		}
	}
	first, last := ic.Messages[0], ic.Messages[len(ic.Messages)-1]
	start, end := first.Offset, int64(len(text)-len(bytes.TrimLeft(text[last.Offset+last.Length:], " \t\r\n")))
	return &outbound.Part{
		// The partner's revision stands for the settings that shape the envelope.
		Envelope: fmt.Sprintf("%d %s %v %q %v %q %v %v %v %v", j.partner.Revision, ic.Syntax, ic.Delimiters, j.bare.lineEnd,
			*first.Type, j.bare.version, in.Sender, in.Recipient, in.Test, in.ExpectsAcknowledgement),
		Header: text[:start], Original: text[start:end], Trailer: text[end:],
		Messages: func(earlier int) (out []byte) {
			from := start
			for i, r := range references {
				out, from = fmt.Appendf(append(out, text[from:r.from]...), format, earlier+i/2+1), r.to
			}
			return append(out, text[from:end]...)
		},
	}, nil
}
