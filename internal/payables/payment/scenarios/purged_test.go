//go:build integration && long

package scenarios_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/retention/purge"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

// purge lets all keys and the documents with the given numbers expire, and runs the purge. It then checks every remaining
// invoice again.
func (r *rig) purge(numbers ...string) *purge.Report {
	r.T.Helper()
	r.MustExec(`
		update configuration set changed_at = now();
		update partner_revision set spec = jsonb_set(spec, '{retention,documents}', '{"invoice": "365d", "despatch": "365d", "other": "365d"}');
		update document set purge_on = current_date - 2, received_at = now() - interval '1100 days'
		where number in ('` + strings.Join(numbers, "', '") + `');
		delete from inbox; delete from document_key; delete from supplier_response`)
	report, err := r.Services.Purger.Run(r.T.Context(), "")
	if err != nil || report.State != purge.Done {
		r.T.Fatalf("purge: %+v, %v", report, err)
	}
	if n := r.One(`select count(*)::text from payment_horizon`); n != "0" {
		r.T.Errorf("the purge left %s horizons instead of records", n)
	}
	r.MustExec(`update payment set due = true`)
	r.Assess()
	return report
}

func TestPurgedInvoicesStillCount(t *testing.T) {
	r := newRig(t)
	all := []invoice{{number: "PAID", total: 10, header: firstDelivery}, {number: "REFUSED", total: 11}, {number: "VOID", total: 12}}
	r.receive(all...)
	r.decide(accounts.Operator, "reject", "", http.StatusOK, "REFUSED")
	r.receive(invoice{number: "VOID", total: 12, function: "1"})
	r.MustExec(`update payment set attention = false`) // an operator has checked the cancellation
	r.purge("PAID", "REFUSED", "VOID")
	r.expect()

	r.receive(all...)
	r.receive(invoice{number: "REBILL", total: 9, day: 25, header: firstDelivery}, invoice{number: "NEW", total: 14},
		invoice{number: "CREDIT", typeCode: "381", total: 5, header: "RFF+IV:REFUSED'"})
	r.expect("PAID blocked! possible-duplicate", "REFUSED blocked! invoice-rejected possible-duplicate", "VOID blocked! possible-duplicate",
		"REBILL blocked! possible-duplicate", "NEW released", "CREDIT blocked! invoice-rejected")
}

func TestAResendOfAPurgedInvoiceIsBlockedWithoutTheDuplicateCheck(t *testing.T) {
	r := newRig(t)
	r.MustApply(`{kind: Partner, id: acme, organisation: north, identifiers: [{qualifier: "14", id: "` + gln + `"}],
  checks: {possible-duplicate: "off"}}`)
	r.receive(invoice{number: "A", total: 10})
	r.purge("A")
	r.receive(invoice{number: "A", total: 10}, invoice{number: "B", total: 10})
	r.expectDuplicates("acme", "A! B")
}

func TestAPurgedCreditCountsOnlyIfItWasReleased(t *testing.T) {
	r := newRig(t)
	r.receive(invoice{number: "R1", total: 10, day: 1, header: firstDelivery}, invoice{number: "R2", total: 20, day: 1, header: secondDelivery},
		invoice{number: "G1", typeCode: "381", total: 10, header: "RFF+IV:R1'"}, invoice{number: "G2", typeCode: "381", total: 20, header: "RFF+IV:R2'"})
	r.decide(accounts.Operator, "reject", "", http.StatusOK, "G2")
	r.purge("R1", "R2", "G1", "G2")
	r.receive(invoice{number: "R3", total: 9, header: firstDelivery}, invoice{number: "R4", total: 19, header: secondDelivery})
	r.expectDuplicates("acme", "R3 R4!")
}

func TestThePurgeSparesOpenWork(t *testing.T) {
	r := newRig(t)
	r.receive(invoice{number: "R1", total: 10, day: 1, header: firstDelivery}, invoice{number: "COPY", total: 9, day: 2, header: firstDelivery},
		invoice{number: "VOID", total: 12}, invoice{number: "UNSEEN", total: 13})
	r.receive(invoice{number: "VOID", total: 12, function: "1"})
	r.MustExec(`delete from payment where number = 'UNSEEN'`)
	var spared int64
	for _, s := range r.purge("R1", "COPY", "VOID", "UNSEEN").Steps {
		if s.Reason == "undecided_invoice" {
			spared += s.Rows
		}
	}
	if spared != 3 {
		t.Errorf("%d invoices were spared, want 3", spared)
	}
	r.expect("COPY blocked! possible-duplicate", "VOID rejected! ended")
	r.decide(accounts.Operator, "reject", "", http.StatusOK, "COPY")
	r.purge("COPY")
	r.expect("VOID rejected! ended")
}

