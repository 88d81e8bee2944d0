package admission

import (
	"os"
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

// maxRaisedLimit leaves room for the executable's pages within the 512 MiB that the manual allows for large documents.
const maxRaisedLimit = 400 << 20

// raiseLimit raises the default soft memory limit for work that needs n bytes, until the returned function is called. Near
// the limit, the collector runs continuously, although it can free little. A limit from GOMEMLIMIT stays in force. Calls
// must not overlap.
func raiseLimit(n int64) (restore func()) {
	before, raised := debug.SetMemoryLimit(-1), min(2*n, maxRaisedLimit)
	if _, explicit := os.LookupEnv("GOMEMLIMIT"); explicit || raised <= before {
		return func() {}
	}
	restorePercent := CollectOften()
	debug.SetMemoryLimit(raised)
	return func() {
		debug.SetMemoryLimit(before)
		restorePercent()
	}
}
