//go:build integration

package retention_test

import (
	"encoding/base64"
	"fmt"
	"strings"
	"testing"
	"text/template"
	"time"

	"github.com/edigw/edigw/internal/testkit/pdftest"
)

// buyerGLNs has the address of each organisation. The templates state that of checked.
var buyerGLNs = map[string]string{checked: "9520002000019", unchecked: "9520002000033"}

// formats lists the formats, and the classes of document that each has.
var formats = []struct {
	name    string
	classes []string
}{
	{"edifact", []string{"order", "despatch", "invoice", "credit"}},
	{"x12", []string{"order", "despatch", "invoice", "credit"}},
	{"ubl", []string{"order", "despatch", "invoice", "credit"}},
	{"cii", []string{"invoice", "credit"}},
	{"factur-x", []string{"invoice", "credit"}},
	{"fatturapa", []string{"invoice", "credit"}},
}

// partner writes documents whose values are markers. Its ID and address are settings, which no period covers.
type partner struct {
	t                *testing.T
	id, organisation string
	markers          *markers
	supplier         supplier
	templates        *template.Template
	references       int
}

type supplier struct{ Name, GLN, VAT, Account string }

func newPartner(t *testing.T, m *markers, id, organisation string) *partner {
	p := &partner{t: t, id: id, organisation: organisation, markers: m}
	p.supplier.Name = p.mark("supplier's name") + " GmbH"
	p.supplier.GLN = m.gs1(id, "supplier's GLN", 13)
	p.supplier.VAT = m.add(id, "VAT identifier", fmt.Sprint("DE", m.serial(), "9173"))
	p.supplier.Account = m.iban(id)
	var err error
	p.templates, err = template.New("").Funcs(template.FuncMap{
		"mark":   p.mark,
		"sscc":   func() string { return m.gs1(id, "SSCC", 18) },
		"base64": func(text string) string { return base64.StdEncoding.EncodeToString([]byte(text)) },
	}).ParseGlob("testdata/*.tmpl")
	check(t, err)
	return p
}

func (p *partner) mark(field string) string { return p.markers.text(p.id, field) }

func (p *partner) address() string { return strings.ToUpper(p.id) }

func (p *partner) domain() string { return p.id + ".example" }

// cents is an amount.
type cents int

func (c cents) String() string { return fmt.Sprintf("%d.%02d", c/100, c%100) }

func (c cents) Cents() int { return int(c) }

// purchase is the data of the templates: one item that is ordered, despatched, invoiced and credited.
type purchase struct {
	Supplier                 supplier
	Order, Despatch, Invoice string
	GTIN, Item               string
	Net, Tax, Total          cents
	Account, Factor          string
	DirectDebit              bool

	class  string // of the document that is being written
	Number string // likewise
}

// newPurchase returns a purchase that must be written at least as an invoice, so that all its markers are used.
func (p *partner) newPurchase() purchase {
	v := purchase{Supplier: p.supplier, Account: p.supplier.Account, Order: p.mark("order number"),
		Despatch: p.mark("despatch number"), Invoice: p.mark("invoice number"), Item: p.mark("item"),
		GTIN: p.markers.gs1(p.id, "GTIN", 13)}
	v.Net = cents(500_000_007 + 1010*p.markers.serial())
	v.Tax = (v.Net*19 + 50) / 100
	v.Total = v.Net + v.Tax
	for _, amount := range []cents{v.Net, v.Total} {
		p.markers.add(p.id, "amount", strings.TrimRight(amount.String(), "0"))
	}
	return v
}

func (v purchase) Bills() bool    { return v.class == "invoice" || v.Credits() }
func (v purchase) Credits() bool  { return v.class == "credit" }
func (v purchase) Date() string   { return time.Now().UTC().Format(time.DateOnly) }
func (v purchase) Day() string    { return time.Now().UTC().Format("20060102") }
func (v purchase) DueDay() string { return time.Now().UTC().Add(30 * day).Format("20060102") }

// TypeCode is from UNTDID 1001.
func (v purchase) TypeCode() int {
	if v.Credits() {
		return 381
	}
	return 380
}

// MeansCode is from UNTDID 4461.
func (v purchase) MeansCode() int {
	if v.DirectDebit {
		return 59
	}
	return 58
}

// write returns a document of the purchase. Each call gives new values to the fields that the purchase does not fix.
func (p *partner) write(format, class string, v purchase) []byte {
	switch format {
	case "factur-x":
		return pdftest.Hybrid(p.render("cii", class, v))
	case "edifact":
		return p.interchange(p.mark("control reference"), p.render(format, class, v))
	case "x12":
		return p.x12Interchange(p.render(format, class, v))
	}
	return []byte(p.render(format, class, v))
}

func (p *partner) render(format, class string, v purchase) string {
	v.class = class
	v.Number = map[string]string{"order": v.Order, "despatch": v.Despatch, "invoice": v.Invoice}[class]
	if v.Credits() {
		v.Number = p.mark("credit note number")
		class = "invoice"
	}
	var text strings.Builder
	check(p.t, p.templates.ExecuteTemplate(&text, format+" "+class, v))
	return strings.ReplaceAll(strings.ReplaceAll(text.String(), buyerGLNs[checked], buyerGLNs[p.organisation]), "\n", "")
}

// withUNT completes an EDIFACT message.
func withUNT(segments string) string {
	reference := strings.Split(segments, "+")[1]
	return fmt.Sprintf("%sUNT+%d+%s'", segments, strings.Count(segments, "'")+1, reference)
}

func (p *partner) interchange(reference, segments string) []byte {
	return fmt.Appendf(nil, "UNB+UNOC:3+%s:ZZ+%s:14+%s:0700+%s++++1'%sUNZ+1+%[4]s'",
		p.address(), buyerGLNs[p.organisation], time.Now().UTC().Format("060102"), reference, withUNT(segments))
}

func (p *partner) x12Interchange(segments string) []byte {
	p.references++
	date := time.Now().UTC().Format("20060102")
	group := map[string]string{"ST*810": "IN", "ST*850": "PO", "ST*856": "SH"}[segments[:6]]
	header := fmt.Sprintf("ISA*00*          *00*          *ZZ*%-15s*14*%-15s*%s*0700*U*00401*%09d*0*P*>~",
		p.address(), buyerGLNs[p.organisation], date[2:], p.references)
	header += fmt.Sprintf("GS*%s*%s*NORDHANDEL*%s*0700*1*X*004010~", group, p.mark("application sender"), date)
	return fmt.Appendf(nil, "%s%sSE*%d*0001~GE*1*1~IEA*1*%09d~", header, segments, strings.Count(segments, "~")+1, p.references)
}
