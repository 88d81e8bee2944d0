package scenarios_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/payables/invoices"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/wait"
	"github.com/edigw/edigw/internal/testkit/webtest"
	"github.com/edigw/edigw/partners"
)

func northWith(checks string) string {
	return `{kind: Organisation, id: north, name: North, identifiers: [{qualifier: "14", id: "9520002000019"}], payment_checks: "` + checks + `"}`
}

// ask sends a request, checks the status of the response, and returns its body.
func (r *rig) ask(role accounts.Role, method, path, body string, want int) string {
	r.T.Helper()
	mediaType := "application/json"
	if strings.HasPrefix(body, "{kind:") {
		mediaType = "application/yaml"
	}
	a := r.Ask(r.Tokens[role], method, path, body, "Content-Type", mediaType)
	if a.Status != want {
		r.T.Fatalf("%s %s: status %d, want %d: %s", method, path, a.Status, want, a.Body)
	}
	return a.Body
}

func (r *rig) is(what, got, want string) {
	r.T.Helper()
	if got != want {
		r.T.Errorf("%s: %q, want %q", what, got, want)
	}
}

// switchIn previews or applies north's setting as an administrator.
func (r *rig) switchIn(method, path, checks string) *partners.PaymentSwitch {
	r.T.Helper()
	var out api.ConfigurationChanges
	if err := json.Unmarshal([]byte(r.ask(accounts.Admin, method, path, northWith(checks), http.StatusOK)), &out); err != nil || len(out.Changes) != 1 {
		r.T.Fatalf("%+v, %v", out, err)
	}
	return out.Changes[0].PaymentChecks
}

func (r *rig) queue() (items []api.QueueItem, kinds string) {
	var page api.Page[api.QueueItem]
	r.Get(accounts.Admin, "/queue", &page)
	var list []string
	for _, item := range page.Items {
		if item.Cause != "certificate" { // the rig has some that expire
			items = append(items, item)
			list = append(list, item.Kind)
		}
	}
	return items, strings.Join(list, " ")
}

// payablesRows lists the tables of accounts payable that have rows of the partner acme.
func (r *rig) payablesRows() string {
	return r.One(`
		with payables as materialized (
			select table_name from information_schema.columns
			where table_schema = 'public' and column_name = 'partner_id' and table_name ~ '^(payment|match_|erp_|invoice_|supplier_response)')
		select coalesce(string_agg(table_name, ' ' order by table_name), '') from payables
		where query_to_xml(format('select 1 as found from %I where partner_id = ''acme'' limit 1', table_name), false, true, '')::text ~ 'found'`)
}

// troublesome returns 22 invoices, of which the checks would block 15 and more.
func troublesome() (list []invoice) {
	for i := range 22 {
		x := invoice{number: fmt.Sprint("T", 100+i), total: 100 + i}
		switch i / 5 {
		case 1:
			x.means = "49" // direct debit
		case 2:
			x.account = secondAccount
		case 3:
			x.buyer = "9520002000026"
		}
		list = append(list, x)
	}
	return list
}

const (
	destination  = `{"kind": "scripted", "organisation": "north"}`
	sameDelivery = "RFF+DQ:LS-1'"
)

func TestWithoutPaymentChecksTheQueueHasOnlyTheDrift(t *testing.T) {
	r := newRig(t)
	other := webtest.Supplier(1)
	r.MustApply(northWith("off") + "\n" + other.Configuration())
	r.Receive("acme", "", webtest.Invoice{Reference: "D", Number: "DRIFT", Total: "100.00"}.Text())
	r.Receive("acme", "", webtest.Invoice{Reference: "D", Number: "DRIFT", Total: "119.00"}.Text())
	r.Receive(other.ID(), "", webtest.Trade{Type: "INVOIC", Number: "ELSEWHERE", Quantity: 1}.Text(other))
	r.receive(troublesome()...)
	if _, err := (&invoices.Indexer{Gateway: r.Gateway}).Pass(t.Context()); err != nil {
		t.Fatal(err)
	}
	for number, is := range map[string]string{"T105": "paid", "T106": "refused"} {
		key := r.One(`select erp_key::text from document where number = '` + number + `'`)
		r.ask(accounts.Admin, "POST", "/document-keys/"+key+"/report", `{"is": "`+is+`", "note": "by the ERP"}`, http.StatusOK)
	}
	r.Assess()

	_, kinds := r.queue()
	r.is("queue", kinds, api.QueueDrift)
	r.is("tables with rows", r.payablesRows(), "")
	r.is("events", r.events(), "released ELSEWHERE")
	r.is("first warning of a new account", r.One(`
		select min(number) from document where detail -> 'findings' @> '[{"code": "new-bank-account"}]' and number > 'T109'`), "T110")

	body := r.ask(accounts.Operator, "POST", "/payments/decisions", `{"action": "release", "note": "n", "invoices": [{"document_id": "`+
		r.One(`select document_id::text from document where number = 'T110'`)+`"}]}`, http.StatusConflict)
	body += r.ask(accounts.Admin, "PUT", "/erp/destinations/books", destination, http.StatusUnprocessableEntity)
	if strings.Count(body, "payment_checks=on") < 2 {
		t.Errorf("a refusal lacks the remedy: %s", body)
	}
}

