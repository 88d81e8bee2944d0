//go:build integration && long

package scenarios_test

import (
	"slices"
	"strings"
	"testing"
)

// throughBolt receives an invoice from another partner, after replacing pairs of strings in it.
func (s site) throughBolt(x invoice, pairs ...string) {
	s.reference++
	pairs = append(pairs, "9520001000010:14", "9520001000027:14")
	s.Receive("bolt", "", strings.NewReplacer(pairs...).Replace(s.text(x)))
}

func TestACopyThroughAnotherPartnerIsOwedOnce(t *testing.T) {
	s := newSite(t)
	s.receive(invoice{number: "RE-1001", total: 10})
	s.Assess()
	original := s.list("")[0]
	s.throughBolt(invoice{number: "RE-1001", total: 11})
	s.expect("", "RE-1001 released, RE-1001 suspected")
	s.expect("status=unbooked", "RE-1001 released")
	s.expect("number=RE-1001&original="+original.ID.String(), "RE-1001 suspected")
	s.expect("number=RE-1002&original="+original.ID.String(), "")
	if shown := s.badges(original.Page, "</main>"); !slices.Contains(shown, "held") {
		t.Errorf("the original's page lacks the held copy: %v", shown)
	}
	if row := s.table(s.run(0, "invoices", "export", "--status", "held"))[0]; row["copy"] != "true" || row["organisation"] != "north" {
		t.Errorf("exported: %v", row)
	}
	s.run(0, "invoices", "reject", original.ID.String(), "--note", "Forged")
	s.expect("status=unbooked", "RE-1001 suspected")
	s.throughBolt(invoice{number: "RE-1001", total: 12})
	s.expect("status=held", "RE-1001 suspected, RE-1001 suspected")
	s.expect("status=unbooked", "RE-1001 suspected")
}

func TestATestDoesNotHideAHeldInvoice(t *testing.T) {
	s := newSite(t)
	text := s.text(invoice{number: "A-1", total: 10})
	s.Receive("acme", "one", strings.Replace(text, "'UNH", "++++++1'UNH", 1))
	s.Receive("acme", "one", text)
	s.expect("versions=true", "A-1 drift, A-1 test")
}

func TestANumberOfTwoSuppliersDecidesNeitherInvoice(t *testing.T) {
	s := newSite(t)
	s.receive(invoice{number: "100", total: 10})
	s.throughBolt(invoice{number: "100", total: 20, invalid: true}, "9520001000010::9++ACME", "9520001000027::9++Bolt")
	s.Assess()
	s.run(2, "invoices", "reject", "100", "--note", "Wrong")
	s.expect("", "100 invalid, 100 released")
	s.run(0, "invoices", "reject", "100", "--note", "Wrong", "--partner", "acme")
	s.expect("", "100 invalid, 100 rejected")
}

func TestThePrintedCommandsDecideAHeldInvoice(t *testing.T) {
	for _, action := range []string{"reject", "release"} {
		s := newSite(t)
		s.Receive("acme", "one", s.text(invoice{number: "A-1", total: 10}))
		s.Receive("acme", "", s.text(invoice{number: "A-1", total: 11}))
		s.receive(invoice{number: "B-2", total: 20})
		s.receive(invoice{number: "B-2", total: 21})
		s.reference++
		s.Receive("acme", "one", s.text(invoice{number: "C-3", total: 30}))
		for number, code := range map[string]int{"A-1": 2, "B-2": 2, "C-3": 1} {
			printed := func() []string {
				return captured(`(?m)^edigw (drift .*)$`, s.run(code, "invoices", action, number, "--note", "Asked"))
			}
			for _, command := range printed()[:2] {
				s.run(0, strings.Fields(strings.ReplaceAll(command, "'", ""))...)
			}
			for _, held := range s.list("status=held&number=" + number) {
				if next := printed()[1]; next != "drift approve "+held.Alert.String() {
					t.Errorf("%s %s continues with %q", action, number, next)
				}
			}
		}
		if action == "reject" {
			s.expect("status=rejected", "A-1 refused-in-review, B-2 refused-in-review, C-3 refused-in-review")
		}
	}
}
