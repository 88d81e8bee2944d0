package docwrite

import (
	"cmp"
	_ "embed"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/structure"
	"github.com/edigw/edigw/edifact"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/draft"
	"github.com/edigw/edigw/internal/format/mapping"
	"github.com/edigw/edigw/internal/format/readers"
	"github.com/edigw/edigw/internal/format/xmldoc"
	"github.com/edigw/edigw/x12"
)

var (
	//go:embed tables/orders.txt
	ordersTable string
	//go:embed tables/850.txt
	x850Table string
)

// directories returns the built-in structure tables, extended by the parts of ORDERS and 850 that are written. Those
// are too narrow to validate received orders against.
var directories = sync.OnceValues(func() (*structure.Tables, error) {
	tables, err := structure.BuiltIn()
	for _, extension := range []string{
		"syntax edifact\ndirectory D 96A\n" + ordersTable, "syntax edifact\ndirectory D 01B\n" + ordersTable,
		"syntax x12\ndirectory 004010\n" + x850Table, "syntax x12\ndirectory 005010\n" + x850Table,
	} {
		if err == nil {
			tables, err = tables.With("written orders", strings.NewReader(extension))
		}
	}
	return tables, err
})

// tables returns the structure tables of the message, which are those of the guide only if own is set.
func (j *job) tables(own bool) (tables *structure.Tables, name string, err error) {
	if tables, name = j.guide.Tables(); own && tables != nil {
		return tables, name, nil
	}
	tables, err = directories()
	return tables, "", err
}

// verify reads a written interchange or XML document as the partner would, and reports whatever is invalid in it or
// differs from the input. It returns the document that it read, or nil if it reported why there is none.
func (j *job) verify(content []byte, composed *draft.Message) (*model.Document, error) {
	read, violations, findings, err := j.read(content)
	if err != nil {
		return nil, fmt.Errorf("read the message back: %w", err)
	}
	if read != nil && j.guide != nil && !j.completed { // the structure is checked once the guide's values are in it
		violations = nil
	}
	for _, e := range violations {
		j.reportViolation(e, composed)
	}
	if read != nil {
		j.compare(read, composed)
	}
	// A value that was lost or changed causes findings of its own, which would only distract from the cause.
	if len(j.problems) == 0 || read == nil {
		for _, e := range findings {
			j.reportFinding(e, composed)
		}
	}
	if read == nil && len(j.problems) == 0 {
		return nil, errors.New("the message was rejected without a reason")
	}
	return read, nil
}

// read returns the only document in content, its violations of the syntax and the directory, and the mapper's findings.
func (j *job) read(content []byte) (d *model.Document, violations, findings []*edi.Error, err error) {
	tables, name, err := j.tables(j.completed)
	if err != nil {
		return nil, nil, nil, err
	}
	split, scan := edifact.Reader{}.Split, edifact.Reader{}.Scan
	switch j.standard {
	case model.FormatX12:
		split, scan = x12.Reader{}.Split, x12.Reader{}.Scan
	case model.FormatUBL:
		scan, split = xmldoc.Scan, func(p *edi.Payload, from int64) (*edi.Interchange, error) {
			return xmldoc.Split(p, from, func() (*edi.Interchange, error) { return nil, errors.New("the output is not XML") })
		}
	}
	payload := edi.Bytes(content)
	ic, err := split(payload, 0)
	if err != nil {
		return nil, nil, nil, err
	}
	err = scan(payload, ic, func(i int, b *edi.Body) error {
		if b.XML == nil {
			violations = tables.Check(ic, i, b, edi.SeverityError, name)
		}
		d, findings = readers.Map(ic, i, b, &mapping.Reading{Roles: j.style.Roles})
		return nil
	})
	for _, e := range slices.Concat(ic.Errors, ic.MessageErrors[0]) {
		if e.Severity >= edi.SeverityError {
			violations = append(violations, e)
		}
	}
	return d, violations, findings, err
}

// reportViolation reports a departure from the syntax or the directory against the field that caused it.
func (j *job) reportViolation(e *edi.Error, composed *draft.Message) {
	code, remedy := draft.Invalid, "correct the value"
	switch e.Code {
	case "element-too-long":
		code, remedy = draft.TooLong, "shorten the value"
	case "segment-repeats", "group-repeats":
		code, remedy = draft.TooLong, "use fewer entries"
	case "element-missing", "element-missing-here", "segment-missing":
		code, remedy = draft.Missing, "add the value"
	}
	j.report(composed.Source(e.Location), code, "in %s, %s; %s", j.title, e.Text, remedy)
}

