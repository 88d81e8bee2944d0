package admission

import (
	"os"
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

func TestOversizedWorkRaisesOnlyTheDefaultMemoryLimit(t *testing.T) {
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(DefaultMemory))
	for _, c := range []struct {
		setting    string
		need, want int64
	}{{"", 80 << 20, DefaultMemory}, {"", 150 << 20, 300 << 20}, {"", 1 << 30, maxRaisedLimit}, {"192MiB", 1 << 30, DefaultMemory}} {
		if t.Setenv("GOMEMLIMIT", c.setting); c.setting == "" {
			_ = os.Unsetenv("GOMEMLIMIT") // the name is valid
		}
		var m Memory
		x, err := m.Reserve(t.Context(), MemoryRequest{Account: "acme", Total: DefaultMemory / 2, Share: DefaultMemory / 4, N: c.need})
		if err != nil {
			t.Fatal(err)
		}
		during := debug.SetMemoryLimit(-1)
		x.Release()
		x.Release()
		if after := debug.SetMemoryLimit(-1); during != c.want || after != DefaultMemory {
			t.Errorf("%+v: the limit is %d during the work and %d afterwards", c, during, after)
		}
	}
}
