package mapping_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/checks"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/mapping"
	"github.com/edigw/edigw/internal/testkit/manual"
	"github.com/edigw/edigw/internal/testkit/maptest"
)

//go:generate go test . -run ^TestReferenceOfFindings$ -update

func TestEachCheck(t *testing.T) {
	has := func(text []byte, code string) bool {
		_, all := read(t, text)
		for _, m := range all {
			if slices.ContainsFunc(m.Errs, func(e *edi.Error) bool { return e.Code == code }) {
				return true
			}
		}
		return false
	}
	for _, c := range firing {
		for name, text := range c.found(t) {
			t.Run(c.code+" is found: "+name, func(t *testing.T) {
				if !has(text, c.code) {
					_, all := read(t, text)
					t.Errorf("found only %v in\n%s", maptest.Codes(all[0].Errs), text)
				}
			})
		}
		for name, text := range c.quiet(t) {
			t.Run(c.code+" is quiet: "+name, func(t *testing.T) {
				if has(text, c.code) {
					_, all := read(t, text)
					t.Errorf("found %v in\n%s", all[0].Errs, text)
				}
			})
		}
	}
	t.Run("every code of the list is shown here", func(t *testing.T) {
		for _, c := range checks.All {
			n := 0
			for _, f := range firing {
				if f.code == c.Code {
					n++
				}
			}
			if _, other := elsewhere[c.Code]; n != 1 && !other || n > 0 && other {
				t.Errorf("%s stands %d times", c.Code, n)
			}
		}
	})
	t.Run("nothing is found in what is sound", func(t *testing.T) {
		for name, text := range allSound(t) {
			if d, errs := single(t, text); len(errs) > 0 || d.Detail.Findings != nil {
				t.Errorf("%s: %v", name, errs)
			}
		}
	})
}

func TestFindingsAreKept(t *testing.T) {
	d, errs := single(t, summed(t, "MOA+77:134.45", "MOA+77:234.45", "MOA+9:100.50", "MOA+9:200.50"))
	want := []model.Finding{{Severity: "warning", Code: "tax-inclusive-total", Message: errs[0].Text, Location: errs[0].Location}}
	if diff := cmp.Diff(want, d.Detail.Findings); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	if at := errs[0].Location; at.Tag != "MOA" || at.Element != 1 || at.Component != 2 {
		t.Errorf("found at %+v", at)
	}
}

func TestJudge(t *testing.T) {
	text := summed(t, "MOA+77:134.45", "MOA+77:234.45", "MOA+9:100.50", "MOA+9:200.50", "CNT+2:2", "CNT+2:3")
	for _, c := range []struct {
		name   string
		policy map[string]string
		want   []string
		posted bool
	}{
		{"by default all is told", nil, []string{"warning line-count", "warning tax-inclusive-total"}, true},
		{"a code that refuses is an error with its 0085", map[string]string{"tax-inclusive-total": "refuse"}, []string{"warning line-count", "error tax-inclusive-total 12"}, false},
		{"a code that is off is not told", map[string]string{"line-count": "off"}, []string{"warning tax-inclusive-total"}, true},
		{"what is named wins over the default", map[string]string{"default": "refuse", "tax-inclusive-total": "note"}, []string{"error line-count 29", "warning tax-inclusive-total"}, false},
		{"all off", map[string]string{"default": "off"}, nil, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			d, errs := single(t, text)
			d, errs = mapping.Judge(c.policy, "edifact", d, errs)
			var got []string
			for _, e := range errs {
				got = append(got, strings.TrimSpace(e.Severity.String()+" "+e.Code+" "+e.Standard))
			}
			if diff := cmp.Diff(c.want, got); diff != "" || (d != nil) != c.posted {
				t.Errorf("a document: %v (-want +got):\n%s", d != nil, diff)
			}
			if d != nil && len(d.Detail.Findings) != len(got) {
				t.Errorf("%d findings are kept with it", len(d.Detail.Findings))
			}
		})
	}
	t.Run("an error stays one", func(t *testing.T) {
		_, all := read(t, summed(t, "MOA+203:100.00", "MOA+203:HUNDRED"))
		if d, errs := mapping.Judge(map[string]string{"default": "off"}, "edifact", all[0].Doc, all[0].Errs); d != nil || len(errs) != 1 || errs[0].Severity != edi.SeverityError {
			t.Errorf("got %v", errs)
		}
	})
	t.Run("a code that refuses does so behind more findings than are listed", func(t *testing.T) {
		d, errs := single(t, summed(t, "DTM+35:20261120:102'", strings.Repeat("DTM+35:00000000:102'", 70), "MOA+77:134.45", "MOA+77:234.45", "MOA+9:100.50", "MOA+9:200.50"))
		if d, _ := mapping.Judge(map[string]string{"tax-inclusive-total": "refuse"}, "edifact", d, errs); d != nil {
			t.Errorf("it is posted: %v", maptest.Codes(errs))
		}
	})
	t.Run("X12 has codes of its own", func(t *testing.T) {
		for name, c := range map[string]struct {
			text []byte
			want string
		}{
			"an amount":         {maptest.Invoice810(t, "TDS*10000", "TDS*10100"), "invoice-total 7 TDS 1"},
			"a date that lacks": {maptest.Invoice810(t, "BIG*20261127", "BIG*"), "issue-date-missing 1 BIG 1"},
			"a line":            {maptest.Invoice810(t, "TDS*10000", "IT1*2*10*EA*10.00**VN*TQ-100~TDS*20000", "CTT*1", "CTT*2", "SE*8", "SE*9"), "line-repeated 5 IT1 0"},
			"a date":            {maptest.Invoice810(t, "BIG*20261127", "BIG*261127"), "date-format 7 BIG 1"},
		} {
			d, errs := single(t, c.text)
			_, errs = mapping.Judge(map[string]string{"default": "refuse"}, "x12", d, errs)
			if got := fmt.Sprint(errs[0].Code, " ", errs[0].Standard, " ", errs[0].Tag, " ", errs[0].Element); got != c.want {
				t.Errorf("%s: got %s, want %s", name, got, c.want)
			}
		}
	})
}

func TestReferenceOfFindings(t *testing.T) {
	var b strings.Builder
	b.WriteString("| Code | Severity | 0085 | 647 | Meaning |\n|---|---|---|---|---|\n")
	for _, c := range checks.All {
		fmt.Fprintf(&b, "| %s | %s | %s | %s | %s |\n", c.Code, c.Severity, c.EDIFACT, c.Advice, c.Meaning)
	}
	manual.Generate(t, "../../../docs/reference/documents.md", *update,
		map[string]string{"findings": strings.ReplaceAll(b.String(), "|  |", "| |")})
}
