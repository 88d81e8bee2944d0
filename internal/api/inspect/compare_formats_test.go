package inspect_test

import (
	"strings"
	"testing"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/api/inspect"
	"github.com/edigw/edigw/internal/doc/compare"
	"github.com/edigw/edigw/internal/testkit/twin"
)

func TestFormatsAreComparedByFacts(t *testing.T) {
	t.Parallel()
	original := edi.Bytes([]byte(twin.Invoice{Number: "N1"}.In("EDIFACT")))
	const account = "DE89370400440532013000"
	for _, c := range []struct {
		format   string
		later    twin.Invoice
		class    compare.Class
		severity compare.Severity
		shows    []string
	}{
		{"UBL", twin.Invoice{Number: "N1"}, compare.Formatting, compare.Info, []string{"EDIFACT → UBL"}},
		{"X12", twin.Invoice{Number: "N1", Date: "2026-11-28"}, compare.Business, compare.High, []string{"BT-2", "- 2026-11-27", "+ 2026-11-28"}},
		{"CII", twin.Invoice{Number: "N1", Account: account, Lines: "100.00 51.00"}, compare.Business, compare.Critical,
			[]string{"BT-84", "+ " + account, "line 2", "- 50.00", "+ 51.00"}},
		{"UBL", twin.Invoice{Number: "N2"}, compare.DifferentDocument, compare.High, nil},
	} {
		pairs, err := inspect.Compare(original, edi.Bytes([]byte(c.later.In(c.format))))
		if err != nil || len(pairs) != 1 {
			t.Fatalf("%d pairs, %v", len(pairs), err)
		}
		r := pairs[0].Result
		var text, redacted strings.Builder
		if err := r.Text(&text, compare.SideBySide, false); err != nil {
			t.Fatal(err)
		}
		if err := r.WithoutValues().Text(&redacted, compare.Unified, false); err != nil {
			t.Fatal(err)
		}
		if r.Class != c.class || r.Severity != c.severity || strings.Contains(redacted.String(), account) {
			t.Errorf("%s %+v:\n%s", c.format, c.later, redacted.String())
		}
		for _, want := range c.shows {
			if !strings.Contains(text.String(), want) {
				t.Errorf("%q is missing from\n%s", want, text.String())
			}
		}
	}
}

func TestXMLDifferencesAreNamedWithoutPositions(t *testing.T) {
	t.Parallel()
	pairs, err := inspect.Compare(edi.Bytes([]byte(twin.Invoice{Number: "N1"}.In("UBL"))),
		edi.Bytes([]byte(twin.Invoice{Number: "N1", Currency: "USD"}.In("UBL"))))
	if err != nil || len(pairs) != 1 {
		t.Fatalf("%d pairs, %v", len(pairs), err)
	}
	var text strings.Builder
	if err := pairs[0].Result.Text(&text, compare.Unified, false); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"DocumentCurrencyCode: value", "PayableAmount: attribute"} {
		if !strings.Contains(text.String(), want) {
			t.Errorf("%q is missing from\n%s", want, text.String())
		}
	}
}
