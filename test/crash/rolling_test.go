//go:build integration && long && linux

package crash_test

import (
	"fmt"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/internal/testkit/wait"
)

// rollingLoad is the number of deliveries that each gateway must acknowledge at each step of the rolling upgrade.
const rollingLoad = 5

// cluster is what stands behind a balancer: the programs that take deliveries now.
type cluster struct {
	mu   sync.Mutex
	list []*program
	next int
}

// pick gives one by turns.
func (c *cluster) pick() *program {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.next++
	return c.list[c.next%len(c.list)]
}

func (c *cluster) add(p *program) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.list = append(c.list, p)
}

func (c *cluster) remove(p *program) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.list = slices.DeleteFunc(c.list, func(other *program) bool { return other == p })
}

// traffic is what one partner sends over a cluster until it is told to end, one
// message after the other, each of them at once twice, and then once more.
type traffic struct {
	partner partner
	keyed   bool
	sent    []string // bodies of the receipts
	fault   error
	by      *sync.Map // *program → *atomic.Int64 of acknowledged deliveries
}

func (x *traffic) run(c *cluster, end <-chan struct{}) {
	for {
		select {
		case <-end:
			return
		default:
		}
		if err := x.one(c); err != nil {
			x.fault = fmt.Errorf("message %d of %s: %w", len(x.sent), x.partner.id(), err)
			return
		}
	}
}

func (x *traffic) one(c *cluster) error {
	i := len(x.sent)
	key := ""
	if x.keyed {
		key = fmt.Sprint("key-", i)
	}
	payload := x.partner.interchange(fmt.Sprint("REF", i), fmt.Sprintf("RG-%d", i))
	var answers [2]answer
	var errs [2]error
	var wg sync.WaitGroup
	for n := range answers {
		wg.Go(func() { answers[n], errs[n] = x.until(c, payload, key) })
	}
	wg.Wait()
	for n := range answers {
		if errs[n] != nil {
			return errs[n]
		}
	}
	again, err := x.until(c, payload, key)
	if err != nil {
		return err
	}
	for _, a := range append(answers[:], again) {
		if a.status != http.StatusCreated && a.status != http.StatusOK || a.body != again.body {
			return fmt.Errorf("%d %s, and the repeat %d %s", a.status, a.body, again.status, again.body)
		}
	}
	if again.status != http.StatusOK || again.verdict != "duplicate" {
		return fmt.Errorf("the repeat is %d %s", again.status, again.verdict)
	}
	if i%5 == 4 { // other content under a known reference is a drift, whoever looks at it
		drift, err := x.until(c, x.partner.amounts(fmt.Sprint("REF", i), "7.00", fmt.Sprintf("RG-%d", i)), "")
		if err != nil {
			return err
		}
		if drift.status != http.StatusUnprocessableEntity || drift.verdict != "drift" {
			return fmt.Errorf("other content is told %d %s: %s", drift.status, drift.verdict, drift.body)
		}
	}
	x.sent = append(x.sent, again.body)
	return nil
}

// until sends, to whoever is there, until there is an answer that stands.
func (x *traffic) until(c *cluster, payload, key string) (answer, error) {
	for range 1000 {
		to := c.pick()
		a, err := x.partner.send(to, payload, key)
		if err != nil { // it is being replaced
			continue
		}
		if err := a.wellFormed(); err != nil {
			return a, err
		}
		if !a.isTryAgain() {
			n, _ := x.by.LoadOrStore(to, &atomic.Int64{})
			n.(*atomic.Int64).Add(1)
			return a, nil
		}
	}
	return answer{}, fmt.Errorf("no answer that stands after 1000 tries")
}

// TestRollingRestart replaces two gateways of the release before by two of this
// one, one after the other, under load, on one database: this one brings the schema
// up to date while the others go on.
func TestRollingRestart(t *testing.T) {
	t.Parallel()
	old := testkit.PreviousBinary(t)
	testkit.FaultBinary(t) // built now, so that the load does not run for the length of a build
	for _, way := range []string{"stopped", "killed"} {
		for n := range *runs {
			run(t, fmt.Sprintf("the old ones are %s/%d", way, n+1), func(t *testing.T) {
				rolling(t, old, func(p *program) {
					if way == "killed" {
						p.kill(t)
						return
					}
					p.terminate(t)
					p.ended(t)
					if code := p.state.ExitCode(); code != 0 {
						t.Errorf("a gateway that was stopped ended with %d:\n%s", code, p.said())
					}
				})
			})
		}
	}
}

func rolling(t *testing.T, old string, end func(*program)) {
	const partners = 4
	site := emptySite(t)
	dir := t.TempDir()
	one := startProgram(t, old, dir, "EDIGW_DATABASE_URL="+site.url)
	site.applyBy(t, old, dir, partners)
	two := startProgram(t, old, t.TempDir(), "EDIGW_DATABASE_URL="+site.url)
	behind := &cluster{list: []*program{one, two}}
	before := site.version(t)

	var acknowledged sync.Map
	by := func(p *program) int64 {
		n, ok := acknowledged.Load(p)
		if !ok {
			return 0
		}
		return n.(*atomic.Int64).Load()
	}
	more := func(p *program, what string) {
		t.Helper()
		for goal := by(p) + rollingLoad; by(p) < goal; { // the deadline applies to progress
			had := by(p)
			wait.Until(t, what, func() bool { return by(p) > had })
		}
	}
	stop, all := make(chan struct{}), make([]*traffic, partners)
	var wg sync.WaitGroup
	defer wg.Wait()
	ended := sync.OnceFunc(func() { close(stop) })
	defer ended()
	for i := range all {
		x := &traffic{partner: site.partner(t), keyed: i%2 == 0, by: &acknowledged}
		all[i] = x
		wg.Go(func() { x.run(behind, stop) })
	}
	more(one, "the old ones take deliveries")
	more(two, "the old ones take deliveries")

	three := start(t, site.url) // migrates
	if now := site.version(t); now < before {
		t.Errorf("the schema was version %d and is %d", before, now)
	}
	more(one, "an old one takes deliveries on the new schema")
	more(two, "an old one takes deliveries on the new schema")
	// The old gateway stays behind the balancer while it ends, so that it is interrupted with deliveries in flight.
	behind.add(three)
	end(one)
	behind.remove(one)
	more(three, "the new one takes deliveries beside the old one")
	more(two, "the old one takes deliveries beside the new one")
	four := start(t, site.url)
	behind.add(four)
	end(two)
	behind.remove(two)
	more(three, "the new ones take deliveries")
	more(four, "the new ones take deliveries")
	ended()
	wg.Wait()

	for _, x := range all {
		if x.fault != nil {
			t.Error(x.fault)
		}
		rows := x.partner.rows(t, site.pool)
		if x.fault == nil && rows["document"] != len(x.sent) {
			t.Errorf("%s: %d documents of %d messages", x.partner.id(), rows["document"], len(x.sent))
		}
		x.partner.eachOnce(t, site.pool)
		for i, body := range x.sent { // what any of them promised, the new ones repeat
			key := ""
			if x.keyed {
				key = fmt.Sprint("key-", i)
			}
			again := x.partner.retry(t, three, x.partner.interchange(fmt.Sprint("REF", i), fmt.Sprintf("RG-%d", i)), key)
			if diff := cmp.Diff(body, again.body); diff != "" {
				t.Fatalf("%s: another receipt for message %d:\n%s", x.partner.id(), i, diff)
			}
		}
	}
	three.noPanic(t)
	four.noPanic(t)
}
