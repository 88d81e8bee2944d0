package purge

import (
	"context"
	"errors"
	"slices"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/postgres/pgpartition"
	"github.com/edigw/edigw/internal/projection/archive"
)

// archiveOriginals is step 0. An original is archived with what its key, journal rows and documents say about it, so
// this comes before any of those is deleted.
func (r *run) archiveOriginals(ctx context.Context) (err error) {
	a := r.Archive
	if a == nil {
		a = &archive.Archive{Pool: r.Pool}
	}
	r.guard, err = a.NewGuard(ctx)
	if errors.Is(err, archive.ErrOtherLocation) {
		return &Refusal{err.Error()}
	}
	if err != nil {
		return err
	}
	return r.guard.Sweep(ctx, r.rules.Retentions)
}

func (r *run) archivePolicy(partner string) archive.Policy {
	return r.guard.Policy(r.rules.Retentions, partner)
}

// securePartition checks that the archive has the originals in an expired month. Rows never move into such a month, so
// the result holds until it is dropped.
func (r *run) securePartition(ctx context.Context, p pgpartition.Partition, partners []string) error {
	for _, partner := range partners {
		if err := eachRowPage(ctx, r.Pool, p.Table, partner, p.Month, archive.PackSize, func(rows []pgpartition.Row) error {
			return r.guard.Secure(ctx, r.archivePolicy(partner), idsOf(rows))
		}); err != nil {
			return err
		}
	}
	return nil
}

// unsecured ends a transaction that was about to delete payloads. inBatches checks their copies and repeats the
// transaction, so that no lock is held while the archive is read.
type unsecured struct {
	partner string
	ids     []uuid.UUID
}

func (*unsecured) Error() string { return "the archived copies of the payloads have not been verified" }

// requireSecured returns an *unsecured unless the copies of the payloads have just been checked.
func (r *run) requireSecured(partner string, ids []uuid.UUID) error {
	if slices.ContainsFunc(ids, func(id uuid.UUID) bool { return !r.secured[id] }) {
		return &unsecured{partner, ids}
	}
	return nil
}

func (r *run) secure(ctx context.Context, u *unsecured) error {
	if err := r.guard.Secure(ctx, r.archivePolicy(u.partner), u.ids); err != nil {
		return err
	}
	r.secured = map[uuid.UUID]bool{}
	for _, id := range u.ids {
		r.secured[id] = true
	}
	return nil
}
