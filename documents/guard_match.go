package documents

import (
	"cmp"
	"errors"
	"hash/fnv"
	"slices"
	"strings"
	"time"
	"unicode"
)

// Profile holds the values that are used to compare two documents that have the same number but different keys.
type Profile struct {
	Test         bool
	Class        string
	TypeCode     string
	Number       string
	IssueDate    string // CCYY-MM-DD; empty if missing or unreadable
	Function     string // UNTDID 1225, as sent
	Issuer       Identifier
	SupplierName string
	TaxID        string // the supplier's VAT identifier
	Currency     string
	Format       Format

	// The number and date of the preceding invoice (RFF+IV and DTM+171), if the document names one. They are not
	// read back from stored documents.
	PrecedingNumber, PrecedingDate string

	payable, taxInclusive, taxExclusive Number
	formerDate                          string // the date in FormerKey
}

// Profile returns the values by which d is compared with other documents.
func (d *Document) Profile() Profile {
	p := Profile{Test: d.Test, Class: d.Class, TypeCode: d.TypeCode, Number: d.Number, IssueDate: d.IssueDate,
		Function: d.Function, Issuer: d.Issuer, SupplierName: d.Supplier.Name, Currency: d.Currency,
		payable: d.Totals.Payable, taxInclusive: d.Totals.TaxInclusive, taxExclusive: d.Totals.TaxExclusive,
		Format: FormatOf(d.MessageType), formerDate: d.formerKeyDate()}
	for i := range d.Detail.Parties {
		if party := &d.Detail.Parties[i]; party.Role == "supplier" && party.TaxID != "" {
			p.TaxID = party.TaxID
			break
		}
	}
	for _, r := range d.Detail.References {
		if r.Role == "invoice" && (p.PrecedingNumber == "" || r.Number == d.Number) {
			p.PrecedingNumber, p.PrecedingDate = r.Number, ""
			if i := slices.IndexFunc(r.Dates, func(d Date) bool { return len(d.Value) >= len(time.DateOnly) }); i >= 0 {
				p.PrecedingDate = r.Dates[i].Value[:len(time.DateOnly)]
			}
		}
	}
	return p
}

// Key returns the document key (see [Document.GuardKey]) of a document that has a number.
func (p *Profile) Key() [32]byte { return p.keyWith(p.Issuer, p.TypeCode, p.IssueDate) }

// FormerKey returns the key that earlier releases computed, and whether it differs from Key. Those releases omitted
// the year from the key if the date was in one of the less common formats.
func (p *Profile) FormerKey() ([32]byte, bool) {
	if p.Number == "" || yearOf(p.formerDate) == yearOf(p.IssueDate) {
		return [32]byte{}, false
	}
	return p.keyWith(p.Issuer, p.TypeCode, p.formerDate), true
}

// UndatedKey returns the key that the document would have without a date.
func (p *Profile) UndatedKey() [32]byte { return p.keyWith(p.Issuer, p.TypeCode, "") }

func (p *Profile) keyWith(issuer Identifier, typeCode, date string) [32]byte {
	return documentKey(p.Test, issuer, p.Class, typeCode, p.Number, date, nil)
}

// NumberHash returns a hash of the class, the test flag and the number. It is the same in every process.
func (d *Document) NumberHash() uint64 {
	h := fnv.New64a()
	b := append(append(append(make([]byte, 0, 64), d.Class...), 0), withoutLineBreaks(d.Number)...)
	if d.Test {
		b = append(b, 0)
	}
	if d.Number == "" {
		b = append(b, d.content[:]...)
	}
	_, _ = h.Write(b) // a hash never fails
	return h.Sum64()
}

// Numbers returns the numbers under which the document may be stored. The first is its own number. If that number
// contains a character that may have been a separator, the part before that character is also returned, because earlier
// releases truncated the number there. The arguments are the component and repetition separators of the interchange.
func (p *Profile) Numbers(separators ...byte) []string {
	number := withoutLineBreaks(p.Number)
	if cut := beforeSeparator(number, separators); cut != number && cut != "" {
		return []string{number, cut}
	}
	return []string{number}
}

