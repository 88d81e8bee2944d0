package cli

import (
	"log/slog"
	"testing"
	"time"

	"github.com/edigw/edigw/journal"
	"github.com/edigw/edigw/partners"
	"github.com/edigw/edigw/pgtest"
)

func TestAConnectionThatTheServerEndedIsNotUsed(t *testing.T) {
	t.Parallel()
	url := pgtest.URL(t)
	pool, err := connect(t.Context(), url, 4, nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer pool.Close()
	other := pgtest.Pool(t, url)
	for range 3 {
		var backend int
		if err := pool.QueryRow(t.Context(), `select pg_backend_pid()`).Scan(&backend); err != nil {
			t.Fatal(err)
		}
		if _, err := other.Exec(t.Context(), `select pg_terminate_backend($1, 30000)`, backend); err != nil {
			t.Fatal(err)
		}
	}
}

func TestLongWindowsHaveTheirMonths(t *testing.T) {
	t.Parallel()
	const day = 24 * time.Hour
	far := newFarMonths(pgtest.New(t), time.Now, slog.New(slog.DiscardHandler))
	now := time.Now()
	p := &partners.Partner{Connected: now.Add(-100 * day), Retention: partners.Retention{Payloads: 3650 * day, Acknowledgements: 90 * day}}
	far.prepare(t.Context(), []*partners.Partner{p})
	far.make(t.Context(), <-far.changed, func(p *partners.Partner) time.Time { return p.Connected })
	for _, c := range []struct {
		what, table string
		came        time.Time
		want        bool
	}{
		{"what comes now", "payload", now, true},
		{"its event", "outbox", now, true},
		{"what comes in four weeks", "payload", now.Add(28 * day), true},
		{"what came first, and is moved", "payload", p.Connected, true},
		{"a month in which nothing can stand", "payload", now.Add(-200 * day), false},
		{"a table with a short window", "acknowledgement", now, false},
	} {
		name, made := c.table+journal.Month(c.came, 3650*day).Format("_200601"), false
		if err := far.pool.QueryRow(t.Context(), `select to_regclass($1) is not null`, name).Scan(&made); err != nil || made != c.want {
			t.Errorf("%s: %s is made: %v, %v", c.what, name, made, err)
		}
	}
}
