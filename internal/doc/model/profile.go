package model

import (
	"cmp"
	"errors"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/edigw/edigw/edi/msgtype"
)

// Profile holds the values from which the stored and the imported keys of a document are derived.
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

// Profile returns the values from which the keys of d are derived.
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

// Total returns the amount due, or else the total with tax.
func (p *Profile) Total() Number {
	if p.payable.Valid() {
		return p.payable
	}
	return p.taxInclusive
}

// DueOf returns [Totals.Due] of the profile's document.
func DueOf(p *Profile) Number {
	totals := Totals{Payable: p.payable, TaxInclusive: p.taxInclusive, TaxExclusive: p.taxExclusive}
	return totals.Due()
}

// Key returns the stored key (see [Document.GuardKey]) of a document that has a number.
func (p *Profile) Key() [32]byte { return p.keyWith(p.Issuer, p.TypeCode, p.IssueDate) }

// FormerKey returns the key that earlier releases computed, and whether it differs from Key. Those releases omitted
// the year from the key if the date was in one of the less common formats, and took the year of a BDEW date in UTC.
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
			return TrimBlanks(s[:i])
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

// IsCorrectedInvoice reports whether a type code is that of a corrective invoice, such as 384, 472 or BIG07 CO.
func IsCorrectedInvoice(typeCode string) bool {
	return msgtype.MeaningOf(typeCode).Is(msgtype.Corrective)
}

// RefersBack reports whether the document refers to an earlier one, that is, whether it is a replacement, a
// cancellation, a copy or a corrected invoice.
func (p *Profile) RefersBack() bool {
	r := revisionOf(p.Function)
	return r == RevisionReplace || r == RevisionCancel || r == RevisionCopy || IsCorrectedInvoice(p.TypeCode)
}

func (p *Profile) datesOriginal() bool {
	return p.PrecedingDate != "" && p.PrecedingNumber == p.Number && p.RefersBack()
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
			b = AppendNumber(*n, b)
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

// TrimBlanks cuts padding on the right: it is not part of an identifier.
func TrimBlanks(s string) string {
	for s != "" && s[len(s)-1] == ' ' {
		s = s[:len(s)-1]
	}
	return s
}
