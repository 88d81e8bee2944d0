package payment

import (
	"context"
	"slices"
	"strings"
	"unicode"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/suppliers"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/partners"
)

// Numbers that were imported from a previous gateway are only digests. On receipt, an invoice's number is sought among
// those of its own partner, and those of other partners that name its issuer. This file also covers the identifiers in
// the supplier register, other partners' numbers without an issuer, and a number without its prefix.

// importProbe is a key under which an invoice's number may have been imported.
type importProbe struct {
	invoice  *documents.Stored
	number   string
	key      [32]byte
	noIssuer bool // the number belongs to the partner for which it was imported
}

// probesFor returns the keys of a number for an issuer, which may also be empty or identity.AnyIssuer.
func probesFor(d *documents.Stored, number, issuer string) (probes []importProbe) {
	f := model.Former{Class: d.Class, TypeCode: d.TypeCode, Number: number, IssueDate: d.IssueDate}
	keys := identity.ResemblanceKeys(f.Class, f.TypeCode, number, f.IssueDate, false, issuer)
	switch f.Issuer.Value = issuer; issuer { // earlier releases stored only these
	case identity.AnyIssuer:
		keys = append(keys, f.MarkerKey())
	case "":
		keys = append(keys, f.GuardKey())
	default:
		keys = append(keys, f.SpellingKey())
	}
	for _, key := range keys {
		probes = append(probes, importProbe{d, number, key, issuer == ""})
	}
	return probes
}

// findImported sets a.imported. It tries the supplier's identifiers only for a number that was imported at all.
func (a *assessment) findImported(ctx context.Context) error {
	var markers, probes []importProbe
	for _, d := range a.invoices {
		markers = append(markers, probesFor(d, d.Number, identity.AnyIssuer)...)
		if short := strings.TrimLeftFunc(d.Number, func(r rune) bool { return !unicode.IsDigit(r) }); short != d.Number && short != "" {
			markers = append(markers, probesFor(d, short, identity.AnyIssuer)...)
		}
	}
	markers, err := a.keepImported(ctx, markers)
	if err != nil {
		return err
	}
	for _, m := range markers {
		supplier := a.register[m.invoice.ID]
		issuers := slices.Concat([]string{""}, supplier.Party.Identifiers, supplier.Party.VendorNumbers)
		if entry := supplier.Entry(); entry != nil {
			issuers = slices.Concat(issuers, []string{entry.VendorNumber}, entry.Lineage.Former, entry.Identifiers)
		}
		for _, issuer := range issuers {
			probes = append(probes, probesFor(m.invoice, m.number, issuer)...)
		}
	}
	probes, err = a.keepImported(ctx, probes)
	a.imported = map[uuid.UUID]string{}
	for _, p := range probes {
		a.imported[p.invoice.ID] = p.number
	}
	return err
}

// keepImported returns the probes whose keys were imported for a partner that counts.
func (a *assessment) keepImported(ctx context.Context, probes []importProbe) ([]importProbe, error) {
	keys := make([][32]byte, len(probes))
	for i, p := range probes {
		keys[i] = p.key
	}
	found, err := dedup.ImportedFor(ctx, a.tx, keys)
	return slices.DeleteFunc(probes, func(p importProbe) bool {
		return !slices.ContainsFunc(found[p.key], func(id string) bool {
			switch supplier, partner := a.register[p.invoice.ID], a.partners[id]; {
			case partner == nil || partner.Organisation != supplier.Organisation:
				return false
			case id == p.invoice.Partner:
				return p.number != p.invoice.Number // otherwise it was held, and an operator has posted it
			default:
				return !p.noIssuer || isSupplier(partner, &supplier)
			}
		})
	}), err
}

// isSupplier reports whether the supplier has an address of the partner, or is registered for it.
func isSupplier(p *partners.Partner, supplier *suppliers.Resolved) bool {
	var addresses identity.Claim
	for _, id := range p.Identifiers {
		addresses.Identifiers = append(addresses.Identifiers, id.ID)
	}
	return supplier.Is(suppliers.Aliases(p.ID, addresses)) || supplier.Is(suppliers.Aliases(p.ID, identity.Claim{}))
}
