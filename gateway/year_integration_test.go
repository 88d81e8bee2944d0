//go:build integration && long

package gateway_test

import (
	"testing"
)

// TestYear lives a year: three partners with retentions of their own, new invoices each
// day, repeats at every age, numbers that are used again, drifts, dead messages, holds, and
// settings that change. A purge runs each night and is cut off now and then. After each day
// what outcomes.md promises holds, by a ledger that is kept beside the database, and in the
// end every table and index has reached a plateau.
func TestYear(t *testing.T) {
	t.Parallel()
	p := yearShort
	if *yearPlot != "" {
		p = yearLong
	}
	y := newYear(t, p)
	for y.day = range p.length {
		y.live()
		y.days(1)
		y.night()
		y.check()
		if y.day%7 == 6 {
			y.weigh()
		}
	}
	y.plateau()
	if *yearPlot != "" {
		y.plot(*yearPlot)
	}
	t.Logf("%d days: %s", p.length, y.sum())
}
