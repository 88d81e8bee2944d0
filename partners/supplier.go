package partners

import (
	"iter"
	"slices"
	"strings"
)

// NamedSupplier is the supplier that an invoice names.
type NamedSupplier interface {
	HasName(name string) bool
	HasIdentifier(id string) bool
}

// Impersonates reports whether the supplier of an invoice from p is another partner of p's organisation, for which p does not
// speak. Such an invoice is no evidence of the supplier's payment details. Two partners with the same name are two
// connections of one company.
//
// It examines every partner, so call it only for payment details that are new.
func (p *Partner) Impersonates(supplier NamedSupplier, all iter.Seq[*Partner]) bool {
	var namesOwn, namesOther bool
	for other := range all {
		identified := slices.ContainsFunc(other.Identifiers, func(id Identifier) bool { return supplier.HasIdentifier(id.ID) })
		switch {
		case other.Organisation != p.Organisation:
		case !identified && !supplier.HasName(other.Name):
		case p.represents(other):
			namesOwn = true
		case identified:
			return true
		default:
			namesOther = true
		}
	}
	return namesOther && !namesOwn
}

func (p *Partner) represents(other *Partner) bool {
	return other.ID == p.ID || slices.Contains(p.SpeaksFor, other.ID) || p.Name != "" && strings.EqualFold(p.Name, other.Name)
}
