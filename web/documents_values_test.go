package web

import (
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/formats"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/testkit/maptest"
	"github.com/edigw/edigw/internal/testkit/webtest"
	"github.com/edigw/edigw/partners"
)

func TestDocumentPageShowsEveryStatedValue(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.Gateway.Formats = append(r.Gateway.Formats, formats.XML())
	text := strings.NewReplacer("<cac:Item>", `<cac:InvoicePeriod><cbc:StartDate>2026-10-03</cbc:StartDate></cac:InvoicePeriod><cac:Item>
<cbc:Description>Oil-resistant</cbc:Description><cbc:BrandName>Veldra</cbc:BrandName>`,
		"</cac:Item>", `<cac:AdditionalItemProperty><cbc:Name>Colour</cbc:Name><cbc:Value>&lt;navy&gt;</cbc:Value>
</cac:AdditionalItemProperty></cac:Item>`).Replace(maptest.XMLSample(t, "invoice"))
	r.Receive("acme", "", text)
	a := r.browse(r.sessionOf(accounts.Operator, 0, 0), http.MethodGet, at("documents", r.One(`select document_id::text from document`)), nil)
	page := strings.ReplaceAll(strings.ReplaceAll(a.Body, "&#43;", "+"), ",", "")
	values := regexp.MustCompile(`>([^<>\s][^<>]*)</cbc:`).FindAllStringSubmatch(text, -1)
	if len(values) < 30 {
		t.Fatalf("the invoice has only %d values", len(values))
	}
	for _, v := range values {
		const attachment = "Ym94LGtnCjEsMTIuNQo=" // offered as a download
		if want := strings.TrimPrefix(v[1], "#AAI#"); want != attachment && !strings.Contains(page, strings.ReplaceAll(want, ",", "")) {
			t.Errorf("status %d: the page lacks %q", a.Status, v[1])
		}
	}
}

func TestLineValuesHaveWhatTheTableOmits(t *testing.T) {
	t.Parallel()
	line := &model.Line{Price: model.NewNumber(25, 0), PriceUnit: "KGM", TaxCategory: "S", Detail: &model.LineDetail{Action: "1"}}
	for class, want := range map[string]string{
		model.ClassInvoice:  "[{ price unit: KGM · action: 1}]",
		model.ClassDespatch: "[{ price: 25 · price unit: KGM · tax category: S · action: 1}]",
	} {
		view := documentView{Stored: &documents.Stored{Document: model.Document{Class: class}}}
		if got, err := view.LineValues(line); err != nil || fmt.Sprint(got) != want {
			t.Errorf("%s: got %v, %v, want %s", class, got, err, want)
		}
		if got, err := view.LineValues(&model.Line{No: "1"}); err != nil || len(got) > 0 {
			t.Errorf("%s: a plain line has %v, %v", class, got, err)
		}
	}
}

func TestPageOfAGenericDocumentShowsItsSegments(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	if _, err := r.ApplyOn(t.Context(), accounts.Identity{}, []byte(`{kind: Partner, id: acme, organisation: north, types: [REMADV],
identifiers: [{qualifier: "14", id: "`+r.Directory.Partner("acme").Identifiers[0].ID+`"}]}`), nil, partners.ByConsole); err != nil {
		t.Fatal(err)
	}
	if err := r.Directory.Reload(t.Context()); err != nil {
		t.Fatal(err)
	}
	r.Receive("acme", "", strings.NewReplacer("INVOIC", "REMADV", "QTY+47", "FTX+AAI+++<b>Paid'QTY+47", "UNT+14", "UNT+15").
		Replace(webtest.Invoice{Reference: "1", Number: "RA-1", Total: "123.45"}.Text()))
	a := r.browse(r.sessionOf(accounts.Operator, 0, 0), http.MethodGet, at("documents", r.One(`select document_id::text from document`)), nil)
	for _, want := range []string{"<strong>FTX</strong> AAI", "&lt;b&gt;Paid", ":123.45"} {
		if !strings.Contains(a.Body, want) {
			t.Errorf("status %d: the page lacks %q", a.Status, want)
		}
	}
}
