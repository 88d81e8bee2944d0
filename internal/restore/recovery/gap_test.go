package recovery

import (
	"encoding/binary"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/restore/detection"
)

// The oracle marks the minutes between the first and the last use of each data directory.
func TestGapSpansTheTimeThatNoDataDirectoryWitnessed(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(1, 0))
	at := func(minute int) time.Time { return time.Date(2027, 1, 1, 0, minute, 0, 0, time.UTC) }
	for range 2000 {
		var gateways []detection.Other
		var witnessed [60]bool
		for _, first := range random.Perm(40)[:1+random.IntN(5)] {
			last := first + 1 + random.IntN(19)
			id := uuid.Must(uuid.NewV7())
			copy(id[:6], binary.BigEndian.AppendUint64(nil, uint64(at(first).UnixMilli()-1))[2:])
			gateways = append(gateways, detection.Other{Node: id, MarkedAt: at(last)})
			for minute := first; minute < last; minute++ {
				witnessed[minute] = true
			}
		}
		earliest := random.IntN(30)
		var want gap
		lastSeen := -1
		for minute, seen := range witnessed {
			if !seen {
				continue
			}
			if lastSeen >= 0 && lastSeen < minute-1 && minute > earliest {
				if want.from.IsZero() {
					want.from = at(lastSeen + 1)
				}
				want.until = at(minute)
			}
			lastSeen = minute
		}
		var got gap
		if g := gapOfNewGateways(gateways, at(earliest)); g != nil {
			got = *g
		}
		if !got.from.Equal(want.from) || !got.until.Equal(want.until) {
			t.Fatalf("%v after minute %d: got %v, want %v", witnessed, earliest, got, want)
		}
	}
}
