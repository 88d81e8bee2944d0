//go:build integration && long

package trade_test

import (
	"cmp"
	"fmt"
	"testing"
)

func TestTwentyThousandDocuments(t *testing.T) {
	t.Parallel()
	for i := range uint64(5) {
		t.Run(fmt.Sprint("seed ", *seed+1+i), func(t *testing.T) {
			t.Parallel()
			simulateTrade(t, *seed+1+i, cmp.Or(*size, 4000))
		})
	}
}
