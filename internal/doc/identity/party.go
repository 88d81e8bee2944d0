package identity

import (
	"cmp"
	"slices"
	"strings"
	"unicode"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/model"
)

// minIdentifier is the length from which equal identifiers show that two parties are the same, whatever their
// schemes. Shorter ones, such as vendor number 1, are unique only within one list.
const minIdentifier = 7

// buyerAssigned is the scheme of a vendor number from the buyer's own list (UNTDID 3055, X12 element 66).
const buyerAssigned = "92"

// party holds everything that identifies a party. Formats favour different identifiers: a GLN in EANCOM, a DUNS
// number in X12, and a VAT identifier or electronic address in EN 16931.
type party struct {
	role       string
	label      string   // for display
	name       string   // in lower case, without punctuation and legal form
	vat        string   // letters and digits only, like id
	id, scheme string   // without leading zeros
	ids        []string // all identifiers of at least minIdentifier characters, sorted
}

func (s *party) empty() bool { return s.name == "" && s.vat == "" && s.id == "" && len(s.ids) == 0 }

// identifiedIn reports whether the other party states the main identifier or the VAT identifier of s.
func (s *party) identifiedIn(other *party) bool {
	return slices.Contains(other.ids, s.id) || slices.Contains(other.ids, s.vat)
}

func (s *party) isWarehouse() bool { return s.role == "ship_from" || s.role == "consignor" }

// partyOf merges the parties of d that have the first of the roles that d states.
func partyOf(d *model.Document, roles ...string) party {
	for _, role := range roles {
		s := party{role: role}
		for i := range d.Detail.Parties {
			if p := &d.Detail.Parties[i]; p.Role == role {
				s.add(p)
			}
		}
		if !s.empty() {
			return s
		}
	}
	return party{}
}

// identifyingReferences are the roles of the references that identify a party itself.
var identifyingReferences = []string{"tax_id", "tax_registration", "company_registration", "government_reference",
	"additional_id", "creditor"}

func (s *party) add(p *model.Party) {
	name := p.Name
	if name == "" && len(p.Address) > 0 { // the first line of an unstructured address
		name = p.Address[0]
	}
	s.label, s.name = cmp.Or(s.label, name, p.TaxID, p.ID.Value, p.Endpoint.Value), cmp.Or(s.name, normalName(name))
	if s.vat == "" && strings.ContainsAny(p.TaxID, "123456789") { // not a placeholder such as N/A
		s.vat = withoutRegister(compact(p.TaxID))
	}
	if s.id == "" {
		s.id, s.scheme = identifier(p.ID.Value), withoutLineBreaks(p.ID.Scheme)
	}
	keep := func(value string) {
		if id := identifier(value); len(id) >= minIdentifier {
			s.ids = append(s.ids, id)
		}
	}
	keep(p.ID.Value)
	keep(s.vat)
	keep(p.Endpoint.Value)
	for _, r := range p.References {
		if slices.Contains(identifyingReferences, r.Role) {
			keep(r.Number)
		}
	}
	s.ids = set(s.ids)
}

func identifier(s string) string { return strings.TrimLeft(compact(s), "0") }

// global reports whether the party's identifier is unique beyond one partner's or supplier's own list.
func (s *party) global() bool {
	return s.id != "" && (len(s.id) >= minIdentifier && s.scheme != "91" || len(s.scheme) == 4 && s.scheme[0] == '0')
}

// relation grades the evidence that two parties are the same.
type relation uint8

const (
	otherParty   relation = iota // the VAT identifiers differ, or both the names and the identifiers do
	likelyOther                  // one kind of evidence differs
	unknownParty                 // nothing can be compared
	likelySame                   // some evidence agrees, but it is weak or contradicted
	sameParty
)

// evidence is the relation between two parties, with its basis.
type evidence struct {
	relation relation
	by       string // the kind of value that agrees
	proven   bool   // that value also identifies the party across partners
	shared   bool   // the names or the VAT identifiers are equal, whatever else differs

	anonymous bool // neither document names a party, so the senders were compared
	indirect  bool // anonymous, or a warehouse or payee takes the place of the supplier
	named     bool // both documents name the supplier itself
	warehouse bool // a despatch advice names only the party that ships, of which one supplier may have several
}

