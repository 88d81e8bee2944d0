package web

import (
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/accounts"
	"github.com/edigw/edigw/node"
	"github.com/edigw/edigw/receiptlog"
)

// recovery has one message noted that does not stand, acknowledged while the database
// stood later than it does.
func (r *rig) recovery() node.Recovery {
	r.t.Helper()
	at := time.Date(2026, 11, 28, 10, 0, 0, 0, time.UTC)
	l := &receiptlog.Log{Dir: r.t.TempDir(), Days: 14, Cap: 1 << 20, Log: slog.New(slog.DiscardHandler)}
	if err := l.Open(); err != nil {
		r.t.Fatal(err)
	}
	l.Append(&receiptlog.Entry{At: at, Delivery: uuid.MustParse("01a22d9b-c3ad-7b87-a21a-781afc700000"), Partner: "acme", MessageID: "http:north:lost", SHA256: receiptlog.Digest{1}, Verdict: "first", Outcome: "accepted",
		Interchanges: []receiptlog.Interchange{{Partner: "acme", MessageID: "unb:lost", SHA256: receiptlog.Digest{2}}}})
	if err := l.Close(); err != nil {
		r.t.Fatal(err)
	}
	if _, err := r.pool.Exec(r.t.Context(), `
		insert into node_return (return_id, node_id, found_at, back_to, seen_at) values (gen_random_uuid(), gen_random_uuid(), $1, $2, $3)`,
		at.Add(time.Hour), at.Add(-time.Hour), at.Add(time.Minute)); err != nil {
		r.t.Fatal(err)
	}
	return node.Recovery{Pool: r.pool, Dir: l.Dir, Node: func() uuid.UUID { return uuid.Nil }, Now: func() time.Time { return at.Add(24 * time.Hour) }}
}

func TestWhatIsMissingIsTold(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	var rep node.Report
	r.get(accounts.Viewer, "/recovery", &rep)
	if rep.Missing != 1 || len(rep.Returns) != 1 || len(rep.Partners) != 1 || !strings.Contains(rep.Partners[0].Text, "between 2026-11-28 10:00:00 and 2026-11-28 10:00:01 UTC") {
		t.Errorf("%+v", rep)
	}
	rep = node.Report{}
	if r.get(accounts.Viewer, "/recovery?since=2026-11-28T10:00:01Z", &rep); rep.Looked != 0 {
		t.Errorf("since a second later: %+v", rep)
	}
}
