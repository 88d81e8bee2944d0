package msgtype_test

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"text/template"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/api/inspect"
	"github.com/edigw/edigw/internal/doc/compare"
	"github.com/edigw/edigw/internal/format/formats"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

// values fills the sample of a type: the template testdata/NAME.tmpl, or NAME-RELEASE.tmpl.
type values struct {
	Control, Number, Order, Total string
	Lines                         []line
}

type line struct {
	Number, Quantity int
	Item             string
}

// Segments returns the segment count for a trailer.
func (v values) Segments(perLine, others int) int { return perLine*len(v.Lines) + others }

// withLines returns values with one line for each item from first to 10, numbered from 1.
func withLines(first int) values {
	v := values{Control: "000000001", Number: "DOC-1", Order: "PO-1", Total: "100"}
	for i := first; i <= 10; i++ {
		v.Lines = append(v.Lines, line{Number: len(v.Lines) + 1, Quantity: 20 + i, Item: fmt.Sprint("ITEM-", i)})
	}
	return v
}

func label(typ msgtype.Type) string { return strings.TrimSuffix(typ.Name+"-"+typ.Release, "-") }

func sample(t *testing.T, typ msgtype.Type, v values) string {
	t.Helper()
	text, err := os.ReadFile("testdata/" + label(typ) + ".tmpl")
	if err != nil {
		t.Fatalf("every message type needs a sample: %v", err)
	}
	var out strings.Builder
	if err := template.Must(template.New("").Parse(string(text))).Execute(&out, v); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

func diff(t *testing.T, a, b string) *compare.Result {
	t.Helper()
	pairs, err := inspect.Compare(edi.Bytes([]byte(a)), edi.Bytes([]byte(b)))
	if err != nil || len(pairs) != 1 {
		t.Fatalf("%d pairs, error %v", len(pairs), err)
	}
	return pairs[0].Result
}

// hasLines reports whether documents of the type must have lines. Responses need not.
func hasLines(typ msgtype.Type) bool {
	return typ.XML == nil || typ.XML.Line != "" ||
		slices.Contains([]string{msgtype.Invoice, msgtype.Despatch, msgtype.Order}, typ.Class)
}

func TestInsertedLineIsTheOnlyDifference(t *testing.T) {
	t.Parallel()
	for _, typ := range msgtype.Types {
		if !hasLines(typ) {
			continue
		}
		r := diff(t, sample(t, typ, withLines(1)), sample(t, typ, withLines(0)))
		facets, want := r.Counts.Facets, map[compare.Facet]int{compare.Line: 1}
		if typ.Name == "856" { // its lines are hierarchical levels
			want = map[compare.Facet]int{compare.Package: 1}
		}
		if delete(facets, compare.Count); !maps.Equal(facets, want) { // the later lines are renumbered
			t.Errorf("%s: facets %v, want %v: %s", label(typ), facets, want, r.Headline)
		}
	}
}

func TestChangedTotalIsCriticalOnlyIfPayable(t *testing.T) {
	t.Parallel()
	for _, typ := range msgtype.Types {
		if !hasLines(typ) {
			continue
		}
		changed, facet, severity := withLines(1), compare.Total, compare.High
		changed.Total = "200"
		switch {
		case typ.Class == msgtype.Invoice:
			severity = compare.Critical
		case typ.Class == msgtype.Despatch: // it has no total
			changed.Lines[3].Quantity, facet = 99, compare.Quantity
		case typ.Format == msgtype.X12: // an order's total is one of many AMT segments
			facet = compare.Amount
		}
		r := diff(t, sample(t, typ, withLines(1)), sample(t, typ, changed))
		if r.Class != compare.Business || r.Severity != severity || !maps.Equal(r.Counts.Facets, map[compare.Facet]int{facet: 1}) {
			t.Errorf("%s: %s, %s, facets %v; want %s and one %s", label(typ), r.Class, r.Severity, r.Counts.Facets, severity, facet)
		}
	}
}

func TestRejectedCopyIsFoundByNumber(t *testing.T) {
	t.Parallel()
	r := webtest.New(t)
	r.Gateway.Formats = formats.All(nil)
	r.MustApply(strings.Replace(webtest.Configuration, "name: ACME\n", "name: ACME\ntypes: [PRICAT]\n", 1))
	want, sent := map[string]string{}, 0 // the transport ID that a search for each number finds
	receive := func(text func(values) string) {
		v := withLines(1)
		sent++
		v.Control, v.Number, v.Order = fmt.Sprintf("%09d", sent), fmt.Sprint("DOC-", sent), fmt.Sprint("PO-", sent)
		payload := text(v)
		r.Receive("acme", v.Control, payload)
		if want[v.Number] = v.Control; strings.Contains(payload, v.Order) {
			want[v.Order] = v.Control
		}
	}
	for _, typ := range msgtype.Types {
		receive(func(v values) string { return sample(t, typ, v) })
	}
	for set, opening := range map[string]string{ // types without an entry
		"865": "BCA*04*AC*%s***20261127~\nREF*PO*%s", "940": "W05*N*%s*%s", "820": "BPR*C*100*C*ACH~\nTRN*1*%s~\nN9*PO*%s",
	} {
		receive(func(v values) string {
			return strings.NewReplacer("ST*850", "ST*"+set, "BEG*00*SA*"+v.Number+"**20261127", fmt.Sprintf(opening, v.Number, v.Order)).
				Replace(sample(t, *msgtype.Lookup("850"), v))
		})
	}
	receive(func(v values) string { return batchOf(v.Control, bill("FIRST", "1"), bill(v.Number, "2")) })
	if _, err := r.Gateway.IndexNumbers(t.Context(), 1000); err != nil {
		t.Fatal(err)
	}
	for key, id := range want {
		filter := journal.Filter{Partners: []string{"acme"}, Number: key, Limit: 10}
		rows, err := journal.Reader{Pool: r.Pool}.List(t.Context(), filter)
		if err != nil || len(rows) != 1 || rows[0].Outcome != "rejected" || !strings.HasSuffix(rows[0].TransportID, id) {
			t.Errorf("%s finds %d rows (error %v), want the rejected delivery %s", key, len(rows), err, id)
		}
	}
}

func TestFormatOfStoredTypes(t *testing.T) {
	t.Parallel()
	for stored, want := range map[string]string{
		"INVOIC D.96A": "EDIFACT", "PRICAT D.96A.EAN008": "EDIFACT", "": "EDIFACT", "810 004010": "X12", "940": "X12",
		"UBL-ORDER": "UBL", "UBL-CATALOGUE": "UBL", "CII-INVOICE": "CII", "CII-INVOICE .": "CII", "CII-INVOICE D.13B": "ZUGFeRD 1.0",
	} {
		if got := msgtype.FormatOf(stored); got != want || msgtype.IsXML(got) != (want != "EDIFACT" && want != "X12") {
			t.Errorf("%q has the format %s (XML: %t), want %s", stored, got, msgtype.IsXML(got), want)
		}
	}
}

func TestEntriesAreConsistent(t *testing.T) {
	t.Parallel()
	facets := []compare.Facet{compare.Total, compare.Due, compare.Account, compare.Payee, compare.Document, compare.Function,
		compare.Currency, compare.Price, compare.Quantity, compare.Tax, compare.Allowance, compare.Date, compare.Item,
		compare.Party, compare.Reference, compare.Other, compare.Amount, compare.Count, compare.Control}
	for i, typ := range msgtype.Types {
		if !slices.Contains(msgtype.ClassNames(), cmp.Or(typ.Class, msgtype.Generic)) {
			t.Errorf("%s has the unknown class %q", label(typ), typ.Class)
		}
		x := typ.XML
		if x == nil {
			continue
		}
		if msgtype.Recognise(x.Namespace, x.Root) != &msgtype.Types[i] || msgtype.OfRoot(x.PresentedRoot()).Name != typ.Name {
			t.Errorf("%s has the root element of another type", label(typ))
		}
		if !slices.ContainsFunc(x.Identifying, func(p msgtype.Path) bool { return slices.Equal(p, x.Number) }) {
			t.Errorf("the number of %s is not among its identifying elements", label(typ))
		}
		for _, rule := range x.Comparison.Facets {
			if !slices.Contains(facets, compare.Facet(rule.Facet)) {
				t.Errorf("%s has the unknown facet %q", label(typ), rule.Facet)
			}
		}
	}
}

func TestAPIListsEveryFormat(t *testing.T) {
	t.Parallel()
	spec, err := os.ReadFile("../../internal/api/apiserver/openapi.json")
	if err != nil {
		t.Fatal(err)
	}
	enum := regexp.MustCompile(`"formats": \{[^}]*"x-extensible-enum": ?\[([^]]*)\]`).FindSubmatch(spec)
	for _, format := range msgtype.Formats() {
		if format != "Batch" && (enum == nil || !strings.Contains(string(enum[1]), `"`+format+`"`)) {
			t.Errorf("a comparison can return the format %s, which openapi.json does not allow", format)
		}
	}
}
