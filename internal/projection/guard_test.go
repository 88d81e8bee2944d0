package projection_test

import (
	"context"
	"errors"
	"net"
	"sync"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/edigw/edigw/internal/projection"
	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/internal/testkit/wait"
)

func TestOnlyTheFaultOfADocumentSetsItAside(t *testing.T) {
	pool := pgtest.New(t)
	holder, err := pool.Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer holder.Rollback(context.Background())
	if _, err := holder.Exec(t.Context(), `select pg_advisory_xact_lock(1)`); err != nil {
		t.Fatal(err)
	}
	type fault = func(context.Context, pgx.Tx) error
	fail := func(err error) fault { return func(context.Context, pgx.Tx) error { return err } }
	execute := func(sql string) fault {
		return func(ctx context.Context, tx pgx.Tx) error { _, err := tx.Exec(ctx, sql); return err }
	}
	for name, c := range map[string]struct {
		fault fault
		aside int
	}{
		"error":               {fail(errors.New("no")), 1},
		"panic":               {func(context.Context, pgx.Tx) error { panic("no") }, 1},
		"endless work":        {func(context.Context, pgx.Tx) error { <-t.Context().Done(); return nil }, 1},
		"endless statement":   {execute(`select pg_sleep(60)`), 1},
		"index entry limit":   {fail(&pgconn.PgError{Code: "54000"}), 1},
		"corrupt row":         {fail(&pgconn.PgError{Code: "XX001"}), 1},
		"cancelled statement": {execute(`select pg_cancel_backend(pg_backend_pid()), pg_sleep(60)`), 1},
		"marked after the limit": {func(ctx context.Context, _ pgx.Tx) error {
			<-ctx.Done()
			return projection.Environmental(errors.New("no memory"))
		}, 0},
		"full disk":       {fail(&pgconn.PgError{Code: "53100"}), 0},
		"missing table":   {execute(`select from no_such_table`), 0},
		"lost connection": {execute(`select pg_terminate_backend(pg_backend_pid())`), 0},
		"network":         {fail(&net.OpError{Op: "dial", Err: errors.New("refused")}), 0},
		"lock of another": {execute(`select pg_advisory_xact_lock(1)`), 0},
	} {
		t.Run(name, func(t *testing.T) {
			ctx := projection.WithFaults(t.Context(), projection.Faults{Timeout: time.Second})
			guard, err := projection.NewGuard(ctx, pool, name)
			if err != nil {
				t.Fatal(err)
			}
			docs := []projection.Document{{Subject: projection.Received, Partner: "acme", ID: uuid.New()}}
			if err := guard.Each(ctx, docs, func(ctx context.Context, _ []projection.Document) error {
				return projection.Transact(ctx, pool, func(tx pgx.Tx) error {
					if _, err := tx.Exec(ctx, `select pg_advisory_xact_lock(2)`); err != nil {
						return err
					}
					return c.fault(ctx, tx)
				})
			}); err == nil {
				t.Error("the failure was not reported")
			}
			if list, err := projection.ListSetAside(ctx, pool, name); err != nil || len(list) != c.aside {
				t.Errorf("set aside %+v (error %v), want %d", list, err, c.aside)
			}
			var retried int
			err = pool.QueryRow(ctx, `select count(retry_at) from job_set_aside where job = $1`, name).Scan(&retried)
			if err != nil || retried != c.aside {
				t.Errorf("%d have an automatic retry (error %v), want %d", retried, err, c.aside)
			}
			wait.Until(t, "the attempt has released its lock", func() (free bool) {
				return pool.QueryRow(ctx, `select pg_try_advisory_xact_lock(2)`).Scan(&free) == nil && free
			})
		})
	}
}

func TestAnUnrelatedLockWaiterDoesNotExcuseAHang(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	holder, err := pool.Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	var waiter sync.WaitGroup
	defer waiter.Wait()
	defer holder.Rollback(context.Background())
	if _, err := holder.Exec(t.Context(), `select pg_advisory_xact_lock(1)`); err != nil {
		t.Fatal(err)
	}
	waiter.Go(func() {
		if _, err := pool.Exec(t.Context(), `set local lock_timeout = 0; select pg_advisory_xact_lock(1)`); err != nil {
			t.Error(err)
		}
	})
	guard, err := projection.NewGuard(t.Context(), pool, "job")
	if err != nil {
		t.Fatal(err)
	}
	guard.Timeout = 200 * time.Millisecond
	wait.Until(t, "a statement has been waiting for longer than an attempt", func() (waits bool) {
		return pool.QueryRow(t.Context(), `select exists (select from pg_stat_activity
			where datname = current_database() and wait_event_type = 'Lock' and query_start < now() - $1::interval)`,
			guard.Timeout).Scan(&waits) == nil && waits
	})
	docs := []projection.Document{{Subject: projection.Received, Partner: "acme", ID: uuid.New()}}
	err = guard.Each(t.Context(), docs, func(ctx context.Context, _ []projection.Document) error {
		<-ctx.Done()
		return ctx.Err()
	})
	if _, setAside := errors.AsType[*projection.SetAsideError](err); !setAside {
		t.Errorf("the document was not set aside: %v", err)
	}
}