func beforeSeparator(s string, separators []byte) string {
	for i := range len(s) {
		if strings.IndexByte(`:><^|\*~@!}`, s[i]) >= 0 || slices.Contains(separators, s[i]) {
			return trimBlanks(s[:i])
		}
	}
	return s
}

// withoutLineBreaks removes the line breaks that earlier releases kept in the values of a wrapped file.
func withoutLineBreaks(s string) string {
	if !strings.ContainsAny(s, "\r\n") {
		return s
	}
	return strings.NewReplacer("\r", "", "\n", "").Replace(s)
}

// Match describes how a document relates to an earlier one that has the same number and a different key.
type Match uint8

// The kinds of match, from weakest to strongest.
const (
	MatchNone     Match = iota // different documents
	MatchProbable              // possibly the same document: an operator must decide
	MatchOriginal              // the new document replaces, cancels or copies the earlier one
)

// How far apart, in days, the dates of a correction and its original may be when they fall in different years.
// Suppliers restart their numbering every year, so a greater distance suggests a reused number.
const (
	certainDays  = 92
	probableDays = 270
)

// IsCorrectedInvoice reports whether a type code is that of a corrected invoice: UNTDID 1001 code 384, or BIG07 CO.
func IsCorrectedInvoice(typeCode string) bool { return typeCode == "384" || typeCode == "x12:CO" }

// Match compares p with an earlier document of the same class and number.
func (p *Profile) Match(earlier *Profile) Match {
	supplier := p.supplierRelation(earlier)
	if supplier == supplierDifferent || !relatedTypes(p.TypeCode, earlier.TypeCode) ||
		p.Class == ClassGeneric && supplier == supplierUnknown {
		return MatchNone
	}
	days, dated := p.DaysFrom(earlier)
	sameYear := yearOf(p.IssueDate) == yearOf(earlier.IssueDate)
	near := sameYear || dated && days <= certainDays
	switch {
	case p.RefersBack() && supplier == supplierIdentical && (near || p.Names(earlier)) && !p.NamesOtherThan(earlier):
		return MatchOriginal
	case p.Names(earlier),
		p.RefersBack() && (sameYear || !dated || days <= probableDays),
		supplier != supplierUnknown && (sameYear || near && earlier.RefersBack()),
		p.SameDayAndTotal(earlier):
		return MatchProbable
	}
	return MatchNone
}

// RefersBack reports whether the document refers to an earlier one, that is, whether it is a replacement, a
// cancellation, a copy or a corrected invoice.
func (p *Profile) RefersBack() bool {
	r := revisionOf(p.Function)
	return r == RevisionReplace || r == RevisionCancel || r == RevisionCopy || IsCorrectedInvoice(p.TypeCode)
}

// Names reports whether p is a correction or copy that identifies o as its original, by number and date.
func (p *Profile) Names(o *Profile) bool {
	return p.datesOriginal() && p.PrecedingDate == o.IssueDate
}

// NamesOtherThan reports whether p is a correction or copy that refers to an original from a year other than the year
// of o's date. The result is false if o is itself a correction or copy, because o's date then says nothing about the
// date of the original.
func (p *Profile) NamesOtherThan(o *Profile) bool {
	return p.datesOriginal() && o.IssueDate != "" && yearOf(p.PrecedingDate) != yearOf(o.IssueDate) && !o.RefersBack()
}

func (p *Profile) datesOriginal() bool {
	return p.PrecedingDate != "" && p.PrecedingNumber == p.Number && p.RefersBack()
}

// SameNumber reports whether both documents have the same number, ignoring line breaks.
func (p *Profile) SameNumber(o *Profile) bool {
	return withoutLineBreaks(p.Number) == withoutLineBreaks(o.Number)
}

// SameDayAndTotal reports whether the documents have the same date and the same total. A value that is missing from
// either document counts as equal.
func (p *Profile) SameDayAndTotal(o *Profile) bool {
	days, _ := p.DaysFrom(o)
	return days == 0 && p.sameTotal(o)
}

