package projection

import (
	"context"
	"time"
)

// Faults lets a test make jobs fail for chosen documents.
type Faults struct {
	Timeout time.Duration // replaces the time limit of an attempt, unless it is zero
	// Inject is called in each attempt; for a [Follower], just before the commit. It may fail, panic or block.
	Inject func(job string, docs []Document) error
}

type (
	faultsKey  struct{}
	attemptKey struct{}
)

// WithFaults returns a context whose passes have the faults.
func WithFaults(ctx context.Context, f Faults) context.Context {
	return context.WithValue(ctx, faultsKey{}, f)
}

func faultsOf(ctx context.Context) Faults {
	f, _ := ctx.Value(faultsKey{}).(Faults)
	return f
}

func injectFault(ctx context.Context, job string, docs []Document) error {
	if inject := faultsOf(ctx).Inject; inject != nil {
		return inject(job, docs)
	}
	return nil
}

func injectStepFault(ctx context.Context) error {
	a, isStep := ctx.Value(attemptKey{}).(*Attempt)
	if !isStep {
		return nil
	}
	docs, _ := a.handled()
	return injectFault(ctx, a.guard.job, append(docs, a.suspects()...))
}
