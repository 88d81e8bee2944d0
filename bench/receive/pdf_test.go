//go:build integration && long && linux

package main

import (
	"context"
	"testing"

	"github.com/edigw/edigw/internal/testkit"
)

func TestLargePDFIsReceivedWithin256MiB(t *testing.T) {
	b := &bench{program: testkit.Binary(t)}
	err := b.withSite(t.Context(), func(ctx context.Context) error {
		peak, err := b.pdfMemory(ctx)
		if t.Logf("peak memory: %d MiB", peak>>20); peak > pdfMemoryBound {
			t.Error("the gateway and its worker exceeded 256 MiB")
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}
