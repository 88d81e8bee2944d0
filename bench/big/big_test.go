//go:build integration && long

package main

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/testkit"
)

// TestSmallForms do what `make big`, `make big-as4` and `make big-invoices` do, on files
// of some MiB.
func TestSmallForms(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
	defer cancel()
	program := testkit.Binary(t)
	for name, c := range map[string]struct {
		big big
		run func(*big, context.Context) error
	}{
		"8 MiB over HTTP": {big{size: 8 << 20}, (*big).run},
		// A payload that was in memory once would exceed this growth. The idle gateway's memory follows the binary's size.
		"16 MiB over AS4": {big{size: 16 << 20, env: []string{"GOMEMLIMIT=48MiB"}, growth: 34 << 20, deferred: true}, (*big).receiveAS4},
		"1000 invoices":   {big{messages: 1000, env: []string{"GOMEMLIMIT=48MiB"}, growth: 46 << 20}, (*big).receiveInvoices},
	} {
		t.Run(name, func(t *testing.T) {
			var out strings.Builder
			b := c.big
			b.program, b.out = program, &out
			if err := c.run(&b, ctx); err != nil {
				t.Fatalf("%v\n%s", err, &out)
			}
			t.Log("\n" + out.String())
			if len(b.broken) > 0 {
				t.Errorf("broken: %v", b.broken)
			}
		})
	}
}
