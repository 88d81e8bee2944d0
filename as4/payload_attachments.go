package as4

import (
	"io"
	"slices"

	"github.com/edigw/edigw/as4/wssec"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/format/unwrap"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/partners"
)

// part returns the range of part i in the payload.
func (c *content) part(i int) unwrap.MessagePart {
	p := unwrap.MessagePart{Payload: c.payload, To: c.payload.Size()}
	if i > 0 {
		p.From = c.ends[i-1]
	}
	if i < len(c.ends) {
		p.To = c.ends[i]
	}
	return p
}

// withoutAttachments returns c with only the parts that may hold documents in its payload, or nil if those are all parts.
// The others remain in the evidence. c owns the buffers of the result.
func (h *Handler) withoutAttachments(p *partners.Partner, c *content, received []*attachment, parts []wssec.Part) (*content, error) {
	ranges := make([]unwrap.MessagePart, len(parts))
	for i := range ranges {
		ranges[i] = c.part(i)
		ranges[i].Name = c.names[i]
	}
	attached, err := unwrap.FindAttachments(ranges, h.Leads)
	if attached == nil {
		return nil, err
	}
	limits := h.Limits.withDefaults()
	spool := func(r io.Reader, size int64) (*edi.Payload, error) {
		taken, err := h.Spool.TakeUnhashed(p, r, size, limits.MaxBody, append(spooledOf(received), c.owned...)...)
		if err != nil {
			return nil, limits.spoolFault(err)
		}
		c.owned = append(c.owned, taken)
		return taken.Payload, nil
	}
	documents := &content{evidence: slices.Clone(c.evidence)}
	if documents.unread, err = unwrap.UnreadAttachments(ranges, attached); err != nil {
		return nil, err
	}
	exhibits := documents.evidence[len(documents.evidence)-len(parts):]
	var readers []io.Reader
	var end int64
	for i, r := range ranges {
		x, size := &exhibits[i], r.To-r.From
		switch {
		case x.Stretches == nil: // a compressed part has its own copy
		case !attached[i]:
			x.Stretches = []journal.Stretch{{Offset: end, Length: size}}
		case !parts[i].Encrypted && !parts[i].Canonical:
			x.Body, x.Stretches = received[i].spooled.Payload, nil
		default:
			x.Stretches = nil
			if x.Body, err = spool(c.payload.Reader(r.From, size), size); err != nil {
				return nil, err
			}
		}
		if attached[i] {
			continue
		}
		end += size
		readers = append(readers, c.payload.Reader(r.From, size))
		documents.ends = append(documents.ends, end) // also the last, so that the gateway records that a single part is whole
		documents.names = append(documents.names, c.names[i])
		documents.charsets = append(documents.charsets, c.charsets[i])
	}
	documents.payload, err = spool(io.MultiReader(readers...), end)
	return documents, err
}
