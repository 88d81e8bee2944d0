//go:build integration

package outbox_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/embeddedpg"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/testkit/pgtest"
)

// restoreHistory is a random history of events and their readers, which moves from cluster to cluster. Its oracle is the
// list of the events in the order in which they were written.
type restoreHistory struct {
	*streamRig
	random      *rand.Rand
	written     []string // as "partner subject"
	subscribers []*subscriber
	readers     []*feedReader
}

type subscriber struct {
	spec     outbox.Spec
	start    int // it is owed written[start:]
	receiver receiver
}

type feedReader struct {
	cursor outbox.Place
	seen   []string
}

var historyPartners = []string{"acme", "bolt", "cord"}

// TestEventsSurviveRestores restores each history three times, each time from the previous restore, into clusters whose
// counter is below, inside and above the range of the events written since.
func TestEventsSurviveRestores(t *testing.T) {
	counters := []string{"below", "inside", "above"}
	for seed := range 3 {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			h := &restoreHistory{streamRig: newCluster(t), random: rand.New(rand.NewPCG(uint64(seed), 0))}
			h.readers = []*feedReader{{}, {}, {}}
			h.detectsRestore()
			for i := range counters {
				h.advanceTo(h.nextXID() + 500) // leaves room below
				first := h.nextXID()
				h.subscribe(true)
				for range 40 {
					h.step()
				}
				last := h.nextXID()
				h.writeEvents()
				h.restoreInto(map[string]uint64{
					"below":  first - 400,
					"inside": first + h.random.Uint64N((last-first)/2),
					"above":  last + 100,
				}[counters[(seed+i)%3]], last, i == seed)
			}
			h.writeEvents()
			h.verify()
		})
	}
}