// MayBeReadAlike reports whether the stored document could turn out to be p, or the original of p, if its payload were
// parsed again under the current rules.
func (p *Profile) MayBeReadAlike(stored *Profile) bool {
	days, _ := p.DaysFrom(stored)
	if p.RefersBack() {
		return days <= probableDays || yearOf(p.IssueDate) == yearOf(stored.IssueDate)
	}
	return days == 0 && (p.sameTotal(stored) || p.supplierRelation(stored) != supplierDifferent)
}

// ContentIdentifies reports whether equal content is enough to show that p and o are the same document. It is not
// enough if their issuers differ and are named only in the envelope, or if their years differ. The years can differ
// because the content digest omits BSN03.
func (p *Profile) ContentIdentifies(o *Profile) bool {
	if p.IssueDate != "" && o.IssueDate != "" && yearOf(p.IssueDate) != yearOf(o.IssueDate) {
		return false
	}
	return !isEnvelope(p.Issuer) || !isEnvelope(o.Issuer) || withoutLineBreaks(p.Issuer.Value) == withoutLineBreaks(o.Issuer.Value)
}

// MayBeOtherSupplier reports whether two documents with the same key may still come from different suppliers. This can
// happen when several suppliers send through one hub, because identifiers that suppliers choose for themselves need
// not be unique.
func (p *Profile) MayBeOtherSupplier(o *Profile, otherSender bool) bool {
	switch names := compareNames(p.SupplierName, o.SupplierName); p.Issuer.Scheme {
	case "91": // assigned by the seller
		return names == namesDiffer || otherSender && names == namesUnknown
	case "", "ZZ", "ZZZ":
		return otherSender && names != namesEqual
	}
	return false
}

// DaysFrom returns the number of days between the two issue dates, or 0 and false if either date is unknown.
func (p *Profile) DaysFrom(o *Profile) (days int, dated bool) {
	a, errA := time.Parse(time.DateOnly, p.IssueDate)
	b, errB := time.Parse(time.DateOnly, o.IssueDate)
	if errA != nil || errB != nil {
		return 0, false
	}
	return int(a.Sub(b).Abs() / (24 * time.Hour)), true
}

// sameTotal compares the amount payable and the total with tax crosswise, because senders and mapping rules
// disagree on which of the two an amount is.
func (p *Profile) sameTotal(o *Profile) bool {
	if a, b := withoutLineBreaks(p.Currency), withoutLineBreaks(o.Currency); a != "" && b != "" && !strings.EqualFold(a, b) {
		return false
	}
	equal := func(a, b Number) bool { return a.Valid() && b.Valid() && a.minus(b).Sign() == 0 }
	gross := func(x *Profile) bool { return x.payable.Valid() || x.taxInclusive.Valid() }
	if gross(p) && gross(o) {
		return equal(p.payable, o.payable) || equal(p.taxInclusive, o.taxInclusive) ||
			equal(p.payable, o.taxInclusive) || equal(p.taxInclusive, o.payable) || equal(p.taxExclusive, o.taxExclusive)
	}
	return !p.taxExclusive.Valid() || !o.taxExclusive.Valid() || equal(p.taxExclusive, o.taxExclusive)
}

// relatedTypes reports whether documents of the two types can be versions of one document. A credit note never is
// a version of an invoice.
func relatedTypes(a, b string) bool {
	a, b = withoutLineBreaks(a), withoutLineBreaks(b)
	open := func(code string) bool { return IsCorrectedInvoice(code) || code == "" }
	return a == b || open(a) && !credits(b) || open(b) && !credits(a)
}

type supplierRelation uint8

const (
	supplierDifferent  supplierRelation = iota
	supplierUnknown                     // identifiers from different schemes, and no other evidence
	supplierEquivalent                  // the same identifier written differently, or the same name or VAT identifier
	supplierIdentical
)

