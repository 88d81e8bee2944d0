package journal_test

import (
	"context"
	"io"
	"log/slog"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/internal/testkit/pgtest"
)

// flakyPool fails its next transactions, before or after they commit.
type flakyPool struct {
	*pgxpool.Pool
	failures int
	commits  bool
}

type lostResponse struct{ pgx.BatchResults }

func (lostResponse) Close() error { return io.ErrUnexpectedEOF }

func (p *flakyPool) SendBatch(ctx context.Context, b *pgx.Batch) pgx.BatchResults {
	if p.failures == 0 {
		return p.Pool.SendBatch(ctx, b)
	}
	if p.failures--; !p.commits {
		b.Queue(`do $$ begin raise lock_not_available; end $$`)
		return p.Pool.SendBatch(ctx, b)
	}
	if err := p.Pool.SendBatch(ctx, b).Close(); err != nil {
		panic(err)
	}
	return lostResponse{}
}

func TestBatchRetries(t *testing.T) {
	t.Parallel()
	pool := pgtest.New(t)
	_, err := pool.Exec(t.Context(), `create table also_ran (partner text, id uuid primary key); alter table delivery add check (filename <> 'bad')`)
	if err != nil {
		t.Fatal(err)
	}
	newBatch := func(p *flakyPool) *journal.Batch {
		p.Pool = pool
		return &journal.Batch{Pool: p, Log: slog.New(slog.DiscardHandler), Every: time.Hour, Also: func(b *pgx.Batch, ds []*journal.Delivery) {
			for _, d := range ds[:min(len(ds), 10)] {
				b.Queue(`insert into also_ran values ($1, $2) on conflict do nothing`, d.Partner, d.ID)
			}
		}}
	}
	add := func(w *journal.Batch, partner, filename string, n int) {
		for range n {
			w.Add(&journal.Delivery{Partner: partner, ID: uuid.Must(uuid.NewV7()), Month: journal.Held, Received: time.Now(), Filename: filename})
		}
	}
	expect := func(t *testing.T, partner string, wantRows, wantAlso int) {
		t.Helper()
		var rows, also int
		err := pool.QueryRow(t.Context(), `
			select (select count(*) from delivery where partner_id = $1), (select count(*) from also_ran where partner = $1)`, partner).Scan(&rows, &also)
		if err != nil || rows != wantRows || also != wantAlso {
			t.Errorf("%d rows and %d side effects, want %d and %d: %v", rows, also, wantRows, wantAlso, err)
		}
	}

	t.Run("rows and side effects survive a failed transaction", func(t *testing.T) {
		w := newBatch(&flakyPool{failures: 1})
		add(w, "failed", "", 5)
		w.Flush(t.Context())
		expect(t, "failed", 0, 0)
		add(w, "failed", "", 1)
		w.Flush(t.Context())
		expect(t, "failed", 6, 6)
	})
	t.Run("a commit whose response was lost is not written twice", func(t *testing.T) {
		w := newBatch(&flakyPool{failures: 1, commits: true})
		add(w, "lost", "", 5)
		w.Flush(t.Context())
		add(w, "lost", "", 1)
		w.Flush(t.Context())
		expect(t, "lost", 6, 6)
	})
	t.Run("a row that the database rejects does not block the others", func(t *testing.T) {
		w := newBatch(&flakyPool{})
		add(w, "rejected", "", 3)
		add(w, "rejected", "bad", 1)
		add(w, "rejected", "", 3)
		w.Flush(t.Context())
		expect(t, "rejected", 6, 7)
	})
	t.Run("Stop retries", func(t *testing.T) {
		w := newBatch(&flakyPool{failures: 1})
		w.Start()
		add(w, "stop", "", 2)
		w.Stop()
		expect(t, "stop", 2, 2)
	})
	t.Run("the queue stays bounded while the database fails", func(t *testing.T) {
		w := newBatch(&flakyPool{failures: 1})
		add(w, "bounded", "", 1)
		w.Flush(t.Context())
		add(w, "bounded", "", 20_005)
		w.Flush(t.Context())
		expect(t, "bounded", 20_000, 10)
	})
}
