//go:build integration && long

package tryton_test

import (
	"errors"
	"fmt"
	"sync/atomic"
	"testing"

	"github.com/google/uuid"
	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/payables/erp/tryton/rpc"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/testkit/erptest"
	trytontest "github.com/edigw/edigw/internal/testkit/tryton"
)

func (r *rig) testPaymentBlock(t *testing.T) {
	ctx, admin := t.Context(), r.server.Client
	in := sample{}.invoice("blocked")
	in.EntryID = r.deliver(t, in).ID
	if err := r.SetBlock(ctx, &in.Ref, true); !errors.Is(err, adapter.ErrFinal) {
		t.Errorf("blocking a draft gives %v, want a refusal", err)
	}
	r.posted(t, in.Number)
	must(t, r.SetBlock(ctx, &in.Ref, true))

	var line, party, user, group, euro int64
	must(t, r.tables.QueryRow(ctx, `
		select id, party, (select id from res_user where login = $1), (select id from res_group where name = 'Payment'),
			(select id from currency_currency where code = 'EUR')
		from account_move_line where payment_blocked`, trytontest.User).Scan(&line, &party, &user, &group, &euro))
	membership := func(action string) {
		must(t, admin.Do(ctx, "res.user", "write", user, rpc.Values{"groups": []any{[]any{action, []int64{group}}}}))
	}
	membership("remove")
	if err := r.SetBlock(ctx, &in.Ref, false); !errors.Is(err, adapter.ErrFinal) {
		t.Errorf("without the group Payment, unblocking gives %v, want a refusal", err)
	}
	membership("add")
	must(t, r.SetBlock(ctx, &in.Ref, false))

	journal, err := admin.Create(ctx, "account.payment.journal", rpc.Values{"name": "Bank", "currency": euro, "process_method": "manual"})
	must(t, err)
	payment, err := admin.Create(ctx, "account.payment", rpc.Values{"journal": journal, "kind": "payable", "party": party, "line": line,
		"amount": rpc.Decimal{Decimal: decimal.NewFromInt(119)}})
	must(t, err)
	must(t, admin.Do(ctx, "account.payment", "submit", payment))
	if err := r.SetBlock(ctx, &in.Ref, true); !errors.Is(err, outbox.ErrInconclusive) {
		t.Errorf("blocking an invoice with a submitted payment gives %v, want an inconclusive result", err)
	}
}

func (r *rig) testBulkStatuses(t *testing.T) {
	var refs []*adapter.Ref
	for n := range 5 {
		in := sample{}.invoice(fmt.Sprint("bulk-", n))
		in.EntryID = r.deliver(t, in).ID
		refs = append(refs, &in.Ref)
	}
	r.posted(t, "bulk-1")
	must(t, r.server.Pay(t.Context(), r.posted(t, "bulk-2").ID))
	must(t, r.server.Client.Do(t.Context(), "account.invoice", "delete", r.only(t, "bulk-3").ID))
	refs[4].ID = uuid.New() // a restored Tryton has given the ID to another invoice

	var calls atomic.Int32
	r.link.Intercept(func(*erptest.Call) bool {
		calls.Add(1)
		return true
	})
	defer r.link.Intercept(nil)
	results, err := r.Statuses(t.Context(), refs)
	must(t, err)
	for n, want := range []documents.Reported{documents.Taken, documents.Posted, documents.Paid} {
		if got := results[refs[n].ID]; got.Presence != adapter.Found || got.Entry.Status != want {
			t.Errorf("invoice %d is %+v, want %s", n, got, want)
		}
	}
	if len(results) != 3 || calls.Load() > 3 {
		t.Errorf("%d results in %d requests, want 3 in at most 3", len(results), calls.Load())
	}
}

func (r *rig) testRestrictedCancellation(t *testing.T) {
	ctx, admin := t.Context(), r.server.Client
	in := sample{}.invoice("restricted")
	in.EntryID = r.deliver(t, in).ID
	var button int64
	must(t, r.tables.QueryRow(ctx, `select id from ir_model_button where model = 'account.invoice' and name = 'cancel'`).Scan(&button))

	group, err := admin.Create(ctx, "res.group", rpc.Values{"name": "Cancellation"})
	must(t, err)
	permission := func(action string) {
		must(t, admin.Do(ctx, "ir.model.button", "write", button, rpc.Values{"groups": []any{[]any{action, []int64{group}}}}))
	}
	permission("add")
	if err := r.Withdraw(ctx, &in.Ref); !errors.Is(err, adapter.ErrFinal) {
		t.Errorf("if only another group may cancel, withdrawing gives %v, want a refusal", err)
	}
	permission("remove")

	rule, err := admin.Create(ctx, "ir.model.button.rule", rpc.Values{"button": button, "number_user": 2})
	must(t, err)
	if err := r.Withdraw(ctx, &in.Ref); !errors.Is(err, outbox.ErrInconclusive) {
		t.Errorf("if two users must cancel, withdrawing gives %v, want an inconclusive result", err)
	}
	must(t, admin.Do(ctx, "ir.model.button.rule", "delete", rule))
	must(t, r.Withdraw(ctx, &in.Ref))
}