func (p *Profile) supplierRelation(o *Profile) supplierRelation {
	a, b := withoutLineBreaks(p.Issuer.Value), withoutLineBreaks(o.Issuer.Value)
	sameScheme := withoutLineBreaks(p.Issuer.Scheme) == withoutLineBreaks(o.Issuer.Scheme)
	names, taxA, taxB := compareNames(p.SupplierName, o.SupplierName), fold(p.TaxID), fold(o.TaxID)
	switch {
	case a == b && sameScheme:
		return supplierIdentical
	case taxA != "" && taxA == taxB:
		return supplierEquivalent
	case taxA != "" && taxB != "":
		return supplierDifferent
	case strings.TrimLeft(fold(a), "0") == strings.TrimLeft(fold(b), "0"), beforeSeparator(a, nil) == b:
		if names == namesDiffer { // supplier 1 of one list need not be supplier 1 of another
			return supplierUnknown
		}
		return supplierEquivalent
	case names == namesEqual:
		return supplierEquivalent
	case names == namesDiffer, sameScheme && !isEnvelope(p.Issuer):
		return supplierDifferent
	}
	return supplierUnknown
}

// isEnvelope reports whether the issuer is the interchange sender, standing in for a supplier that the message does
// not identify.
func isEnvelope(issuer Identifier) bool {
	return strings.HasPrefix(issuer.Scheme, "unb:") || strings.HasPrefix(issuer.Scheme, "isa:")
}

type nameRelation uint8

const (
	namesUnknown nameRelation = iota
	namesEqual
	namesDiffer
)

// compareNames ignores case, punctuation and trailing words such as a legal form: "ACME" equals "Acme GmbH".
func compareNames(a, b string) nameRelation {
	x, y := nameWords(a), nameWords(b)
	n := min(len(x), len(y))
	switch {
	case n == 0:
		return namesUnknown
	case slices.Equal(x[:n], y[:n]), fold(a) == fold(b):
		return namesEqual
	}
	return namesDiffer
}

func nameWords(s string) []string {
	return strings.FieldsFunc(strings.ToLower(withoutLineBreaks(s)), func(r rune) bool {
		return !unicode.IsLetter(r) && !unicode.IsDigit(r)
	})
}

// fold keeps only the letters and digits of s, in lower case.
func fold(s string) string { return strings.Join(nameWords(s), "") }

func yearOf(date string) string {
	year, _, _ := strings.Cut(date, "-")
	return year
}

// Append appends a compact encoding of p to b. [ParseProfile] decodes it. The encoding is meant only for temporary
// files.
func (p *Profile) Append(b []byte) []byte {
	if p.Test {
		b = append(b, 't')
	}
	for _, s := range p.texts() {
		b = append(append(b, 0), *s...) // mapped text never contains NUL
	}
	for _, n := range p.amounts() {
		if b = append(b, 0); n.Valid() {
			b = n.append(b)
		}
	}
	return b
}

// ParseProfile decodes the output of [Profile.Append].
func ParseProfile(b []byte) (p Profile, err error) {
	fields, texts, amounts := strings.Split(string(b), "\x00"), p.texts(), p.amounts()
	if len(fields) != 1+len(texts)+len(amounts) {
		return p, errors.New("malformed document profile")
	}
	p.Test = fields[0] != ""
	for i, s := range texts {
		*s = fields[1+i]
	}
	for i, n := range amounts {
		if text := fields[1+len(texts)+i]; text != "" {
			err = cmp.Or(err, n.UnmarshalJSON([]byte(`"`+text+`"`)))
		}
	}
	return p, err
}

func (p *Profile) texts() [14]*string {
	return [...]*string{&p.Class, &p.TypeCode, &p.Number, &p.IssueDate, &p.Function, &p.Issuer.Value, &p.Issuer.Scheme,
		&p.SupplierName, &p.TaxID, &p.Currency, &p.PrecedingNumber, &p.PrecedingDate, &p.formerDate, (*string)(&p.Format)}
}

func (p *Profile) amounts() [3]*Number {
	return [...]*Number{&p.payable, &p.taxInclusive, &p.taxExclusive}
}
