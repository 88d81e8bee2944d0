//go:build integration && long

package tryton_test

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/edigw/edigw/internal/doc/ledger"
	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/payables/erp/tryton/rpc"
	"github.com/edigw/edigw/internal/testkit/erptest"
	trytontest "github.com/edigw/edigw/internal/testkit/tryton"
	"github.com/edigw/edigw/internal/testkit/wait"
)

// cutAt makes one attempt whose connection is cut at a method, and returns that call without having forwarded it.
func (r *rig) cutAt(t *testing.T, method string, in *adapter.Invoice) *erptest.Call {
	t.Helper()
	var held atomic.Pointer[erptest.Call]
	r.link.Intercept(func(c *erptest.Call) bool { return c.Method != method || !held.CompareAndSwap(nil, c) })
	defer r.link.Intercept(nil)
	_, err := r.Deliver(t.Context(), in)
	if err == nil || errors.Is(err, adapter.ErrNotDone) || errors.Is(err, adapter.ErrFinal) || held.Load() == nil {
		t.Fatalf("an attempt that is cut at %s gives %v, want an uncertain result", method, err)
	}
	return held.Load()
}

// testLostAndLateRequests lets each request that writes reach Tryton before, during or after the next attempt.
func (r *rig) testLostAndLateRequests(t *testing.T) {
	for _, method := range []string{"document.incoming.create", "document.incoming.process", "account.invoice.write"} {
		for _, arrival := range []string{"at once", "after the lookup", "during the retry", "after the retry", "never"} {
			in := sample{}.invoice(method + " " + arrival)
			late := r.cutAt(t, "model."+method, in)
			arrive := func(now string) {
				if now == arrival {
					late.Forward()
				}
			}
			arrive("at once")
			result, err := r.Lookup(t.Context(), &in.Ref)
			must(t, err)
			arrive("after the lookup")
			if found, rows := result.Presence == adapter.Found, r.rows(t, in.Number); found != (len(rows) == 1) {
				t.Errorf("%s: the lookup gives %+v, and Tryton has %+v", in.Number, result, rows)
			}
			if result.Presence == adapter.Absent {
				in.Still = func(context.Context) error { arrive("during the retry"); return nil }
				r.deliver(t, in)
			}
			arrive("after the retry")
			r.lookup(t, in, adapter.Found)
			if got := r.only(t, in.Number); r.count(t, fmt.Sprint("account_invoice where payment_term is null and id = ", got.ID)) != 1 {
				t.Errorf("%s: the draft has not been completed", in.Number)
			}
		}
	}
	if n := r.count(t, "document_incoming where state <> 'done'"); n != 0 {
		t.Errorf("%d incoming documents are left over", n)
	}

	in := sample{}.invoice("posted before its completion")
	r.cutAt(t, "model.account.invoice.write", in)
	r.posted(t, in.Number)
	if e := r.lookup(t, in, adapter.Found); e.Note == "" {
		t.Errorf("the entry %+v does not warn of its due date", e)
	}

	in = sample{}.invoice("withdrawn while in flight")
	late := r.cutAt(t, "model.document.incoming.process", in)
	must(t, r.Withdraw(t.Context(), &in.Ref))
	late.Forward()
	if rows := r.rows(t, in.Number); len(rows) != 0 {
		t.Errorf("Tryton has %+v", rows)
	}
}

// testRunningImport holds an import inside Tryton's transaction while the gateway asks for it.
func (r *rig) testRunningImport(t *testing.T) {
	in := sample{}.invoice("running")
	call := r.cutAt(t, "model.document.incoming.process", in)
	lock, err := r.tables.Begin(t.Context())
	must(t, err)
	var importing sync.WaitGroup
	defer importing.Wait()
	defer func() { _ = lock.Rollback(t.Context()) }()
	_, err = lock.Exec(t.Context(), "lock table account_invoice_line in exclusive mode")
	must(t, err)
	var ended atomic.Bool
	importing.Go(func() { call.Forward(); ended.Store(true) })
	wait.Until(t, "the import waits for the lock", func() bool {
		if ended.Load() {
			t.Fatal("the import has ended without writing a line")
		}
		return r.count(t, "pg_locks where not granted and relation = 'account_invoice_line'::regclass") > 0
	})
	r.lookup(t, in, adapter.Absent)
	must(t, lock.Rollback(t.Context()))
	importing.Wait()
	if rows := r.rows(t, in.Number); len(rows) != 0 {
		t.Fatalf("the invoice was reported as absent, but Tryton has %+v", rows)
	}
	r.deliver(t, in)
	r.only(t, in.Number)
}

func (r *rig) testHiddenCompany(t *testing.T) {
	in := sample{}.invoice("hidden")
	r.deliver(t, in)
	var groups []int64
	must(t, r.server.Client.Call(t.Context(), &groups, "model.res.group.search", rpc.Domain{rpc.Where("name", "in", []string{"Accounting", "Document Incoming"})}))
	_, err := r.server.Client.Create(t.Context(), "res.user", rpc.Values{"name": "away", "login": "away", "password": trytontest.Password,
		"groups": []any{[]any{"add", groups}}, "companies": []any{[]any{"add", []int{1}}}, "company": nil})
	must(t, err)
	away := r.open(t, adapter.Settings{"user": "away"})
	if result, err := away.Lookup(t.Context(), &in.Ref); err == nil {
		t.Errorf("a user who cannot see the company's invoices gets %+v", result)
	}
	if page, err := away.ReadBooks(t.Context(), adapter.BooksQuery{Kind: ledger.Invoices}); err == nil {
		t.Errorf("a user who cannot see the company's invoices reads the books as %+v", page)
	}
	if ids, err := away.Deleted(t.Context(), []string{"1"}); err == nil {
		t.Errorf("a user who cannot see the company's invoices reports %v as deleted", ids)
	}
	if err := away.Withdraw(t.Context(), &in.Ref); err == nil {
		t.Error("a user who cannot see the invoice reports it as withdrawn")
	}
	if _, err := away.Deliver(t.Context(), in); err == nil {
		t.Error("a user who cannot see the invoice delivers it again")
	}
	r.only(t, in.Number)
}

// testWorkerQueue uses a Tryton that leaves imports to its workers, of which none is running.
func (r *rig) testWorkerQueue(t *testing.T) {
	must(t, r.server.Kill())
	in := sample{}.invoice("queued")
	if _, err := r.Deliver(t.Context(), in); !errors.Is(err, adapter.ErrNotDone) {
		t.Errorf("while Tryton is down: %v", err)
	}
	must(t, r.server.Restart(t.Context(), "TRYTOND_QUEUE__WORKER=True"))
	_, err := r.tables.Exec(t.Context(), "delete from ir_session where create_uid <> (select id from res_user where login = 'admin')")
	must(t, err)
	late := r.cutAt(t, "model.document.incoming.process", in)
	late.Forward()
	r.lookup(t, in, adapter.Absent)
	r.deliver(t, in)
	late.Forward()
	r.only(t, in.Number)
}
