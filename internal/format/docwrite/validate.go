package docwrite

import (
	"reflect"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/edigw/edigw/internal/doc/codelist"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/draft"
)

// validate checks what must hold before a message can be composed: required fields, the form of dates and codes, and
// the characters of the text.
func (j *job) validate() {
	j.requireFields()
	for i := range j.doc.Lines {
		j.checkParts(&j.doc.Lines[i])
	}
	walk(j.doc, func(n node) {
		switch {
		case ignored[n.key] || strings.HasPrefix(n.key, "Finding.") || strings.HasPrefix(n.key, "Unmapped."):
		case n.value.Kind() == reflect.String && n.value.Len() > 0:
			j.validateText(n.key, n.pointer().(*string))
		case n.value.Type() == reflect.TypeFor[model.Date]():
			if d := n.pointer().(*model.Date); d.Value == "" {
				j.report(&d.Value, draft.Missing, "the date has no value; give it as CCYY-MM-DD")
			}
		}
	})
}

func (j *job) requireFields() {
	d := j.doc
	require := func(present bool, field any, remedy string) {
		if !present {
			j.report(field, draft.Missing, "the field is required; %s", remedy)
		}
	}
	require(d.Class != "", &d.Class, `use "order", "invoice" or "despatch"`)
	require(strings.TrimSpace(d.Number) != "", &d.Number, "give the number of the document")
	require(d.IssueDate != "", &d.IssueDate, "give the date as CCYY-MM-DD")
	if j.standard == model.FormatUBL {
		j.requireForUBL()
	}
	cancellation := d.Revision() == model.RevisionCancel
	summary := d.TypeCode == "393" && j.standard == model.FormatEDIFACT // in EANCOM, a list that totals other invoices
	require(len(d.Lines) > 0 || cancellation || summary, &d.Lines, "give at least one line")
	if j.standard == model.FormatEDIFACT {
		require(d.Supplier != model.Name{} || j.hasParty("supplier"), &d.Supplier, "give its id or name")
		require(d.Buyer != model.Name{} || j.hasParty("buyer"), &d.Buyer, "give its id or name")
	}
	if d.Class == model.ClassInvoice {
		require(d.Currency != "" || j.standard == model.FormatX12, &d.Currency, "give an ISO 4217 code, such as EUR")
		require(d.Totals.Payable.Valid() || d.Totals.TaxInclusive.Valid(), &d.Totals.Payable, "give the amount due")
	}
	for i := range d.Lines {
		l := &d.Lines[i]
		require(l.Quantity.Valid(), &l.Quantity, "give the quantity")
		require(l.GTIN+l.SupplierItem+l.BuyerItem+l.Description != "" || l.Detail != nil && len(l.Detail.Items) > 0,
			&l.GTIN, "identify the item by gtin, supplier_item, buyer_item or description")
		require(l.Unit != "" || j.standard == model.FormatEDIFACT, &l.Unit, "give the unit of the quantity, such as EA")
		if d.Class == model.ClassInvoice {
			require(l.Price.Valid() || l.NetAmount.Valid() && j.standard == model.FormatEDIFACT, &l.Price, "give the net price")
		}
	}
}

func (j *job) hasParty(role string) bool {
	return slices.ContainsFunc(j.doc.Detail.Parties, func(p model.Party) bool { return p.Role == role || j.standsIn(&p, role) })
}

func (j *job) requireForUBL() {
	d := j.doc
	if d.Class != "" && d.Class != model.ClassInvoice {
		j.report(&d.Class, draft.NoPlace, "only invoices and credit notes can be written as Peppol UBL; send the document as XML")
	}
	if strings.Trim(d.TypeCode, "0123456789") != "" {
		j.report(&d.TypeCode, draft.NoPlace, "Peppol has no type %s; use 380 for an invoice or 381 for a credit note", quote(d.TypeCode))
	}
	if d.Test {
		j.report(&d.Test, draft.NoPlace, "UBL has no test indicator; remove the field, and send to a test partner")
	}
	if d.Revision() != model.RevisionOriginal {
		j.report(&d.Function, draft.NoPlace, "Peppol has only original documents; send a credit note to correct an invoice")
	}
}

