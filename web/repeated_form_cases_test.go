//go:build integration

package web

import (
	"fmt"
	"net/url"
	"os"
	"strings"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/sso"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/internal/testkit/openid"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

const (
	formPassword = "ledger lantern orchard"
	formGuide    = "kind: Guide\nmessage: INVOIC\nsegments:\n  - {segment: RFF+ON, name: order, use: required}\n"
	farFuture    = "2999-01-01T00:00:00Z"
)

var (
	webhookFields = []string{"kind", "webhook", "name", "erp", "types", "document.*", "webhook.url", "https://erp.example/"}
	kafkaFields   = []string{"kind", "kafka", "name", "in", "partners", "acme", "kafka.brokers", "a.example:9092", "kafka.topic", "in"}
	booksFields   = []string{"name", "books", "kind", "scripted", "action", "save"}
)

// formCases has at least one case for each form of Pages.
var formCases = map[string][]formCase{
	"/sign-in": {{audit: "user.signed_in", late: personal, fill: func(r *formRig) filledForm {
		r.setPassword()
		return form("/sign-in", "person", firstUser, "password", formPassword)
	}}},
	"/welcome": {{audit: "user.password", late: personal, fill: func(r *formRig) filledForm {
		return form("/welcome", "link", r.invitation(), "password", formPassword, "again", formPassword)
	}}},
	"/account": {{audit: "user.password", late: personal, fill: func(r *formRig) filledForm {
		r.setPassword()
		return form("/account", "old", formPassword, "password", formPassword+" two", "again", formPassword+" two")
	}}},
	"/account/link": {{once: "account_authorization", late: personal, fill: func(r *formRig) filledForm {
		r.setPassword()
		r.Services.SSO = &sso.Provider{Issuer: openid.Start(r.T, ssoCallback).Issuer, ClientID: openid.ClientID,
			ClientSecret: openid.ClientSecret, RedirectURL: ssoCallback}
		return form("/account/link", "current", formPassword)
	}}},
	"/account/theme": {{late: personal, fill: fixed("/account/theme", "theme", "dark")}},
	"/sign-out":      {{shows: say("signin.out"), late: personal, fill: fixed("/sign-out")}},

	"/users": {{audit: "user.added", shows: "/welcome?link=", fill: fixed("/users", "person", "dora", "role", "viewer")}},
	"/users/{person}": {
		{audit: "user.link", shows: "/welcome?link=", late: separate, fill: fixed(at("users", "p. viewer"), "act", "link")},
		{audit: "user.disabled", late: sameState, fill: fixed(at("users", "p. viewer"), "act", "disable")},
		{audit: "user.role", late: sameState, fill: fixed(at("users", firstUser), "act", "rights", "role", "viewer")},
	},
	"/tokens": {{audit: "token.created", shows: "edigw_",
		fill: fixed("/tokens", "for", "p. viewer", "role", "viewer", "label", "reports", "days", "never")}},
	"/tokens/{token_id}/revoke": {{audit: "token.revoked", late: sameState, fill: func(r *formRig) filledForm {
		return form(at("tokens", r.One(`select token_id::text from api_token where person = 'p. viewer'`), "revoke"))
	}}},

	"/queue/dismiss": {{audit: "queue.dismissed", fill: func(r *formRig) filledForm {
		r.Receive("acme", "", strings.Replace(billed("A", "RE-1", "119.00"), "UNT+14", "UNT+99", 1))
		return form("/queue/dismiss", "item", r.item().ID, "count", "1", "until", farFuture)
	}}},
	"/queue/retry": {{audit: "queue.retried", late: separate, fill: func(r *formRig) filledForm {
		r.Receive("acme", "", billed("A", "RE-1", "119.00"))
		r.MustExec(`insert into job_set_aside (job, subject_id, subject, partner_id, error)
			select 'payment', document_id, 'document', partner_id, 'planted' from document`)
		return form("/queue/retry", "item", r.item().ID)
	}}},
	"/queue/assign": {{audit: "queue.assigned", late: sameState, fill: func(r *formRig) filledForm {
		r.keepMail("")
		return form("/queue/assign", "item", r.item().ID, "person", "p. operator")
	}}},
	"/queue/resolve": {{audit: "drift.decided", rows: 2, fill: func(r *formRig) filledForm {
		r.changedTotal("A", "129.00")
		r.changedTotal("B", "129.00")
		row := r.item().ProblemID
		page := r.open(link("/queue", "problem", row, "decision", "keep_original"))
		return form(link("/queue/resolve", "problem", row), "reason", "confirmed_with_partner").from(page.Body)
	}}},
	"/queue/approve": {
		{audit: "source.mail_assigned", fill: func(r *formRig) filledForm { return r.proposedMail("/queue/approve") }},
		{audit: "partner.went_live", fill: func(r *formRig) filledForm { return r.requestedGoLive("/queue/approve") }},
		{audit: "payment.released", fill: func(r *formRig) filledForm { return r.proposedRelease("/queue/approve") }},
		{audit: "partners.applied", fill: func(r *formRig) filledForm { return r.requestedSwitch("/queue/approve") }},
	},
	"/queue/decline": {
		{audit: "source.mail_declined", fill: func(r *formRig) filledForm { return r.proposedMail("/queue/decline") }},
		{audit: "partner.go_live_declined", fill: func(r *formRig) filledForm { return r.requestedGoLive("/queue/decline") }},
		{audit: "payment.declined", fill: func(r *formRig) filledForm { return r.proposedRelease("/queue/decline") }},
		{audit: "organisation.switch_declined", fill: func(r *formRig) filledForm { return r.requestedSwitch("/queue/decline") }},
	},

	"/drift/{alert_id}/assign": {{audit: "drift.assigned", late: sameState, fill: func(r *formRig) filledForm {
		return form(r.changedTotal("A", "129.00")+"/assign", "person", "p. operator")
	}}},
	"/drift/{alert_id}/decide": {{audit: "drift.decided", fill: func(r *formRig) filledForm {
		drift := r.changedTotal("A", "129.00")
		return form(drift+"/decide", "decision", "keep_original", "reason", "confirmed_with_partner").from(r.open(drift).Body)
	}}},
	"/drift/{alert_id}/approve":  {{audit: "drift.approved", fill: func(r *formRig) filledForm { return r.proposedDrift("/approve") }}},
	"/drift/{alert_id}/withdraw": {{audit: "drift.declined", fill: func(r *formRig) filledForm { return r.proposedDrift("/withdraw") }}},
	"/drift/{alert_id}/alone": {{audit: "partner.changed", late: personal, fill: func(r *formRig) filledForm {
		r.MustExec(`update account set role = 'viewer' where person = 'p. approver'`)
		return form(r.changedTotal("A", "129.00") + "/alone")
	}}},

	"/messages/{partner}/{message_id}": {{audit: "message.re-evaluated", fill: func(r *formRig) filledForm {
		const ours, added = "9520002000019", "9520002000026"
		r.Receive("acme", "", strings.ReplaceAll(billed("1", "RE-1", "119.00"), ours, added))
		r.applyInConsole(strings.Replace(webtest.Configuration, ours, added, 1))
		return form(r.item().Page, "confirmed", "true")
	}}},
	"/messages/{partner}/{message_id}/acknowledge": {{audit: "acknowledgement.sent", fill: func(r *formRig) filledForm {
		return r.unsentAcknowledgement()
	}}},
	"/acknowledgements/resend": {{audit: "effect.resolved", late: separate, fill: func(r *formRig) filledForm {
		r.submit(r.unsentAcknowledgement())
		r.MustExec(fmt.Sprintf(`update effect set state = %d, started_at = now()`, outbox.Unknown))
		return form("/acknowledgements/resend", "of", "cove", "event", r.One(`select event_id::text from effect`), "why", "it was lost")
	}}},
	"/deadletters": {
		{audit: "message.replayed", fill: func(r *formRig) filledForm { return r.letter("act", "replay") }},
		{audit: "message.discarded", fill: func(r *formRig) filledForm {
			return r.letter("act", "discard", "reason", "confirmed_with_partner")
		}},
	},
	"/gaps/dismiss": {{audit: "gap.dismissed", fill: func(r *formRig) filledForm {
		id := uuid.Must(uuid.NewV7()).String()
		r.MustExec(`insert into sequence_gap (partner_id, gap_id, series, test, numbers, missing, width, before, after, since, opened_at)
			values ('acme', '` + id + `', 'unb:9520001000010:14:9520002000019:14:INV#', false, '{8}', '{8}', 4, 'INV0007', 'INV0009', now(), now())`)
		return form("/gaps/dismiss", "of", "acme", "gap", id, "why", "never used")
	}}},

	"/outbox/resolve": {{audit: "effect.resolved", fill: func(r *formRig) filledForm {
		return form("/outbox/resolve", "as", "done", "of", "acme", "event", r.stuckTask(), "target", "folder", "why", "it arrived")
	}}},
	"/outbox/hold": {{audit: "outgoing.held", late: sameState, fill: fixed("/outbox/hold", "why", "a restore")}},
	"/outbox/confirm": {{audit: "outgoing.confirmed", fill: func(r *formRig) filledForm {
		r.submit(form("/outbox/hold", "why", "a restore"))
		return form("/outbox/confirm", "why", "checked")
	}}},
	"/outbox/subscriptions/{subscription}": {
		{audit: "subscription.paused", late: sameState, fill: func(r *formRig) filledForm { return r.parked("act", "pause") }},
		{audit: "event.dismissed", fill: func(r *formRig) filledForm { return r.parked("act", "dismiss") }},
		{audit: "events.resent", late: sameState, fill: func(r *formRig) filledForm { return r.parked("act", "resend") }},
	},

	"/retention/preview": {{late: separate, fill: fixed("/retention/preview")}},
	"/retention/purge":   {{once: "purge_run", late: separate, fill: fixed("/retention/purge", "previewed", "never")}},
	"/retention/pause":   {{audit: "retention.paused", fill: fixed("/retention/pause", "why", "an audit")}},
	"/retention/resume": {{audit: "retention.resumed", fill: func(r *formRig) filledForm {
		r.submit(form("/retention/pause", "why", "an audit"))
		return form("/retention/resume")
	}}},
	"/retention/confirm-clock": {{audit: "retention.clock_confirmed", fill: func(r *formRig) filledForm {
		r.submit(form("/retention/purge", "previewed", "never"))
		r.MustExec(`update purge set seen_at = now() - interval '30 days'`)
		r.Ask(r.Tokens[accounts.Admin], "POST", "/retention/purge", "") // it finds the jump
		return form("/retention/confirm-clock", "why", "we were switched off")
	}}},
	"/retention/holds": {{audit: "legal_hold.added", fill: func(r *formRig) filledForm { return r.legalHold() }}},
	"/retention/holds/end": {{audit: "legal_hold.ended", fill: func(r *formRig) filledForm {
		r.submit(r.legalHold())
		return form("/retention/holds/end", "of", "acme", "key", webtest.KeyOf1, "why", "settled")
	}}},
	"/partners/{partner}/retention/preview": {{late: separate, fill: fixed("/partners/bolt/retention/preview", "payloads", "200")}},
	"/partners/{partner}/retention": {{audit: "partner.changed", fill: func(r *formRig) filledForm {
		preview := r.submit(form("/partners/bolt/retention/preview", "payloads", "200"))
		return filledForm{path: "/partners/bolt/retention", values: inputsOf(preview.Body, "confirm")}
	}}},

	"/connections/destinations/_new": {{audit: "subscription.applied", shows: "whsec_",
		fill: fixed("/connections/destinations/_new", webhookFields...)}},
	destinationPath + "/edit": {{audit: "subscription.applied", fill: func(r *formRig) filledForm {
		return form(r.webhook()+"/edit", append(webhookFields, "revision", "1", "types", "alert.*")...)
	}}},
	destinationPath + "/backfill": {{audit: "subscription.backfilled", late: separate, fill: func(r *formRig) filledForm {
		return form(r.webhook() + "/backfill")
	}}},
	destinationPath + "/remove": {{audit: "subscription.deleted", fill: func(r *formRig) filledForm { return form(r.webhook() + "/remove") }}},
	"/connections/sources/_new": {{audit: "source.applied", fill: fixed("/connections/sources/_new", kafkaFields...)}},
	sourcePath: {{audit: "source.paused", late: sameState, fill: func(r *formRig) filledForm {
		return form(r.kafka(), "act", "pause", "why", "maintenance")
	}}},
	sourcePath + "/edit": {{audit: "source.applied", fill: func(r *formRig) filledForm {
		return form(r.kafka()+"/edit", append(kafkaFields, "revision", "1", "kafka.brokers", "b.example:9092")...)
	}}},
	sourcePath + "/remove": {{audit: "source.deleted", fill: func(r *formRig) filledForm { return form(r.kafka() + "/remove") }}},
	recordPath + "/assign": {{audit: "source.mail_assigned", fill: func(r *formRig) filledForm {
		r.twoEyes()
		return form("/connections/sources/mail/rejected/"+r.keepMail(billed("A", "RE-1", "119.00"))+"/assign", "sender", "acme")
	}}},
	recordPath + "/dismiss": {{audit: "source.record_dismissed", fill: func(r *formRig) filledForm {
		return form("/connections/sources/mail/rejected/"+r.keepMail("")+"/dismiss", "why", "spam")
	}}},

	"/sent/new": {{once: "outbound_message", late: sameState, fill: func(r *formRig) filledForm {
		r.MustApply(webtest.Buyer)
		return form("/sent/new", "partner", "dune", "content", webtest.BareInvoice("OUT-1", "10.00"))
	}}},
	"/sent/{outbound_id}": {{audit: "outbound.close", fill: func(r *formRig) filledForm {
		r.overdueSend("OUT-1", "50.00")
		return form(r.item().Page, "act", "close", "note", "confirmed by telephone")
	}}},
	"/sent": {{audit: "outbound.resend", fill: func(r *formRig) filledForm {
		return form("/sent?status=rejected", "act", "resend", "note", "key replaced", "until", r.rejectedSends(1))
	}}},
	"/sent/queues/{partner}": {{audit: "outbound.queue_resumed", late: sameState, fill: func(r *formRig) filledForm {
		r.rejectedSends(3)
		return form("/sent/queues/dune")
	}}},

	"/partners/_new": {{audit: "partners.applied", shows: "edigw_p_",
		fill: fixed("/partners/_new", "id", "elm", "identifiers", "ZZ:ELM", "organisation", "north", "transport", "http")}},
	"/partners/{partner}/state": {{audit: "partner.changed", late: sameState,
		fill: fixed("/partners/bolt/state", "state", "paused", "confirmed", "true")}},
	"/partners/{partner}/take-over": {{audit: "partners.applied", late: sameState, fill: func(r *formRig) filledForm {
		r.MustApply(webtest.Cove)
		return form("/partners/cove/take-over", "kind", "partner")
	}}},
	"/partners/{partner}/our-keys": {{audit: "key.created", late: sameState, fill: fixed("/partners/bolt/our-keys")}},
	"/partners/{partner}/settings": {{audit: "partner.changed", fill: func(r *formRig) filledForm { return r.renaming("bolt") }}},
	"/partners/{partner}/certificates": {{audit: "partner.changed", fill: func(r *formRig) filledForm {
		file, _ := testkit.Certificate(r.T, r.T.TempDir(), "bolt.example")
		text, err := os.ReadFile(file)
		r.must(err)
		return form("/partners/bolt/certificates", "act", "add", "certificates", string(text), "purposes", "as2_sign", "revision", "1")
	}}},
	"/partners/{partner}/tokens": {
		{audit: "partner_token.issued", shows: "edigw_p_", fill: fixed("/partners/bolt/tokens", "label", "new", "days", "never")},
		{audit: "partner_token.revoked", fill: func(r *formRig) filledForm {
			r.submit(form("/partners/bolt/tokens", "label", "old", "days", "never"))
			return form("/partners/bolt/tokens", "revoke", "old")
		}},
	},
	"/partners/{partner}/guides": {{audit: "partner.changed", fill: func(r *formRig) filledForm {
		return r.previewed(form("/partners/bolt/guides", "guide", formGuide))
	}}},
	"/partners/{partner}/yaml": {{audit: "partners.applied", fill: func(r *formRig) filledForm {
		return r.previewed(form("/partners/bolt/yaml", "yaml", "{kind: Partner, id: bolt, organisation: north, identifiers: [{id: BOLT}]}"))
	}}},
	"/partners/{partner}/revisions": {{audit: "partner.restored", fill: func(r *formRig) filledForm {
		r.setBolt("retention: {payloads: 200d}\n")
		return r.previewed(form("/partners/bolt/revisions", "restore", "1"))
	}}},
	"/partners/{partner}/test": {{late: separate, fill: fixed("/partners/acme/test", "payload", billed("A", "RE-1", "119.00"))}},
	"/partners/{partner}/preview": {{late: separate, fill: func(r *formRig) filledForm {
		r.MustApply(webtest.Buyer)
		return form("/partners/dune/preview", "document", webtest.BareInvoice("OUT-1", "10.00"))
	}}},
	"/partners/{partner}/connection-test": {{audit: "partner.connection_tested", late: separate, fill: func(r *formRig) filledForm {
		r.MustApply(webtest.Buyer)
		return form("/partners/dune/connection-test")
	}}},
	"/partners/{partner}/test-document": {{once: "outbound_message", late: separate, fill: func(r *formRig) filledForm {
		r.MustApply(webtest.Buyer + "stage: testing\nagreed_types: {send: [ORDERS]}\n")
		return form("/partners/dune/test-document", "type", "ORDERS")
	}}},
	"/partners/{partner}/go-live": {{audit: "partner.went_live", fill: func(r *formRig) filledForm {
		r.MustApply(webtest.Buyer + "stage: testing\nfour_eyes: \"off\"\n")
		return form("/partners/dune/go-live", "reason", "agreed")
	}}},

	"/setup": {{audit: "partners.applied", late: sameState, fill: fixed("/setup", "organisation", "north", "archive", "4026", "approver", "no")}},
	"/organisation": {{audit: "partners.applied", fill: func(r *formRig) filledForm {
		return form("/organisation", "organisation.name", "Nord", "organisation.identifiers", "14:9520002000019").from(r.open("/organisation").Body)
	}}},
	entitiesPath: {{audit: "partners.applied", fill: func(r *formRig) filledForm {
		return form(entitiesPath, "entity.name", "North Estates", "entity.id", "estates").from(r.open("/organisation").Body)
	}}},
	"/organisation/take-over": {{audit: "partners.applied", late: sameState, fill: func(r *formRig) filledForm {
		r.MustApply(webtest.Configuration)
		return form("/organisation/take-over", "organisation", "north")
	}}},
	switchPath: {{audit: "partners.applied", late: sameState, fill: func(r *formRig) filledForm { return form(switchPath).from(r.open(switchPath).Body) }}},

	"/suppliers": {{audit: "suppliers.loaded", late: sameState,
		fill: fixed("/suppliers", "organisation", "north", "register", "Vendor number,Name\n70012,ACME\n")}},
	"/mappings": {{audit: "mappings.changed", late: sameState, fill: func(*formRig) filledForm { return mapping("/mappings") }}},
	"/mappings/remove": {{audit: "mappings.changed", late: sameState, fill: func(r *formRig) filledForm {
		r.submit(mapping("/mappings"))
		return mapping("/mappings/remove")
	}}},
	"/mappings/import": {{audit: "mappings.changed", late: sameState,
		fill: fixed("/mappings/import", "organisation", "north", "mappings", "kind,code,target\nunit,KAR,XCT\n")}},
	"/documents/{document_id}/payment": {{audit: "payment.rejected", fill: func(r *formRig) filledForm {
		page := at("documents", r.blocked())
		return form(page+"/payment", "decision", "reject", "reason", "other", "note", "not ours").from(r.open(page).Body)
	}}},
	standingPath + "/{release_id}/revoke": {{audit: "payment.standing_revoked", fill: func(r *formRig) filledForm {
		const s = webtest.Supplier(0)
		r.MustApply(s.Configuration())
		r.Receive(s.ID(), "", webtest.Trade{Type: "INVOIC", Number: "DEBIT-1", Header: "PAI+::49'", Quantity: 1}.Text(s))
		r.Assess()
		r.submit(form(at("documents", r.One(`select document_id::text from payment`), "payment"), "decision", "release", "reason", "other", "note", "mandate", "standing", "true"))
		return form(standingPath+at(r.One(`select release_id::text from payment_standing_release`), "revoke"), "why", "ended")
	}}},
	"/erp/destinations/{destination}": {{audit: "erp_destination.applied", fill: fixed("/erp/destinations/_new", booksFields...)}},
	"/erp/destinations/{destination}/actions": {{audit: "erp_destination.deleted", fill: func(r *formRig) filledForm {
		r.submit(form("/erp/destinations/_new", booksFields...))
		return form("/erp/destinations/books/actions", "action", "delete")
	}}},
	"/erp/destinations/{destination}/books": {{audit: "erp_destination.books_loaded", late: sameState, fill: func(r *formRig) filledForm {
		r.submit(form("/erp/destinations/_new", booksFields...))
		return filledForm{path: "/erp/destinations/books/books", values: url.Values{},
			books: "Vendor number,Invoice number,Invoice date,Total\n70012,RE 1,2026-11-27,119.00\n"}
	}}},
	"/erp/decisions": {{audit: "erp.arrived", fill: func(r *formRig) filledForm {
		id, _ := r.LoseHandover()
		return form("/erp/decisions", "invoice", id, "action", "arrived", "note", "it is there")
	}}},
	"/documents/{document_id}/handover": {{audit: "erp.arrived", fill: func(r *formRig) filledForm {
		id, _ := r.LoseHandover()
		return form(at("documents", id, "handover"), "action", "arrived", "note", "it is there")
	}}},
}

func (r *formRig) invitation() string {
	l, err := r.Services.Accounts.NewLink(r.T.Context(), accounts.Identity{Person: "test"}, firstUser)
	r.must(err)
	return l.Secret
}

func (r *formRig) setPassword() {
	var err error
	r.session, err = r.Services.Accounts.UseLink(r.T.Context(), r.invitation(), "", formPassword, "")
	r.must(err)
}

// item returns the first item of the queue, apart from warnings.
func (r *formRig) item() api.QueueItem {
	_, items := r.queued(accounts.Admin, "?approvals=all")
	if len(items) == 0 {
		r.T.Fatal("the queue is empty")
	}
	return items[0]
}

// proposal returns the form that answers the proposal on the page of the queue's first item.
func (r *formRig) proposal(path string) filledForm {
	return filledForm{path: path, values: proposalOn(r.open(r.item().Page).Body)}
}

func (r *formRig) proposedMail(path string) filledForm {
	r.ProposeMail(billed("A", "RE-1", "119.00"))
	return r.proposal(path)
}

func (r *formRig) proposedRelease(path string) filledForm {
	r.mustPost(accounts.Operator, "/payments/decisions", api.PaymentRequest{Action: "release", Note: "checked", Confirmation: "By phone",
		Invoices: []api.PaymentTarget{{Document: r.blocked()}}}, nil)
	return r.proposal(path)
}

// asThird submits a form as an administrator who is neither of the two users of a case.
func (r *formRig) asThird(f filledForm) {
	third := *r
	third.session = r.addAdmin(accounts.Consumer)
	third.submit(f)
}

func (r *formRig) requestedGoLive(path string) filledForm {
	r.applyInConsole(webtest.Buyer + "stage: testing\n")
	r.asThird(form("/partners/dune/go-live", "reason", "agreed"))
	return r.proposal(path)
}

func (r *formRig) requestedSwitch(path string) filledForm {
	r.Receive("acme", "", billed("A", "RE-1", "119.00"))
	r.Assess()
	r.asThird(form(switchPath).from(r.open(switchPath).Body))
	return r.proposal(path)
}

func (r *formRig) proposedDrift(action string) filledForm {
	drift := r.changedTotal("A", "129.00")
	r.propose(accounts.Operator, drift)
	return form(drift+action, "why", "not agreed").from(r.open(drift).Body)
}

func (r *formRig) unsentAcknowledgement() filledForm {
	r.Unacknowledged()
	r.MustApply(webtest.Cove + "acknowledge_by: folder\n")
	return form(at("messages", "cove", webtest.CoveKey, "acknowledge"))
}

func (r *formRig) letter(fields ...string) filledForm {
	text := billed("1", "RE-1", "119.00")
	r.deadLetter(text)
	return form("/deadletters", append(fields, "confirmed", "true", "letter", fmt.Sprintf("acme %x %s", webtest.SHA256(text), webtest.KeyOf1))...)
}

func (r *formRig) parked(fields ...string) filledForm {
	event := r.stuckTask()
	r.park(event)
	f := form("/outbox/subscriptions/erp", append(fields, "of", "acme", "why", "obsolete")...)
	if f.values.Get("act") != "pause" {
		f.values.Set("event", event)
	}
	return f
}

func (r *formRig) legalHold() filledForm {
	r.Receive("acme", "", billed("1", "RE-1", "119.00"))
	return form("/retention/holds", "for", "acme", "message_id", webtest.KeyOf1, "reason", "an audit")
}

func (r *formRig) webhook() string {
	r.submit(form("/connections/destinations/_new", webhookFields...))
	return "/connections/destinations/erp"
}

func (r *formRig) kafka() string {
	r.submit(form("/connections/sources/_new", kafkaFields...))
	return "/connections/sources/in"
}

// rejectedSends has the partner reject n messages, and returns the ID of one more that waits.
func (r *formRig) rejectedSends(n int) (last string) {
	r.MustApply(webtest.Buyer)
	for i := range n + 1 {
		number := fmt.Sprint("OUT-", i)
		last = r.Submit(number, webtest.BareInvoice(number, "10.00")).ID.String()
	}
	for range n {
		r.Dispatch("unknown key")
	}
	return last
}

func (r *formRig) renaming(partner string) filledForm {
	f := filledForm{path: at("partners", partner, "settings")}
	f.values = url.Values{"name": {"Renamed"}, "revision": inputsOf(r.open(f.path).Body, "settings")["revision"]}
	return f
}

// previewed returns the form that confirms the preview of f.
func (r *formRig) previewed(f filledForm) filledForm {
	preview := r.submit(f)
	f.values.Set("seen", captured(`name="seen" value="([^"]+)"`, preview.Body))
	return f.from(preview.Body)
}

func mapping(path string) filledForm {
	return form(path, "organisation", "north", "kind", "unit", "code", "KAR", "target", "XCT")
}
