//go:build integration && linux

package erp_test

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/internal/testkit/wait"
)

func TestARollbackBooksNoInvoiceThatTheBooksHaveBlocked(t *testing.T) {
	erp, yesterday := newBookingERP(t), time.Now().AddDate(0, 0, -1)
	s := erp.connect(t, testkit.Binary(t))
	pool := pgtest.Pool(t, s.database)
	load := func(kind, csv string) {
		repeat(t, http.MethodPost, "http://"+s.operations+"/api/v1/erp/destinations/books/books/import?kind="+kind, s.token, "text/csv", []byte(csv))
	}
	one := func(sql string) (value string) {
		must(t, pool.QueryRow(t.Context(), sql).Scan(&value))
		return value
	}
	expect := func(want string) {
		t.Helper()
		wait.Progress(t, "the statuses are "+want, func() (string, bool) {
			got := one(`
				select coalesce(string_agg(concat_ws(' ', number, status,
					(select string_agg(r ->> 'code', ' ' order by r ->> 'code') from jsonb_array_elements(reasons) as r where status = 'blocked'),
					case when due then 'due' end, case when was_released then 'was released' end), ', ' order by number), '')
				from payment`)
			return got, got == want
		})
	}
	recheck := func() { one(`update payment set due = true returning number`) }
	const blocked = "RE-1 blocked possible-duplicate, RE-2 blocked supplier-blocked"

	load("invoices", "vendor_name,number,date,total,currency\nAcme,RE-1,"+yesterday.Format(time.DateOnly)+",1.00,EUR\n")
	load("blocks", "vendor_name,reason\nBolt,Under audit\n")
	erp.send(t, s, yesterday)
	erp.sendFrom(t, s, vendors[1], "Bolt", yesterday)
	erp.sendFrom(t, s, vendors[1], "Bolt", yesterday)
	expect(blocked + ", RE-3 blocked supplier-blocked")

	must(t, s.gateway.Kill())
	s.gateway = nil
	s.start(t, testkit.PreviousBinary(t))
	s.call(t, http.MethodPost, "/payments/decisions", map[string]any{"action": "reject", "note": "Not ours",
		"invoices": []any{map[string]string{"document_id": one(`select document_id::text from payment where number = 'RE-3'`)}}}, nil)
	recheck() // the rejection may concern only some invoices
	expect(blocked + ", RE-3 rejected")

	erp.send(t, s, yesterday) // its hand-over shows that the previous release delivers
	expect(blocked + ", RE-3 rejected, RE-4 released was released")
	const delivered = `select coalesce(string_agg(number, ' '), '') from erp_handover join payment using (document_id) where state = 'delivered'`
	wait.Until(t, "RE-4 is delivered", func() bool { return one(delivered) != "" })
	if got := fmt.Sprint(one(delivered), " ", erp.requests.Load()); got != "RE-4 1" {
		t.Errorf("delivered invoices and requests: %s, want only RE-4", got)
	}
}
