//go:build integration && long && linux

package main

import (
	"testing"

	"github.com/edigw/edigw/internal/testkit"
)

// TestEachInvoicePostsOnceWhileProcessesAreKilled is the short form of `make drill-sources`.
func TestEachInvoicePostsOnceWhileProcessesAreKilled(t *testing.T) {
	program := testkit.Binary(t)
	for name := range starters {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			d := &drill{program: program, invoices: 1200, rounds: 1, short: true, out: t.Output()}
			if err := d.run(t.Context(), name); err != nil {
				t.Fatal(err)
			}
		})
	}
}
