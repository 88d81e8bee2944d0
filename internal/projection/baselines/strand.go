package baselines

import (
	"cmp"
	"slices"
	"time"
)

// Strand is one counter at the sender: a run of numbers that are Step apart.
type Strand struct {
	Low   int64     `json:"low"`  // first number seen since the last restart
	Head  int64     `json:"head"` // highest number seen
	Step  int64     `json:"step"`
	Since time.Time `json:"since"`          // arrival time of Low
	Last  time.Time `json:"last"`           // time of the latest arrival
	Wait  []Missing `json:"wait,omitempty"` // skipped numbers that are not yet part of a Gap
}

// Missing is a skipped number that may still arrive.
type Missing struct {
	N      int64     `json:"n"`
	At     time.Time `json:"at"` // arrival time of the next higher number
	Before int64     `json:"before"`
	After  int64     `json:"after"`
}

// advance moves the head to n, and records the skipped numbers as missing.
func (x *Strand) advance(n int64, at time.Time) {
	x.addMissing(x.Head+x.Step, n, x.Head, n, at)
	x.Head, x.Last = n, at
}

// addMissing records the numbers from, from+Step, … below to as missing between the references before and after.
func (x *Strand) addMissing(from, to, before, after int64, at time.Time) {
	for m := from; m < to; m += x.Step {
		x.Wait = append(x.Wait, Missing{N: m, At: at, Before: before, After: after})
	}
	x.Wait = x.Wait[max(0, len(x.Wait)-maxMissing):]
}

// wrapLimit detects a counter that wraps around. If the head is just below a limit such as 99999 and n is just above
// zero, it returns that limit. Otherwise it returns 0.
func (x *Strand) wrapLimit(n int64) (top int64) {
	if n < 0 || n > maxJump*x.Step || x.Head <= 2*maxJump*x.Step {
		return 0
	}
	for top = 9; top < x.Head; top = top*10 + 9 {
	}
	if top-x.Head >= maxJump*x.Step {
		return 0
	}
	return top
}

// wrapAround advances the strand past top to n.
func (x *Strand) wrapAround(n, top int64, at time.Time) {
	before := x.Head
	x.addMissing(x.Head+x.Step, top+1, before, n, at)
	start := n % x.Step
	if start == 0 && n > 0 {
		start = x.Step // the counter may not use 0
	}
	x.addMissing(start, n, before, n, at)
	x.Low, x.Head, x.Since, x.Last = n, n, at, at
}

// findStrand returns the strand that the newest number in list forms with its neighbours, or nil. A strand requires at
// least need numbers with a common step, which are nearly complete and arrived mostly in ascending order.
func findStrand(list []Seen, need int) *Strand {
	if len(list) < need {
		return nil
	}
	newest := list[len(list)-1]
	sorted := slices.Clone(list)
	slices.SortFunc(sorted, func(a, b Seen) int { return cmp.Compare(a.N, b.N) })
	// Find the run of close neighbours around the newest number.
	at := slices.IndexFunc(sorted, func(o Seen) bool { return o.N == newest.N })
	step := commonStep(sorted)
	if step == 0 {
		return nil
	}
	near := func(a, b Seen) bool { d := b.N - a.N; return d%step == 0 && d <= step*int64(need)/2 }
	from, to := at, at+1
	for from > 0 && near(sorted[from-1], sorted[from]) {
		from--
	}
	for to < len(sorted) && near(sorted[to-1], sorted[to]) {
		to++
	}
	run := sorted[from:to]
	if len(run) < need {
		return nil
	}
	low, head := run[0], run[len(run)-1]
	if places := (head.N-low.N)/step + 1; places*4 > int64(len(run))*5 { // fewer than 80% arrived
		return nil
	}
	x := &Strand{Low: low.N, Head: head.N, Step: step, Since: low.At, Last: newest.At}
	rises := 0
	byTime := slices.Clone(run)
	slices.SortStableFunc(byTime, func(a, b Seen) int { return a.At.Compare(b.At) })
	for i := 1; i < len(byTime); i++ {
		if byTime[i].N > byTime[i-1].N {
			rises++
		}
	}
	if rises*4 < (len(run)-1)*3 { // a small range in random order is not a counter
		return nil
	}
	for i := 1; i < len(run); i++ {
		x.addMissing(run[i-1].N+step, run[i].N, run[i-1].N, run[i].N, latest(run[i].At, run[i-1].At))
	}
	return x
}

// commonStep returns the most frequent difference between neighbours, or 0 if it is too rare to indicate a counter.
func commonStep(sorted []Seen) int64 {
	count := map[int64]int{}
	best := int64(0)
	for i := 1; i < len(sorted); i++ {
		d := sorted[i].N - sorted[i-1].N
		if count[d]++; count[d] > count[best] || count[d] == count[best] && d < best {
			best = d
		}
	}
	if count[best]*2 < min(len(sorted)-1, minLaterStrand) {
		return 0
	}
	return best
}
