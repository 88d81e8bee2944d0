package pgtx_test

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/postgres/pgtx"
	"github.com/edigw/edigw/internal/testkit/pgtest"
)

func TestTx(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	config, err := pgxpool.ParseConfig(pgtest.EmptyURL(t))
	if err != nil {
		t.Fatal(err)
	}
	notices := &pgtx.Notices{}
	config.ConnConfig.OnNotice = notices.Note
	pool, err := pgxpool.NewWithConfig(ctx, config)
	if err != nil {
		t.Fatal(err)
	}
	defer pool.Close()
	if _, err := pool.Exec(ctx, `create table item (n int check (n > 0))`); err != nil {
		t.Fatal(err)
	}
	insert := func(tx *pgtx.Tx, n int) { tx.Batch.Queue(`insert into item values ($1)`, n) }
	errEncoding := errors.New("cannot encode")
	is := func(want error) func(error) bool { return func(err error) bool { return errors.Is(err, want) } }

	for _, c := range []struct {
		name string
		work func(*pgtx.Tx)
		want func(error) bool // checks the result of Commit
		sum  int
	}{
		{"statements of several batches commit together", func(tx *pgtx.Tx) { tx.Check(tx.Flush(ctx)); insert(tx, 2) }, is(nil), 3},
		{"started batches commit together", func(tx *pgtx.Tx) {
			tx.Check(tx.Start(ctx))
			insert(tx, 2)
			tx.Check(tx.Start(ctx))
		}, is(nil), 3},
		{"the error of a started batch is returned by Commit", func(tx *pgtx.Tx) { insert(tx, 0); tx.Check(tx.Start(ctx)) }, pgtx.IsDataError, 0},
		{"an error after Start prevents the commit", func(tx *pgtx.Tx) { tx.Check(tx.Start(ctx)); tx.Check(errEncoding) }, is(errEncoding), 0},
		{"Try undoes a started batch", func(tx *pgtx.Tx) {
			_, err := tx.Try(ctx, func() { insert(tx, 2); tx.Check(tx.Start(ctx)); tx.Check(errEncoding) })
			tx.Check(err)
		}, is(nil), 1},
		{"a failed statement rolls everything back", func(tx *pgtx.Tx) { insert(tx, 0) }, pgtx.IsDataError, 0},
		{"an ignored Flush error is returned by Commit", func(tx *pgtx.Tx) { insert(tx, 0); _ = tx.Flush(ctx) }, pgtx.IsDataError, 0},
		{"the first checked error prevents the commit", func(tx *pgtx.Tx) {
			tx.Check(tx.Flush(ctx))
			tx.Check(errEncoding)
			tx.Check(nil)
			tx.Check(context.Canceled)
		}, is(errEncoding), 0},
		{"Try undoes only what failed", func(tx *pgtx.Tx) {
			for want, queue := range []func(){
				func() { insert(tx, 2) },
				func() { insert(tx, 4); insert(tx, 0) },
				func() { insert(tx, 8); tx.Check(errEncoding) },
			} {
				if failure, err := tx.Try(ctx, queue); err != nil || (failure != nil) != (want > 0) {
					t.Errorf("attempt %d: %v, %v", want, failure, err)
				}
			}
		}, is(nil), 3},
		{"a terminated backend leaves the outcome unknown", func(tx *pgtx.Tx) {
			tx.Batch.Queue(`select pg_terminate_backend(pg_backend_pid()), pg_sleep(10)`)
		}, is(pgtx.ErrUnknownCommit), 0},
		{"a warning during COMMIT means not durable", func(tx *pgtx.Tx) {
			tx.Batch.Queue(`do $$ begin raise warning 'canceling wait'; end $$`)
		}, is(pgtx.ErrNotDurable), 1},
	} {
		t.Run(c.name, func(t *testing.T) {
			tx, err := pgtx.Begin(ctx, pool, notices, nil)
			if err != nil {
				t.Fatal(err)
			}
			ended := 0
			tx.OnEnd = func() { ended++ }
			insert(tx, 1)
			c.work(tx)
			if err := tx.Commit(ctx); !c.want(err) {
				t.Errorf("Commit returned %v", err)
			}
			tx.End()
			tx.End()
			var sum int
			err = pool.QueryRow(ctx, `with gone as (delete from item returning n) select coalesce(sum(n), 0) from gone`).Scan(&sum)
			if err != nil || sum != c.sum || ended != 1 {
				t.Errorf("sum %d, want %d; OnEnd ran %d times; %v", sum, c.sum, ended, err)
			}
		})
	}
}

func TestErrorClasses(t *testing.T) {
	t.Parallel()
	type class struct{ momentary, permanent, data bool }
	for state, want := range map[string]class{
		"08006": {momentary: true}, "40001": {momentary: true}, "40P01": {momentary: true}, "53100": {momentary: true},
		"55P03": {momentary: true}, "57014": {momentary: true}, "57P01": {momentary: true},
		"0A000": {permanent: true}, "42703": {permanent: true}, "54000": {permanent: true},
		"22003": {data: true}, "23514": {data: true},
		"P0001": {}, "40002": {},
	} {
		err := fmt.Errorf("wrapped: %w", &pgconn.PgError{Code: state})
		if got := (class{pgtx.IsMomentary(err), pgtx.IsPermanent(err), pgtx.IsDataError(err)}); got != want {
			t.Errorf("%s: got %+v, want %+v", state, got, want)
		}
	}
	if !pgtx.IsMomentary(context.DeadlineExceeded) || pgtx.IsMomentary(errors.New("other")) || pgtx.IsMomentary(nil) {
		t.Error("an error without SQLSTATE is misclassified")
	}
}
