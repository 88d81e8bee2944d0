package source

import (
	"testing"
	"time"
)

func TestBacklogStallsOnlyWithoutProgress(t *testing.T) {
	start := time.Now()
	later := start.Add(stallAfter + time.Minute)
	var b backlog
	b.observe(3, start)
	b.observe(5, later)
	if b.stalled(start.Add(time.Minute)) || !b.stalled(later) {
		t.Error("a backlog must count as stalled after stallAfter, and not before")
	}
	b.progress()
	if b.observe(4, later); b.stalled(later) {
		t.Error("stalled although a record was consumed")
	}
	if b.observe(0, later); b.stalled(later.Add(time.Hour)) {
		t.Error("stalled although nothing is waiting")
	}
}
