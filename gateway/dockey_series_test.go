package gateway_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/partners"
)

// stockReports returns an interchange with an 846 for each NUMBER=QUANTITY.
func stockReports(ref int, reports ...string) string {
	var sets strings.Builder
	for i, report := range reports {
		number, quantity, _ := strings.Cut(report, "=")
		fmt.Fprintf(&sets, "ST*846*%04[1]d~BIA*00*MM*%[2]s*20261128~LIN**VN*RC-1~QTY*33*%[3]s~CTT*1~SE*6*%04[1]d~", i+1, number, quantity)
	}
	return fmt.Sprintf("ISA*00*          *00*          *14*9520001000010  *14*9520002000019  *261129*1020*U*00401*%09[1]d*0*P*>~"+
		"GS*IB*ACME*NORD*20261129*1020*%[1]d*X*004010~%[2]sGE*%[3]d*%[1]d~IEA*1*%09[1]d~", ref, &sets, len(reports))
}

func inventoryReport(ref int, report string) string {
	number, quantity, _ := strings.Cut(report, "=")
	return inEDIFACT(fmt.Sprint(ref), "INVRPT:D:96A:UN", "BGM+35+"+number+"+9'DTM+137:20261128:102'LIN+1'QTY+145:"+quantity+"'")
}

func TestGenericDocumentThatReturnsToEarlierContent(t *testing.T) {
	t.Parallel()
	// A step is the reports of one interchange and its result, an import, an operator's decision, or a change of the rows.
	for name, c := range map[string]struct {
		edifact bool
		steps   []string
		want    string // the quantities that were posted
	}{
		"a repeat of the last report": {false, []string{"S=100 posted", "S=90 posted", "S=90 duplicate"}, "100 90"},
		"a return": {false, []string{"S=100 posted", "S=90 posted", "S=100 held", "release", "S=100 duplicate", "S=90 held", "release",
			"S=100 held", "release"}, "100 90 100 90 100"},
		"a resend":                      {false, []string{"S=100 posted", "S=90 posted", "S=100 held", "keep", "S=90 duplicate"}, "100 90"},
		"another number in between":     {false, []string{"S=100 posted", "T=90 posted", "S=100 duplicate"}, "100 90"},
		"no number":                     {false, []string{"=100 posted", "=90 posted", "=90 duplicate", "=100 held", "release"}, "100 90 100"},
		"within an interchange":         {false, []string{"S=100,S=100,S=90,S=100 posted", "release"}, "100 90 100"},
		"behind a new report":           {false, []string{"S=100 posted", "S=90,S=100 posted", "release"}, "100 90 100"},
		"before a new report":           {false, []string{"S=100 posted", "S=100,S=90 posted"}, "100 90"},
		"under a reused control number": {false, []string{"S=100 posted", "S=90 posted", "T=1 posted", "reuse", "S=100 held", "release"}, "100 90 1 100"},
		"rows of earlier releases":      {false, []string{"S1=100 posted", "S1=90 posted", "T1=1 posted", "unnumber", "S1=90 duplicate", "S1=100 held", "release"}, "100 90 1 100"},
		"imported":                      {false, []string{"S=100 import", "S=90 import", "S=100 held", "release", "S=100 duplicate", "S=90 held", "release", "S=100 held", "release"}, "100 90 100"},
		"EDIFACT":                       {true, []string{"S=100 posted", "S=100 duplicate", "S=90 held", "release", "S=100 held", "release", "S=100 duplicate"}, "100 90 100"},
		"imported EDIFACT":              {true, []string{"S=100 import", "S=90 import", "S=100 held", "release", "S=100 duplicate"}, "100"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newIdentityRig(t)
			r.set("acme", edi.Party{}, func(p *partners.Partner) { p.Types = []string{"846", "INVRPT"} })
			ref := 0
			for _, step := range c.steps {
				switch step {
				case "release":
					r.decide(gateway.ProcessAsNew)
				case "keep":
					r.decide(gateway.KeepOriginal)
				case "reuse":
					ref--
				case "unnumber":
					if _, err := r.Pool.Exec(t.Context(), `update document set number = '', issue_date = null, erp_key = null, lineage_key = null`); err != nil {
						t.Fatal(err)
					}
				default:
					ref++
					reports, want, _ := strings.Cut(step, " ")
					text := stockReports(ref, strings.Split(reports, ",")...)
					if c.edifact {
						text = inventoryReport(ref, reports)
					}
					if want == "import" {
						r.mustImportFiles(dedup.ImportCounts{Added: 1}, text)
					} else if got := r.effectOf(text); got != want {
						t.Fatalf("interchange %d with %s is %s, want %s", ref, reports, got, want)
					}
				}
			}
			var got string
			if err := r.Pool.QueryRow(t.Context(), `
				select string_agg(substring(segments::text from '"QTY", \[?"\d+", "(\d+)"'), ' ' order by document_id) from document`).Scan(&got); err != nil {
				t.Fatal(err)
			}
			if got != c.want {
				t.Errorf("posted %s, want %s", got, c.want)
			}
			if n := r.count(`select count(erp_key) - count(distinct erp_key) from document`); n != 0 {
				t.Errorf("%d documents have the key of another, so the ERP would ignore them", n)
			}
		})
	}
}

func TestResentAcknowledgementIsADuplicateAfterAnother(t *testing.T) {
	t.Parallel()
	r := newIdentityRig(t)
	r.set("acme", edi.Party{}, func(p *partners.Partner) { p.Types = []string{"997"} })
	for i, step := range []string{"1 posted", "2 posted", "1 duplicate"} {
		group, want, _ := strings.Cut(step, " ")
		if got := r.effectOf(inGroup(71+i, "", "FA", "997", "AK1*PO*"+group+"~AK9*A*1*1*1~")); got != want {
			t.Errorf("delivery %d is %s, want %s", i+1, got, want)
		}
	}
}
