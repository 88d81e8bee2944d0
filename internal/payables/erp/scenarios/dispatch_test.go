package scenarios_test

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/payables/erp"
	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/testkit/erptest"
	"github.com/edigw/edigw/internal/testkit/wait"
)

// hooked is an adapter that calls a hook, if it is set, before each request.
type hooked struct {
	adapter.Adapter
	lookup, deliver func(context.Context, *adapter.Ref) error
}

func (h hooked) Lookup(ctx context.Context, ref *adapter.Ref) (adapter.Result, error) {
	if h.lookup != nil {
		if err := h.lookup(ctx, ref); err != nil {
			return adapter.Result{}, err
		}
	}
	return h.Adapter.Lookup(ctx, ref)
}

func (h hooked) Deliver(ctx context.Context, x *adapter.Invoice) (adapter.Entry, error) {
	if h.deliver != nil {
		if err := h.deliver(ctx, &x.Ref); err != nil {
			return adapter.Entry{}, err
		}
	}
	return h.Adapter.Deliver(ctx, x)
}

// connectHooked connects the scripted ERP with hooks and a concurrency of 4.
func (r *rig) connectHooked(answers string, hooks hooked) {
	k := erp.WithConcurrency(r.ERP.Kind(), 4)
	k.Open = func(s adapter.Settings, env adapter.Env) (adapter.Adapter, error) {
		a, err := r.ERP.Kind().Open(s, env)
		return hooked{a, hooks.lookup, hooks.deliver}, err
	}
	r.Services.ERP.Kinds = []adapter.Kind{k}
	r.connect(answers)
}

// releaseInvoices releases the invoices RE-0 and following, with the totals 100 and following.
func (r *rig) releaseInvoices(n int) {
	for i := range n {
		r.Receive("acme", "", r.text(invoice{number: fmt.Sprint("RE-", i), total: 100 + i}))
	}
	r.Assess()
}

func (r *rig) releaseFromBolt() {
	bolt := strings.NewReplacer("9520001000010", "9520001000027", "ACME", "Bolt")
	r.Receive("bolt", "", bolt.Replace(r.text(invoice{number: "BOLT", total: 7, account: otherAccount})))
	r.Assess()
}

// startDispatcher returns the function that cancels the running requests and waits for the dispatcher to end.
func (r *rig) startDispatcher() (abort func()) {
	d := erp.NewDispatcher(r.Services.ERP, time.Hour, slog.New(slog.DiscardHandler))
	d.Start()
	abort = func() {
		ctx, cancel := context.WithCancel(context.Background())
		cancel()
		d.Stop(ctx)
	}
	r.T.Cleanup(abort)
	return abort
}

func (r *rig) stateCounts() string {
	return r.One(`select string_agg(n || ' ' || state, ', ' order by state) from (select state, count(*) n from erp_handover group by 1) c`)
}

func TestCrashLeavesOnlyTheRequestsInFlightUncertain(t *testing.T) {
	r := newRig(t, "")
	var requests atomic.Int32
	r.connectHooked(erptest.Blind, hooked{deliver: func(ctx context.Context, ref *adapter.Ref) error {
		var own, all int
		if err := r.Pool.QueryRow(ctx, `
			select count(*) filter (where document_key = $1), count(*) from erp_handover where progress ? 'in_flight'`,
			ref.Key).Scan(&own, &all); err != nil || own != 1 || all > 4 {
			t.Errorf("%s is sent with %d of %d stored intents, want 1 of at most 4: %v", ref.Number, own, all, err)
		}
		if n := requests.Add(1); n > 6 && n <= 10 {
			<-ctx.Done()
		}
		return ctx.Err()
	}})
	r.releaseInvoices(20)
	r.PlanHandovers()
	abort := r.startDispatcher()
	wait.Until(t, "ten requests have arrived", func() bool { return requests.Load() == 10 })
	if n := r.RunERPTasks(100); n != 0 {
		t.Fatalf("a second gateway made %d attempts while the first had the lease", n)
	}
	r.MustExec(`update erp_dispatch set expires_at = now()`)
	r.HandOver()
	abort() // the first gateway's late results change nothing
	if got, want := r.stateCounts(), "16 delivered, 4 unknown"; got != want || requests.Load() != 20 {
		t.Errorf("%s after %d requests, want %s after 20", got, requests.Load(), want)
	}
}

