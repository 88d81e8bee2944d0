//go:build integration

// Package stops_test checks that nothing stops or goes missing silently: whatever a partner has sent is at the consumer, or
// an open row of the work queue counts it, and an email has said so. Neither time nor a purge changes that.
package stops_test

import (
	"slices"
	"sync"
	"testing"
)

// stopped is the number of documents that are sent during a stop.
const stopped = 20

// concurrentScenarios exceeds the number of cores, because a scenario mostly waits for background jobs.
const concurrentScenarios = 10

// scenario is one way in which documents fail to reach the consumer. Each function may be nil.
type scenario struct {
	name  string
	inCI  bool // otherwise it needs the tag long
	alone bool // it disturbs the other databases of the server, as an open transaction does

	// testing is set if the partner starts in its testing stage. No document then precedes the stop.
	testing bool

	setUp  func(*rig) // changes the installation, which still works afterwards
	stop   func(*rig)
	send   func(r *rig, n int) // sends document n during the stop; the default is rig.send
	repair func(*rig)
	// recover makes the documents of the stop arrive, if the repair does not; see resend.
	recover func(*rig)
	// dismissed is set if recover ends with a dismissal, because the gateway cannot know that the documents have arrived.
	dismissed bool
	// uncounted is set if the documents wait on a server that the gateway cannot ask. A row may then count too few.
	uncounted bool
}

// resend is the recovery from refusals.
func resend(r *rig) {
	for n := 1; n <= stopped; n++ {
		r.send(n)
	}
}

func scenarios() []scenario {
	return slices.Concat(deliveryStops(), sourceStops(), strayFolders(), refusals(), acceptedStops())
}

func TestEveryMissingDocumentIsReported(t *testing.T) {
	var running sync.WaitGroup
	slots := make(chan struct{}, concurrentScenarios)
	selected := slices.DeleteFunc(scenarios(), func(s scenario) bool { return !s.inCI && !long })
	for _, s := range selected {
		if !s.alone {
			slots <- struct{}{}
			running.Go(func() {
				defer func() { <-slots }()
				t.Run(s.name, s.run)
			})
		}
	}
	running.Wait()
	for _, s := range selected {
		if s.alone {
			t.Run(s.name, s.run)
		}
	}
}

func (s scenario) run(t *testing.T) {
	r := newRigAt(t, map[bool]string{false: "live", true: "testing"}[s.testing])
	r.uncounted = s.uncounted
	do := func(step func(*rig)) {
		if step != nil {
			step(r)
		}
	}
	do(s.setUp)
	r.subscribeOperators()
	if !s.testing {
		r.deliver(0, nil)
		r.awaitArrival("before the stop")
	}

	do(s.stop)
	for n := 1; n <= stopped; n++ {
		r.deliver(n, s.send)
	}
	r.check("during the stop")
	if missing := r.missing(); missing != stopped {
		t.Fatalf("the scenario has stopped %d of %d documents", missing, stopped)
	}
	r.restart()
	r.check("after a restart")
	later := func() {
		r.age(40 * day)
		r.check("after 40 days and a purge")
	}
	if s.recover == nil { // otherwise the rows must also outlast the cause
		later()
	}

	do(s.repair)
	r.deliver(stopped+1, nil)
	if s.recover != nil {
		r.check("after the repair")
		later()
		s.recover(r)
	}
	r.awaitArrival("at the end")
	end := "resolved"
	if s.dismissed {
		end = "dismissed"
	}
	r.awaitEnd(end)
}
