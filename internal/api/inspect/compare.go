package inspect

import (
	"errors"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/doc/compare"
	"github.com/edigw/edigw/internal/format/codec"
	"github.com/edigw/edigw/internal/format/formats"
)

// Pair is the comparison of two corresponding interchanges.
type Pair struct {
	Before string          `json:"before,omitempty"` // message ID; empty if there is none
	After  string          `json:"after,omitempty"`
	Result *compare.Result `json:"result"`
}

// Compare compares the interchanges of a and b in order. If one payload has fewer, the missing ones count as
// unreadable.
func Compare(a, b *edi.Payload) ([]Pair, error) {
	as, err := readSides(a, nil)
	if err != nil {
		return nil, err
	}
	bs, err := readSides(b, as)
	if err != nil {
		return nil, err
	}
	var pairs []Pair
	factsA, factsB := &factReader{payload: a}, &factReader{payload: b}
	for i := range max(len(as), len(bs), 1) {
		x, y := compare.Unreadable("the first file has no interchange at this position"), compare.Unreadable("the second file has no interchange at this position")
		if i < len(as) {
			x = as[i]
		}
		if i < len(bs) {
			y = bs[i]
		}
		result, err := diff(factsA, factsB, x, y)
		if err != nil {
			return nil, err
		}
		pairs = append(pairs, Pair{sideKey(x), sideKey(y), result})
	}
	return pairs, nil
}

// readSides parses every interchange of p. Messages that are identical in others are not kept in memory.
func readSides(p *edi.Payload, others []*compare.Interchange) (sides []*compare.Interchange, err error) {
	text, err := gateway.Unwrap(p, formats.All(nil), codec.Reading{})
	if fault := edi.AsError(err); fault != nil {
		return []*compare.Interchange{compare.Unreadable(fault.Error())}, nil
	}
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, text.Close()) }()
	p = text.Payload
	err = text.Walk(func(f *codec.Format, ic *edi.Interchange, fault *edi.Error) error {
		if fault != nil {
			if fault.Severity >= edi.SeverityError {
				sides = append(sides, compare.Unreadable(fault.Error()))
			}
			return nil
		}
		b := compare.Builder{Envelope: ic, Payload: p}
		if i := len(sides); i < len(others) {
			b.Other = others[i].Envelope
		}
		if err := f.Scan(p, ic, codec.Reading{}, b.Visit); err != nil {
			return err
		}
		sides = append(sides, b.Interchange())
		return nil
	})
	return sides, err
}

func sideKey(s *compare.Interchange) string {
	if s.Envelope == nil || s.Envelope.ControlReference == "" && s.Envelope.Syntax != edi.SyntaxXML {
		return ""
	}
	return dedup.InterchangeKey(s.Envelope, dedup.Shape{ControlReference: "unique"})
}

// CompareFirst compares the first interchange of two payloads. A nil original means that it has been purged.
func CompareFirst(original, later []byte) *compare.Result {
	side := func(text []byte, others []*compare.Interchange) *compare.Interchange {
		sides, err := readSides(edi.Bytes(text), others)
		switch {
		case err != nil:
			return compare.Unreadable(err.Error())
		case len(sides) == 0:
			return compare.Unreadable("")
		}
		return sides[0]
	}
	if original == nil {
		b := side(later, nil)
		return compare.Diff(nil, b, NamesOf(syntaxOf(b)))
	}
	a := side(original, nil)
	b := side(later, []*compare.Interchange{a})
	result, err := diff(&factReader{payload: edi.Bytes(original)}, &factReader{payload: edi.Bytes(later)}, a, b)
	if err != nil {
		return compare.Diff(a, compare.Unreadable(err.Error()), compare.Names{})
	}
	return result
}
