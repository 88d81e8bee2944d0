package inspect

import (
	"errors"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/doc/compare"
	"github.com/edigw/edigw/internal/doc/docnumber"
	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/codec"
	"github.com/edigw/edigw/internal/format/formats"
	"github.com/edigw/edigw/internal/format/readers"
)

// formatOf returns the format of a side, or "" if it has no readable message.
func formatOf(s *compare.Interchange) model.Format {
	if s.Fault != "" || len(s.Messages) == 0 {
		return ""
	}
	t := s.Messages[0].Type
	return model.FormatOf(t.Type + " " + t.Version + "." + t.Release)
}

// mapped is an invoice or despatch advice of an interchange.
type mapped struct {
	*identity.Facts
	reference string
}

// factReader maps the documents of a payload on first use.
type factReader struct {
	payload  *edi.Payload
	byOffset map[int64][]mapped // by the offset of their interchange
}

func (r *factReader) documents(ic *edi.Interchange) (list []mapped, err error) {
	if r.byOffset != nil {
		return r.byOffset[ic.Offset], nil
	}
	r.byOffset = map[int64][]mapped{}
	p, all, handlers := r.payload, formats.All(nil), readers.Handlers()
	text, err := gateway.Unwrap(p, all, codec.Reading{})
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, text.Close()) }()
	p = text.Payload
	err = text.Walk(func(f *codec.Format, ic *edi.Interchange, fault *edi.Error) error {
		if fault != nil {
			return nil
		}
		return f.Scan(p, ic, codec.Reading{}, func(i int, b *edi.Body) error {
			for _, h := range handlers {
				if t := ic.Messages[i].Type; t == nil || t.Type != h.Type {
					continue
				}
				if d, _ := h.Map(ic, i, b, nil); d != nil {
					r.byOffset[ic.Offset] = append(r.byOffset[ic.Offset], mapped{identity.Of(d), ic.MessageReference(i)})
				}
			}
			return nil
		})
	})
	return r.byOffset[ic.Offset], err
}

// diff compares side x of payload a with side y of payload b: by business facts if they are in different formats and
// have a document number in common, and otherwise by segments.
func diff(a, b *factReader, x, y *compare.Interchange) (*compare.Result, error) {
	if from, to := formatOf(x), formatOf(y); from != to && from != "" && to != "" {
		before, errBefore := a.documents(x.Envelope)
		after, errAfter := b.documents(y.Envelope)
		if err := errors.Join(errBefore, errAfter); err != nil {
			return nil, err
		}
		if pairs := pairDocuments(before, after); len(pairs) < len(before)+len(after) {
			r := identity.Comparison(from, to, pairs)
			if len(before)+len(after) < len(x.Messages)+len(y.Messages) {
				r.Partial = "messages other than valid documents of a mapped type were not compared"
				r.Headline += " (" + r.Partial + ")"
			}
			return r, nil
		}
	}
	return compare.Diff(x, y, NamesOf(syntaxOf(x, y))), nil
}

func pairingKey(d mapped) [2]string { return [2]string{d.Class, docnumber.IndexForms(d.Number)[0]} }

// pairDocuments pairs documents by class and normalised number.
func pairDocuments(before, after []mapped) (pairs []identity.Pair) {
	free, taken := map[[2]string][]int{}, make([]bool, len(before))
	for i, d := range before {
		key := pairingKey(d)
		free[key] = append(free[key], i)
	}
	for _, d := range after {
		p, key := identity.Pair{After: d.Facts, Reference: d.reference}, pairingKey(d)
		if list := free[key]; len(list) > 0 {
			p.Before, taken[list[0]], free[key] = before[list[0]].Facts, true, list[1:]
		}
		pairs = append(pairs, p)
	}
	for i, d := range before {
		if !taken[i] {
			pairs = append(pairs, identity.Pair{Before: d.Facts, Reference: d.reference})
		}
	}
	return pairs
}
