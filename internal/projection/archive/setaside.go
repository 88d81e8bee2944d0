package archive

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/projection"
)

// Job is the name of the projection.
const Job = "archive"

// buildTimeout limits the reading and compression of a pack. A request to the store adds its own limit.
const buildTimeout = 5 * time.Minute

// guardedStep is step under the failure policy. An original that is set aside is in no pack, so the purge keeps it.
func (w *Worker) guardedStep(ctx context.Context) (more bool, err error) {
	a, rules := w.Archive, w.rules // an abandoned attempt outlives the round
	guard, err := projection.NewGuard(ctx, a.Pool, Job)
	if err != nil {
		return false, err
	}
	guard.Timeout = buildTimeout
	write := func(ctx context.Context, docs []projection.Document) error {
		err := a.writeMissing(ctx, PolicyOf(rules, docs[0].Partner, a.external()), docs)
		if isStoreFailure := errors.Is(err, ErrUnavailable) || errors.Is(err, ErrOtherLocation) || isDamage(err); isStoreFailure {
			return projection.Environmental(err)
		}
		return err
	}
	return guard.Scan(ctx, write, func(handle projection.Work) (bool, error) { return w.step(ctx, handle) })
}

// writeMissing archives those of the originals that have no copy. They have one partner and direction.
func (a *Archive) writeMissing(ctx context.Context, p Policy, docs []projection.Document) error {
	ids := projection.IDs(docs)
	if docs[0].Subject == projection.Sent {
		return (&Guard{a: a}).secureSent(ctx, p, ids)
	}
	missing, err := a.missing(ctx, p.Partner, ids)
	if err != nil {
		return err
	}
	return a.writeReceived(ctx, p, missing)
}

// firstSetAside returns the index of the first original that the Worker has set aside and that is still needed, or -1.
func (g *Guard) firstSetAside(p Policy, ids []uuid.UUID) int {
	return slices.IndexFunc(ids, func(id uuid.UUID) bool { return g.setAside[id] && !p.expired(idTime(id)) })
}

// refuseSetAside keeps the purge from repeating a failure of the Worker, which may be a panic or a hang.
func (g *Guard) refuseSetAside(p Policy, ids []uuid.UUID) error {
	if i := g.firstSetAside(p, ids); i >= 0 {
		return fmt.Errorf("original %s of partner %s is not archived, because it is set aside; see `edigw queue --kind failure`",
			ids[i], p.Partner)
	}
	return nil
}
