package main

import (
	"bytes"
	"context"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"log/slog"
	"maps"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/apiserver"
	"github.com/edigw/edigw/internal/api/backend"
	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/payables"
	"github.com/edigw/edigw/internal/projection/baselines"
	"github.com/edigw/edigw/internal/retention/purge"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/transport/source/store"
	"github.com/edigw/edigw/internal/transport/submit"
	"github.com/edigw/edigw/partners"
	"github.com/edigw/edigw/web"
)

// asker asks the real API, in this process, and notes what that sends to the database.
type asker struct {
	pool    *pgxpool.Pool // of one session, set up as the program's
	handler http.Handler
	token   string
	gateway *gateway.Gateway
}

type statement struct {
	sql  string
	args []any
}

// trip is what is sent at once.
type trip []statement

func (t trip) reads(tables ...string) bool {
	named := regexp.MustCompile(`(from|join) (` + strings.Join(tables, "|") + `)\b`)
	return slices.ContainsFunc(t, func(s statement) bool { return named.MatchString(s.sql) })
}

// answer is a page, and the trips to large tables that it took.
type answer struct {
	Items []map[string]any
	Next  string
	trips []trip
}

func newAsker(ctx context.Context, url string) (*asker, error) {
	config, err := pgxpool.ParseConfig(url)
	if err != nil {
		return nil, err
	}
	config.MaxConns, config.ConnConfig.Tracer = 1, tracer{}
	maps.Copy(config.ConnConfig.RuntimeParams, map[string]string{"timezone": "UTC", "enable_seqscan": "off", "jit": "off"})
	config.AfterConnect = func(_ context.Context, conn *pgx.Conn) error { return documents.Register(conn) }
	pool, err := pgxpool.NewWithConfig(ctx, config)
	if err != nil {
		return nil, err
	}
	api := &backend.Services{Accounts: &accounts.Store{Pool: pool}, Partners: &partners.Store{Pool: pool}, Inbox: dedup.Inbox{Pool: pool},
		Alerts: dedup.Alerts{Pool: pool}, Journal: journal.Reader{Pool: pool}, Documents: documents.Store{Pool: pool}, Jobs: dedup.Jobs{Pool: pool},
		Effects: outbox.Effects{Pool: pool}, Subscriptions: outbox.Subscriptions{Pool: pool},
		Acknowledgements: outbox.Acknowledgements{Pool: pool}, Metrics: http.NotFoundHandler(), Log: slog.Default(),
		Client: func(r *http.Request) string { return r.RemoteAddr }, ConsoleURL: func() string { return "http://127.0.0.1" }}
	api.Gateway = &gateway.Gateway{Pool: pool}                              // a message search looks for rows that need their numbers
	api.Record = func(context.Context, accounts.Entry) error { return nil } // exports must not change the audit searches
	api.Gateway.Log, api.Gateway.Now = api.Log, time.Now
	api.Gateway.Partner = func(string) *partners.Partner { return nil }
	api.Purger, api.Habits = &purge.Purger{Pool: pool, Layer: payables.Purge(), Partners: api.Partners}, baselines.Store{Pool: pool}
	api.Subscriptions, api.Sources = outbox.Subscriptions{Pool: pool}, store.Store{Pool: pool}
	api.Expiries = func(context.Context, time.Time) ([]outbox.Expiry, error) { return nil, nil }
	api.Submissions = &submit.Service{Store: &outbound.Store{Pool: pool}}
	token, _, err := api.Accounts.FirstToken(ctx, accounts.Identity{Person: "bench", Role: accounts.Admin},
		accounts.NewToken{Person: "bench", Role: accounts.Admin, Label: "search"})
	if err != nil {
		pool.Close()
		return nil, err
	}
	return &asker{pool, web.Handler(apiserver.New(api)), token, api.Gateway}, nil
}

func (a *asker) request(ctx context.Context, address string) ([]byte, error) {
	r, w := httptest.NewRequestWithContext(ctx, http.MethodGet, api.Prefix+address, nil), httptest.NewRecorder()
	r.Header.Set("Authorization", "Bearer "+a.token)
	if a.handler.ServeHTTP(w, r); w.Code != http.StatusOK {
		return nil, fmt.Errorf("%s: %d %s", address, w.Code, w.Body)
	}
	return w.Body.Bytes(), nil
}

func (a *asker) ask(ctx context.Context, address string) (*answer, error) {
	got := &answer{}
	body, err := a.request(context.WithValue(ctx, tracer{}, got), address)
	if err != nil {
		return nil, err
	}
	got.trips = slices.DeleteFunc(got.trips, func(t trip) bool { return !t.reads(large...) })
	if !strings.HasPrefix(address, exportPath) {
		return got, json.Unmarshal(body, got)
	}
	rows, err := csv.NewReader(bytes.NewReader(body)).ReadAll()
	if err != nil {
		return nil, err
	}
	for _, row := range rows[1:] {
		got.Items = append(got.Items, map[string]any{"document_id": row[slices.Index(rows[0], "document_id")]})
	}
	return got, nil
}

// field gives one of each item.
func (a *answer) field(name string) []string {
	values := make([]string, len(a.Items))
	for i, item := range a.Items {
		values[i] = fmt.Sprint(item[name])
	}
	return values
}

// tracer notes statements in the answer that a context has.
type tracer struct{}

func note(ctx context.Context, t trip) context.Context {
	if a, ok := ctx.Value(tracer{}).(*answer); ok {
		a.trips = append(a.trips, t)
	}
	return ctx
}

func (tracer) TraceQueryStart(ctx context.Context, _ *pgx.Conn, d pgx.TraceQueryStartData) context.Context {
	return note(ctx, trip{{d.SQL, d.Args}})
}

func (tracer) TraceBatchStart(ctx context.Context, _ *pgx.Conn, d pgx.TraceBatchStartData) context.Context {
	var t trip
	for _, q := range d.Batch.QueuedQueries {
		t = append(t, statement{q.SQL, q.Arguments})
	}
	return note(ctx, t)
}

func (tracer) TraceQueryEnd(context.Context, *pgx.Conn, pgx.TraceQueryEndData)     {}
func (tracer) TraceBatchQuery(context.Context, *pgx.Conn, pgx.TraceBatchQueryData) {}
func (tracer) TraceBatchEnd(context.Context, *pgx.Conn, pgx.TraceBatchEndData)     {}
