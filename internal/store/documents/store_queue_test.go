package documents

import (
	"slices"
	"testing"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/testkit/maptest"
)

func TestQueueAllocatesNothingPerLine(t *testing.T) {
	d, _ := single(t, maptest.TwentyLines())
	d.ID = newID(t)
	d.Lines = slices.Repeat(d.Lines, 50)
	rows := []Row{{Document: d, State: StateLive, MessageID: "unb:a"}}
	allocations := testing.AllocsPerRun(3, func() {
		if err := Queue(&pgx.Batch{}, "acme", rows); err != nil {
			t.Fatal(err)
		}
	})
	if allocations > float64(len(d.Lines))/2 {
		t.Errorf("%v allocations for %d lines", allocations, len(d.Lines))
	}
}

// BenchmarkQueue encodes a mapped invoice for the database.
func BenchmarkQueue(b *testing.B) {
	d, _ := single(b, maptest.TwentyLines())
	d.ID = uuid.MustParse("01940000-0000-7000-8000-000000000001")
	rows := []Row{{Document: d, State: StateLive, MessageID: "unb:a"}}
	b.ReportAllocs()
	for b.Loop() {
		var batch pgx.Batch
		if err := Queue(&batch, "acme", rows); err != nil {
			b.Fatal(err)
		}
	}
}
