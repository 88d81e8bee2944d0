//go:build integration && long

package main

import (
	"bytes"
	"testing"
)

// Building the gateway with a planted bug takes too long for this test; `make torture-planted` does it for every bug.
func TestShortSeedViolatesNothing(t *testing.T) {
	var out bytes.Buffer
	if err := program(t.Context(), []string{"-size", "quick", "-from", "1", "-reports", t.TempDir()}, &out); err != nil {
		t.Errorf("%v\n%s", err, out.String())
	}
	t.Log(out.String())
}