func TestPurgedOrdersAndAdvicesStillCount(t *testing.T) {
	r := newRig(t)
	order := webtest.Trade{Type: "ORDERS", Number: "OLD-1", Quantity: 10}
	advice := webtest.Trade{Type: "DESADV", Number: "OLD-1", Quantity: 10}
	cases := []struct{ purged, invoice webtest.Trade }{
		{order, webtest.Trade{Number: "ORDER", Header: "RFF+ON:OLD-1'", Price: 30}},
		{order, webtest.Trade{Number: "PRICE", Price: 30}},
		{order, webtest.Trade{Number: "FAIR"}},
		{advice, webtest.Trade{Number: "ADVICE", Header: "RFF+AAK:OLD-1'"}},
		{advice, webtest.Trade{Number: "OTHER", Header: "RFF+AAK:NEW-2'"}},
	}
	for i, c := range cases {
		s := webtest.Supplier(i)
		r.MustApply(s.Configuration())
		r.Receive(s.ID(), "", c.purged.Text(s))
	}
	r.Assess()
	r.purge("OLD-1")
	for i, c := range cases {
		s := webtest.Supplier(i)
		c.invoice.Type, c.invoice.Day, c.invoice.Quantity = "INVOIC", 5, 20
		r.Receive(s.ID(), "", c.invoice.Text(s))
	}
	r.Assess()
	r.expect("ORDER blocked! order-not-compared", "PRICE blocked! order-not-compared", "FAIR released",
		"ADVICE blocked! order-not-compared", "OTHER released")
}

func TestAPurgeByAnEarlierReleaseBlocksInvoicesOfThatTime(t *testing.T) {
	r := newRig(t)
	r.receive(invoice{number: "GONE", total: 10, day: 5}, invoice{number: "KEPT", total: 11, day: 4})
	r.MustExec(`
		update document set purge_on = '2026-12-06', received_at = '2026-12-05 12:00Z' where number = 'GONE';
		delete from payment_bill where document_id in (select document_id from payment where number = 'GONE');
		delete from document where number = 'GONE'; delete from payment where number = 'GONE'; delete from document_key;
		select payment_horizon_extend('acme', 'order', '2026-11-01');
		update payment set due = true`)
	r.receive(invoice{number: "GONE", total: 10, day: 5})
	for i, header := range []string{"", "DTM+35:20261204:102'", "RFF+ON:PO-1'", "RFF+ON:PO-2'DTM+171:20261201:102'"} {
		r.receive(invoice{number: fmt.Sprint("R", i+1), total: 20 + i, day: 6, header: header})
	}
	r.receive(invoice{number: "G1", typeCode: "381", total: 1, header: "RFF+IV:R1'"},
		invoice{number: "G2", typeCode: "381", total: 2, header: "RFF+IV:X9'"})
	r.expect("KEPT released", "GONE blocked! possible-duplicate", "R1 released", "R2 blocked! possible-duplicate",
		"R3 blocked! order-not-compared", "R4 released", "G1 released", "G2 blocked! possible-duplicate")
}

