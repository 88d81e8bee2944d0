package cli

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/partners"
)

const handwritten = "{kind: Organisation, id: north}\n---\nkind: Partner\nid: acme\norganisation: north\n"

func (g *gatewayUnderTest) applyText(text string, flags ...string) ran {
	g.t.Helper()
	return edigw(g.t, text, []string{"EDIGW_DATA_DIR=" + g.dir}, append([]string{"partners", "apply", "-f", "-"}, flags...)...)
}

func (g *gatewayUnderTest) expectPauseAndHold(when string, want bool) {
	g.t.Helper()
	var p api.PartnerDetail
	var spec partners.PartnerSpec
	g.must(&p, "partners", "show", "acme", "-o", "json")
	if err := json.Unmarshal(p.Configuration, &spec); err != nil {
		g.t.Fatal(err)
	}
	if (spec.State == "paused") != want || spec.Retention.LegalHold != want || (spec.LegalHoldReason == "tax audit") != want {
		g.t.Errorf("%s: state %s, legal hold %t for %q", when, spec.State, spec.Retention.LegalHold, spec.LegalHoldReason)
	}
}

func TestApplyEndsAPauseOrHoldOnlyIfAskedTo(t *testing.T) {
	t.Parallel()
	g := serveGateway(t)
	apply := func(want int, text string, flags ...string) {
		t.Helper()
		if r := g.applyText(text, flags...); r.code != want {
			t.Errorf("exit %d, want %d, for\n%s\n%s%s", r.code, want, text, r.out, r.stderr)
		}
	}
	set := func() {
		g.must(nil, "partners", "set", "acme", "state=paused", "retention.legal_hold=true", "legal_hold_reason=tax audit")
	}
	apply(0, handwritten)
	set()
	apply(0, handwritten)
	apply(0, handwritten+"retention: {payloads: 100d}\n")
	g.expectPauseAndHold("after files that omit both", true)

	apply(exitFailed, handwritten+"state: active\n")
	apply(exitFailed, handwritten+"retention: {legal_hold: false}\n")
	g.expectPauseAndHold("after files that may be outdated", true)
	apply(0, handwritten+"state: active\nretention: {legal_hold: false}\n", "--overwrite")
	g.expectPauseAndHold("after --overwrite", false)

	set()
	export := g.must(nil, "partners", "export", "acme").out
	apply(0, strings.NewReplacer("state: paused", "state: active", "legal_hold: true", "legal_hold: false").Replace(export))
	g.expectPauseAndHold("after an edited export", false)

	set()
	g.must(nil, "partners", "restore", "acme", "1")
	g.must(nil, "partners", "set", "acme", "state=paused")
	g.expectPauseAndHold("after restoring a revision", true)
}

func TestAHoldOnAPartnerHasAReasonAndIsListedAndAudited(t *testing.T) {
	t.Parallel()
	g := serveGateway(t)
	g.applyText(handwritten)
	if g.do("partners", "set", "acme", "retention.legal_hold=true").code == 0 || g.applyText(handwritten+"retention: {legal_hold: true}\n").code == 0 {
		t.Error("a hold without a reason was accepted")
	}
	g.applyText(handwritten + "retention: {legal_hold: true}\nlegal_hold_reason: tax audit\n")
	var holds []dedup.LegalHold
	g.must(&holds, "retention", "holds", "-o", "json")
	if len(holds) != 1 || holds[0].Partner != "acme" || holds[0].MessageID != "" || holds[0].Reason != "tax audit" || holds[0].By != "local" {
		t.Errorf("holds: %+v", holds)
	}
	g.must(nil, "partners", "set", "acme", "retention.legal_hold=false")
	if g.must(&holds, "retention", "holds", "-o", "json"); len(holds) > 0 {
		t.Errorf("holds after the release: %+v", holds)
	}
	for _, action := range []string{"legal_hold.partner_added", "legal_hold.partner_ended"} {
		if out := g.must(nil, "access", "audit", "list", "--partner", "acme", "--action", action, "-o", "json").out; !strings.Contains(out, "tax audit") {
			t.Errorf("%s: %s", action, out)
		}
	}
}

func TestAnOrganisationKeepsAnAS2NameThatItsPartnersUse(t *testing.T) {
	t.Parallel()
	g := serveGateway(t)
	g.applyText("{kind: Organisation, id: north, as2: {names: [OLD]}}\n---\n{kind: Partner, id: acme, organisation: north, as2: {names: [ACME]}}\n")
	for _, step := range []struct {
		names    string
		accepted bool
	}{{"", false}, {"NEW", false}, {"OLD, NEW", true}, {"NEW", true}} {
		if r := g.applyText("{kind: Organisation, id: north, as2: {names: [" + step.names + "]}}"); (r.code == 0) != step.accepted {
			t.Errorf("names [%s]: exit %d\n%s", step.names, r.code, r.stderr)
		}
	}
}
