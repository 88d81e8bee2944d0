package readers_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/api/inspect"
	"github.com/edigw/edigw/internal/doc/compare"
	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/docwrite/ubl"
	"github.com/edigw/edigw/internal/format/mapping"
	"github.com/edigw/edigw/internal/format/readers"
	"github.com/edigw/edigw/internal/format/xmldoc"
	"github.com/edigw/edigw/internal/format/xmlmap"
)

// This file adds an invented XML format, Bills, in the way that CONTRIBUTING.md describes: an entry in msgtype.Types,
// a reader, and an entry in readers.Formats. The tests change those lists, so they do not run in parallel.

var billType = msgtype.Type{Name: "BILL", Format: "Bills", Class: msgtype.Invoice, XML: &msgtype.XML{
	Namespace: "urn:example:bills", Root: "Bills", Line: "Row", LineNumber: msgtype.Path{"Position"},
	Vocabulary: &msgtype.Vocabulary{
		Namespaces:  []string{"urn:example:bills", ""},
		Body:        "Bill",
		Number:      msgtype.Path{"Bill", "Number"},
		Identifying: []msgtype.Path{{"Bill", "Number"}, {"Bill", "Day"}},
		LineParent:  msgtype.Path{"Bill"},
		Comparison: msgtype.Comparison{
			Facets: []msgtype.FacetRule{{Facet: "total", Words: []string{"Gross"}}},
			Items:  []string{"Goods"},
		},
	},
}}

var billBinding = xmlmap.Binding{
	Fields: mapping.FieldNames{Amount: []string{"Net"}},
	KindOf: func(e edi.Element, _ string) mapping.ValueKind {
		if e.Name() == "StampDuty" {
			return mapping.AmountValue
		}
		return mapping.PlainValue
	},
}

func readBill(ic *edi.Interchange, i int, b *edi.Body, by *mapping.Reading) (*model.Document, []*edi.Error) {
	m := xmlmap.Begin(&billBinding, ic, i, b, model.ClassInvoice, by)
	if !m.TreeFits() {
		return m.End()
	}
	d, bill := m.Doc, m.Root.Child("Bill")
	m.SetNumber(m.One(bill, "Number"))
	d.TypeCode, d.Currency = "380", m.Text(bill, "Currency")
	d.IssueDate = m.AddDate(&d.Detail.Dates, m.One(bill, "Day"), "issue")
	for _, party := range [][2]string{{"Seller", "supplier"}, {"Customer", "buyer"}} {
		e := m.Root.Child(party[0])
		m.AddParty(model.Party{Role: party[1], Name: m.Text(e, "Name"), TaxID: m.Text(e, "VAT")})
	}
	for e := range bill.All("Row") {
		m.AddLine(e, &model.Line{No: m.Text(e, "Position"), Description: m.Text(e, "Goods"), Quantity: m.Value(e, "Count"),
			Price: m.Value(e, "Each"), NetAmount: m.Value(e, "Net"), TaxCategory: "S", TaxRate: m.Value(e, "Rate")},
			&model.LineDetail{})
	}
	for e := range bill.All("Tax") {
		m.AddTax(model.Tax{Type: "VAT", Category: "S", Rate: m.Value(e, "Rate"), Basis: m.Value(e, "Base"),
			Amount: m.Value(e, "Sum")}, e)
	}
	d.Totals.TaxInclusive = m.Total(mapping.TotalTaxInclusive, m.One(bill, "Gross"))
	return m.FinishInvoice()
}

func registerBills(t *testing.T) {
	types, formats := msgtype.Types, readers.Formats
	t.Cleanup(func() { msgtype.Types, readers.Formats = types, formats })
	msgtype.Types = append(slices.Clone(types), billType)
	readers.Formats = append(slices.Clone(formats), map[string]mapping.Reader{billType.Name: readBill})
}

const (
	billsHead = `<b:Bills xmlns:b="urn:example:bills"><Seller><Name>Talquist</Name><VAT>IT01234567897</VAT></Seller>` +
		`<Customer><Name>North</Name></Customer>`
	firstBill = `<Bill><Number>A-1</Number><Day>2026-12-01</Day><Currency>EUR</Currency>` +
		`<Row><Position>1</Position><Goods>Tea</Goods><Count>4</Count><Each>25.00</Each><Net>100.00</Net><Rate>22</Rate></Row>` +
		`<Tax><Rate>22</Rate><Base>100.00</Base><Sum>22.00</Sum></Tax><Gross>122.00</Gross></Bill>`
)

func bills(bodies ...string) string { return billsHead + strings.Join(bodies, "") + "</b:Bills>" }

// changedBill returns firstBill with each old text replaced by the new text that follows it.
func changedBill(oldNew ...string) string { return strings.NewReplacer(oldNew...).Replace(firstBill) }

// mapAll maps the messages of an XML file with the handlers that a gateway uses.
func mapAll(t *testing.T, text string) (all []*model.Document) {
	t.Helper()
	p := edi.Bytes([]byte(text))
	ic, err := xmldoc.Split(p, 0, nil)
	if err != nil {
		t.Fatal(err)
	}
	err = xmldoc.Scan(p, ic, func(i int, b *edi.Body) error {
		handlers := readers.Handlers()
		at := slices.IndexFunc(handlers, func(h mapping.Handler) bool { return h.Type == ic.Messages[i].Type.Type })
		d, findings := handlers[at].Map(ic, i, b, nil)
		if d == nil {
			t.Fatalf("rejected: %v", findings)
		}
		all = append(all, d)
		return nil
	})
	if err != nil || len(all) == 0 {
		t.Fatal(err, ic.Errors)
	}
	return all
}

