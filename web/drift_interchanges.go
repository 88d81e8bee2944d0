package web

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"

	"github.com/edigw/edigw/compare"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
)

// driftInterchanges says which interchanges of two payloads are compared, where there are several.
type driftInterchanges struct {
	Differing int        `json:"differing"`
	Same      int        `json:"same"`
	Compared  int        `json:"compared"` // of those that differ, from 1; 0 if none does
	Original  *byteRange `json:"original,omitempty"`
	Later     *byteRange `json:"later,omitempty"`
}

type byteRange struct {
	Offset int64 `json:"offset"`
	Length int64 `json:"length"`
}

func byteRangeOf(ic *edi.Interchange) *byteRange {
	if ic == nil {
		return nil
	}
	return &byteRange{ic.Offset, ic.Length}
}

func (r *byteRange) of(text []byte) []byte { return text[r.Offset : r.Offset+r.Length] }

// interchangePair is an interchange of each payload; one may be nil.
type interchangePair struct{ original, later *edi.Interchange }

// pairInterchanges pairs by bytes, then by sender and control reference, then in their order.
// The pairs are in the order of later, and what only the original has comes last.
func pairInterchanges(original, later []*edi.Interchange) []interchangePair {
	pairs, taken := make([]interchangePair, len(later)), map[*edi.Interchange]bool{}
	for _, by := range []func(*edi.Interchange) any{
		func(ic *edi.Interchange) any { return ic.PayloadSHA256 },
		func(ic *edi.Interchange) any { return [2]any{ic.Sender, ic.ControlReference} },
		func(*edi.Interchange) any { return nil },
	} {
		free := map[any][]*edi.Interchange{}
		for _, ic := range original {
			if !taken[ic] {
				free[by(ic)] = append(free[by(ic)], ic)
			}
		}
		for i, ic := range later {
			pairs[i].later = ic
			if alike := free[by(ic)]; pairs[i].original == nil && len(alike) > 0 {
				pairs[i].original, taken[alike[0]], free[by(ic)] = alike[0], true, alike[1:]
			}
		}
	}
	for _, ic := range original {
		if !taken[ic] {
			pairs = append(pairs, interchangePair{original: ic})
		}
	}
	return pairs
}

// compareInterchanges compares one of the interchanges that differ, and names the documents
// of all. before is nil where the original is not kept.
func (c *call) compareInterchanges(partner string, before, text []byte, out *driftDetail) {
	original, errBefore := c.api.Gateway.Interchanges(partner, before)
	later, errLater := c.api.Gateway.Interchanges(partner, text)
	all := pairInterchanges(original, later)
	same := func(p interchangePair) bool {
		return p.original != nil && p.later != nil && slices.Equal(byteRangeOf(p.original).of(before), byteRangeOf(p.later).of(text))
	}
	differing := slices.DeleteFunc(slices.Clone(all), same)
	in := &driftInterchanges{Differing: len(differing), Same: len(all) - len(differing)}
	out.Interchanges, out.Note = in, say("compared.same")
	var shown interchangePair
	if n := max(1, c.whole("interchange")); n <= int64(len(differing)) {
		shown = differing[n-1]
		in.Compared, in.Original, in.Later = int(n), byteRangeOf(shown.original), byteRangeOf(shown.later)
		name := cmp.Or(compare.Clean(fmt.Sprintf("%.80s", cmp.Or(shown.later, shown.original).ControlReference)), say("compared.no_reference"))
		switch {
		case before == nil:
			out.Note = say("compared.interchange.gone", name)
		case shown.original == nil:
			out.Note = say("compared.interchange.new", name)
		case shown.later == nil:
			out.Note = say("compared.interchange.original", name)
		default:
			out.Note = say("compared.interchange.here", name)
			out.Comparison = c.api.Compare(in.Original.of(before), in.Later.of(text))
		}
	}
	changed := map[*edi.Interchange]bool{}
	for _, p := range differing {
		changed[p.later] = true
	}
	var names, unchanged []string // the list is cut: what has changed comes first
	unread := c.api.Gateway.Carries(partner, text, func(m gateway.Carried) {
		switch {
		case m.Interchange < len(later) && !changed[later[m.Interchange]]:
			unchanged = append(unchanged, carriedName(m))
		case m.Interchange >= len(later) || later[m.Interchange] != shown.later:
			names = append(names, carriedName(m))
		}
	})
	names = append(names, unchanged...)
	if cmp.Or(errBefore, errLater, unread) != nil {
		names = append(names, say("compared.unread"))
	}
	if out.Incomplete = len(names) > 0 || len(differing) > 1; len(names) > 0 {
		out.Note = say("compared.also", out.Note, uncompared(names))
	}
}

// checkInterchange refuses a number that names none.
func (c *call) checkInterchange(out *driftDetail) error {
	if n := c.whole("interchange"); n > 1 && (out.Interchanges == nil || out.Interchanges.Compared == 0) {
		return &problem{Status: http.StatusNotFound, Type: "not-found", Detail: say("compared.no_interchange", n)}
	}
	return nil
}
