package scan

import (
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"github.com/edigw/edigw/internal/doc/ledger"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/books"
	"github.com/edigw/edigw/internal/payables/suppliers"
)

// supplier is one way in which the input names a supplier.
type supplier struct {
	aliases suppliers.Resolved
	partner string // shared by all that have an alias in common, directly or through others
}

func (s *supplier) is(o *supplier) bool {
	return s == o || s.partner == o.partner && (s.aliases.Is(o.aliases.Own) || o.aliases.Is(s.aliases.Own))
}

// contradicts reports whether two suppliers that share no identifier have one of the same kind, judging by its length.
func (s *supplier) contradicts(o *supplier) bool {
	return slices.ContainsFunc(s.aliases.Identifiers(), func(own string) bool {
		return slices.ContainsFunc(o.aliases.Identifiers(), func(other string) bool { return len(own) == len(other) })
	})
}

// register holds the suppliers of a scan. The zero value is empty.
type register struct {
	mu        sync.Mutex
	byAliases map[string]*supplier
}

func (r *register) ofDocument(d *model.Document, sender string) *supplier {
	q := suppliers.Query{Party: suppliers.PartyOf(d), From: suppliers.Sender{Partner: sender, Identifiers: []string{sender}}}
	q.Party.Name = usualWidth(q.Party.Name)
	resolved := q.With(suppliers.Match{})
	if sender == "" { // documents without an envelope have no sender in common
		resolved.All = resolved.Own
	}
	return r.add(resolved.Own, resolved.All)
}

func (r *register) ofVendor(v ledger.Vendor) *supplier {
	v.Name = usualWidth(v.Name)
	aliases := books.AliasesOf(v)
	return r.add(aliases, aliases)
}

// usualWidth replaces the full-width letters and half-width kana of East Asian input methods.
func usualWidth(name string) string {
	if utf8.RuneCountInString(name) == len(name) {
		return name
	}
	return norm.NFKC.String(name)
}

func (r *register) add(own, all []string) *supplier {
	key := strings.Join(slices.Concat(own, all), "\x00")
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.byAliases == nil {
		r.byAliases = map[string]*supplier{}
	}
	if r.byAliases[key] == nil {
		r.byAliases[key] = &supplier{aliases: suppliers.Resolved{Own: own, All: all}}
	}
	return r.byAliases[key]
}

// assignPartners takes the place of a gateway's configuration. A partner may have several suppliers, as a hub does, so the
// comparisons still check the suppliers of each pair.
func (r *register) assignPartners() {
	keys := slices.Sorted(maps.Keys(r.byAliases))
	owners := map[string]int{}
	for i, key := range keys {
		for _, alias := range r.byAliases[key].aliases.Own {
			owners[alias] = i
		}
	}
	partners := newPartition(len(keys))
	for i, key := range keys {
		for _, alias := range r.byAliases[key].aliases.All {
			if owner, found := owners[alias]; found {
				partners.join(i, owner)
			}
		}
	}
	for i, key := range keys {
		r.byAliases[key].partner = strconv.Itoa(partners.find(i))
	}
}