func TestSwitchingOffShowsItsEffectsAndNeedsASecondPerson(t *testing.T) {
	r := newRig(t)
	r.receive(invoice{number: "A", total: 10}, invoice{number: "B", total: 11, account: secondAccount}, invoice{number: "C", total: 12})
	r.decide(accounts.Operator, "reject", "", http.StatusOK, "C")
	events := r.events()

	r.ask(accounts.Admin, "PUT", "/erp/destinations/books", destination, http.StatusOK)
	if body := r.ask(accounts.Admin, "PUT", "/partners", northWith("off"), http.StatusUnprocessableEntity); !strings.Contains(body, "books") {
		t.Errorf("the refusal does not name the destination: %s", body)
	}
	r.ask(accounts.Admin, "DELETE", "/erp/destinations/books", "", http.StatusNoContent)
	r.ask(accounts.Admin, "PUT", "/partners", `{kind: Organisation, id: south, payment_checks: "off"}`+"\n---\n"+
		`{kind: Partner, id: acme, organisation: south, identifiers: [{qualifier: "14", id: "`+gln+`"}]}`, http.StatusUnprocessableEntity)

	for _, s := range []*partners.PaymentSwitch{r.switchIn("POST", "/configuration/diff", "off"), r.switchIn("PUT", "/partners", "off")} {
		if s.To != "off" || !s.NeedsApproval || s.Blocked != 1 || s.Pending != 0 || len(s.Effects) == 0 {
			t.Errorf("switch: %+v", s)
		}
	}
	const setting = `select coalesce(spec ->> 'payment_checks', 'absent') from organisation where organisation_id = 'north'`
	r.is("setting before the approval", r.One(setting), "absent")
	items, _ := r.queue()
	for _, item := range items {
		if item.Proposed == nil {
			continue
		}
		request, _ := json.Marshal(api.BatchApproval{Proposals: []api.ProposalRef{item.Ref()}})
		r.ask(accounts.Admin, "POST", "/proposals/approve", string(request), http.StatusOK)
		r.is("setting after the requester's own approval", r.One(setting), "absent")
		r.ask(accounts.Approver, "POST", "/proposals/approve", string(request), http.StatusOK)
	}
	r.is("setting", r.One(setting), "off")
	r.is("audit", r.One(`
		select concat_ws(', ', detail ->> 'requested_by', detail ->> 'approved_by', detail #>> '{changes,0,fields,0,before}',
			detail #>> '{changes,0,payment_checks,blocked_invoices}') from audit_entry where action = 'partners.applied'`),
		`p. admin, p. approver, "on", 1`)

	if err := r.Directory.Reload(t.Context()); err != nil {
		t.Fatal(err)
	}
	r.MustExec(`update payment set due = true`)
	r.Assess()
	_, kinds := r.queue()
	r.is("queue", kinds, "")
	r.decide(accounts.Operator, "reject", "", http.StatusConflict, "B")
	if _, err := r.Pool.Exec(t.Context(), `update payment set status = 'released' where number = 'B'`); err == nil {
		t.Error("an earlier release could release an invoice")
	}

	r.MustApply(northWith("on"))
	r.Assess()
	r.is("setting", r.One(setting), "absent")
	r.expect("A released", "B blocked! unconfirmed-account", "C rejected")
	r.is("events", r.events(), events)
}