func TestARedatedCopyIsBlockedByAnyDateFromBeforeAnEarlierPurge(t *testing.T) {
	r := newRig(t)
	var want []string
	for i, c := range []struct{ number, header, line string }{
		{"DUE", "DTM+13:DAY:102'", ""},
		{"TAXED", "DTM+131:DAY:102'", ""},
		{"CITING", "RFF+IV:R-17'DTM+171:DAY:102'", ""},
		{"DELIVERED", "", "DTM+35:DAY:102'"},
		{"PERIOD", "", "DTM+263:DAY20261115:718'"},
		{"ADVISED", "RFF+AAK:LS-1'", ""},
	} {
		for j, status := range []string{"blocked! possible-duplicate", "released"} {
			s := webtest.Supplier(2*i + j)
			r.MustApply(s.Configuration())
			r.MustExec(`select payment_horizon_extend('` + s.ID() + `', 'invoice', '2026-11-05')`)
			if c.number == "ADVISED" {
				r.Receive(s.ID(), "", webtest.Trade{Type: "DESADV", Number: "LS-1", Day: 5 + j, Quantity: 10}.Text(s))
			}
			// The line's segment passes through the header, so that the trailer counts it.
			text := webtest.Trade{Type: "INVOIC", Number: c.number, Day: 20, Header: c.header + c.line, Quantity: 10}.Text(s)
			text = strings.Replace(strings.Replace(text, c.line, "", 1), "MOA+203", c.line+"MOA+203", 1)
			r.Receive(s.ID(), "", strings.Replace(text, "DAY", fmt.Sprint(20261105+j), 1))
			want = append(want, c.number+" "+status)
		}
	}
	r.Assess()
	r.expect(want...)
}

func TestAFlaggedAccountIsNotTrustedAfterItsInvoiceIsPurged(t *testing.T) {
	r := newRig(t)
	r.receive(invoice{number: "A", total: 10}, invoice{number: "B", total: 11, account: secondAccount})
	r.MustExec(`truncate payment, payment_trust; delete from document`) // an earlier release stored no statuses
	r.receive(invoice{number: "C", total: 12, account: secondAccount})
	r.expect("C blocked! unconfirmed-account")
}

func TestThePurgeDeletesOnlyOldClosedGaps(t *testing.T) {
	r := newRig(t)
	r.MustExec(`
		insert into sequence_gap (partner_id, gap_id, series, test, numbers, missing, width, before, after, since, opened_at, closed_at)
		select 'acme', gen_random_uuid(), name, false, '{2}', '{2}', 1, '1', '3', '2020-01-01', '2020-01-01', now() - days * interval '1 day'
		from (values ('old', 401), ('recent', 399), ('open', null)) as gaps (name, days)`)
	r.purge()
	if got := r.One(`select string_agg(series, ' ' order by series) from sequence_gap`); got != "open recent" {
		t.Errorf("gaps: %s", got)
	}
}

func TestAnOrderThatArrivesAfterItsInvoiceWasPurgedIsNotBilledAgain(t *testing.T) {
	r := newRig(t)
	const s, cited = webtest.Supplier(0), "RFF+ON:PO-1'"
	r.MustApply(s.Configuration())
	r.Receive(s.ID(), "", webtest.Trade{Type: "INVOIC", Number: "FIRST", Day: 3, Header: cited, Quantity: 10}.Text(s))
	r.Assess()
	r.purge("FIRST")
	r.Receive(s.ID(), "", webtest.Trade{Type: "ORDERS", Number: "PO-1", Day: 1, Quantity: 10}.Text(s))
	r.Receive(s.ID(), "", webtest.Trade{Type: "INVOIC", Number: "SECOND", Day: 9, Header: cited, Quantity: 7}.Text(s))
	r.Assess()
	r.expect("SECOND blocked! order-not-compared")
}

func TestThePurgeForgetsWhatWasSetAside(t *testing.T) {
	r := newRig(t)
	r.receive(invoice{number: "OLD", total: 10}, invoice{number: "NEW", total: 11})
	r.MustExec(`
		insert into job_set_aside (job, subject_id, subject, partner_id, error)
		select 'search_index', document_id, 'document', partner_id, number from document;
		insert into job_set_aside (job, subject_id, subject, partner_id, error, since)
		select 'any', gen_random_uuid(), subject, 'acme', subject, now() - interval '1100 days'
		from unnest('{delivery,backlog}'::text[]) as subject;
		insert into job_set_aside (job, subject_id, subject, partner_id, error)
		select 'any', gen_random_uuid(), subject, 'acme', 'purged by an earlier release'
		from unnest('{document,outbound,original}'::text[]) as subject;
		insert into job_set_aside (job, subject_id, subject, partner_id, error)
		select 'archive', payload_id, 'original', partner_id, 'ORIGINAL' from payload limit 1`)
	r.purge("OLD")
	if left := r.One(`select string_agg(error, ' ' order by error) from job_set_aside`); left != "NEW ORIGINAL" {
		t.Errorf("still set aside: %s", left)
	}
}
