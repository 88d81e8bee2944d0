//go:build integration && long

package main

import (
	"os"
	"slices"
	"strings"
	"testing"
)

func TestSidesTakeTurns(t *testing.T) {
	t.Parallel()
	for round, want := range [][]string{{"a", "b"}, {"b", "a"}, {"a", "b"}} {
		if got := inTurn([]string{"a", "b"}, round); !slices.Equal(got, want) {
			t.Errorf("round %d: got %v, want %v", round, got, want)
		}
	}
}

func TestStormRejectsABinaryWithoutFaultPoints(t *testing.T) {
	t.Parallel()
	program, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	for _, flag := range []string{"-program", "-against"} {
		if err := run(t.Context(), []string{flag, program}); err == nil || !strings.Contains(err.Error(), "-tags faults") {
			t.Errorf("%s: %v", flag, err)
		}
	}
}
