//go:build integration

package main

import (
	"bytes"
	"testing"
)

func TestShort(t *testing.T) {
	t.Run("a short seed violates nothing", func(t *testing.T) {
		var out bytes.Buffer
		if err := program(t.Context(), []string{"-size", "quick", "-from", "1", "-reports", t.TempDir()}, &out); err != nil {
			t.Errorf("%v\n%s", err, out.String())
		}
		t.Log(out.String())
	})
	t.Run("a planted bug is found", func(t *testing.T) {
		var out bytes.Buffer
		if err := program(t.Context(), []string{"-size", "quick", "-planted", "acknowledge-before-commit", "-reports", t.TempDir()}, &out); err != nil {
			t.Errorf("%v\n%s", err, out.String())
		}
	})
}