func TestInvoicesFromWhileOffAreEvidenceUntilABackfill(t *testing.T) {
	r := newRig(t)
	r.MustApply(northWith("off"))
	r.receive(invoice{number: "OLD", total: 10, day: 1, header: sameDelivery}, invoice{number: "FINE", total: 20},
		invoice{number: "DEBIT", total: 30, means: "49"})
	if s := r.switchIn("POST", "/configuration/diff", "on"); s.Unchecked != 3 {
		t.Errorf("switch: %+v", s)
	}
	r.MustApply(northWith("on"))
	r.ask(accounts.Admin, "PUT", "/erp/destinations/books", destination, http.StatusOK)
	if _, err := r.Pool.Exec(t.Context(), `
		insert into payment (partner_id, document_id, document_key, number, supplier, currency, received_at, since)
		select partner_id, document_id, document_id, number, '', '', received_at, now() from document`); err == nil {
		t.Fatal("an earlier release could assess an unchecked invoice")
	}
	r.receive(invoice{number: "COPY", total: 9, day: 2, header: sameDelivery}, invoice{number: "NEW", total: 40})
	r.expect("COPY blocked! possible-duplicate", "NEW released")
	const handedOver = `select string_agg(number, ' ' order by number) from erp_handover join document using (document_id)`
	r.is("hand-overs", r.One(handedOver), "NEW")
	r.is("events", r.events(), "blocked COPY, released NEW")

	for _, want := range []string{`"queued":3`, `"queued":0`} {
		body := r.ask(accounts.Admin, "POST", "/erp/destinations/books/actions", `{"action": "backfill", "released_since": "2020-01-01T00:00:00Z"}`, http.StatusOK)
		if !strings.Contains(strings.ReplaceAll(body, " ", ""), want) {
			t.Errorf("backfill: %s, want %s", body, want)
		}
		r.Assess()
	}
	r.expect("OLD released", "FINE released", "DEBIT blocked! supplier-collects", "COPY blocked! possible-duplicate", "NEW released")
	r.is("hand-overs", r.One(handedOver), "FINE NEW OLD")
}

func TestOrdersFromWhileOffCountAfterSwitchingOn(t *testing.T) {
	r := newRig(t)
	s := webtest.Supplier(1)
	r.MustApply(s.Configuration())
	r.Receive(s.ID(), "", webtest.Trade{Type: "ORDERS", Number: "PO-0", Quantity: 1}.Text(s))
	r.Assess()
	r.MustApply(strings.Replace(s.Configuration(), "id: buyer-1\n", "id: buyer-1\npayment_checks: off\n", 1))
	r.Receive(s.ID(), "", webtest.Trade{Type: "ORDERS", Number: "PO-1", Quantity: 10}.Text(s))
	r.Receive(s.ID(), "", webtest.Trade{Type: "INVOIC", Number: "FIRST", Header: "RFF+ON:PO-1'", Quantity: 8}.Text(s))
	r.Assess()
	r.is("summaries", r.One(`select string_agg(number, ' ') from match_document`), "PO-0")
	r.MustApply(s.Configuration())
	r.Receive(s.ID(), "", webtest.Trade{Type: "INVOIC", Number: "SECOND", Day: 9, Header: "RFF+ON:PO-1'", Quantity: 5}.Text(s))
	r.Assess()
	r.expect("SECOND blocked! order-mismatch")
}

func TestMatcherThatRestedWhileOffIndexesTheInvoicesOfThatTime(t *testing.T) {
	r := newRig(t)
	s := webtest.Supplier(1)
	matcher := r.Matcher()
	awaitCitations := func(want string) {
		wait.Until(t, want+" invoices are known to cite the order", func() bool {
			if _, err := matcher.Pass(t.Context()); err != nil {
				t.Fatal(err)
			}
			return r.One(`select count(*)::text from document d where class = 'invoice'
				and exists (select from match_reference r where r.document_id = d.document_id and r.number = 'PO-1')`) == want
		})
	}
	r.MustApply(s.Configuration())
	r.Receive(s.ID(), "", webtest.Trade{Type: "ORDERS", Number: "PO-1", Quantity: 10}.Text(s))
	r.Receive(s.ID(), "", webtest.Trade{Type: "INVOIC", Number: "FIRST", Header: "RFF+ON:PO-1'", Quantity: 1}.Text(s))
	awaitCitations("1")
	r.MustApply(strings.Replace(s.Configuration(), "id: buyer-1\n", "id: buyer-1\npayment_checks: off\n", 1))
	r.Receive(s.ID(), "", webtest.Trade{Type: "INVOIC", Number: "SECOND", Header: "RFF+ON:PO-1'", Quantity: 8}.Text(s))
	r.MustExec(`delete from outbox`) // as the purge does
	r.MustApply(s.Configuration())
	awaitCitations("2")
}

func TestWithoutPaymentChecksAnOldInvoiceIsFoundByItsKey(t *testing.T) {
	r := newRig(t)
	r.MustApply(northWith("off"))
	r.Receive("acme", "", webtest.Invoice{Reference: "1", Number: "OLD", Total: "100.00"}.Text())
	key := r.One(`select erp_key::text from document`)
	r.MustExec(`
		insert into document
		select later.* from document d, generate_series(1, 5000) as n, jsonb_populate_record(d, jsonb_build_object(
			'document_id', 'ffffffff' || substr(md5(n::text), 9), 'number', n, 'erp_key', null)) as later`)
	r.ask(accounts.Admin, "POST", "/document-keys/"+key+"/report", `{"is": "paid"}`, http.StatusOK)
	if got := r.One(`select number from document where report = 'paid'`); got != "OLD" {
		t.Errorf("the report reached %s", got)
	}
}
