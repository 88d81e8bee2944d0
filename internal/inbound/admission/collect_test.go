package admission

import (
	"runtime/debug"
	"testing"
)

func TestCollectOftenLastsUntilItsLastUserEnds(t *testing.T) {
	defer debug.SetGCPercent(debug.SetGCPercent(100))
	current := func() int {
		percent := debug.SetGCPercent(100)
		debug.SetGCPercent(percent)
		return percent
	}
	for configured, want := range map[int]int{600: 100, 50: 50, -1: -1} {
		debug.SetGCPercent(configured)
		first, second := CollectOften(), CollectOften()
		first()
		during := current()
		second()
		if after := current(); during != want || after != configured {
			t.Errorf("GOGC=%d is %d during the work and %d afterwards", configured, during, after)
		}
	}
}

func TestCollectForChangesNothingForAnOrdinaryPayload(t *testing.T) {
	defer debug.SetGCPercent(debug.SetGCPercent(600))
	for size, want := range map[int64]int{2 << 20: 600, 12 << 20: 100} {
		restore := CollectFor(size)
		during := debug.SetGCPercent(want)
		restore()
		if during != want {
			t.Errorf("GOGC is %d for %d bytes, want %d", during, size, want)
		}
	}
}
