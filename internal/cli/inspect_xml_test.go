package cli

import (
	"encoding/json"
	"strings"
	"testing"
)

func TestInspectListsTheElementsOfAnXMLInvoice(t *testing.T) {
	t.Parallel()
	const source = `<?xml version="1.0" encoding="UTF-8"?>
<Invoice xmlns="urn:oasis:names:specification:ubl:schema:xsd:Invoice-2"
  xmlns:cac="urn:oasis:names:specification:ubl:schema:xsd:CommonAggregateComponents-2"
  xmlns:cbc="urn:oasis:names:specification:ubl:schema:xsd:CommonBasicComponents-2">
<cbc:ID>RE-1001</cbc:ID><cbc:IssueDate>2020-01-02</cbc:IssueDate>
<cac:LegalMonetaryTotal><cbc:PayableAmount currencyID="EUR">119.00</cbc:PayableAmount></cac:LegalMonetaryTotal>
</Invoice>`
	type element struct {
		Number, Offset int
		Tag            string
		Values         []struct{ Value string }
		Children       []element
	}
	inspected := func(flag string) (number string, content []element) {
		var report struct {
			Interchanges []struct {
				Messages []struct {
					Number  string `json:"document_number"`
					Content []element
				}
			}
		}
		r := requireExitCode(t, exitOK, edigw(t, source, nil, "inspect", "-", flag, "-o", "json"))
		err := json.Unmarshal([]byte(r.out), &report)
		if err != nil || len(report.Interchanges) != 1 || len(report.Interchanges[0].Messages) != 1 {
			t.Fatalf("%v: %s", err, r.out)
		}
		m := report.Interchanges[0].Messages[0]
		return m.Number, m.Content
	}

	_, roots := inspected("--tree")
	if len(roots) != 1 || roots[0].Tag != "Invoice" || roots[0].Number != 1 {
		t.Fatalf("roots: %+v", roots)
	}
	var withValues []element
	var walk func(e element)
	walk = func(e element) {
		if tag, _, _ := strings.Cut(source[e.Offset:], ">"); !strings.HasPrefix(tag, "<") || !strings.Contains(tag, e.Tag) {
			t.Errorf("the offset of %s points to %q", e.Tag, tag)
		}
		if len(e.Values) > 0 {
			withValues = append(withValues, e)
		}
		for _, child := range e.Children {
			walk(child)
		}
	}
	walk(roots[0])

	number, flat := inspected("--segments")
	if number != "RE-1001" || len(flat) != 3 || len(withValues) != 3 {
		t.Fatalf("document %q: list %+v, tree elements with values %+v", number, flat, withValues)
	}
	for i, e := range flat {
		if e.Number != withValues[i].Number || len(e.Children) != 0 {
			t.Errorf("element %d: %+v, want %+v", i, e, withValues[i])
		}
	}
	if v := flat[2].Values; len(v) != 2 || v[0].Value != "119.00" || v[1].Value != "EUR" {
		t.Errorf("values of PayableAmount: %+v", v)
	}
	out := requireExitCode(t, exitOK, edigw(t, source, nil, "inspect", "-", "--segments")).out
	requireLineWith(t, out, "ID", number)
	requireLineWith(t, out, "LegalMonetaryTotal/PayableAmount", `currencyID="EUR"`, "119.00")
}
