package baselines_test

import (
	"slices"
	"testing"
	"time"
)

func TestLateCommitIsCountedOrCausesNoGap(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		delay   time.Duration
		counted int
	}{
		"within the lag of the cursor": {time.Minute, 30},
		"behind the cursor":            {10 * time.Minute, 29},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newRig(t, "acme")
			list := sequence(monday, "%d", upTo(1, 30, 1)...)
			late := list[28]
			list[29].at = late.at.Add(time.Second)
			r.arrive(slices.Delete(list, 28, 29)...)
			r.pass(late.at.Add(c.delay))
			r.arrive(late)
			r.pass(r.now.Add(5 * 24 * time.Hour))
			if got, gaps := r.report("acme").Deliveries, r.gaps("open"); int(got) != c.counted || len(gaps) > 0 {
				t.Errorf("%d deliveries and the gaps %q, want %d and none", got, gaps, c.counted)
			}
		})
	}
}
