//go:build integration

package scenarios_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/platform/lease"
)

// pass shortens every delay by the time until the next one ends, or by limit. It returns that time.
func (r *rig) pass(limit time.Duration) time.Duration {
	r.t.Helper()
	return r.passFrom(time.Now(), limit)
}

// The documents of each order must arrive in sequence, whatever fails and whichever attempt ends first.
func TestDependentDocumentsStayInOrder(t *testing.T) {
	for seed := range uint64(3) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			const inFlight, orders, stages = 4, 8, "RDIC"
			r, random := newRig(t, fmt.Sprint("in_flight: ", inFlight)), rand.New(rand.NewPCG(seed, 48))
			e := r.endpoint(func(string) error {
				if random.IntN(10) == 0 {
					return errDown
				}
				return nil
			})
			var submitted [orders]int
			var running []lease.Piece
			most, alarms := 0, 0
			for step := 0; len(e.arrived) < orders*len(stages); step++ {
				if o := random.IntN(orders); submitted[o] < len(stages) {
					r.queue(fmt.Sprintf("%c%d", stages[submitted[o]], o+1), fmt.Sprint("ON:PO-", o+1))
					submitted[o]++
				}
				if task := r.take(); task != nil {
					running = append(running, task)
					most = max(most, len(running))
					continue
				}
				if len(running) > 0 {
					i := random.IntN(len(running))
					r.check(running[i].Do(t.Context()))
					running = slices.Delete(running, i, i+1)
				} else if r.pass(time.Minute); step > 2000 {
					t.Fatalf("stuck after %v", e.arrived)
				}
				if q := r.queueStatus(); q.Paused || q.SetAside > 0 {
					alarms++
				}
			}
			for o := range orders {
				var got string
				for _, number := range e.arrived {
					if number[1:] == fmt.Sprint(o+1) {
						got += number[:1]
					}
				}
				if got != stages {
					t.Errorf("the documents of order %d arrived as %s", o+1, got)
				}
			}
			if most != inFlight || alarms > 0 {
				t.Errorf("at most %d were in flight, want %d; random failures raised %d alarms", most, inFlight, alarms)
			}
		})
	}
}

func TestOutagePausesTheQueueUntilItIsFixed(t *testing.T) {
	fixes := map[string]func(*rig){
		"by itself":   func(r *rig) { r.runFor(15 * time.Minute) },
		"by operator": func(r *rig) { r.check(r.Store.Resume(r.t.Context(), "acme")) },
		"by settings": func(r *rig) {
			r.configure("acknowledge_within: 2h")
			r.check(r.Store.ResumeChanged(r.t.Context()))
		},
	}
	for name, fix := range fixes {
		t.Run(name, func(t *testing.T) {
			r := newRig(t, "")
			failure := errDown
			e := r.endpoint(func(string) error { return failure })
			for i := range 20 {
				r.queue(fmt.Sprint("I", i+1))
			}
			r.runFor(time.Hour)
			r.check(r.Store.ResumeChanged(t.Context())) // nothing has changed
			tried := slices.Compact(slices.Sorted(slices.Values(e.tried)))
			if q := r.queueStatus(); !q.Paused || q.Waiting != 20 || r.take() != nil || len(tried) > 5 || r.count(outbound.Filter{NeedsAttention: true}) > 0 {
				t.Errorf("after trying %v, the queue is %+v", tried, q)
			}
			failure = nil
			fix(r)
			if r.runFor(0); len(e.arrived) != 20 || r.queueStatus().Paused {
				t.Errorf("after the fix, %v have arrived", e.arrived)
			}
		})
	}
}
