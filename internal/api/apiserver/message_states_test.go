package apiserver

import (
	"context"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

// statementCount counts statements, those in batches too.
type statementCount struct{ atomic.Int64 }

func (n *statementCount) TraceQueryStart(ctx context.Context, _ *pgx.Conn, _ pgx.TraceQueryStartData) context.Context {
	n.Add(1)
	return ctx
}

func (n *statementCount) TraceBatchStart(ctx context.Context, _ *pgx.Conn, d pgx.TraceBatchStartData) context.Context {
	n.Add(int64(d.Batch.Len()))
	return ctx
}

func (*statementCount) TraceQueryEnd(context.Context, *pgx.Conn, pgx.TraceQueryEndData) {}

func (*statementCount) TraceBatchQuery(context.Context, *pgx.Conn, pgx.TraceBatchQueryData) {}

func (*statementCount) TraceBatchEnd(context.Context, *pgx.Conn, pgx.TraceBatchEndData) {}

func TestMessageStates(t *testing.T) {
	t.Parallel()
	r := filled(t)
	acknowledged(t, r)
	if _, err := r.Pool.Exec(t.Context(), `update functional_acknowledgement a set payload_sha256 = i.payload_sha256 from inbox i where i.message_id = a.message_id`); err != nil {
		t.Fatal(err)
	}
	webtest.Quarantined(t, r.Rig)
	first := func(key string) string { return "verdict=first&message_id=" + url.QueryEscape(key) }
	stands := func(t *testing.T, query, want string) {
		t.Helper()
		var list api.Page[api.CurrentState]
		r.Get(accounts.Viewer, "/messages?"+query, &list)
		d := list.Items[len(list.Items)-1]
		got := append([]string{d.States.Validation, d.States.Processing, d.States.Acknowledgement}, d.Numbers...)
		if diff := cmp.Diff(strings.Fields(want), got); diff != "" {
			t.Errorf("%s:\n%s", query, diff)
		}
	}
	t.Run("each of the three is its own", func(t *testing.T) {
		stands(t, first(webtest.KeyOf1), "valid processed pending RE-1")
		stands(t, first(webtest.KeyOf2), "valid held delivered RE-1")
		stands(t, first(webtest.KeyOf4), "invalid none delivered")
		stands(t, "verdict=drift", "undecided held delivered RE-1")
		stands(t, "verdict=refused", "unverified none delivered")
	})
	t.Run("they are those of now", func(t *testing.T) {
		var alerts api.Page[struct{ Alert string }]
		r.Get(accounts.Viewer, "/drift?kind=interchange", &alerts)
		if a := r.Ask(r.Tokens[accounts.Operator], "POST", strings.TrimPrefix(alerts.Items[0].Alert, api.Prefix)+"/decide", `{"decision":"keep_original","reason":"sent_by_mistake"}`, "Content-Type", "application/json"); a.Status != 200 {
			t.Fatal(a.Body)
		}
		if _, err := r.Pool.Exec(t.Context(), `update effect set state = 4`); err != nil {
			t.Fatal(err)
		}
		stands(t, "verdict=drift", "undecided none delivered RE-1")
		stands(t, "acknowledgement=failed", "valid processed failed RE-1")
	})
	t.Run("a page takes as many statements for them as a line", func(t *testing.T) {
		var n statementCount
		config := r.Pool.Config()
		config.ConnConfig.Tracer = &n
		pool, err := pgxpool.NewWithConfig(t.Context(), config)
		if err != nil {
			t.Fatal(err)
		}
		defer pool.Close()
		r.Services.Inbox.Pool, r.Services.Documents.Pool, r.Services.Acknowledgements.Pool = pool, pool, pool
		for _, limit := range []string{"1", "50"} {
			r.Get(accounts.Viewer, "/messages?limit="+limit, new(any))
			if got := n.Swap(0); got != 4 {
				t.Errorf("%d statements for up to %s lines", got, limit)
			}
		}
	})
}
