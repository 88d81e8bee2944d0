package archive

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"
)

// SplitAt copies the originals from cutoff onwards out of the packs that also have older ones, so that Expire need not
// wait for the newest. A locked or damaged pack stays whole.
func (g *Guard) SplitAt(ctx context.Context, p Policy, cutoff time.Time) error {
	packs, err := g.a.entries(ctx, `partner_id = $1 and first_id < $2 and newest_at >= $3 and not expired
		and not coalesce(locked_until > now(), false)`, p.Partner, firstID(cutoff), cutoff)
	if err != nil {
		return err
	}
	for _, e := range packs {
		old, err := g.leaveOnly(ctx, p, e, func(r *record) bool { return r.At.Before(cutoff) })
		if err != nil && !isDamage(err) {
			return err
		}
		if len(old) == 0 {
			continue
		}
		keys := []int64{}
		for _, r := range old {
			keys = append(keys, r.keys()...)
		}
		if _, err := g.a.Pool.Exec(ctx, `update archive_pack set last_id = $3, newest_at = $4, keys = $5 where partner_id = $1 and name = $2`,
			e.Partner, e.Name, old[len(old)-1].ID, (&pack{records: old}).newest(), keys); err != nil {
			return fmt.Errorf("update pack %s: %w", e.Name, err)
		}
	}
	return nil
}

// RemoveCopies marks a hub's copies of other partners' files for DeleteExpired, and keeps the rest of their packs. It never
// removes the original of one of the hub's own interchanges. The result includes the IDs that an object lock, a legal
// hold or damage keeps.
func (g *Guard) RemoveCopies(ctx context.Context, p Policy, ids []uuid.UUID) (kept []uuid.UUID, err error) {
	packs, err := g.a.containing(ctx, p.Partner, ids)
	if err != nil {
		return nil, err
	}
	held, _, err := heldKeys(ctx, g.a.Pool, p.Partner)
	if err != nil {
		return nil, err
	}
	wanted := setOf(ids)
	for _, e := range packs {
		if e.LockedUntil != nil && e.LockedUntil.After(p.Now) {
			kept = append(kept, e.Items...)
			continue
		}
		copies, err := g.leaveOnly(ctx, p, e, func(r *record) bool {
			if r.hasMessage(held) {
				kept = append(kept, r.ID)
				return false
			}
			isOwn := len(r.Documents) > 0 || slices.ContainsFunc(r.Messages, func(m message) bool { return !m.Transport })
			return wanted[r.ID] && !isOwn
		})
		switch {
		case isDamage(err):
			kept = append(kept, e.Items...)
			// A restore brings back the row of a pack that was already replaced.
			_, err = g.a.Pool.Exec(ctx, `
				update archive_pack p set expired = true where partner_id = $1 and name = $2 and items <@ ($3::uuid[] || array(
					select unnest(items) from archive_pack o
					where o.partner_id = $1 and o.last_id between p.first_id and p.last_id
						and o.name <> $2 and o.problem = '' and not o.expired))`,
				e.Partner, e.Name, ids)
		case len(copies) > 0:
			_, err = g.a.Pool.Exec(ctx, `update archive_pack set expired = true where partner_id = $1 and name = $2`, e.Partner, e.Name)
		}
		if err != nil {
			return nil, fmt.Errorf("remove originals from pack %s: %w", e.Name, err)
		}
	}
	return kept, nil
}

// leaveOnly returns the selected originals of a pack in order, once all others are in a new pack. If none is selected, it
// changes nothing.
func (g *Guard) leaveOnly(ctx context.Context, p Policy, e entry, selects func(*record) bool) ([]*record, error) {
	opened, err := g.a.check(ctx, e)
	if err != nil {
		return nil, err
	}
	defer opened.close()
	var selected, others []*record
	for _, r := range opened.records {
		switch {
		case !slices.Contains(e.Items, r.ID):
		case selects(r):
			selected = append(selected, r)
		default:
			others = append(others, r)
		}
	}
	if len(selected) > 0 && len(others) > 0 {
		if err := g.a.write(ctx, p, others, true); err != nil {
			return nil, err
		}
	}
	return selected, nil
}
