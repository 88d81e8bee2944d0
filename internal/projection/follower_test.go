package projection

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/edigw/edigw/internal/testkit/pgtest"
)

func TestOnlyAFailureThatAPartnerCanCauseIsIsolated(t *testing.T) {
	pool := pgtest.New(t)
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
			err := f.visitAll(t.Context(), &Guard{pool: pool}, ids, func(_ context.Context, ids []string, _ *Attempt) (Outcome, error) {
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

func TestARetryEndsOnlyIfTheStepHandlesTheDocument(t *testing.T) {
	t.Parallel()
	ctx, pool := t.Context(), pgtest.New(t)
	d := Document{Received, "acme", uuid.New()}
	if err := storeSetAside(ctx, pool, "job", d, errors.New("planted"), nil); err != nil {
		t.Fatal(err)
	}
	g := &Guard{pool: pool, job: "job", aside: map[uuid.UUID]bool{d.ID: true}}
	for _, pages := range []map[string]*Page{{}, {"acme": {}}} {
		if err := new(Follower).retry(ctx, g, d, func(_ context.Context, _ []string, a *Attempt) (Outcome, error) {
			a.Narrow(pages)
			return Outcome{}, nil
		}); err != nil {
			t.Fatal(err)
		}
		if list, err := ListSetAside(ctx, pool, "job"); err != nil || len(list) != 1-len(pages) {
			t.Errorf("set aside after a step with %d pages: %v (error %v)", len(pages), list, err)
		}
	}
}

func TestAnAbandonedStepCannotUseTheStateOfItsJob(t *testing.T) {
	t.Parallel()
	resume, result := make(chan struct{}), make(chan error)
	a := &Attempt{guard: &Guard{pool: pgtest.New(t), Timeout: 10 * time.Millisecond}}
	_, err := a.run(t.Context(), nil, func(_ context.Context, _ []string, a *Attempt) (Outcome, error) {
		<-resume
		result <- a.Exclusive(func() { t.Error("the step has used the state") })
		return Outcome{}, nil
	})
	close(resume)
	if late := <-result; !errors.Is(err, ErrTimeout) || !errors.Is(late, errAbandoned) {
		t.Errorf("the attempt returned %v, and the step got %v", err, late)
	}
}
