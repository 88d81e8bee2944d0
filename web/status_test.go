//go:build integration

package web

import (
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

// fromCove delivers an invoice that requests a CONTRL. Like an MDN, the response always has the status 200.
func (r *rig) fromCove(transport string, i webtest.Invoice) {
	r.T.Helper()
	text := strings.Replace(i.Text(), "0914+"+i.Reference+"'", "0914+"+i.Reference+"++++1'", 1)
	render := func(rc *gateway.Receipt) (gateway.Rendered, error) {
		out, err := webtest.Rendered(rc)
		out.Status = http.StatusOK
		return out, err
	}
	if _, err := r.Gateway.Receive(r.T.Context(), &gateway.Delivery{Transport: transport, Partner: r.Directory.Partner("cove"),
		Payload: edi.Bytes([]byte(text)), SHA256: webtest.SHA256(text), Received: time.Now(), Render: render}); err != nil {
		r.T.Fatal(err)
	}
	r.Gateway.Later.Flush(r.T.Context())
}

func TestConsoleReportsTrueStatus(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	const sender, partner = "9520001000034", webtest.Cove + "four_eyes: \"off\"\n"
	r.MustApply(partner)
	for _, n := range []string{"1", "2", "3", "4", "5"} {
		r.fromCove("as2", webtest.Invoice{Reference: n, Number: "C-" + n, Total: "119.00", Sender: sender})
	}
	r.fromCove("http", webtest.Invoice{Reference: "4", Number: "C-4", Total: "119.00", Sender: sender}) // this response carries the CONTRL
	r.MustApply(partner + "acknowledge_by: folder\n")
	key := func(n string) string { return strings.TrimSuffix(webtest.CoveKey, "1") + n }
	failures := func(kind string) []api.Failure {
		var list api.FailureList
		r.Get(accounts.Viewer, "/failures?kind="+kind, &list)
		return list.Items
	}

	t.Run("an unsent acknowledgement is reported behind sent ones", func(t *testing.T) {
		r.send(webtest.Response{}, at("messages", "cove", key("1"), "acknowledge"))
		r.send(webtest.Response{}, at("messages", "cove", key("5"), "acknowledge"))
		r.fromCove("as2", webtest.Invoice{Reference: "6", Number: "C-6", Total: "119.00", Sender: sender})
		if list := failures("unsent_acknowledgement"); len(list) != 1 || list[0].MessageID != key("3") {
			t.Fatalf("%+v", list)
		}
		row := failures("unsent_acknowledgement")[0].ProblemID
		preview := r.open(link("/queue", "problem", row))
		r.shows(preview, say("failures.send_all"), sayCount("queue.effect.acknowledgements", 2))
		for range 2 {
			if a := r.send(preview, link("/queue/resolve", "problem", row)); a.Status != http.StatusSeeOther {
				t.Fatalf("%d %s", a.Status, a.Body)
			}
		}
		order := r.One(`select string_agg(right(message_id, 1), '' order by event_id) from functional_acknowledgement`)
		if list := failures("unsent_acknowledgement"); order != "15623" || len(list) != 0 {
			t.Errorf("queued %s, want 15623; still reported: %+v", order, list)
		}
	})
	t.Run("drift evidence lists the acknowledgement of each payload", func(t *testing.T) {
		r.fromCove("as2", webtest.Invoice{Reference: "1", Number: "C-1", Total: "129.00", Sender: sender})
		drift := r.drift("")
		unsent := func() int { return strings.Count(r.open(drift).Body, say("drift.in_response")) }
		before := unsent()
		r.decide(drift, "replace")
		if after := unsent(); before != 1 || after != 0 {
			t.Errorf("%d sides have no acknowledgement before the decision and %d after it, want 1 and 0", before, after)
		}
		r.shows(r.open("/documents?versions=true"), `"badge">`+say("messages.outcome.superseded"))
	})
	t.Run("an unregistered sender address is diagnosed without an HTTP status", func(t *testing.T) {
		r.fromCove("as2", webtest.Invoice{Reference: "7", Number: "C-7", Total: "119.00", Sender: "9520001000041"})
		if list := failures("partner"); len(list) != 1 || list[0].Diagnosis.Cause != gateway.CauseSenderNotAllowed {
			t.Errorf("%+v", list)
		}
		r.shows(r.open("/failures"), say("remedy.sender-not-allowed"))
	})
	t.Run("an empty search states its limit", func(t *testing.T) {
		r.shows(r.open("/messages?reference=PO-2"), say("messages.first_order_only"))
		r.shows(r.open("/documents?order_reference=PO-2"), say("messages.first_order_only"))
	})
	t.Run("pages name the right that hides content", func(t *testing.T) {
		user := at("users", "p. operator")
		r.send(webtest.Response{}, user, "act", "rights", "amounts", "withheld")
		r.send(webtest.Response{}, user, "act", "rights", "payloads", "granted")
		r.shows(r.open(user), say("users.payloads_overridden", "p. operator"))
		restricted := reviewer{r.rig, r.sessionOf(accounts.Operator, 0, 0)}
		document, message := at("documents", r.One(`select min(document_id::text) from document`)), at("messages", "cove", key("2"))
		for _, path := range []string{document, document + "/download?format=json", message + "?tab=content", r.drift("")} {
			r.shows(restricted.open(path), say("messages.withheld_amounts"), "!"+say("messages.withheld"), "!119.00")
		}
		r.shows(restricted.open(message), "HTTP 200")
	})
	t.Run("a secret that a test cleared is not dropped silently", func(t *testing.T) {
		const path = "/connections/destinations/_new"
		submit := func(from webtest.Response, more ...string) webtest.Response {
			return r.send(from, path, append(more, "kind", "webhook", "name", "erp", "types", "document.*", "webhook.url", "https://erp.example/")...)
		}
		tested := r.browse(r.session, http.MethodPost, path, url.Values{"act": {"test"}, "kind": {"webhook"}, "name": {"erp"}, "types": {"document.*"},
			"webhook.url": {"https://erp.example/"}, "header.1.name": {"Authorization"}, "header.1.value": {"Bearer x"}})
		refused := submit(tested)
		r.shows(refused, say("connection.secret.missing"))
		if n := r.One(`select count(*)::text from subscription`); n != "0" {
			t.Error("the webhook was saved without its header")
		}
		r.shows(submit(refused), "whsec_generated")
	})
}
