//go:build integration

package cli

import (
	"strings"
	"testing"
)

func TestGuideAppliesWithoutARestart(t *testing.T) {
	t.Parallel()
	g := serveGateway(t)
	g.must(nil, "partners", "apply", "-f", "testdata/partners.yaml")
	ingest := func(number string) ran {
		return g.do("ingest", g.write(number+".edi", strings.NewReplacer("+1001'", "+"+number+"'", "RE-1001", "RE-"+number).Replace(read(t, guidedInvoice))),
			"--partner", "acme", "-o", "json")
	}
	unguided := func(r ran) {
		t.Helper()
		if r.code != exitOK || strings.Contains(r.out, "guide-") {
			t.Errorf("got exit %d, want no finding of a guide:\n%s%s", r.code, r.out, r.stderr)
		}
	}
	unguided(ingest("1"))

	file := g.write("invoic.yaml", contractGuide)
	wantGuideOutput(t, g.do("partners", "guide", "set", "acme", file, "--dry-run"), exitOK, "received RE-1", "RFF+CT (contract) is missing")
	wantGuideOutput(t, g.do("partners", "guide", "show", "acme", "INVOIC"), exitFailed, "no guide")
	wantGuideOutput(t, g.do("partners", "guide", "set", "acme", file), exitOK, "guides.INVOIC: added")
	wantGuideOutput(t, g.do("partners", "guide", "show", "acme", "invoic", "-o", "html"), exitOK, "<h1>", "contract")
	wantGuideOutput(t, ingest("2"), exitOK, `"guide-segment"`)

	g.must(nil, "partners", "set", "acme", "checks.guide-segment=refuse")
	wantGuideOutput(t, ingest("3"), exitFailed, `"guide-segment"`, "UCS+2+13")
	wantGuideOutput(t, ingest("1"), exitOK, "duplicate")

	wantGuideOutput(t, g.do("partners", "guide", "remove", "acme", "INVOIC"), exitOK, "- guide-segment", "guides.INVOIC: removed")
	unguided(ingest("4"))

	// A partner's file refers to a guide, here one with a structure table.
	g.write("invoic.yaml", "kind: Guide\nmessage: INVOIC\nstructure: |\n  syntax edifact\n  directory D 96A OWN\n  element 1004 an..2\n")
	partners := g.write("acme.yaml", read(t, "testdata/partners.yaml")+"guides: {INVOIC: {file: invoic.yaml}}\n")
	wantGuideOutput(t, g.do("partners", "diff", "-f", partners), exitFindings, "guides.INVOIC: added", "+ element-too-long")
	g.must(nil, "partners", "apply", "-f", partners)
	wantGuideOutput(t, ingest("5"), exitOK, `"element-too-long"`)

	g.write("invoic.yaml", contractGuide+"rule: []\r\n")
	wantGuideOutput(t, g.do("partners", "apply", "-f", partners), exitFailed, "invoic.yaml:5:1", "valid keys")
}

func TestQueueNamesAHeldInvoiceOfAPartnerWithAGuide(t *testing.T) {
	t.Parallel()
	g := serveGateway(t)
	g.must(nil, "partners", "apply", "-f", "testdata/partners.yaml")
	g.must(nil, "partners", "guide", "set", "acme", g.write("invoic.yaml", contractGuide))
	invoice := strings.Replace(read(t, guidedInvoice), "+1001'", "+1001++++++1'", 1) // with the test indicator
	g.must(nil, "ingest", g.write("first.edi", invoice), "--partner", "acme")
	g.do("ingest", g.write("changed.edi", strings.Replace(invoice, "QTY+47:120", "QTY+47:130", 1)), "--partner", "acme")
	wantGuideOutput(t, g.do("queue", "--kind", "drift"), exitOK, "RE-1001", "2536.60 EUR", "test data")
}