func findingsOf(d *model.Document) (list []string) {
	for _, f := range d.Detail.Findings {
		list = append(list, f.Code+" "+f.Location.Path)
	}
	return list
}

func TestNewFormatYieldsEachInvoiceOfAFile(t *testing.T) {
	registerBills(t)
	second := changedBill("A-1", "A-2")
	both, alone := mapAll(t, bills(firstBill, second)), mapAll(t, bills(second))[0]
	if len(both) != 2 || both[0].Number != "A-1" || both[1].Number != "A-2" {
		t.Fatalf("got %+v, want the invoices A-1 and A-2", both)
	}
	for _, d := range both {
		if d.Supplier.Name != "Talquist" || d.Detail.Findings != nil || d.Detail.Unmapped != nil {
			t.Errorf("%s: supplier %v, findings %v, unmapped %v", d.Number, d.Supplier, findingsOf(d), d.Detail.Unmapped)
		}
	}
	if both[1].GuardKey() != alone.GuardKey() || both[1].GuardContent() != alone.GuardContent() {
		t.Error("an invoice has another key or digest when it is sent alone")
	}
	if both[0].GuardContent() == alone.GuardContent() || both[0].ContentWithoutNumberAndDate() != alone.ContentWithoutNumberAndDate() {
		t.Error("the number must count in the content digest, and only there")
	}
	if format := model.FormatOf(alone.MessageType); format != "Bills" || !format.IsXML() {
		t.Errorf("got format %q, XML: %t", format, format.IsXML())
	}
}

func TestNewFormatAccountsForEveryElement(t *testing.T) {
	registerBills(t)
	d := mapAll(t, bills(changedBill("</Row>", "<Colour>green</Colour></Row>", "<Gross>", `<StampDuty paid="no">2.00</StampDuty><Gross>`)))[0]
	want := []model.Unmapped{{Path: "Bill/StampDuty", Value: "2.00"}, {Path: "Bill/StampDuty/@paid", Value: "no"}, {Path: "Colour", Value: "green"}}
	if diff := cmp.Diff(want, append(d.Detail.Unmapped, d.Lines[0].Detail.Unmapped...)); diff != "" {
		t.Error(diff)
	}
	if diff := cmp.Diff([]string{"value-unmapped /Bills/Bill/StampDuty"}, findingsOf(d)); diff != "" {
		t.Error(diff)
	}
}

func TestNewFormatGetsTheSharedChecks(t *testing.T) {
	registerBills(t)
	for want, change := range map[string][]string{
		"line-amount /Bills/Bill/Row/Net": {"<Count>4", "<Count>5"},
		"tax-amount /Bills/Bill/Tax":      {"<Sum>22", "<Sum>32", "<Gross>122", "<Gross>132"},
		"invoice-total /Bills/Bill/Gross": {"<Gross>122", "<Gross>222"},
		"issue-date-missing /Bills":       {"<Day>2026-12-01</Day>", ""},
	} {
		if diff := cmp.Diff([]string{want}, findingsOf(mapAll(t, bills(changedBill(change...)))[0])); diff != "" {
			t.Error(diff)
		}
	}
}

func TestNewFormatIsExportedAndRecognisedAsUBL(t *testing.T) {
	registerBills(t)
	original := mapAll(t, bills(firstBill))[0]
	var exported strings.Builder
	if _, err := ubl.WriteWith(&exported, original, ubl.Additions{}); err != nil {
		t.Fatal(err)
	}
	twin := mapAll(t, exported.String())[0]
	if twin.GuardKey() != original.GuardKey() {
		t.Errorf("the keys differ; the issuers are %v and %v", original.Issuer, twin.Issuer)
	}
	if changes := identity.Diff(identity.Of(original), identity.Of(twin)); len(changes) > 0 {
		t.Errorf("the same invoice differs across formats: %+v", changes)
	}
	dearer := mapAll(t, bills(changedBill("<Gross>122", "<Gross>222")))[0]
	changes := identity.Diff(identity.Of(twin), identity.Of(dearer))
	if !slices.ContainsFunc(changes, func(c compare.Change) bool { return c.Facet == compare.Total }) {
		t.Error("a changed total is not recognised across formats")
	}
}

func TestNewFormatIsFoundByNumberWithoutMapping(t *testing.T) {
	registerBills(t)
	p := edi.Bytes([]byte(bills(firstBill, changedBill("A-1", "A-2"))))
	ic, err := xmldoc.Split(p, 0, nil)
	if err != nil {
		t.Fatal(err)
	}
	var numbers []string
	err = xmldoc.Scan(p, ic, func(_ int, b *edi.Body) error {
		numbers = append(numbers, b.XML.Number())
		return nil
	})
	if err != nil || !slices.Equal(numbers, []string{"A-1", "A-2"}) {
		t.Errorf("got %v, %v", numbers, err)
	}
}

func TestNewFormatIsComparedByLineAndFacet(t *testing.T) {
	registerBills(t)
	inserted := changedBill("<Row><Position>1", "<Row><Position>1</Position><Goods>Milk</Goods></Row><Row><Position>2",
		"<Gross>122", "<Gross>222")
	result := inspect.CompareFirst([]byte(bills(firstBill)), []byte(bills(inserted)))
	var got []string
	for _, m := range result.Messages {
		for _, c := range m.Changes {
			got = append(got, fmt.Sprint(c.Kind, " ", c.Facet))
		}
	}
	slices.Sort(got)
	if diff := cmp.Diff([]string{"added line", "changed count", "changed total"}, got); diff != "" { // count: the position
		t.Error(diff)
	}
}
