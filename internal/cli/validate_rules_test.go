package cli

import (
	"encoding/json"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/doc/model"
)

// invalidXRechnung has the currency EURO, the VAT category X, wrong IBAN check digits, and no buyer reference, seller
// contact, business process or delivery date.
const invalidXRechnung = "testdata/invalid-xrechnung.xml"

func TestValidateReportsViolationsAndRuleSets(t *testing.T) {
	t.Parallel()
	var result struct {
		Files []struct {
			Refused  bool
			Findings []struct{ Severity, Code, Message string }
			Invoices []model.Validation
		}
	}
	r := edigw(t, "", nil, "validate", "-o", "json", "--refuse", "all", invalidXRechnung)
	if err := json.Unmarshal([]byte(r.out), &result); err != nil || r.code != exitOK || len(result.Files[0].Invoices) != 1 {
		t.Fatalf("exit %d, %v\n%s%s", r.code, err, r.out, r.stderr)
	}
	var got []string
	for _, f := range result.Files[0].Findings {
		rule, _, _ := strings.Cut(f.Message, ":")
		got = append(got, rule+" "+f.Severity+" "+f.Code)
	}
	slices.Sort(got)
	want := []string{
		"BR-CL-03 warning en16931-code-list", "BR-CL-04 warning en16931-code-list", "BR-CL-17 warning en16931-code-list",
		"BR-CL-18 warning en16931-code-list", "BR-DE-15 warning xrechnung-rule", "BR-DE-19 note rule-advice",
		"BR-DE-2 warning xrechnung-rule", "BR-DE-TMP-32 note rule-advice", "PEPPOL-EN16931-R001 warning xrechnung-rule",
	}
	if got = slices.Compact(got); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	if v := result.Files[0].Invoices[0]; v.Verdict != "invalid" ||
		!slices.Contains(v.Applied, model.RuleSet{Name: "XRechnung", Version: "3.0.2"}) ||
		!slices.Contains(v.NotApplied, model.RuleSet{Name: "Peppol BIS Billing", Reason: "not-declared"}) {
		t.Errorf("got %+v", v)
	}

	ruleSets := regexp.MustCompile(`applied: .*XRechnung 3\.0\.2\n *not applied: .*Peppol BIS Billing`)
	for _, command := range []string{"validate", "inspect"} {
		r := edigw(t, "", nil, command, invalidXRechnung)
		if r.code != exitOK || strings.Contains(r.out, ": valid") || !ruleSets.MatchString(r.out) {
			t.Errorf("%s: exit %d\n%s", command, r.code, r.out)
		}
	}
	if r := edigw(t, "", nil, "validate", "--refuse", "xrechnung-rule", invalidXRechnung); r.code != 3 ||
		!strings.Contains(r.out, "XRechnung 3.0.2") {
		t.Errorf("with the code named: exit %d\n%s", r.code, r.out)
	}
}

func TestOnlyNamedRuleSetsRejectAnInvoice(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile(invalidXRechnung)
	if err != nil {
		t.Fatal(err)
	}
	g := serveGateway(t)
	g.must(nil, "partners", "apply", "-f", "testdata/partners.yaml")
	// send returns the result that is stored with the invoice, or nil if it was rejected.
	send := func(number string, settings ...string) *model.Validation {
		g.must(nil, append([]string{"partners", "set", "acme", "types=[UBL-INVOICE]"}, settings...)...)
		file := t.TempDir() + "/invoice.xml"
		if err := os.WriteFile(file, []byte(strings.ReplaceAll(string(text), "Y-20", number)), 0o644); err != nil {
			t.Fatal(err)
		}
		g.do("ingest", "--partner", "acme", file)
		var d model.Document
		exported := g.must(nil, "documents", "export", "--number", number).out
		if exported == "" {
			return nil
		}
		if err := json.Unmarshal([]byte(exported), &d); err != nil {
			t.Fatal(err)
		}
		return d.Detail.Validation
	}
	if v := send("Y-1", "checks.default=refuse"); v == nil || v.Verdict != "invalid" || len(v.Applied) != 5 {
		t.Errorf("with default refuse: got %+v", v)
	}
	if v := send("Y-2", "checks.xrechnung-rule=refuse"); v != nil {
		t.Errorf("with the code named: got %+v", v)
	}
	if v := send("Y-3", "checks.xrechnung-rule=off", "checks.en16931-code-list=off"); v == nil || v.Verdict != "valid" ||
		!slices.Contains(v.NotApplied, model.RuleSet{Name: "XRechnung", Reason: "turned-off"}) {
		t.Errorf("with the sets turned off: got %+v", v)
	}
}
