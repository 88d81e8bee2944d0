package identity

import (
	"regexp"
	"slices"
	"strings"

	"github.com/edigw/edigw/internal/doc/model"
)

// Claim is the description that a document gives of one party, for comparison with master data.
type Claim struct {
	Name          string
	VAT           string
	Identifiers   []string // those that are unique beyond one list, including VAT
	VendorNumbers []string // assigned by the buyer
	Accounts      []string // that the document asks to be paid to, whichever party holds them
}

// vendorReferences are the qualifiers of a vendor number (UNTDID 1153 and X12 element 128).
var vendorReferences = []string{"IA", "VR"}

// ClaimOf describes the party with the first of the roles that d states.
func ClaimOf(d *model.Document, roles ...string) Claim {
	s := partyOf(d, roles...)
	c := Claim{VAT: s.vat, Identifiers: s.ids}
	c.Accounts, _ = accountsOf(d)
	addNumbers := func(references []model.Reference) {
		for _, r := range references {
			if slices.Contains(vendorReferences, r.Qualifier) && r.Number != "" {
				c.VendorNumbers = append(c.VendorNumbers, r.Number)
			}
		}
	}
	for _, p := range d.Detail.Parties {
		if s.role == "" || p.Role != s.role {
			continue
		}
		// In EN 16931, a seller identifier without a scheme is normally the buyer's number for it.
		if p.ID.Value != "" && (p.ID.Scheme == buyerAssigned || p.ID.Scheme == "") {
			c.VendorNumbers = append(c.VendorNumbers, p.ID.Value)
		}
		addNumbers(p.References)
	}
	if addNumbers(d.Detail.References); s.name != "" {
		c.Name = s.label
	}
	return c
}

// Empty reports whether the document says nothing that could identify the party.
func (c Claim) Empty() bool {
	return c.Name == "" && len(c.Identifiers) == 0 && len(c.VendorNumbers) == 0
}

// HasName reports whether the party has the given name, ignoring case, punctuation and legal form.
func (c Claim) HasName(name string) bool {
	return c.Name != "" && normalName(c.Name) == normalName(name)
}

var vatShape = regexp.MustCompile(`^[A-Z]{2,3}\d{7}`)

// Contradicts reports whether the party has an identifier of the same form as one of the given ones, and shares none
// with them. Identifiers of different forms, such as a GLN and a VAT identifier, say nothing about each other.
func (c Claim) Contradicts(ids []string) bool {
	contradicts := false
	for _, own := range c.Identifiers {
		for _, id := range ids {
			if SameIdentifier(own, id) {
				return false
			}
			id = identifier(id)
			contradicts = contradicts || len(own) == len(id) || vatShape.MatchString(own) && vatShape.MatchString(id)
		}
	}
	return contradicts
}

// SameIdentifier reports whether two VAT identifiers, GLNs or similar numbers are equal. Separators, leading zeros and a
// missing country prefix make no difference.
func SameIdentifier(a, b string) bool {
	x, y := IdentifierKeys(a), IdentifierKeys(b)
	return len(x) > 0 && len(y) > 0 && (slices.Contains(x, y[0]) || slices.Contains(y, x[0]))
}

// IdentifierKeys returns the forms under which to index an identifier: in full, and without a country prefix. It
// returns nil if the identifier is too short to be unique.
func IdentifierKeys(id string) []string {
	if id = identifier(id); len(id) < minIdentifier {
		return nil
	}
	id = withoutRegister(id)
	if short := strings.TrimLeft(withoutCountry(id), "0"); short != id && len(short) >= minIdentifier {
		return []string{id, short}
	}
	return []string{id}
}

// NormalName returns a name without case, punctuation and legal form.
func NormalName(name string) string { return normalName(name) }

// NormalAccount returns a bank account in upper case and without separators.
func NormalAccount(account string) string { return compact(account) }

// ThirdPartyPayee returns the name of the payee, or "" unless the document names one other than its supplier.
func (f *Facts) ThirdPartyPayee() string {
	if f.payee.empty() || f.supplier.role == "payee" || relate(&f.payee, &f.supplier, true).relation >= likelySame {
		return ""
	}
	return f.payee.label
}

// PayeeUses is like AccountUses, with a third-party payee in place of the accounts.
func (f *Facts) PayeeUses(o Owner) []AccountUse {
	uses := f.AccountUses(o)
	for i := range uses {
		if uses[i].Accounts = nil; f.ThirdPartyPayee() != "" {
			uses[i].Accounts = []int64{short(f.digest("payee", o, f.supplierNames(o)[i], f.payee.name, f.payee.vat, f.payee.id))}
		}
	}
	return uses
}

// BuyerDigest returns a digest of the buyer that the document names, or 0 if it names none.
func (f *Facts) BuyerDigest(o Owner, buyer Claim) int64 {
	switch {
	case len(buyer.Identifiers) > 0:
		return short(f.digest("buyer", o, buyer.Identifiers...))
	case buyer.Name != "":
		return short(f.digest("buyer name", o, normalName(buyer.Name)))
	}
	return 0
}
