package identity

import (
	"slices"
	"strings"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/model"
)

// Thousands of suppliers may use one invoice number. So that the database can leave most of their invoices out, each is stored
// with hashes of the values through which the rules could link it to another: its links. They decide nothing. They only
// select the pairs that [Compare] has to see.
//
// Links are stored, so a change to them, or to the normalisation of their values, needs a new documents.LinksVersion.

// maxLinks bounds the links of a document. One with more has none.
const maxLinks = 64

// The kinds of links.
const (
	linkParty byte = iota
	linkAccount
	linkTotal
	linkContent
	linkOrder
	linkOrderPrefix // the beginning of an order number
)

// Links returns the links to store with the document, or nil if it must always be compared.
func (f *Facts) Links() []int32 { return f.links(linkOrder, linkOrderPrefix) }

// SoughtLinks returns the links of which a stored document needs one to be compared with f, or nil if all must be compared.
func (f *Facts) SoughtLinks() []int32 {
	if f.Cut != "" {
		return nil
	}
	return f.links(linkOrderPrefix, linkOrder) // either order number may be the beginning of the other
}

// Unlinked reports whether a stored invoice has links, and none of those that are sought. The two then have other suppliers,
// accounts, orders and totals. Their summaries are Different, for no weaker reason than other-orders, unless the History has
// HeldBefore, or they come from one partner that is not known to send for two suppliers.
func Unlinked(stored *Facts, sought []int32) bool {
	links := stored.Links()
	return sought != nil && links != nil && !slices.ContainsFunc(links, func(l int32) bool { return slices.Contains(sought, l) })
}

// links returns the sorted links. The order number also has the kind whole, and its beginnings have the kind part.
func (f *Facts) links(whole, part byte) []int32 {
	isPlainInvoice := f.Class == msgtype.Invoice && f.Revision == model.RevisionOriginal && !f.IsCorrection() &&
		!f.is(msgtype.SelfBilled) && f.Numbered()
	statesEnough := !f.supplier.empty() && f.order != "" && len(f.order) <= maxNumber && (f.due != "" || f.gross != "")
	if !isPlainInvoice || !statesEnough {
		return nil
	}
	list := make([]int32, 0, 24)
	add := func(kind byte, values ...string) {
		for _, value := range values {
			if value != "" {
				list = append(list, linkOf(kind, value))
			}
		}
	}
	for _, s := range [...]*party{&f.supplier, &f.issuer} {
		add(linkParty, s.name, s.id, s.vat, withoutCountry(s.vat))
		add(linkParty, s.ids...)
	}
	add(linkAccount, f.accounts...)
	add(linkTotal, strings.TrimPrefix(f.due, "-"), strings.TrimPrefix(f.gross, "-"), strings.TrimPrefix(f.net, "-"))
	add(linkContent, string(f.Content[:]))
	digits := digitsOf(f.order)
	list = append(list, linkOf(linkOrder, digits), linkOf(whole, digits))
	for n := minOrderPrefix; n < len(digits); n++ {
		add(part, digits[:n])
	}
	slices.Sort(list)
	if list = slices.Compact(list); len(list) > maxLinks {
		return nil
	}
	return list
}

// linkOf returns the FNV-1a hash of a value. A collision only causes a needless comparison.
func linkOf(kind byte, value string) int32 {
	const basis, prime = 2166136261, 16777619
	hash := (basis ^ uint32(kind)) * prime
	for i := range len(value) {
		hash = (hash ^ uint32(value[i])) * prime
	}
	return int32(hash)
}
