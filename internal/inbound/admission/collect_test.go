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