// relate compares two parties. sameSender reports whether their identifiers come from the same list.
func relate(a, b *party, sameSender bool) evidence {
	vat, name, id := compareVAT(a.vat, b.vat), compareNames(a.name, b.name), compareText(a.id, b.id)
	if id == differ && a.scheme != b.scheme {
		id = unknown
	}
	global := id == agree && (a.global() || b.global())
	listed := id == agree && a.scheme == buyerAssigned && b.scheme == buyerAssigned
	grade := func(r relation, by string) evidence {
		return evidence{relation: r, by: by, proven: r >= likelySame, shared: vat == agree || name == agree}
	}
	switch {
	case vat == agree && id == differ && name == differ: // two members of a VAT group
		return grade(likelyOther, "")
	case vat == agree && id == differ:
		return grade(likelySame, "VAT identifier")
	case vat == agree:
		return grade(sameParty, "VAT identifier")
	case vat == differ && (global || listed):
		return grade(likelySame, "identifier")
	case vat == differ && name == agree:
		return grade(likelyOther, "")
	case vat == differ:
		return grade(otherParty, "")
	case global, id == agree && name == agree, listed && name == unknown:
		return grade(sameParty, "identifier")
	case listed:
		return evidence{relation: likelySame, by: "identifier"}
	case id == agree && name == differ: // supplier 1 of one list need not be supplier 1 of another
		return grade(likelyOther, "")
	case id == agree && a.scheme == b.scheme && sameSender:
		return evidence{relation: sameParty, by: "identifier"}
	case id == agree:
		return evidence{relation: likelySame, by: "identifier"}
	case id == differ && name == agree:
		return grade(likelySame, "name")
	case id == differ && name == differ:
		return grade(otherParty, "")
	case id == differ && overlap(a.ids, b.ids):
		return grade(likelySame, "registration number or address")
	case id == differ:
		return grade(likelyOther, "")
	case name == agree:
		return grade(sameParty, "name")
	case overlap(a.ids, b.ids) && name == differ && !a.identifiedIn(b) && !b.identifiedIn(a): // it may be a provider's address
		return grade(likelySame, "registration number or address")
	case overlap(a.ids, b.ids):
		return grade(sameParty, "identifier")
	case name == differ:
		return grade(likelyOther, "")
	}
	return evidence{relation: unknownParty}
}

// supplierRelation compares the issuers of the two documents.
func (p *pair) supplierRelation() evidence {
	e, l := p.e, p.l
	// With control_reference: unreliable, the key of an interchange does not give its sender.
	sameSender := p.scope != OtherPartner && compareText(e.Sender, l.Sender) != differ && compareText(e.address, l.address) != differ
	if e.supplier.empty() && l.supplier.empty() || e.Class != l.Class {
		r := evidence{relation: likelyOther, anonymous: true, indirect: true}
		if sameSender {
			r.relation = sameParty
		}
		return r
	}
	r := relate(&e.supplier, &l.supplier, sameSender)
	if e.is(msgtype.SelfBilled) && l.is(msgtype.SelfBilled) && !e.buyer.empty() && !l.buyer.empty() {
		// The buyer numbers these, and the seller is usually the recipient, so it is the same in all of them.
		if buyers := relate(&e.buyer, &l.buyer, sameSender); buyers.relation < sameParty && buyers.relation <= r.relation {
			return buyers
		}
	}
	direct := func(s *party) bool { return s.role == "supplier" || s.role == "issuer" || s.role == "buyer" }
	r.indirect = !direct(&e.supplier) && !direct(&l.supplier)
	r.named = direct(&e.supplier) && direct(&l.supplier)
	r.warehouse = e.supplier.isWarehouse() || l.supplier.isWarehouse()
	if r.relation >= likelySame {
		return r
	}
	for _, x := range [...][2]*party{{&e.issuer, &l.issuer}, {&e.issuer, &l.supplier}, {&e.supplier, &l.issuer}} {
		if other := relate(x[0], x[1], sameSender); other.relation == sameParty {
			return evidence{relation: likelySame, by: "invoice issuer", proven: other.proven}
		}
	}
	if r.relation == otherParty && e.supplier.role != l.supplier.role { // such as a supplier and its warehouse
		r.relation = likelyOther
	}
	if r.relation == unknownParty && overlap(e.accounts, l.accounts) {
		r.relation, r.by, r.proven = likelySame, "bank account", true
	}
	return r
}

