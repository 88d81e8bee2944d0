package apiserver

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

const limitGuide = "kind: Guide\nmessage: INVOIC\nrules:\n  - {name: limit, assert: doc.totals.tax_inclusive <= 100, message: At most 100.}\n"

func (r *rig) askGuideTrial(partner, text string) webtest.Response {
	return r.Ask(r.Tokens[accounts.Operator], http.MethodPost, "/partners/"+partner+"/test", `{"guides": {"INVOIC": `+strconv.Quote(text)+`}}`,
		"Content-Type", "application/json")
}

// guideTrial returns the counts and the changed documents of a trial, as text.
func (r *rig) guideTrial(partner, text string) string {
	r.T.Helper()
	var result api.TrialResult
	if a := r.askGuideTrial(partner, text); json.Unmarshal([]byte(a.Body), &result) != nil || len(result.Guides) != 1 {
		r.T.Fatalf("%d %s", a.Status, a.Body)
	}
	g := result.Guides[0]
	var changed []string
	for _, e := range g.Changed {
		changed = append(changed, fmt.Sprintf("%s %s refused=%v +%d -%d %v", e.Direction, e.Number, e.Refused, len(e.Added), len(e.Removed), e.Fields))
	}
	slices.Sort(changed)
	return fmt.Sprintf("%d/%d/%d %s", g.Received, g.Sent, g.Skipped, strings.Join(changed, "; "))
}

func TestGuideTrialShowsWhatWouldHaveChanged(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	r.MustApply(webtest.Buyer)
	for i, total := range []string{"100.00", "119.00"} {
		n := strconv.Itoa(i + 1)
		r.Receive("acme", "", webtest.Invoice{Reference: n, Number: "RE-" + n, Total: total}.Text())
		r.Submit(n, webtest.BareInvoice("S-"+n, total))
	}
	check := func(partner, text, want string) {
		t.Helper()
		if got := r.guideTrial(partner, text); got != want {
			t.Errorf("%s %q: got %q, want %q", partner, text, got, want)
		}
	}
	check("acme", limitGuide, "2/0/0 received RE-2 refused=false +1 -0 []")
	check("dune", limitGuide, "0/2/0 sent S-2 refused=true +1 -0 []")
	check("acme", "kind: Guide\nmessage: INVOIC\nroles: {parties: {BY: invoicee}}\n",
		"2/0/0 received RE-1 refused=false +0 -0 [detail]; received RE-2 refused=false +0 -0 [detail]")
	if r.Directory.Partner("acme").Policy.Guides != nil {
		t.Error("the trial saved the guide")
	}

	acme, _, _ := strings.Cut(webtest.Configuration, "---\nkind: Partner\nid: bolt")
	r.MustApply(acme + "checks: {guide-rule: refuse}\n")
	check("acme", limitGuide, "2/0/0 received RE-2 refused=true +1 -0 []")
	r.MustApply(acme + "guides: {INVOIC: " + strconv.Quote(limitGuide) + "}\n")
	check("acme", limitGuide, "2/0/0 ")
	check("acme", "", "2/0/0 received RE-2 refused=false +0 -1 []")
}

func TestGuideWithAMistakeIsNeitherTriedNorSaved(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	wrong := strings.Replace(limitGuide, "tax_inclusive", "gross", 1)
	patch := r.Ask(r.Tokens[accounts.Admin], http.MethodPatch, "/partners/acme", `{"guides": {"INVOIC": `+strconv.Quote(wrong)+`}}`,
		"Content-Type", "application/merge-patch+json", "If-Match", `"1"`)
	for _, a := range []webtest.Response{r.askGuideTrial("acme", wrong), patch} {
		p := a.Problem(t)
		if a.Status != http.StatusUnprocessableEntity || len(p.Errors) != 1 || !strings.HasSuffix(p.Errors[0].Key, "guides.INVOIC.rules[1].assert") ||
			!strings.Contains(p.Errors[0].Detail, "line 4") {
			t.Errorf("got %d %s", a.Status, a.Body)
		}
	}
}

func TestViolatedRuleBlocksPayment(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	acme, _, _ := strings.Cut(webtest.Configuration, "---\nkind: Partner\nid: bolt")
	for i, c := range []struct {
		addition string
		blocked  bool
	}{
		{"rules: [{name: r, message: m, assert: doc.totals.lines > 0}]", false},
		{"segments: [{segment: FTX, use: required}]", false},
		{"rules: [{name: r, message: m, assert: doc.totals.lines < 0}]", true},
		{"rules: [{name: r, message: m, assert: doc.totals.prepaid >= 0}]", true}, // it cannot be evaluated
	} {
		number := fmt.Sprint("RE-", i)
		r.MustApply(acme + "guides: {INVOIC: " + strconv.Quote("kind: Guide\nmessage: INVOIC\n"+c.addition) + "}\n")
		r.Receive("acme", "", webtest.Invoice{Reference: number, Number: number, Total: "100.00"}.Text())
		r.Assess()
		id := r.One(`select document_id::text from document where number = '` + number + `'`)
		a := r.Ask(r.Tokens[accounts.Admin], http.MethodGet, "/documents/"+id+"/payment", "")
		if a.Status != http.StatusOK || strings.Contains(a.Body, `"other-warning"`) != c.blocked {
			t.Errorf("%s: got %d %s, want blocked=%v", c.addition, a.Status, a.Body, c.blocked)
		}
	}
}
