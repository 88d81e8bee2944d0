package archive

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/platform/objects"
	"github.com/edigw/edigw/internal/postgres/pgpartition"
)

// heldKeys returns a partner's messages under legal hold, and their hashes.
func heldKeys(ctx context.Context, q pgpartition.Querier, partner string) (messages []string, keys []int64, err error) {
	messages, err = dedup.LegallyHeld(ctx, q, partner)
	keys = []int64{}
	for _, id := range messages {
		keys = append(keys, keyOf(partner, id))
	}
	return messages, keys, err
}

// Expiry counts the originals whose period has ended.
type Expiry struct {
	Deleted pgpartition.Has
	Held    pgpartition.Has // in a pack under legal hold
	Locked  pgpartition.Has // in a pack whose object lock lasts longer
}

// Expire counts a partner's packs whose newest original has expired. If mark is set, it marks those that may be deleted
// for DeleteExpired; q must then be a transaction that excludes new legal holds.
func Expire(ctx context.Context, q pgpartition.Querier, p Policy, mark bool) (e Expiry, err error) {
	_, keys, err := heldKeys(ctx, q, p.Partner)
	if err != nil {
		return e, err
	}
	sql := `
		with due as (
			select name, cardinality(items) as n, bytes,
				case when $3 or keys && $4 then 'held' when locked_until > now() then 'locked' else 'deleted' end as fate
			from archive_pack where partner_id = $1 and last_id < $5 and newest_at < $2 and not expired)`
	if mark {
		sql += `, marked as (
			update archive_pack set expired = true where partner_id = $1 and name in (select name from due where fate = 'deleted'))`
	}
	cutoff := p.Now.Add(-p.Period)
	if err := q.QueryRow(ctx, sql+`
		select coalesce(sum(n) filter (where fate = 'deleted'), 0), coalesce(sum(bytes) filter (where fate = 'deleted'), 0),
			coalesce(sum(n) filter (where fate = 'held'), 0), coalesce(sum(bytes) filter (where fate = 'held'), 0),
			coalesce(sum(n) filter (where fate = 'locked'), 0), coalesce(sum(bytes) filter (where fate = 'locked'), 0)
		from due`, p.Partner, cutoff, p.Hold, keys, firstID(cutoff),
	).Scan(&e.Deleted.Rows, &e.Deleted.Bytes, &e.Held.Rows, &e.Held.Bytes, &e.Locked.Rows, &e.Locked.Bytes); err != nil {
		return Expiry{}, fmt.Errorf("expire the archived originals of %s: %w", p.Partner, err)
	}
	return e, nil
}

// SeparateHeld copies the originals under legal hold out of expired packs, so that the others can be deleted.
func (g *Guard) SeparateHeld(ctx context.Context, p Policy) error {
	messages, keys, err := heldKeys(ctx, g.a.Pool, p.Partner)
	if err != nil || p.Hold || len(keys) == 0 {
		return err
	}
	packs, err := g.a.entries(ctx, `partner_id = $1 and newest_at < $2 and keys && $3 and cardinality(items) > 1 and not expired`,
		p.Partner, p.Now.Add(-p.Period), keys)
	if err != nil {
		return err
	}
	for _, e := range packs {
		if err := g.separate(ctx, p, e, messages); err != nil && !isDamage(err) { // a damaged pack stays whole
			return err
		}
	}
	return nil
}

func (g *Guard) separate(ctx context.Context, p Policy, e entry, messages []string) error {
	opened, err := g.a.check(ctx, e)
	if damage, ok := errors.AsType[*Damage](err); ok && damage.Reason == "missing" {
		return g.releaseSeparated(ctx, e)
	}
	if err != nil {
		return err
	}
	defer opened.close()
	var held []*record
	rest := []int64{}
	for _, r := range opened.records {
		switch {
		case !slices.Contains(e.Items, r.ID):
		case r.hasMessage(messages):
			held = append(held, r)
		default:
			rest = append(rest, r.keys()...)
		}
	}
	if len(held) == len(e.Items) {
		return nil
	}
	if len(held) > 0 {
		if err := g.a.write(ctx, p, held, true); err != nil {
			return err
		}
	}
	if _, err := g.a.Pool.Exec(ctx, `update archive_pack set keys = $3 where partner_id = $1 and name = $2`, e.Partner, e.Name, rest); err != nil {
		return fmt.Errorf("update pack %s: %w", e.Name, err)
	}
	return nil
}

// releaseSeparated frees a missing pack from the holds on originals that were copied out of it. A restore brings back the
// row of a pack that was separated and deleted after the backup.
func (g *Guard) releaseSeparated(ctx context.Context, e entry) error {
	if _, err := g.a.Pool.Exec(ctx, `
		update archive_pack p set keys = array(select unnest(p.keys) except
			select unnest(part.keys) from archive_pack part
			where part.partner_id = $1 and part.last_id between p.first_id and p.last_id and part.name <> $2
				and part.items <@ p.items and part.problem = '' and not part.expired)
		where partner_id = $1 and name = $2`, e.Partner, e.Name); err != nil {
		return fmt.Errorf("update pack %s: %w", e.Name, err)
	}
	return nil
}

// DeleteExpired deletes the objects of the marked packs, and then their rows. A pack that the store refuses to delete
// does not stop the others.
func (g *Guard) DeleteExpired(ctx context.Context) error {
	const maxFailures = 10
	var failures []error
	for after := (entry{}); ; {
		packs, err := g.a.entries(ctx, `expired and not coalesce(locked_until > now(), false) and (partner_id, name) > ($1, $2)
			order by partner_id, name limit 100`, after.Partner, after.Name)
		if err != nil || len(packs) == 0 {
			return errors.Join(append(failures, err)...)
		}
		for _, after = range packs {
			if err := g.a.delete(ctx, after); err != nil {
				if failures = append(failures, err); len(failures) == maxFailures {
					return errors.Join(failures...)
				}
			}
		}
	}
}

func (a *Archive) delete(ctx context.Context, e entry) error {
	store, err := a.store(e.Location)
	if err != nil {
		return err
	}
	ctx, cancel := withTimeout(ctx, 0)
	defer cancel()
	for _, extension := range extensionsAt(e.Location) {
		name := e.Name + extension
		if e.Held {
			if err := store.Protect(ctx, name, objects.Protection{Release: true}); err != nil && !errors.Is(err, objects.ErrNotFound) {
				return unavailable(name, err)
			}
		}
		err := store.Delete(ctx, name)
		if locked, ok := errors.AsType[*objects.Locked](err); ok { // by the bucket's default, or directly in the store
			if _, err = a.Pool.Exec(ctx, `update archive_pack set locked_until = $3 where partner_id = $1 and name = $2`,
				e.Partner, e.Name, locked.Until); err == nil {
				return nil
			}
		}
		if err != nil {
			return fmt.Errorf("delete archive object %s: %w", name, err)
		}
	}
	if _, err := a.Pool.Exec(ctx, `delete from archive_pack where partner_id = $1 and name = $2 and expired`, e.Partner, e.Name); err != nil {
		return fmt.Errorf("delete pack %s: %w", e.Name, err)
	}
	return nil
}
