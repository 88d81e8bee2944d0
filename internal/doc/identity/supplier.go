package identity

import "github.com/edigw/edigw/internal/doc/model"

// SameSupplier reports whether two documents of one partner have the same issuer. known is false if they state nothing
// that can be compared.
func SameSupplier(a, b *Facts) (same, known bool) {
	r := relate(&a.supplier, &b.supplier, true).relation
	return r >= likelySame, r != unknownParty
}

// IssuedBy is like SameSupplier, but compares the issuer with a name and an identifier. Either may be empty.
func (f *Facts) IssuedBy(name, id string) (same, known bool) {
	var other Facts
	other.supplier.add(&model.Party{Name: name, ID: model.Identifier{Value: id}})
	if len(other.supplier.id) == len(f.supplier.id) { // interchanges and documents name the same scheme differently
		other.supplier.scheme = f.supplier.scheme
	}
	return SameSupplier(f, &other)
}

// NamesSupplier reports whether the document identifies the party that numbers it.
func (f *Facts) NamesSupplier() bool { return !f.supplier.empty() }

// Accounts returns the bank accounts that the document asks to be paid into, as letters and digits.
func (f *Facts) Accounts() []string { return f.accounts }

// Payee returns the name or identifier of a payee that the document names, or "".
func (f *Facts) Payee() string { return f.payee.label }
