//go:build integration && long && linux

package crash_test

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"net/http"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"
)

var drillSubmissions = flag.Int("submissions", 400, "number of submissions in TestSendingDrill")

// TestSendingDrill is `make drill-send`. A fifth of the submissions repeat an earlier one. A restore follows
// the other faults.
func TestSendingDrill(t *testing.T) {
	t.Parallel()
	total := *drillSubmissions
	documents := total - total/5
	d := &sendingDrill{drillNetwork: newDrillNetwork(t), t: t, ledger: map[int]drillAnswer{}}

	random := rand.New(rand.NewPCG(40, 1))
	work := make(chan int, total)
	for i, next := 0, 0; i < total; i++ {
		if i%5 == 4 { // mostly a recent one, which may still be in progress
			work <- max(0, next-1-random.IntN([]int{4, next}[random.IntN(2)]))
		} else {
			work <- next
			next++
		}
	}
	close(work)

	// The ERP stays a little ahead of the receiver, so that the faults hit submission and sending alike.
	ctx, stop := context.WithCancel(t.Context())
	var running sync.WaitGroup
	defer running.Wait()
	defer stop()
	var received, allowed atomic.Int64
	for range 8 {
		running.Go(func() {
			for n := range work {
				for int64(n) > min(received.Load()+200, allowed.Load()) && ctx.Err() == nil {
					time.Sleep(5 * time.Millisecond)
				}
				d.submit(ctx, n)
			}
		})
	}
	running.Go(func() {
		for ; ctx.Err() == nil; time.Sleep(100 * time.Millisecond) {
			d.shortenRetryDelays(ctx)
			d.checkClaims(ctx)
			var n int64
			if d.receiver.pool.QueryRow(ctx, `select count(*) from document where class = 'invoice'`).Scan(&n) == nil {
				received.Store(n)
			}
		}
	})

	faults := d.faults(t)
	rounds := max(1, documents/(len(faults)*250))
	for i := range rounds * len(faults) {
		mark := int64(documents * (i + 1) / (rounds*len(faults) + 1))
		allowed.Store(mark + int64(documents/(rounds*len(faults)+1)))
		d.await("the next fault is due", func() (int64, bool) { return received.Load(), received.Load() >= mark-10 })
		faults[i%len(faults)](random)
	}
	allowed.Store(int64(documents))
	d.await("every submission is answered", func() (int64, bool) { return d.done.Load(), d.done.Load() == int64(total) })
	d.await("every message is finished", func() (n int64, all bool) {
		err := d.senders.pool.QueryRow(ctx, `
			select coalesce(sum((description->'document_count')::int), 0) from outbound_message
			where status = case partner_id when 'by-as2' then 'accepted' else 'delivered' end`).Scan(&n)
		return n, err == nil && n == int64(documents)
	})
	stop()
	running.Wait()

	interchanges := d.compare(documents)
	if most := d.link.mostInFlight.Load(); interchanges >= documents || most <= 3 {
		t.Errorf("%d documents left in %d interchanges, at most %d at once, so nothing was collected or sent in parallel", documents, interchanges, most)
	}
	restored := d.restore(documents)
	if d.link.lost.Load() == 0 || d.claims.Load() == 0 {
		t.Errorf("%d responses were lost and %d statuses checked, so the drill showed nothing", d.link.lost.Load(), d.claims.Load())
	}
	t.Logf("%d submissions of %d documents in %d interchanges, up to %d in flight; %d process and database faults, %d lost responses, "+
		"%d failed requests; %d statuses checked under faults; %d more documents around a restore", total, documents, interchanges,
		d.link.mostInFlight.Load(), rounds*len(faults), d.link.lost.Load(), d.link.failed.Load(), d.claims.Load(), restored)
}

// faults returns one function for each kind of fault. Each returns when the failed part runs again.
func (d *sendingDrill) faults(t *testing.T) []func(*rand.Rand) {
	crash := func(s *drillSide) {
		s.signal(t, syscall.SIGKILL)
		<-s.server.Exited()
		if err := s.server.Stop(t.Context()); err != nil { // releases the directory
			t.Fatal(err)
		}
		s.again(t)
	}
	points := []string{"document effect sent", "submission committed", "document effect started", "submission written"}
	next := 0
	return []func(*rand.Rand){
		func(r *rand.Rand) { // the new process kills itself at a chosen step, and is replaced by the next fault
			d.senders.restart(t, 0, fmt.Sprintf("EDIGW_FAULT=%s=kill@%d", points[next%len(points)], 1+r.IntN(3)))
			next++
		},
		func(*rand.Rand) { d.receiver.restart(t, 0) },
		func(*rand.Rand) {
			d.senders.restart(t, 0)
			d.senders.restart(t, 1)
		},
		func(*rand.Rand) { crash(d.senders) },
		func(*rand.Rand) { d.toggleAsynchronousMDNs(t) },
		func(*rand.Rand) { crash(d.receiver) },
	}
}

// checkClaims compares the newest statuses with the receiver. A message that is said to have arrived must be there
// already. Nothing in the drill justifies any other final status.
func (d *sendingDrill) checkClaims(ctx context.Context) {
	var page struct{ Items []drillAnswer }
	if status, _, err := d.call(ctx, http.MethodGet, drillMessages+"?limit=300", "", "", &page); err != nil || status != http.StatusOK {
		return
	}
	var claimed []string
	for _, m := range page.Items {
		switch m.Status {
		case "delivered", "accepted":
			claimed = append(claimed, m.Number)
		case "queued", "sent", "unknown":
		default:
			d.t.Errorf("document %s is %s", m.Number, m.Status)
		}
	}
	var missing []string
	err := d.receiver.pool.QueryRow(ctx, `
		select array(select unnest($1::text[]) except select number from document where number = any($1) and state = 'live')`, claimed).Scan(&missing)
	if err == nil && len(missing) > 0 {
		d.t.Errorf("the sender reports %v as delivered, but the receiver does not have them", missing)
	}
	if err == nil {
		d.claims.Add(int64(len(claimed)))
	}
}