// checkHandWrittenParty rejects a mistyped GLN or country in an EANCOM message. A received document is passed on as it was.
func (j *job) checkHandWrittenParty(p *model.Party) {
	if j.doc.MessageType != "" || j.standard != model.FormatEDIFACT {
		return
	}
	if id := p.ID; len(id.Value) == 13 && model.IsDigits(id.Value) && !model.ValidGTIN(id.Value) && (id.Scheme == "" || id.Scheme == "0088") {
		j.report(&p.ID.Value, draft.Invalid, "%s has the form of a GLN, but a wrong check digit; correct it, or give the scheme of the identifier", quote(id.Value))
	}
	if countryCode.MatchString(p.Country) && !codelist.CountriesUBL.Has(p.Country) && p.Country != "XK" { // Kosovo has no ISO code
		j.report(&p.Country, draft.Invalid, "%s is not a country code of ISO 3166-1; correct it", quote(p.Country))
	}
}

// checkHandWrittenUnit rejects an unknown unit in an EANCOM message, unless the partner has a guide, which can have
// codes of its own.
func (j *job) checkHandWrittenUnit(unit *string) {
	if j.doc.MessageType == "" && j.standard == model.FormatEDIFACT && j.guide == nil && *unit != "" &&
		!codelist.Units.Has(*unit) && !codelist.Units.Has("X"+*unit) && !otherUnits[*unit] {
		j.report(unit, draft.Invalid, "%s is not a unit of UN/ECE Recommendation 20 or 21; use a code such as PCE or KGM, or "+
			"give the partner a guide that permits it", quote(*unit))
	}
}

// otherUnits are withdrawn codes and those of GS1 that EANCOM messages still use.
var otherUnits = set("PCE NMB NPR NRL NBB NPL PND PAL")

// dayFields hold a date as CCYY-MM-DD.
var dayFields = set("Document.IssueDate Document.DueDate Line.BestBefore LineDetail.Expiry Batch.BestBefore Batch.Expiry " +
	"Despatch.DespatchDate Despatch.EstimatedDelivery Order.RequestedDelivery Order.ConfirmedDelivery")

var (
	dateLayouts  = []string{time.DateOnly, "2006-01-02T15:04", "2006-01-02T15:04:05", "2006-01"}
	currencyCode = regexp.MustCompile(`^[A-Z]{3}$`)
	countryCode  = regexp.MustCompile(`^[A-Z]{2}$`)
)

func (j *job) validateText(key string, field *string) {
	text := *field
	matches := func(layout string) bool {
		t, err := time.Parse(layout, text)
		return err == nil && t.Year() > 0 && len(text) == len(layout)
	}
	switch {
	case dayFields[key] && !matches(time.DateOnly):
		j.report(field, draft.Invalid, "%s is not a valid date; use CCYY-MM-DD", quote(text))
	case (key == "Date.Value" || key == "Date.End") && !slices.ContainsFunc(dateLayouts, matches):
		j.report(field, draft.Invalid, "%s is not a valid date; use CCYY-MM-DD, CCYY-MM-DDThh:mm, CCYY-MM-DDThh:mm:ss or CCYY-MM", quote(text))
	case key == "Line.GTIN" && !model.ValidGTIN(text):
		j.report(field, draft.Invalid, "%s is not a GTIN, which has 8, 12, 13 or 14 digits and ends in a check digit; correct it, "+
			"or put the number in supplier_item or buyer_item", quote(text))
	case key == "Document.Currency" && !currencyCode.MatchString(text):
		j.report(field, draft.Invalid, "%s is not a currency code; use ISO 4217, such as EUR", quote(text))
	case key == "Party.Country" && j.standard != model.FormatX12 && !countryCode.MatchString(text):
		j.report(field, draft.Invalid, "%s is not a country code; use two letters of ISO 3166-1, such as DE", quote(text))
	case strings.Trim(text, " ") != text:
		j.report(field, draft.Character, "the value begins or ends with a space, which %s treats as padding; remove it", j.title)
	}
	for _, r := range text {
		if unicode.IsControl(r) && (r != '\n' || j.standard != model.FormatUBL) || r == utf8.RuneError || r == 0xFFFE || r == 0xFFFF {
			j.report(field, draft.Character, "%s cannot carry the character %U; remove it", j.title, r)
			return
		}
	}
}

// set returns the set of the words in a list.
func set(words string) map[string]bool {
	s := map[string]bool{}
	for _, word := range strings.Fields(words) {
		s[word] = true
	}
	return s
}
