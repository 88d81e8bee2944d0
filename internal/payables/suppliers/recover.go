package suppliers

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// Delta is the part of a register that has changed after some revision. The receipt log stores it.
type Delta struct {
	Revision int64      `json:"revision"`
	Changed  []Supplier `json:"changed,omitempty"`
	Kept     []string   `json:"kept"` // the keys of all entries; nil if none was removed
}

// DeltaSince reads the changes after a revision. removed says whether they include a removal.
func (s Store) DeltaSince(ctx context.Context, organisation string, revision int64, removed bool) (*Delta, error) {
	d := &Delta{}
	err := pgrows.Each(ctx, s.Pool, []any{&d.Revision, &d.Kept}, func() {}, `
		select revision, case when $2 then array(select vendor_key from supplier where organisation_id = $1) end
		from supplier_register where organisation_id = $1`, organisation, removed)
	if err == nil {
		d.Changed, err = pgrows.All(ctx, s.Pool, scan, `
			select `+supplierColumns+` from supplier where organisation_id = $1 and revision > $2`, organisation, revision)
	}
	if err != nil {
		return nil, fmt.Errorf("read the changes of the supplier register: %w", err)
	}
	return d, nil
}

// Restrictions returns the load that repeats lost changes on the stored entries, except that it adds no supplier or
// account and lifts no block. An empty register restricts nothing, so it is filled, and never emptied.
func Restrictions(organisation string, stored []Supplier, lost []*Delta) Load {
	latest := map[string]Supplier{}
	for _, s := range stored {
		latest[VendorKey(s.VendorNumber)] = s
	}
	for _, d := range lost {
		if d.Kept != nil {
			kept := slices.Sorted(slices.Values(d.Kept))
			maps.DeleteFunc(latest, func(key string, _ Supplier) bool {
				_, found := slices.BinarySearch(kept, key)
				return !found
			})
		}
		for _, s := range d.Changed {
			latest[VendorKey(s.VendorNumber)] = s
		}
	}
	l := Load{Organisation: organisation}
	if len(stored) == 0 {
		l.Suppliers = slices.Collect(maps.Values(latest))
		return l
	}
	byLasting := map[string]Supplier{}
	for _, s := range latest {
		byLasting[VendorKey(s.LastingNumber())] = s
	}
	for _, before := range stored {
		s, kept := byLasting[VendorKey(before.LastingNumber())]
		if !kept {
			l.Remove = append(l.Remove, before.VendorNumber)
			continue
		}
		if s.Lineage.Record != "" { // the next load from the ERP changes the number again, together with the mappings
			s.VendorNumber, s.Lineage = before.VendorNumber, before.Lineage
		}
		s.Blocked = s.Blocked || before.Blocked
		// A factor's account excludes the supplier's own.
		s.Accounts = slices.DeleteFunc(slices.Clone(s.Accounts), func(account string) bool {
			return !slices.Contains(before.Accounts, account) &&
				!slices.ContainsFunc(s.Terms, func(t AccountTerms) bool { return t.Account == account && t.Factor != "" })
		})
		s.Terms = s.TermsFor(s.Accounts)
		l.Suppliers = append(l.Suppliers, s)
	}
	if len(l.Suppliers) == 0 {
		l.Remove = nil
		for _, s := range stored {
			s.Blocked = true
			l.Suppliers = append(l.Suppliers, s)
		}
	}
	return l
}
