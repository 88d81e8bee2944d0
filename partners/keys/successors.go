package keys

import (
	"slices"
	"strings"
	"time"

	"github.com/edigw/edigw/partners"
)

// Successors returns copies of the keys in list that can replace k, including k itself. Each copy has only those purposes of k
// for which every active partner that can use k can also use that key.
func Successors(list []*Key, k *Key, all []*partners.Partner) (successors []*Key) {
	for _, o := range list {
		if o.Organisation != k.Organisation {
			continue
		}
		narrowed := *o
		narrowed.Purposes = slices.DeleteFunc(slices.Clone(o.Purposes), func(purpose string) bool {
			return !slices.Contains(k.Purposes, purpose) || slices.ContainsFunc(all, func(p *partners.Partner) bool {
				return p.CanDeliver() && p.Organisation == k.Organisation && k.suits(p, purpose) && !o.suits(p, purpose)
			})
		})
		if len(narrowed.Purposes) > 0 {
			successors = append(successors, &narrowed)
		}
	}
	return successors
}

// suits reports whether a partner's settings allow the key's algorithm for a purpose. Only AS4 agrees on algorithms.
func (k *Key) suits(p *partners.Partner, purpose string) bool {
	switch {
	case p.AS4 == nil:
		return true
	case purpose == AS4Sign:
		return k.SupportsAny(p.AS4.Signatures)
	case purpose == AS4Decrypt:
		return strings.HasPrefix(k.Algorithm, "rsa") != usesCurves(p.AS4)
	}
	return true
}

// usesCurves reports whether an AS4 profile has elliptic curve keys instead of RSA keys.
func usesCurves(a *partners.AS4) bool { return a.Profile == "edelivery-2.0" }

// EndsFor is like Ends, but only a key's Successors extend its time. A purpose can therefore have one end for each kind of key.
func EndsFor(list []*Key, all []*partners.Partner, now time.Time) (ends []End) {
	for _, k := range list {
		for _, e := range Ends(Successors(list, k, all), now) {
			if !slices.ContainsFunc(ends, func(x End) bool {
				return x.Organisation == e.Organisation && x.Purpose == e.Purpose && x.Label == e.Label && x.At.Equal(e.At)
			}) {
				ends = append(ends, e)
			}
		}
	}
	slices.SortStableFunc(ends, compareEnds)
	return ends
}