// newCluster starts a cluster in which only the test uses transaction IDs.
func newCluster(t *testing.T) *streamRig {
	pg, err := embeddedpg.Start(t.Context(), embeddedpg.Options{DataDir: pgtest.Cluster(t), Unsafe: true,
		Settings: map[string]string{"autovacuum": "off"}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { pgtest.Stop(t, pg) })
	return &streamRig{t: t, pool: pgtest.Pool(t, pg.URL())}
}

func (h *restoreHistory) advanceTo(xid uint64) {
	h.exec(fmt.Sprintf(`do $$ begin while pg_current_xact_id() < '%d' loop commit; end loop; end $$`, xid))
}

func (h *restoreHistory) change(c outbox.Change) {
	h.must(func(tx pgx.Tx) error { return c(h.t.Context(), tx) })
}

func (h *restoreHistory) step() {
	s := h.subscribers[h.random.IntN(len(h.subscribers))]
	partner := append([]string{""}, historyPartners...)[h.random.IntN(4)]
	switch n := h.random.IntN(20); {
	case n < 8:
		h.writeEvents()
	case n < 10:
		h.subscribe(h.random.IntN(3) == 0)
	case n < 11:
		h.change(outbox.Pause(s.spec.Name, partner, "p. admin", "maintenance"))
	case n < 12:
		h.change(outbox.Resume(s.spec.Name, partner))
	case n < 17:
		h.deliver(s)
	default:
		h.poll(h.readers[h.random.IntN(len(h.readers))], 1+h.random.IntN(20))
	}
	h.advanceTo(h.nextXID() + h.random.Uint64N(10))
}

// writeEvents commits two transactions. As with concurrent writers, the second may have the earlier event IDs.
func (h *restoreHistory) writeEvents() {
	ids := [][]uuid.UUID{{newID(), newID()}, {newID()}}
	if h.random.IntN(2) == 0 {
		slices.Reverse(ids)
	}
	for _, transaction := range ids {
		var events []outbox.Event
		for _, id := range transaction {
			e := outbox.Event{Partner: historyPartners[h.random.IntN(3)], ID: id, Kind: outbox.KindEvent, Type: outbox.DocumentCreated,
				Month:   time.Date([]int{2027, 9999}[h.random.IntN(2)], 1, 1, 0, 0, 0, 0, time.UTC), // two partitions
				Subject: fmt.Sprint(len(h.written)), Data: map[string]any{}}
			events = append(events, e)
			h.written = append(h.written, e.Partner+" "+e.Subject)
		}
		var b pgx.Batch
		if err := errors.Join(outbox.QueueEvents(&b, events), h.pool.SendBatch(h.t.Context(), &b).Close()); err != nil {
			h.t.Fatal(err)
		}
	}
}

func (h *restoreHistory) subscribe(paused bool) {
	s := &subscriber{spec: webhookSpec()}
	s.spec.Name = fmt.Sprint("s", len(h.subscribers))
	if h.random.IntN(4) > 0 {
		s.spec.From = outbox.FromNow
		s.start = len(h.written)
	}
	h.put(s.spec)
	if paused {
		h.change(outbox.Pause(s.spec.Name, "", "p. admin", "not ready"))
	}
	h.subscribers = append(h.subscribers, s)
}

func (h *restoreHistory) deliver(s *subscriber) {
	h.receiver = &s.receiver
	h.streams = h.open(s.spec)
	h.run()
}

func (h *restoreHistory) poll(r *feedReader, limit int) {
	page, err := h.readFeed(r.cursor, limit)
	if err != nil {
		h.t.Fatal(err)
	}
	for _, e := range page.Events {
		r.seen = append(r.seen, e.Partner+" "+e.Subject)
	}
	r.cursor = page.Next
}

// restoreInto moves the history to a new cluster with the given counter. The dump's last transactions follow last. If
// overtake is set, the counter passes them before the restore is detected.
func (h *restoreHistory) restoreInto(counter, last uint64, overtake bool) {
	t := h.t
	dump := h.client(nil, "pg_dump", "--data-only", "--table=outbox*", "--table=subscription*", "--table=outgoing")
	h.streamRig = newCluster(t)
	if now := h.nextXID(); now > counter {
		t.Fatalf("the new cluster's counter is %d, want at most %d", now, counter)
	}
	h.advanceTo(counter)
	h.client(dump, "psql", "--quiet", "--no-psqlrc", "--set=ON_ERROR_STOP=1", "--file=-")

	if overtake || h.random.IntN(2) == 0 { // a gateway was running
		h.writeEvents()
	}
	if overtake {
		h.advanceTo(last + 10)
	}
	interruption := errors.New("interrupted")
	interrupted := outbox.Outgoing{Pool: h.pool, Restored: func(context.Context, pgx.Tx) error { return interruption }}
	if _, err := interrupted.Look(t.Context()); !errors.Is(err, interruption) {
		t.Fatalf("the interrupted start: %v", err)
	}
	var gateways sync.WaitGroup
	var detected atomic.Int32
	for range 2 {
		gateways.Go(func() {
			if restored, err := (outbox.Outgoing{Pool: h.pool}).Look(t.Context()); err != nil {
				t.Error(err)
			} else if restored {
				detected.Add(1)
			}
		})
	}
	gateways.Wait()
	if n := detected.Load(); n != 1 {
		t.Fatalf("%d gateways handled the restore, want 1", n)
	}
	h.change(outbox.Confirm("p. admin"))
}

// client runs a program of PostgreSQL on the current cluster, and returns its output.
func (h *restoreHistory) client(stdin []byte, name string, args ...string) []byte {
	bin, err := embeddedpg.Bin()
	if err != nil {
		h.t.Fatal(err)
	}
	var stderr bytes.Buffer
	cmd := exec.CommandContext(h.t.Context(), filepath.Join(bin, name), append(args, h.pool.Config().ConnString())...)
	cmd.Stdin = bytes.NewReader(stdin)
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		h.t.Fatalf("%s: %v\n%s", name, err, &stderr)
	}
	return out
}

// verify checks each partner's whole sequence, which implies the order of each document's events.
func (h *restoreHistory) verify() {
	for _, s := range h.subscribers {
		h.change(outbox.Resume(s.spec.Name, ""))
		for _, partner := range historyPartners {
			h.change(outbox.Resume(s.spec.Name, partner))
		}
		h.deliver(s)
		for _, partner := range historyPartners {
			ofPartner := func(events []string) []string {
				return slices.DeleteFunc(slices.Clone(events), func(e string) bool { return !strings.HasPrefix(e, partner) })
			}
			if diff := cmp.Diff(ofPartner(h.written[s.start:]), ofPartner(s.receiver.list()), cmpopts.EquateEmpty()); diff != "" {
				h.t.Errorf("subscription %s (-owed +received):\n%s", s.spec.Name, diff)
			}
		}
	}
	for i, r := range h.readers {
		h.poll(r, len(h.written))
		if diff := cmp.Diff(h.written, r.seen); diff != "" {
			h.t.Errorf("feed reader %d (-written +read):\n%s", i, diff)
		}
	}
}
