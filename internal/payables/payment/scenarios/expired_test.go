//go:build integration && long

package scenarios_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/retention/purge"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/webtest"
	"github.com/edigw/edigw/partners"
)

// purgeRecords gives every partner a period of 30 days for documents and records, and runs the purge as if 40 days had
// passed. It then moves the horizons to 10 December, so that a test can send invoices of either side.
func (r *rig) purgeRecords() {
	r.T.Helper()
	ctx := r.T.Context()
	const periods = ` set spec = jsonb_set(spec, '{retention}',
		spec -> 'retention' || '{"records": "30d", "documents": {"invoice": "30d", "despatch": "30d", "other": "30d"}}');`
	r.MustExec(`update partner` + periods + `update partner_revision` + periods + `
		update configuration set changed_at = now();
		create schema if not exists later;
		create or replace function later.now() returns timestamptz language sql stable return pg_catalog.now() + interval '40 days';
		update purge set seen_at = later.now();
		update document set purge_on = current_date;
		delete from inbox; delete from document_key; delete from supplier_response`)
	config := r.Pool.Config()
	config.ConnConfig.RuntimeParams["search_path"] = "public, later, pg_catalog"
	pool, err := pgxpool.NewWithConfig(ctx, config)
	if err != nil {
		r.T.Fatal(err)
	}
	defer pool.Close()
	purger := *r.Services.Purger
	purger.Pool, purger.Partners = pool, &partners.Store{Pool: pool}
	if _, err := purger.Preview(ctx, nil); err != nil {
		r.T.Fatal(err)
	}
	if report, err := purger.Run(ctx, ""); err != nil || report.State != purge.Done {
		r.T.Fatalf("purge: %+v, %v", report, err)
	}
	if r.One(`select count(*)::text from payment_horizon where last_day < current_date + 9`) != "0" {
		r.T.Error("a horizon ends before the period")
	}
	r.MustExec(`update payment_horizon set last_day = '2026-12-10', recorded_at = now(); update payment set due = true`)
	r.Assess()
}

func (r *rig) expectRows(want bool, tables string) {
	r.T.Helper()
	for table := range strings.FieldsSeq(tables) {
		if n := r.One(`select count(*)::text from ` + table); (n != "0") != want {
			r.T.Errorf("%s has %s rows", table, n)
		}
	}
}

func TestASuppliersHistoryExpiresAndWhatIsOlderIsBlocked(t *testing.T) {
	r := newRig(t)
	r.receive(invoice{number: "OLD", total: 10, day: 5, header: "RFF+ON:UNKNOWN-1'"})
	s := webtest.Supplier(1)
	r.MustApply(s.Configuration())
	r.Receive(s.ID(), "", webtest.Trade{Type: "ORDERS", Number: "PO-1", Quantity: 10}.Text(s))
	r.Receive(s.ID(), "", webtest.Trade{Type: "DESADV", Number: "DN-1", Quantity: 10}.Text(s))
	r.Assess()
	r.purge("OLD", "PO-1", "DN-1")
	const records = `payment_purged payment_bill payment_bill_key payment_bill_alias payment_trust supplier_account
		match_purged match_document match_reference`
	r.expectRows(true, records)

	r.purgeRecords()
	r.expectRows(false, records)
	if got := r.One(`select string_agg(class, ' ' order by class) from payment_horizon where partner_id = 'supplier-1'`); got != "despatch order records" {
		t.Errorf("horizons: %s", got)
	}
	r.receive(invoice{number: "OLD", total: 10, day: 5, account: noAccount})
	r.expect("OLD blocked! possible-duplicate order-not-compared")
}

func TestAChangedAccountIsNotTrustedAsTheFirstAfterTheOldOneHasExpired(t *testing.T) {
	r := newRig(t)
	r.receive(invoice{number: "A", total: 10})
	r.purgeRecords()
	r.receive(invoice{number: "B", total: 11, account: secondAccount})
	r.expect("B blocked! unconfirmed-account")
	r.decide(accounts.Approver, "release", "by phone", http.StatusOK, "B")
	r.decide(accounts.Admin, "release", "", http.StatusOK, "B")
	r.receive(invoice{number: "C", total: 12, account: secondAccount})
	r.expect("B released", "C released")
}

func TestAnInvoiceRestartsThePeriodOfItsAccount(t *testing.T) {
	r := newRig(t)
	r.receive(invoice{number: "A", total: 10})
	r.MustExec(`update payment_trust set used_at = used_at - interval '20 days'`)
	r.receive(invoice{number: "B", total: 11})
	if got := r.One(`select bool_and(used_at = (select received_at from document where number = 'B'))::text from payment_trust`); got != "true" {
		t.Error("the use was not recorded")
	}
}

func TestARedatedCopyStaysBlockedAfterItsOriginalHasExpired(t *testing.T) {
	r := newRig(t)
	r.receive(invoice{number: "R1", total: 10, day: 1, header: firstDelivery}, invoice{number: "COPY", total: 9, header: firstDelivery})
	r.MustExec(`update payment_trust set used_at = now() + interval '40 days'`)
	r.purgeRecords()
	r.expectRows(false, "payment_purged")
	if got := r.One(`select status || ' ' || (reasons @> '[{"code": "possible-duplicate"}]') from payment`); got != "blocked true" {
		t.Errorf("the copy is %s", got)
	}
}

func TestLoadedBooksExpireUnlessTheirOrderIsInUse(t *testing.T) {
	r := newRig(t)
	send := func(method, path, body string) {
		t.Helper()
		if a := r.Ask(r.Tokens[accounts.Admin], method, "/erp/destinations/books"+path, body, "Content-Type", "application/json"); a.Status != http.StatusOK {
			t.Fatal(a.Body)
		}
	}
	send("PUT", "", `{"kind": "scripted", "organisation": "north"}`)
	const vendor, lines = `"vendor": {"name": "Secret"}`, `"lines": [{"gtin": "4006381333931", "quantity": "5", "price": "1"}]`
	send("POST", "/books", `{
		"orders": [{"number": "P-1", `+vendor+`, `+lines+`}, {"number": "P-2", "vendor": {"name": "Other"}, `+lines+`}],
		"invoices": [{"number": "E-1", "order": "P-1", `+vendor+`}, {"number": "E-2", "order": "P-2", "vendor": {"name": "Other"}}]}`)
	r.MustExec(`update books_record set stored_at = now() + interval '40 days' where record ->> 'number' = 'P-2'`)
	r.purgeRecords()
	got := r.One(`
		select concat_ws(' ', string_agg(record ->> 'number', ' ' order by kind), (select count(*) from books_key) - sum(cardinality(keys)),
			(select state #>> '{kinds,orders,records}' from books),
			(select count(*) from match_document t where t::text ilike '%secret%'),
			(select count(*) from match_reference t where t::text ilike '%secret%'),
			(select count(*) from payment_horizon where partner_id = 'acme' and class = 'invoice'))
		from books_record`)
	if want := "E-2 P-2 0 1 0 0 1"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
