//go:build integration && long

package main

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/edigw/edigw/internal/testkit/pgtest"
)

// What finding a page of 50 may read, of 30,000 messages of 5 partners in 18 partitions.
const mostRows, mostPages = 300, 450

func TestListsReadLittle(t *testing.T) {
	ctx, url := t.Context(), pgtest.URL(t)
	pool := pgtest.Pool(t, url)
	if err := fill(ctx, pool, 30_000, 5, io.Discard); err != nil {
		t.Fatal(err)
	}
	// So few messages have so few drifts that to read them all would go unseen.
	if _, err := pool.Exec(ctx, `
		insert into drift_alert (partner_id, alert_id, kind, message_id, state, class, severity, digests)
		select partner_id, event_id, 'interchange', message_id, 'resolved', 'business', 'high', array[payload_sha256]
		from functional_acknowledgement where partner_id <> 'gone' on conflict do nothing;
		analyze drift_alert`); err != nil {
		t.Fatal(err)
	}
	a, err := newAsker(ctx, url)
	if err != nil {
		t.Fatal(err)
	}
	defer a.pool.Close()
	explained := func(t *testing.T, trips []trip) reading {
		t.Helper()
		read, err := a.explain(ctx, trips)
		if err != nil {
			t.Fatal(err)
		}
		return read
	}

	for _, s := range searches {
		t.Run(s.address[1:], func(t *testing.T) {
			l, address := s.list(), s.address
			for page := range 2 {
				got, err := a.ask(ctx, address)
				if err != nil {
					t.Fatal(err)
				}
				var want []string
				if err := pool.QueryRow(ctx, fmt.Sprintf(`select array(select %s::text as id from %s where %s order by %s limit 50 offset %d)`,
					l.id, l.table, s.finds, l.order, 50*page)).Scan(&want); err != nil {
					t.Fatal(err)
				}
				if diff := cmp.Diff(want, got.field(l.field)); diff != "" {
					t.Errorf("page %d (-want +got):\n%s", page+1, diff)
				}
				finding := got.finding(l)
				if r := explained(t, finding); len(finding) == 0 || r.sequential != nil || r.rows > mostRows || r.pages > mostPages {
					t.Errorf("page %d is found in %d trips, which read %+v", page+1, len(finding), r)
				}
				if r := explained(t, got.trips[len(finding):]); r.sequential != nil || r.rows > mostRows {
					t.Errorf("what is said of the items of page %d reads %+v", page+1, r)
				}
				if got.Next == "" {
					break
				}
				path, query, _ := strings.Cut(s.address, "?")
				address = path + "?cursor=" + got.Next + "&" + query
			}
		})
	}

	t.Run("no search scans a table", func(t *testing.T) {
		if err := a.checkScans(ctx, io.Discard, 30_000, unbounded); err != nil {
			t.Error(err)
		}
	})
	t.Run("invoices and their totals scan no table", func(t *testing.T) {
		if err := a.checkInvoices(ctx, t.Output(), 30_000); err != nil {
			t.Error(err)
		}
	})
	t.Run("the overview and the report scan no table", func(t *testing.T) {
		if err := a.checkReports(ctx, t.Output(), 30_000); err != nil {
			t.Error(err)
		}
	})
	t.Run("the queue scans no table", func(t *testing.T) {
		if err := a.checkScans(ctx, t.Output(), 30_000, queueSearches); err != nil {
			t.Error(err)
		}
	})
	t.Run("a scan through an index is seen", func(t *testing.T) {
		if _, err := pool.Exec(ctx, `drop index document_folded_number`); err != nil {
			t.Fatal(err)
		}
		if err := a.checkScans(ctx, io.Discard, 30_000, []search{{"/messages?match=prefix&reference=none", nothing}}); !errors.Is(err, errScan) {
			t.Errorf("got %v", err)
		}
	})
	t.Run("a partner's key is found in months that wait for the indexes of an upgrade", func(t *testing.T) {
		if _, err := pool.Exec(ctx, `drop index delivery_key`); err != nil {
			t.Fatal(err)
		}
		got, err := a.ask(ctx, "/messages?partner=p0&message_id="+key)
		if err != nil {
			t.Fatal(err)
		}
		if r := explained(t, got.trips); len(got.Items) != 1 || r.rows > mostRows {
			t.Errorf("%d items, for which it reads %+v", len(got.Items), r)
		}
	})
	t.Run("a search that has lost its index is seen", func(t *testing.T) {
		if _, err := pool.Exec(ctx, `drop index delivery_outcome, delivery_partner_outcome`); err != nil {
			t.Fatal(err)
		}
		got, err := a.ask(ctx, "/messages?outcome=partly")
		if err != nil {
			t.Fatal(err)
		}
		if r := explained(t, got.trips); r.rows <= mostRows || r.pages <= mostPages {
			t.Errorf("it reads only %+v", r)
		}
	})
}
