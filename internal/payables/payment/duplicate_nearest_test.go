package payment

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/doc/billing"
	"github.com/edigw/edigw/internal/testkit/pgtest"
)

func TestEachProbeGetsItsNearestBillsOnBothSides(t *testing.T) {
	t.Parallel()
	const documents, n = 100, billing.MaxCandidates
	random := rand.New(rand.NewPCG(1, 2))
	id := func(i int) uuid.UUID { return uuid.UUID{0: 1, 15: byte(i)} }
	var probes []probe
	var keys []int64
	var ids []uuid.UUID
	stored := map[int64][]int{}
	for key := range int64(300) {
		stored[key] = slices.Sorted(slices.Values(random.Perm(documents)[:key%60]))
		for _, i := range stored[key] {
			keys = append(keys, key)
			ids = append(ids, id(i))
		}
		for range 1 + random.IntN(8) {
			probes = append(probes, probe{len(probes), key, id(random.IntN(documents))})
		}
	}
	visited := 0
	err := pgx.BeginFunc(t.Context(), pgtest.New(t), func(tx pgx.Tx) error {
		if _, err := tx.Exec(t.Context(), `insert into payment_bill_key select unnest($1::int8[]), unnest($2::uuid[])`, keys, ids); err != nil {
			return err
		}
		return eachNearest(t.Context(), tx, probes, func(p probe, got []uuid.UUID) {
			visited++
			var before, after []uuid.UUID
			for _, i := range stored[p.key] {
				if own := int(p.document[15]); i < own {
					before = append(before, id(i))
				} else if i > own && len(after) < n {
					after = append(after, id(i))
				}
			}
			if want := append(before[max(len(before)-n, 0):], after...); !slices.Equal(got, want) {
				t.Errorf("probe %v: got %v, want %v", p, got, want)
			}
		})
	})
	if err != nil || visited != len(probes) {
		t.Errorf("visited %d of %d probes: %v", visited, len(probes), err)
	}
}
