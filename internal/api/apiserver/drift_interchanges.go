package apiserver

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/doc/compare"
)

func byteRangeOf(ic *edi.Interchange) *api.ByteRange {
	if ic == nil {
		return nil
	}
	return &api.ByteRange{Offset: ic.Offset, Length: ic.Length}
}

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
func (c *call) compareInterchanges(partner string, before, text []byte, out *api.DriftDetail) {
	original, errBefore := c.api.Gateway.Interchanges(partner, before)
	later, errLater := c.api.Gateway.Interchanges(partner, text)
	all := pairInterchanges(original, later)
	same := func(p interchangePair) bool {
		return p.original != nil && p.later != nil && slices.Equal(byteRangeOf(p.original).Of(before), byteRangeOf(p.later).Of(text))
	}
	differing := slices.DeleteFunc(slices.Clone(all), same)
	in := &api.DriftInterchanges{Differing: len(differing), Same: len(all) - len(differing)}
	out.Interchanges, out.Note = in, locale.Say("compared.same")
	var shown interchangePair
	if n := max(1, c.whole("interchange")); n <= int64(len(differing)) {
		shown = differing[n-1]
		in.Compared, in.Original, in.Later = int(n), byteRangeOf(shown.original), byteRangeOf(shown.later)
		name := cmp.Or(compare.Clean(fmt.Sprintf("%.80s", cmp.Or(shown.later, shown.original).ControlReference)), locale.Say("compared.no_reference"))
		switch {
		case before == nil:
			out.Note = locale.Say("compared.interchange.gone", name)
		case shown.original == nil:
			out.Note = locale.Say("compared.interchange.new", name)
		case shown.later == nil:
			out.Note = locale.Say("compared.interchange.original", name)
		default:
			out.Note = locale.Say("compared.interchange.here", name)
			out.Comparison = c.api.Compare(in.Original.Of(before), in.Later.Of(text))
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
		names = append(names, locale.Say("compared.unread"))
	}
	if out.Incomplete = len(names) > 0 || len(differing) > 1; len(names) > 0 {
		out.Note = locale.Say("compared.also", out.Note, uncompared(names))
	}
}

// checkInterchange refuses a number that names none.
func (c *call) checkInterchange(out *api.DriftDetail) error {
	if n := c.whole("interchange"); n > 1 && (out.Interchanges == nil || out.Interchanges.Compared == 0) {
		return &api.Problem{Status: http.StatusNotFound, Type: "not-found", Detail: locale.Say("compared.no_interchange", n)}
	}
	return nil
}
