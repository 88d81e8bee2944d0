package books

import (
	"bufio"
	"errors"
	"flag"
	"fmt"
	"io"
	"runtime"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/doc/ledger"
	"github.com/edigw/edigw/internal/format/ledgerfile"
	"github.com/edigw/edigw/internal/payables/matching/chain"
	"github.com/edigw/edigw/internal/testkit/pgtest"
)

func update(t testing.TB, pool *pgxpool.Pool, do func(*Update) error) error {
	return pgx.BeginFunc(t.Context(), pool, func(tx pgx.Tx) error {
		u, err := Begin(t.Context(), tx, "erp", "north", time.Now())
		if err != nil {
			return err
		}
		if err := u.Stage(t.Context(), pool); err != nil {
			return err
		}
		if err := do(u); err != nil {
			return err
		}
		return u.Save(t.Context())
	})
}

func TestALoadWritesOnlyChangesAndIsAtomic(t *testing.T) {
	pool, ctx := pgtest.New(t), t.Context()
	entry := func(id, number string) ledger.Record {
		return &ledger.Invoice{ID: id, Vendor: ledger.Vendor{Number: "7"}, Number: number}
	}
	var failing []ledger.Record
	for i := range chunkRecords + 1 {
		failing = append(failing, entry(fmt.Sprint(i%chunkRecords), "X"))
	}
	for i, c := range []struct {
		records []ledger.Record
		want    Effect // zero if it fails
		stored  int
	}{
		{[]ledger.Record{entry("1", "A1"), entry("", "B2"), entry("", "B2")}, Effect{Rows: 3, Added: 3}, 3},
		{failing, Effect{}, 3},
		{[]ledger.Record{entry("", "B2"), entry("1", "A1"), entry("", "B2")}, Effect{Rows: 3}, 3},
		{[]ledger.Record{entry("1", "A\x009"), entry("", "B2")}, Effect{Rows: 2, Changed: 1, Removed: 1}, 2},
	} {
		load := NewLoad(ledger.Invoices)
		err := update(t, pool, func(u *Update) error {
			return errors.Join(load.Put(ctx, u, Each(c.records)), load.RemoveOthers(ctx, u))
		})
		if _, invalid := errors.AsType[*Invalid](err); invalid != (c.want == Effect{}) || !invalid && (err != nil || load.Effect != c.want) {
			t.Fatalf("load %d: %+v, %v; want %+v", i, load.Effect, err, c.want)
		}
		var stored, counted, strayKeys int
		err = pool.QueryRow(ctx, `
			select count(*), (select (state #>> '{kinds,invoices,records}')::int from books),
				(select count(*) from books_key) - sum(cardinality(keys)) from books_record where `+isPublished).Scan(&stored, &counted, &strayKeys)
		if err != nil || stored != c.stored || counted != c.stored || strayKeys != 0 {
			t.Fatalf("load %d: %d records, %d counted, %d stray keys, %v; want %d records", i, stored, counted, strayKeys, err, c.stored)
		}
	}
}