// changesPayee reports whether b names a payee other than the party that a pays, which by default is its supplier.
func changesPayee(a, b *Facts) bool {
	grade := func(x, y *party) relation { return relate(x, y, true).relation }
	switch {
	case b.payee.empty():
		return false
	case !a.payee.empty() && grade(&a.payee, &b.payee) >= likelySame:
		return false
	case !a.payee.empty() && grade(&a.payee, &a.supplier) < likelySame:
		return true
	}
	return grade(&b.payee, &a.supplier) < likelySame && (b.supplier.role == "payee" || grade(&b.payee, &b.supplier) < likelySame)
}

// compareVAT allows one identifier to lack the country prefix, which EN 16931 requires and EDIFACT guides often omit.
func compareVAT(a, b string) outcome {
	if a != "" && b != "" && (withoutCountry(a) == b || a == withoutCountry(b)) {
		return agree
	}
	return compareText(a, b)
}

// withoutCountry removes the prefix of a VAT identifier. It has three letters in Austria and Switzerland.
func withoutCountry(vat string) string {
	switch {
	case strings.HasPrefix(vat, "ATU"), strings.HasPrefix(vat, "CHE"):
		return vat[3:]
	case len(vat) > 2 && vat[0] >= 'A' && vat[1] >= 'A':
		return vat[2:]
	case len(vat) == 9 && vat[0] == 'U': // Austria, without AT
		return vat[1:]
	}
	return vat
}

// withoutRegister removes the name of the VAT register, which may follow a Norwegian or Swiss identifier.
func withoutRegister(vat string) string {
	for _, suffix := range [...]string{"MVA", "MWST", "TVA", "IVA"} {
		vat = strings.TrimSuffix(vat, suffix)
	}
	return vat
}

// compareNames compares normalised names. A name that only begins like the other is no evidence either way: it may be
// truncated, or belong to a related company.
func compareNames(a, b string) outcome {
	if truncated(a, b) {
		return unknown
	}
	return compareText(a, b)
}

// truncated reports whether one name is the beginning of the other.
func truncated(a, b string) bool {
	return a != b && a != "" && b != "" && (strings.HasPrefix(a, b) || strings.HasPrefix(b, a))
}

var legalForms = []string{"ab", "ag", "and", "aps", "as", "bv", "co", "company", "corp", "corporation", "eg", "ek",
	"gmbh", "inc", "incorporated", "kg", "limited", "llc", "llp", "ltd", "nv", "ohg", "oy", "plc", "pty", "sa", "sarl",
	"sas", "se", "sl", "spa", "srl", "ug", "und"}

// transliterations undoes the spellings that an ASCII-only character set forces.
var transliterations = strings.NewReplacer("ä", "ae", "ö", "oe", "ü", "ue", "ß", "ss", "æ", "ae", "ø", "oe", "å", "aa",
	"é", "e", "è", "e", "à", "a", "ç", "c", ".", "", "/", "", "\r", "", "\n", "")

// normalName returns a name without case, punctuation and legal form: "Acme GmbH & Co. KG" becomes "acme".
func normalName(name string) string {
	words := strings.FieldsFunc(transliterations.Replace(strings.ToLower(name)), func(r rune) bool {
		return !unicode.IsLetter(r) && !unicode.IsDigit(r)
	})
	for len(words) > 1 && slices.Contains(legalForms, words[len(words)-1]) {
		words = words[:len(words)-1]
	}
	return strings.Join(words, "")
}

// issuerWord names the party that numbers the document.
func (f *Facts) issuerWord() string {
	if msgtype.ClassOf(f.Class).FromBuyer() || f.is(msgtype.SelfBilled) {
		return "buyer"
	}
	return "supplier"
}
