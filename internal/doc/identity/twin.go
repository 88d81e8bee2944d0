package identity

import (
	"slices"
	"strings"

	"github.com/edigw/edigw/documents"
)

// markRoles are the roles of the references that tell apart invoices with the same fingerprint. They are not part of the
// fingerprint, so that an invoice that omits one is still a twin of an invoice that states it.
var markRoles = [...]string{"bill_of_lading", "contract", "invoiced_object", "order_release", "transport"}

// marksOf returns the normalised numbers of each of markRoles, sorted and separated by spaces.
func marksOf(d *documents.Document) (marks [len(markRoles)]string) {
	var numbers [len(markRoles)][]string
	add := func(role, number string) {
		if i := slices.Index(markRoles[:], role); i >= 0 && len(number) <= maxNumber && strings.ContainsAny(number, "123456789") {
			numbers[i] = append(numbers[i], reference(number))
		}
	}
	for _, r := range d.Detail.References {
		add(r.Role, r.Number)
	}
	for _, t := range d.Detail.Transport { // CAD08 is a bill of lading or a carrier's reference
		add("transport", t.Reference)
	}
	for i := range marks {
		marks[i] = strings.Join(set(numbers[i]), " ")
	}
	return marks
}

// Distinct reports whether there is evidence that two invoices with the same fingerprint bill different things: both
// state a bill of lading, contract, invoiced object, release or transport and share none, or their buyers differ.
func Distinct(a, b *Facts) bool {
	for i := range a.marks {
		if compareText(a.marks[i], b.marks[i]) == differ && !overlap(strings.Fields(a.marks[i]), strings.Fields(b.marks[i])) {
			return true
		}
	}
	x, y := &a.buyer, &b.buyer
	return compareVAT(x.vat, y.vat) == differ || x.scheme == y.scheme && compareText(x.id, y.id) == differ ||
		compareNames(x.name, y.name) == differ && len(x.ids) > 0 && len(y.ids) > 0 && !overlap(x.ids, y.ids) &&
			compareVAT(x.vat, y.vat) != agree
}