func TestALargeLoadWritesLateAndAppearsAtOnce(t *testing.T) {
	pool, ctx := pgtest.New(t), t.Context()
	draft := func(i int, number string) ledger.Record {
		return &ledger.Invoice{ID: fmt.Sprint(i), Vendor: ledger.Vendor{Number: "7"}, Number: number, Status: ledger.Draft}
	}
	expect := func(want int) {
		t.Helper()
		if ids, err := Drafts(ctx, pool, "erp"); err != nil || len(ids) != want {
			t.Fatalf("%d records are found, %v; want %d", len(ids), err, want)
		}
	}
	stored := 0
	for step, c := range []struct {
		rows int
		late error
	}{{1, nil}, {chunkRecords + 2, errors.New("the commit fails")}, {chunkRecords + 1, nil}} {
		err := update(t, pool, func(u *Update) error {
			err := NewLoad(ledger.Invoices).Put(ctx, u, func(yield func(ledger.Record, error) bool) {
				for i := range c.rows {
					if !yield(draft(i, fmt.Sprint("A", step)), nil) {
						return
					}
				}
				var wrote bool
				if err := u.tx.QueryRow(ctx, `select pg_current_xact_id_if_assigned() is not null`).Scan(&wrote); err != nil || wrote {
					t.Errorf("the transaction has written before the last row: %v", err)
				}
			})
			expect(stored)
			return errors.Join(err, c.late)
		})
		if !errors.Is(err, c.late) {
			t.Fatal(err)
		} else if err == nil {
			stored = c.rows
		}
		expect(stored)
	}
	var rows, strayKeys int
	err := pool.QueryRow(ctx, `select count(*), (select count(*) from books_key) - sum(cardinality(keys)) from books_record`).
		Scan(&rows, &strayKeys)
	if err != nil || rows != stored || strayKeys != 0 {
		t.Errorf("%d rows and %d stray keys remain, %v; want %d rows", rows, strayKeys, err, stored)
	}
}

func TestTheRowsOfAnOrderAreJoinedAcrossChunks(t *testing.T) {
	pool := pgtest.New(t)
	var rows []ledger.Record
	for i := range chunkRecords + 10 {
		rows = append(rows, &ledger.Order{Number: fmt.Sprint("P", i%2), Vendor: ledger.Vendor{Number: "7"}, Cancelled: i == 0,
			Lines: []ledger.OrderLine{{Number: fmt.Sprint(i)}}})
	}
	var got []chain.Purchase
	err := update(t, pool, func(u *Update) error {
		return errors.Join(NewLoad(ledger.Orders).Put(t.Context(), u, Each(rows)), u.Purchases(t.Context(), func(list []chain.Purchase) error {
			got = list
			return nil
		}))
	})
	if err != nil || len(got) != 2 {
		t.Fatalf("%d purchases, %v", len(got), err)
	}
	for i, want := range []int{len(rows)/2 - 1, len(rows) / 2} {
		if order := got[i].Order; order.Cancelled || len(order.Lines) != want {
			t.Errorf("order %s has %d lines, want %d; cancelled: %v", order.Number, len(order.Lines), want, order.Cancelled)
		}
	}
}

var ledgerRows = flag.Int("rows", 100_000, "the size of the ledger in BenchmarkLoadLedger")

// BenchmarkLoadLedger loads a CSV file into an empty database. Run it alone and with -benchtime 1x, because it reports the
// most memory that the process has had.
func BenchmarkLoadLedger(b *testing.B) {
	for b.Loop() {
		b.StopTimer()
		pool := pgtest.New(b)
		b.StartTimer()
		r, w := io.Pipe()
		go func() {
			out := bufio.NewWriter(w)
			fmt.Fprintln(out, "Vendor number,Vendor name,Vendor invoice number,Invoice date,Amount,Currency")
			for i := range *ledgerRows {
				fmt.Fprintf(out, "%d,Supplier %[1]d,RE-%07d,2026-%02d-%02d,%d.%02d,EUR\n", 70000+i%5000, i, 1+i%12, 1+i%28, 10+i%9973, i%100)
			}
			w.CloseWithError(out.Flush())
		}()
		file, err := ledgerfile.Open(r, ledger.Invoices, ledgerfile.Options{TempDir: b.TempDir()})
		if err != nil {
			b.Fatal(err)
		}
		load := NewLoad(ledger.Invoices)
		err = update(b, pool, func(u *Update) error { return load.Put(b.Context(), u, file.Records(b.Context())) })
		if err := errors.Join(err, file.Close()); err != nil || load.Added != *ledgerRows {
			b.Fatalf("%+v, %v", load.Effect, err)
		}
	}
	var memory runtime.MemStats
	runtime.ReadMemStats(&memory)
	b.ReportMetric(float64(memory.Sys)/(1<<20), "peak-MiB")
}