func TestChangeDuringTheLookupPreventsTheDelivery(t *testing.T) {
	for name, c := range map[string]struct {
		change           func(*rig)
		handovers, books string
	}{
		"rejected": {func(r *rig) { r.decidePayment("reject", r.latest("RE-0")) }, "RE-0 not_sent", ""},
		"cancelled but not assessed": {func(r *rig) {
			r.Receive("acme", "", r.text(invoice{number: "RE-0", total: 100, function: "1"}))
		}, "RE-0 not_sent", ""},
		"outbound delivery paused": {func(r *rig) {
			ctx := r.T.Context()
			r.check(pgx.BeginFunc(ctx, r.Pool, func(tx pgx.Tx) error { return outbox.HoldTx(ctx, tx, "test", "maintenance") }))
		}, "RE-0 queued", ""},
		"attempted by another gateway": {func(r *rig) {
			r.MustExec(`update erp_dispatch set expires_at = now()`)
			r.script(erptest.LostResponse)
			r.RunERPTasks(1)
		}, "RE-0 unknown unknown-result", "RE-0=100"},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t, "")
			var asked atomic.Bool
			answering, answer := context.WithCancel(t.Context())
			defer answer()
			r.connectHooked(erptest.Blind, hooked{lookup: func(context.Context, *adapter.Ref) error {
				if !asked.Swap(true) {
					<-answering.Done()
				}
				return nil
			}})
			r.releaseInvoices(1)
			r.PlanHandovers()
			done := make(chan error, 1)
			go func() {
				_, err := erp.NewDispatcher(r.Services.ERP, time.Hour, slog.New(slog.DiscardHandler)).RunDue(t.Context(), time.Now(), 1)
				done <- err
			}()
			wait.Until(t, "the ERP is asked", asked.Load)
			c.change(r)
			answer()
			r.check(<-done)
			r.HandOver()
			r.expect(c.handovers, c.books)
		})
	}
}

func TestHangingERPDelaysNoOtherDestination(t *testing.T) {
	r := newRig(t, "")
	var requests atomic.Int32
	r.connectHooked(erptest.Lookup, hooked{deliver: func(ctx context.Context, ref *adapter.Ref) error {
		if ref.Partner == "acme" && requests.Add(1) > 1 {
			<-ctx.Done()
		}
		return ctx.Err()
	}})
	r.call(http.StatusOK, http.MethodPut, "/erp/destinations/second", api.ERPSettings{Kind: "scripted", Partners: []string{"bolt"}})
	r.releaseInvoices(8)
	r.PlanHandovers()
	r.startDispatcher()
	wait.Until(t, "five requests have arrived", func() bool { return requests.Load() == 5 })
	r.releaseFromBolt()
	r.PlanHandovers()
	wait.Until(t, "two invoices are delivered", func() bool { return r.stateCounts() == "2 delivered, 7 queued" })
	if n := requests.Load(); n != 5 {
		t.Errorf("the hanging ERP got %d requests, want one that it answered and 4 more", n)
	}
}

func TestResultOutlastsALockTimeout(t *testing.T) {
	r := newRig(t, "")
	config := r.Pool.Config()
	config.ConnConfig.RuntimeParams["lock_timeout"] = "20ms"
	r.usePool(config)
	r.connectHooked(erptest.Blind, hooked{deliver: func(context.Context, *adapter.Ref) error {
		ctx := context.Background()
		tx, err := r.Pool.Begin(ctx)
		if err == nil {
			_, err = tx.Exec(ctx, `select from erp_handover for update`)
			time.AfterFunc(300*time.Millisecond, func() { _ = tx.Rollback(ctx) }) // a failure releases the lock too
		}
		return err
	}})
	r.releaseInvoices(1)
	r.PlanHandovers()
	r.startDispatcher()
	wait.Until(t, "the result is recorded", func() bool { return r.stateCounts() != "1 queued" })
	r.expect("RE-0 delivered", "RE-0=100")
}

func TestConcurrencyIsValidated(t *testing.T) {
	r := newRig(t, "")
	r.connectHooked(erptest.Lookup, hooked{})
	for _, value := range []string{"0", "-1", "65", "1.5", "many"} {
		r.call(http.StatusUnprocessableEntity, http.MethodPut, "/erp/destinations/books",
			api.ERPSettings{Kind: "scripted", Settings: map[string]string{"concurrency": value}})
	}
	r.connect(erptest.Lookup, "concurrency", "64")
}
