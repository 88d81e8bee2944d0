package projection

import (
	"context"
	"errors"
	"slices"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"
)

func TestOnlyAFailureThatAPartnerCanCauseIsIsolated(t *testing.T) {
	for name, c := range map[string]struct {
		code           string
		steps, pending int
	}{
		"invalid data":      {"22003", 5, 1},
		"missing privilege": {"42501", 1, 4},
	} {
		t.Run(name, func(t *testing.T) {
			ids := []string{"a", "b", "c", "d"}
			var f Follower
			f.Add(ids...)
			failure := &pgconn.PgError{Code: c.code}
			steps := 0
			err := f.visitAll(t.Context(), &Guard{}, ids, func(_ context.Context, ids []string, _ *Attempt) (Outcome, error) {
				steps++
				if slices.Contains(ids, "c") {
					return Outcome{}, failure
				}
				return Outcome{}, nil
			}, &Outcome{})
			if !errors.Is(err, failure) || steps != c.steps || len(f.pending) != c.pending || !f.pending["c"] {
				t.Errorf("%d steps left %v pending: %v", steps, f.pending, err)
			}
		})
	}
}