// permitted are the reader's warnings about documents that a user may well mean to send.
var permitted = set("date-implausible not-payable negative-total zero-quantity negative-quantity partial-function " +
	"due-before-issue delivery-before-despatch quantity-ambiguous")

// reportFinding reports an error or warning that the partner would get from reading the message.
func (j *job) reportFinding(e *edi.Error, composed *draft.Message) {
	if e.Severity < edi.SeverityWarning || e.Severity == edi.SeverityWarning && permitted[e.Code] {
		return
	}
	t := &j.doc.Totals
	total := &t.TaxInclusive
	if !total.Valid() {
		total = &t.Payable
	}
	source := map[string]any{
		"line-total": &t.Lines, "allowance-total": &t.Allowances, "charge-total": &t.Charges, "tax-total": &t.Tax,
		"tax-exclusive-total": &t.TaxExclusive, "tax-inclusive-total": total, "invoice-total": total, "payable-total": &t.Payable,
		"currency-missing": &j.doc.Currency, "document-number-too-long": &j.doc.Number,
	}[e.Code]
	code := cmp.Or(map[string]draft.Code{
		"document-number-too-long": draft.TooLong, "currency-missing": draft.Missing,
		"xml-schema": draft.Invalid, "en16931-code-list": draft.Invalid, "en16931-syntax": draft.Invalid, "peppol-rule": draft.Invalid,
	}[e.Code], draft.Inconsistent)
	j.report(cmp.Or(source, composed.Source(e.Location), j.sourceOfElement(e.Path)), code, "%s; correct the document", e.Text)
}

// elementPath matches the first two steps below the root of an XML path, with their positions.
var elementPath = regexp.MustCompile(`^/\w+/(\w+)(?:\[(\d+)\])?(?:/(\w+)(?:\[(\d+)\])?)?`)

// sourceOfElement returns the part of the document that a UBL element was written from, or nil.
func (j *job) sourceOfElement(path string) any {
	steps := elementPath.FindStringSubmatch(path)
	if steps == nil {
		return nil
	}
	index := func(position string) int {
		n, _ := strconv.Atoi(position) // an absent position is the first
		return max(n, 1) - 1
	}
	d, v, name, i := j.doc, j.doc.Detail.Invoice, steps[1], index(steps[2])
	role := map[string]string{"AccountingSupplierParty": "supplier", "AccountingCustomerParty": "buyer", "PayeeParty": "payee",
		"TaxRepresentativeParty": "tax_representative", "Delivery": "delivery"}[name]
	party := slices.IndexFunc(d.Detail.Parties, func(p model.Party) bool { return p.Role == role })
	switch {
	case role != "" && party >= 0 && strings.HasSuffix(path, "/EndpointID") && d.Detail.Parties[party].Endpoint.Value != "":
		return &d.Detail.Parties[party].Endpoint
	case role != "" && party >= 0:
		return &d.Detail.Parties[party]
	case strings.HasSuffix(name, "Line") && i < len(d.Lines) && steps[3] == "LineExtensionAmount":
		return &d.Lines[i].NetAmount
	case strings.HasSuffix(name, "Line") && i < len(d.Lines):
		return &d.Lines[i]
	case name == "AllowanceCharge" && i < len(v.AllowanceCharges):
		return &v.AllowanceCharges[i]
	case name == "TaxTotal" && steps[3] == "TaxSubtotal" && index(steps[4]) < len(v.Taxes):
		return &v.Taxes[index(steps[4])]
	}
	return map[string]any{"TaxTotal": &v.Taxes, "LegalMonetaryTotal": &d.Totals, "PaymentMeans": &v.PaymentMeans,
		"InvoicePeriod": &d.Detail.Dates, "InvoiceTypeCode": &d.TypeCode, "CreditNoteTypeCode": &d.TypeCode,
		"DocumentCurrencyCode": &d.Currency, "TaxCurrencyCode": &v.TaxCurrency, "PaymentTerms": &d.Detail.Texts, "Note": &d.Detail.Texts,
		"AdditionalDocumentReference": &v.Supporting}[name]
}
