//go:build integration

package gateway_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/internal/testkit/wait"
)

// TestForgeries refuses what anybody sends under the name of a partner, who has much to do.
func TestForgeries(t *testing.T) {
	t.Parallel()
	forgery := func(r *rig) error {
		_, err := r.Receive(context.Background(), &gateway.Delivery{Transport: "as2", Partner: r.by["acme"], Payload: edi.Bytes([]byte("x")), Received: r.now,
			TransportID: "as2:ours:x", Fault: &gateway.Rejection{Answer: gateway.ToldUnproven, Reason: "authentication-failed"}})
		return err
	}
	refused := func(err error) bool {
		told := (*gateway.Rejection)(nil)
		return errors.As(err, &told) && told.Reason == "authentication-failed"
	}
	// traced is a rig, and what it sends to the database.
	traced := func(t *testing.T) (*rig, *tracer) {
		t.Helper()
		config, err := pgxpool.ParseConfig(pgtest.URL(t))
		if err != nil {
			t.Fatal(err)
		}
		x := &tracer{sent: map[string][]any{}}
		config.ConnConfig.Tracer = x
		pool, err := pgxpool.NewWithConfig(t.Context(), config)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(pool.Close)
		r := newRigOn(t, pool)
		r.now = time.Now()
		return r, x
	}
	const rows = `insert into delivery (partner_id, delivery_id, seq, purge_month, received_at, transport, transport_id, message_id, verdict, outcome, status)
		select 'acme', (lpad(to_hex((extract(epoch from now()) * 1000)::bigint), 12, '0') || lpad(n::text, 20, '0'))::uuid, 0, current_date, now(), 'as2', 'as2:ours:' || n, 'unb:' || n, $2, 'x', 200
		from generate_series($1::int, $1 + $3 - 1) n`

	t.Run("the partner's other deliveries of the day are not looked at for one", func(t *testing.T) {
		r, x := traced(t)
		r.exec(rows, 0, "first", 20_000)
		r.exec(rows, 20_000, "refused", 20)
		x.during(func() {
			if err := forgery(r); !refused(err) {
				t.Errorf("told %v", err)
			}
		})
		asked := 0
		for _, state := range []string{"reset all", "vacuum analyze delivery"} {
			r.exec(state)
			for sql, args := range x.sent {
				if !strings.HasPrefix(sql, "select") || !strings.Contains(sql, "from delivery") {
					continue
				}
				asked++
				var plan []struct {
					Plan struct {
						Hit  int `json:"Shared Hit Blocks"`
						Read int `json:"Shared Read Blocks"`
					}
				}
				if err := r.Pool.QueryRow(t.Context(), "explain (analyze, buffers, format json) "+sql, args...).Scan(&plan); err != nil {
					t.Fatal(err)
				}
				if n := plan[0].Plan.Hit + plan[0].Plan.Read; n > 60 {
					t.Errorf("%d pages are read for\n%s", n, sql)
				}
			}
		}
		if asked != 4 {
			t.Errorf("%d statements were looked at, want a count, and the first of the day, each twice", asked)
		}
	})
	t.Run("beyond the cap nothing is asked of the database, until the next day", func(t *testing.T) {
		r, x := traced(t)
		r.exec(rows, 0, "refused", 1000)
		sent := func() int {
			x.sent = map[string][]any{}
			return x.during(func() {
				if err := forgery(r); !refused(err) {
					t.Errorf("told %v", err)
				}
			})
		}
		if r.QuarantineFull("acme") {
			t.Error("it is told as full before anything came")
		}
		if n := sent(); n != 1 {
			t.Errorf("%d statements for the first one beyond it, want a count", n)
		}
		if !r.QuarantineFull("acme") || r.QuarantineFull("bolt") {
			t.Error("it is not told as full, or another's is")
		}
		if n := sent(); n != 0 {
			t.Errorf("%d statements for the next, want none", n)
		}
		r.now = r.now.Add(24 * time.Hour)
		if r.QuarantineFull("acme") {
			t.Error("it is told as full on the next day")
		}
		if n := sent(); n != 1 {
			t.Errorf("%d statements on the next day, want a count", n)
		}
	})
	t.Run("genuine deliveries have their turn beside a storm of them", func(t *testing.T) {
		r := newRigOn(t, poolOf20(t))
		gate := stopAt(t, r, "refuse", 1)
		var storm sync.WaitGroup
		told := make(chan error, 300)
		for range cap(told) {
			storm.Go(func() { told <- forgery(r) })
		}
		gate.reached(t, 1)
		wait.Until(t, "all others wait for the first, or are told to come again", func() bool { return len(told)+r.has("edigw_partner_waiting", "acme", "turn") == cap(told)-1 })
		if n := r.has("edigw_partner_waiting", "acme", "turn"); n > 32 {
			t.Errorf("%d wait, and keep room that genuine ones need", n)
		}
		for i := range 20 {
			if n := r.has("edigw_partner_connections", "acme", ""); n != 1 {
				t.Errorf("forgeries hold %d connections", n)
			}
			ref := fmt.Sprintf("GENUINE%d", i)
			r.must("", interchange(ref, message{number: ref}), gateway.First, gateway.ToldAccepted, "I1b")
		}
		gate.release()
		storm.Wait()
		close(told)
		for err := range told {
			if !refused(err) && !errors.Is(err, gateway.ErrCrowded) {
				t.Errorf("a forgery is told %v", err)
			}
		}
		if n := r.has("edigw_partner_connections", "acme", ""); n != 0 {
			t.Errorf("%d connections are still held", n)
		}
	})
}
