//go:build integration && long

package demo_test

import (
	"log/slog"
	"net/http"
	"net/url"
	"slices"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/cli/demo"
	"github.com/edigw/edigw/internal/server"
	"github.com/edigw/edigw/internal/testkit/apicheck"
	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/internal/transport/client"
)

func TestHistoryLeavesOpenWorkAndTheRealClock(t *testing.T) {
	apicheck.Watch(t)
	ctx, began := t.Context(), time.Now()
	config, err := demo.Config(pgtest.Dir(t), server.ListenConfig{Listen: "127.0.0.1:0", OpsListen: "127.0.0.1:0"})
	if err != nil {
		t.Fatal(err)
	}
	config.Log = slog.New(slog.DiscardHandler)
	start := func(c server.Config) (*server.Server, error) { return server.Start(ctx, c) }
	period := demo.Period{Days: 2, AsIfEnding: time.Date(2026, 12, 30, 19, 0, 0, 0, time.UTC)}
	history, err := demo.LoadHistory(ctx, config, period, start)
	if err != nil {
		t.Fatal(err)
	}
	defer history.Close()
	s, err := start(history.Config)
	if err != nil {
		t.Fatal(err)
	}
	defer s.Stop(10 * time.Second)

	if again, err := demo.LoadHistory(ctx, config, period, start); err == nil {
		again.Close()
		t.Fatal("a history was loaded into an existing database")
	}
	var first, last, now time.Time
	var clocks, outages, jumps int
	err = s.Pool().QueryRow(ctx, `
		select min(received_at), max(received_at), now(), (select count(*) from pg_namespace where nspname = 'demo_clock'),
			(select count(*) from habit_outage), (select count(jumped_from) from purge)
		from delivery`).Scan(&first, &last, &now, &clocks, &outages, &jumps)
	if err != nil {
		t.Fatal(err)
	}
	if age := began.Sub(first); age < 45*time.Hour || age > 48*time.Hour || last.After(now) || now.Sub(last) > 4*time.Hour {
		t.Errorf("the deliveries are from %v to %v, expected the two days before %v", first, last, began)
	}
	if now.Before(began) || clocks+outages+jumps != 0 {
		t.Errorf("the database's time is %v, with %d demo clocks, %d outages and %d jumps", now, clocks, outages, jumps)
	}

	var misrouted string
	err = s.Pool().QueryRow(ctx, `
		select coalesce(string_agg(concat_ws(' ', p.number, p.status, h.state, h.progress ->> 'detail'), '; '), '')
		from payment p left join erp_handover h using (document_id)
		where (p.status = 'released') <> (h.state is not distinct from 'delivered')`).Scan(&misrouted)
	if err != nil || misrouted != "" {
		t.Errorf("the ERP must have exactly the released invoices: %s (%v)", misrouted, err)
	}

	local, err := client.New(client.Endpoint{DataDir: config.DataDir})
	if err != nil {
		t.Fatal(err)
	}
	var queue api.Queue
	if _, err := local.Call(ctx, http.MethodGet, "/queue", url.Values{"causes": {"grouped"}}, nil, &queue); err != nil {
		t.Fatal(err)
	}
	var drifts, floods, blocked int
	for _, row := range queue.Items[:slices.IndexFunc(queue.Items, func(row api.QueueItem) bool { return row.Kind == api.QueuePayment })] {
		switch {
		case row.Stops && row.Partner != "":
			blocked++
		case row.Kind == api.QueueDrift && row.Problem == nil:
			drifts++
		case row.Kind == api.QueueDrift && row.Problem.Count == 12:
			floods++
		}
	}
	if drifts == 0 || floods != 1 || blocked != 1 {
		t.Errorf("%d drifts, %d floods and %d blocked partners precede the first blocked invoice: %+v", drifts, floods, blocked, queue.Items)
	}
	for request, want := range map[string]int{
		"/erp/destinations": 1,
		"/queue?kind=erp":   0,
		"/invoices?status=blocked&cause=possible-duplicate": 1,
		"/invoices?cause=order-mismatch&limit=1":            1,
		"/invoices?status=booked&limit=1":                   1,
		"/organisations/nordhandel/suppliers":               12,
		"/organisations/nordhandel/mappings":                4,
		"/drift?state=open":                                 19,
		"/drift?state=awaiting_approval":                    1,
		"/outbound/messages?status=overdue":                 1,
		"/subscriptions/reporting/set-aside":                1,
		"/sources/invoice-mailbox/rejected":                 1,
		"/messages?outcome=rejected&limit=500":              1,
	} {
		u, err := url.Parse(request)
		if err != nil {
			t.Fatal(err)
		}
		var page api.Page[struct{}]
		if _, err := local.Call(ctx, http.MethodGet, u.Path, u.Query(), nil, &page); err != nil || len(page.Items) != want {
			t.Errorf("%s lists %d items (%v), expected %d", request, len(page.Items), err, want)
		}
	}
}
