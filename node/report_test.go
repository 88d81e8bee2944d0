package node_test

import (
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/node"
	"github.com/edigw/edigw/receiptlog"
)

// notes are those of a gateway in whose database no key stands.
type notes struct {
	*watcher
	log      *receiptlog.Log
	database uuid.UUID
}

func newNotes(t *testing.T) *notes {
	t.Helper()
	n := &notes{watcher: newWatcher(t), log: &receiptlog.Log{Dir: t.TempDir(), Days: 14, Cap: 1 << 30, Log: slog.New(slog.DiscardHandler)}}
	if err := n.log.Open(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = n.log.Close() }) // its folder goes
	if err := n.pool.QueryRow(t.Context(), `select identity from database_identity`).Scan(&n.database); err != nil {
		t.Fatal(err)
	}
	return n
}

func daysAgo(days int) time.Time { return time.Now().UTC().AddDate(0, 0, -days) }

func (n *notes) acknowledge(at time.Time, id string, keys ...string) {
	e := &receiptlog.Entry{At: at, Database: n.database, Partner: "acme", MessageID: id}
	for _, key := range keys {
		e.Interchanges = append(e.Interchanges, receiptlog.Interchange{Partner: "acme", MessageID: key})
	}
	n.log.Append(e)
}

func (n *notes) report(since *time.Time) *node.Report {
	n.t.Helper()
	rep, err := node.Recovery{Pool: n.pool, Dir: n.log.Dir, Node: func() uuid.UUID { return uuid.Nil }, Now: time.Now}.Report(n.t.Context(), since)
	if err != nil {
		n.t.Fatal(err)
	}
	return rep
}

func TestAReportCountsTheInterchangesThatItDoesNotList(t *testing.T) {
	n := newNotes(t)
	for delivery := range 3 {
		keys := make([]string, 10_000)
		for i := range keys {
			keys[i] = fmt.Sprint("unb:", delivery, ":", i)
		}
		n.acknowledge(daysAgo(1), fmt.Sprint("http:", delivery), keys...)
	}
	p := n.report(new(daysAgo(2))).Partners[0]
	for i, listed := range []int{10_000, 10_000, 50} {
		if m := p.Messages[i]; len(m.Interchanges) != listed || m.More != 10_000-listed {
			t.Errorf("%s: %d are listed, and %d more", m.MessageID, len(m.Interchanges), m.More)
		}
	}
	if strings.Count(p.Text, "and 9995 more") != 3 {
		t.Error(p.Text)
	}
}
