//go:build integration && long

package retention_test

import (
	"testing"

	"github.com/edigw/edigw/internal/testkit"
)

// Release 67662624 had other rules for the period of originals, and none for records.
func TestDataOfAnEarlierReleaseExpiresNoSooner(t *testing.T) {
	t.Parallel()
	compareWithPreviousRelease(t, releasedDemo(t, testkit.FifthRelease))
}

func TestNoMarkerOutlastsItsPeriod(t *testing.T) {
	t.Parallel()
	checkExpiry(t, expiry, func(tr *trade, p, _ *partner) { tr.setPeriods(p, shortPeriod) })
}
