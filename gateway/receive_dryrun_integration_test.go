//go:build integration

package gateway_test

import (
	"maps"
	"slices"
	"testing"
)

func TestForesee(t *testing.T) {
	t.Parallel()
	for _, name := range slices.Sorted(maps.Keys(rowTests)) {
		t.Run("what row "+name+" does is said before, and not done", func(t *testing.T) {
			r := newRig(t)
			r.sees = true
			rowTests[name](t, r)
		})
	}
}
