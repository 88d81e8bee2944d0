package web

import (
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/accounts"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/partners"
)

// fromCove delivers an invoice that requests a CONTRL. Like an MDN, the response always has the status 200.
func (r *rig) fromCove(transport string, i invoice) {
	r.t.Helper()
	text := strings.Replace(i.text(), "0914+"+i.reference+"'", "0914+"+i.reference+"++++1'", 1)
	render := func(rc *gateway.Receipt) (gateway.Rendered, error) {
		out, err := rendered(rc)
		out.Status = http.StatusOK
		return out, err
	}
	if _, err := r.gateway.Receive(r.t.Context(), &gateway.Delivery{Transport: transport, Partner: r.directory.Partner("cove"),
		Payload: edi.Bytes([]byte(text)), SHA256: sha(text), Received: time.Now(), Render: render}); err != nil {
		r.t.Fatal(err)
	}
	r.gateway.Later.Flush(r.t.Context())
}

func TestConsoleReportsTrueStatus(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	const sender, partner = "9520001000034", cove + "four_eyes: \"off\"\n"
	r.mustApply(partner)
	for _, n := range []string{"1", "2", "3", "4", "5"} {
		r.fromCove("as2", invoice{n, "C-" + n, "119.00", sender})
	}
	r.fromCove("http", invoice{"4", "C-4", "119.00", sender}) // this response carries the CONTRL
	r.mustApply(partner + "acknowledge_by: folder\n")
	key := func(n string) string { return strings.TrimSuffix(coveKey, "1") + n }
	failures := func(kind string) []failure {
		var list failureList
		r.get(accounts.Viewer, "/failures?kind="+kind, &list)
		return list.Items
	}

	t.Run("an unsent acknowledgement is reported behind sent ones", func(t *testing.T) {
		r.send(answer{}, at("messages", "cove", key("1"), "acknowledge"))
		r.send(answer{}, at("messages", "cove", key("5"), "acknowledge"))
		r.fromCove("as2", invoice{"6", "C-6", "119.00", sender})
		if list := failures("unsent_acknowledgement"); len(list) != 1 || list[0].MessageID != key("3") {
			t.Fatalf("%+v", list)
		}
		r.shows(r.open("/failures"), `action="/partners/cove/acknowledge"`)
		for range 2 {
			if a := r.send(answer{}, "/partners/cove/acknowledge"); a.status != http.StatusSeeOther {
				t.Fatalf("%d %s", a.status, a.body)
			}
		}
		order := r.one(`select string_agg(right(message_id, 1), '' order by event_id) from functional_acknowledgement`)
		if list := failures("unsent_acknowledgement"); order != "15623" || len(list) != 0 {
			t.Errorf("queued %s, want 15623; still reported: %+v", order, list)
		}
	})
	t.Run("drift evidence lists the acknowledgement of each payload", func(t *testing.T) {
		r.fromCove("as2", invoice{"1", "C-1", "129.00", sender})
		drift := r.drift("")
		unsent := func() int { return strings.Count(r.open(drift).body, say("drift.in_response")) }
		before := unsent()
		r.decide(drift, "replace")
		if after := unsent(); before != 1 || after != 0 {
			t.Errorf("%d sides have no acknowledgement before the decision and %d after it, want 1 and 0", before, after)
		}
		r.shows(r.open("/documents"), `"badge">`+say("messages.outcome.superseded"))
	})
	t.Run("an unregistered sender address is diagnosed without an HTTP status", func(t *testing.T) {
		r.fromCove("as2", invoice{"7", "C-7", "119.00", "9520001000041"})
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
		r.send(answer{}, user, "act", "amounts", "amounts", "withheld")
		r.send(answer{}, user, "act", "payloads", "payloads", "granted")
		r.shows(r.open(user), say("users.payloads_overridden", "p. operator"))
		restricted := reviewer{r.rig, r.sessionOf(accounts.Operator, 0, 0)}
		document, message := at("documents", r.one(`select min(document_id::text) from document`)), at("messages", "cove", key("2"))
		for _, path := range []string{document, document + "/download?format=json", message + "?tab=content", r.drift("")} {
			r.shows(restricted.open(path), say("messages.withheld_amounts"), "!"+say("messages.withheld"), "!119.00")
		}
		r.shows(restricted.open(message), "HTTP 200")
	})
	t.Run("a secret that a test cleared is not dropped silently", func(t *testing.T) {
		const path = "/connections/destinations/_new"
		submit := func(from answer, more ...string) answer {
			return r.send(from, path, append(more, "kind", "webhook", "name", "erp", "webhook.url", "https://erp.example/")...)
		}
		tested := r.browse(r.session, http.MethodPost, path, url.Values{"act": {"test"}, "kind": {"webhook"}, "name": {"erp"},
			"webhook.url": {"https://erp.example/"}, "header.1.name": {"Authorization"}, "header.1.value": {"Bearer x"}})
		refused := submit(tested)
		r.shows(refused, say("connection.secret.missing"))
		if n := r.one(`select count(*)::text from subscription`); n != "0" {
			t.Error("the webhook was saved without its header")
		}
		r.shows(submit(refused), "whsec_generated")
	})
}

func TestExplainKnownSender(t *testing.T) {
	p := &partners.Partner{ID: "birch", AS4: &partners.AS4{}}
	p.AS4.From.ID, p.AS4.From.Type, p.AS4.To.ID = "birch", "urn:type", "north"
	for _, c := range []struct{ transport, from, to, remedy string }{
		{"as2", "BIRCH", "NROTH", "as2-recipient"},
		{"as2", "BIRCH", "NORTH", "now-known"},
		{"as4", "birch", "north", "as4-sender-type"},
		{"as4", "birch (urn:type)", "nroth", "as4-recipient"},
		{"as4", "birch (urn:type)", "north (urn:type)", "as4-recipient"},
		{"as4", "birch (urn:type)", "north", "now-known"},
	} {
		u := gateway.UnknownSender{TurnedAway: gateway.TurnedAway{Transport: c.transport}, From: c.from, To: c.to}
		if _, remedy := explainKnownSender(u, p, []string{"NORTH"}); remedy != optionalText("remedy."+c.remedy) {
			t.Errorf("%+v: %s", c, remedy)
		}
	}
}
