//go:build integration

package web

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/testkit/wait"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

// before fails unless a page has the texts in this order.
func (r reviewer) before(page webtest.Response, texts ...string) {
	r.T.Helper()
	rest := page.Body
	for _, text := range texts {
		var found bool
		if _, rest, found = strings.Cut(rest, text); !found {
			r.T.Fatalf("want %q in this order, but %q does not follow: %.9000s", texts, text, page.Body)
		}
	}
}

func (r reviewer) blockBolt() {
	for n := range 3 {
		r.Receive("bolt", "fixed", webtest.Invoice{Reference: fmt.Sprint(n), Number: fmt.Sprint("B-", n), Total: "119.00", Sender: "9520001000027"}.Text())
	}
}

func TestOverviewBeginsWithTheFiveWorstRowsAndIsNotGreenWhileTrafficIsBlocked(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	r.changedTotal("SMALL", "110.00")
	r.shows(r.open("/"), say("overview.healthy"), "SMALL", `!id="blocked"`)
	r.blockBolt()
	r.postJSON("operator", "/queue/assign", map[string]any{"item_ids": []string{"none"}, "person": ""}, nil) // it renews the counts
	r.before(r.open("/"), `id="blocked"`, say("cause.title.constant_transport_id"), "Bolt", "SMALL", say("overview.prevented"))

	// Five changed payees outrank the blocked partner. Changes of the same fields would share a row.
	for n, further := range [][]string{
		nil, {"137:20261127", "137:20261128"}, {"1018:EN", "1186:EN"}, {"QTY+47:10", "QTY+47:11"}, {"AAA:10.00", "AAA:11.00"},
	} {
		r.drift("", edited(n), edited(n, append(further, "::9'NAD+BY", fmt.Sprintf("::9++Payee %d'NAD+BY", n))...))
	}
	r.postJSON("operator", "/queue/assign", map[string]any{"item_ids": []string{"none"}, "person": ""}, nil)
	page := r.open("/")
	r.before(page, `data-risk="critical"`, say("cause.title.constant_transport_id"), "Bolt", say("overview.prevented"))
	r.shows(page, sayCount("overview.blocked", 1), "!"+say("overview.healthy"), "!SMALL")
	if n := strings.Count(page.Body, `data-risk="critical"`); n != 4 {
		t.Errorf("the overview has %d critical rows, want 4", n)
	}
}

func TestOverviewReusesItsRowsUntilTheyExpire(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	r.changedTotal("SMALL", "110.00")
	began := time.Now()
	r.shows(r.open("/"), "SMALL")
	r.MustExec(`update drift_alert set assignee = 'zoe.assigned'`)
	if page := r.open("/"); time.Since(began) < time.Second { // the shortest lifetime of the cache
		r.shows(page, "SMALL", "!zoe.assigned")
	}
	wait.Until(t, "the overview shows the assignee", func() bool { return strings.Contains(r.open("/").Body, "zoe.assigned") })
}

func TestPartnerPagesBeginWithTheStateAndItsReason(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	r.Receive("acme", "", edited(1))
	r.blockBolt()
	blocked, reason := say("partners.health.blocked"), ">"+say("cause.summary.constant_transport_id")
	r.before(r.open("/partners"), ">Bolt<", blocked, reason, ">ACME<", say("partners.health.receiving"))
	r.before(r.open("/partners/bolt"), blocked, reason, say("partners.connection")+"</h2>", `id="state"`)
}

func TestPausingAPartnerAsksFirst(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	question := r.send(webtest.Response{}, "/partners/acme/state", "state", "paused")
	r.shows(question, say("partners.pause.refuses"), say("partners.pause.resend"))
	r.shows(r.open("/partners/acme"), "!"+say("partners.resume"))
	r.send(question, "/partners/acme/state", "state", "paused")
	r.shows(r.open("/partners/acme"), say("partners.resume"), say("partners.reason.paused"))
}

func TestRetentionOpensOnThePeriodsAsTheyWereEntered(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	r.MustApply(webtest.Configuration + "retention: {dedup_window: 12y, payloads: 4400d}\n")
	r.shows(r.open("/"), `href="/retention/partners"`)
	r.shows(r.open("/retention/partners"), ">12 years<", ">4\u00a0400 days<", "!4\u00a0392")
	r.shows(r.open("/partners/bolt/retention"), `name="dedup_window" value="12y"`, `name="payloads" value="4400"`)
}
