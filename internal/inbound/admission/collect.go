package admission

import (
	"runtime/debug"
	"sync"
)

// frequentGCPercent is Go's default. The gateway normally lets garbage grow much further, to save CPU on deliveries.
const frequentGCPercent = 100

var frequentGC struct {
	sync.Mutex
	users  int
	before int // the percentage to restore
}

// CollectOften keeps the heap within twice the live data until the returned function is called. It is for bulk work that
// produces much garbage. A stricter GOGC, or GOGC=off, stays in force.
func CollectOften() (restore func()) {
	g := &frequentGC
	g.Lock()
	defer g.Unlock()
	if g.users++; g.users == 1 {
		if g.before = debug.SetGCPercent(frequentGCPercent); g.before < frequentGCPercent {
			debug.SetGCPercent(g.before)
		}
	}
	return func() {
		g.Lock()
		defer g.Unlock()
		if g.users--; g.users == 0 {
			debug.SetGCPercent(g.before)
		}
	}
}

// largePayload is the size from which the garbage of one payload would fill the heap up to its limit.
const largePayload = 8 << 20

// CollectFor is like CollectOften for a large payload, and does nothing for a smaller one.
func CollectFor(payload int64) (restore func()) {
	if payload < largePayload {
		return func() {}
	}
	return CollectOften()
}
