//go:build integration && long

package scenarios_test

import (
	"slices"
	"strings"
	"testing"
)

func TestEachOrganisationClosesItsOwnMonth(t *testing.T) {
	s := newSite(t)
	s.MustApply(`{kind: Organisation, id: south, identifiers: [{qualifier: "14", id: "9520002000026"}]}
---
{kind: Partner, id: acme-south, organisation: south, identifiers: [{qualifier: "14", id: "9520001000034"}]}`)
	s.receive(invoice{number: "A-1", total: 10})
	south := strings.NewReplacer("9520002000019", "9520002000026", "9520001000010:14", "9520001000034:14")
	for _, x := range []invoice{{number: "A-1", total: 20}, {number: "B-2", total: 30, invalid: true}} {
		s.reference++
		s.Receive("acme-south", "", south.Replace(s.text(x)))
	}
	s.Assess()
	s.expect("organisation=north", "A-1 released")
	s.expect("organisation=south", "A-1 released, B-2 invalid")
	s.expect("organisation=south&partner=acme", "")
	if got := captured(`released +1 +(\d+)`, s.run(0, "invoices", "totals", "--organisation", "south")); !slices.Equal(got, []string{"20"}) {
		t.Errorf("the released total is %v, want 20", got)
	}
	if rows := s.table(s.run(0, "invoices", "export", "--organisation", "north")); len(rows) != 1 || rows[0]["amount"] != "10" {
		t.Errorf("exported: %v", rows)
	}
	if shown := s.badges("/invoices?organisation=north", "</main>"); !slices.Equal(shown, []string{"released"}) {
		t.Errorf("the console lists %v", shown)
	}
	s.run(1, "invoices", "totals", "--organisation", "west")
	s.run(0, "invoices", "reject", "A-1", "--note", "Wrong", "--organisation", "south")
	s.expect("partner=acme", "A-1 released")
}
