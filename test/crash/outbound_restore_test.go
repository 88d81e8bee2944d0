//go:build integration && long && linux

package crash_test

import (
	"fmt"
	"net/http"
	"net/url"
	"path/filepath"
	"testing"

	"github.com/edigw/edigw/internal/testkit/pgtest"
)

// restore is the last part of the sending drill. It submits three groups of documents from first on: one that waits in
// the backup, one that is sent after it, and one that is submitted after it but never sent. After the restore, the ERP
// repeats them all, and an operator follows the manual. It returns the number of documents.
func (d *sendingDrill) restore(first int) int {
	const group = 18 // three for each partner and syntax, so the interchanges of five are still collecting in the backup
	t, ctx, end := d.t, d.t.Context(), first+3*group
	submit := func(from, to int) {
		for n := from; n < to; n++ {
			d.submit(ctx, n)
		}
	}
	count := func(s *drillSide, sql string) (n int64) {
		if err := s.pool.QueryRow(ctx, sql).Scan(&n); err != nil {
			t.Fatal(err)
		}
		return n
	}
	const received = `select count(*) from document where class = 'invoice'`

	d.batchWait = "1h"
	d.configureSenders(t)
	d.senders.restart(t, 0) // so that both have the setting
	d.senders.restart(t, 1)
	d.link.closed.Store(true)
	submit(first, first+group)
	bin, dump := binaries(t, d.senders.server.Pid()), filepath.Join(t.TempDir(), "edigw.dump")
	command(t, filepath.Join(bin, "pg_dump"), "-Fc", "-f", dump, d.senders.url)
	submit(first+group, first+2*group)
	d.link.closed.Store(false)
	d.await("the full interchanges arrive", func() (int64, bool) {
		d.shortenRetryDelays(ctx)
		n := count(d.receiver, received)
		return n, n == int64(first+2*group-2) // the sixth document of each syntax is collecting
	})
	d.link.closed.Store(true)
	submit(first+2*group, end)

	d.senders.restoreFrom(t, filepath.Join(bin, "pg_restore"), dump)
	d.batchWait = "1s"
	d.configureSenders(t)
	d.senders.restart(t, 0)
	d.senders.restart(t, 1)
	d.link.closed.Store(false)
	d.await("the forgotten submissions are listed", func() (int64, bool) {
		n := count(d.senders, `select count(*) from outbound_forgotten`)
		return n, n == 2*group
	})
	d.operate("/outgoing/confirm")
	for n := first; n < end; n++ {
		partner, number, text := drillDocument(n)
		var a drillAnswer
		status, body, err := d.call(ctx, http.MethodPost, drillMessages+"?partner="+partner, "erp/"+number, text, &a)
		if known := n < first+group; err != nil || known && (status != http.StatusOK || a.ID != d.ledger[n].ID) || !known && a.Status != "held" {
			t.Fatalf("after the restore, document %s gives %d %s, %v", number, status, body, err)
		}
	}

	done := map[string]int{}
	d.await("the operator has settled everything", func() (int64, bool) {
		d.shortenRetryDelays(ctx)
		var page struct{ Items []drillAnswer }
		if status, body, err := d.call(ctx, http.MethodGet, drillMessages+"?needs_attention=true&limit=500", "", "", &page); status != http.StatusOK {
			t.Fatalf("%d %s, %v", status, body, err)
		}
		for _, m := range page.Items {
			if m.Sending {
				continue
			}
			arrived := count(d.receiver, fmt.Sprintf(`select count(*) from document where number = '%s'`, m.Number)) > 0
			action := map[string]map[bool]string{"held": {true: "cancel", false: "release"}, "unknown": {true: "close", false: "resend"}}[m.Status][arrived]
			d.operate(drillMessages + "/" + m.ID + "/" + action)
			done[action]++
		}
		open := count(d.senders, `select count(*) from outbound_message where needs_attention or (progress->'sending')::bool`)
		return open, open == 0
	})
	if want := (map[string]int{"cancel": group - 2, "release": group + 2, "close": 2}); fmt.Sprint(done) != fmt.Sprint(want) {
		t.Errorf("the operator's actions are %v, want %v", done, want)
	}
	if all, distinct, alerts := count(d.receiver, received), count(d.receiver, `select count(distinct number) from document where class = 'invoice' and state = 'live'`),
		count(d.receiver, `select count(*) from drift_alert`); all != int64(end) || distinct != all || alerts > 0 {
		t.Errorf("after the restore, the receiver has %d documents with %d numbers and %d alerts, want %d documents", all, distinct, alerts, end)
	}
	return end - first
}

// operate posts an operator's action.
func (d *sendingDrill) operate(path string) {
	d.t.Helper()
	if status, body, err := d.call(d.t.Context(), http.MethodPost, path, "", `{"note": "asked the partner"}`, new(any)); status != http.StatusOK {
		d.t.Fatalf("%s gives %d %s, %v", path, status, body, err)
	}
}

// restoreFrom kills the gateways and restores a dump into a new database, which they use when they restart.
func (s *drillSide) restoreFrom(t *testing.T, pgRestore, dump string) {
	for i := range s.gateways {
		s.gateways[i].Load().kill(t)
	}
	if _, err := s.pool.Exec(t.Context(), `create database restored template template0`); err != nil {
		t.Fatal(err)
	}
	u, err := url.Parse(s.url)
	if err != nil {
		t.Fatal(err)
	}
	u.Path = "/restored"
	command(t, pgRestore, "--no-owner", "-d", u.String(), dump)
	s.url, s.pool, s.env = u.String(), pgtest.Pool(t, u.String()), append(s.env, "EDIGW_DATABASE_URL="+u.String())
}
