package archive

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/platform/objects"
)

// move brings the next pack of a former location to the present one. It deletes the former copy only from the database.
func (w *Worker) move(ctx context.Context) (more bool, err error) {
	a := w.Archive
	var elsewhere bool
	if err := a.Pool.QueryRow(ctx, `select coalesce(min(location) <> $1 or max(location) <> $1, false) from archive_pack`,
		a.location()).Scan(&elsewhere); err != nil || !elsewhere {
		return false, err
	}
	packs, err := a.entries(ctx, `location <> $1 and not expired and (partner_id, name) > ($2, $3) order by partner_id, name limit 1`,
		a.location(), w.moveFrom.Partner, w.moveFrom.Name)
	if err != nil || len(packs) == 0 {
		return false, err
	}
	e := packs[0]
	w.moveFrom = e
	p, err := a.download(ctx, a.location(), e, true)
	copied := err == nil // by the operator
	if isDamage(err) {
		if p, err = a.download(ctx, e.Location, e, false); isDamage(err) {
			return true, a.setProblem(ctx, e, err)
		}
	}
	if err != nil {
		return true, fmt.Errorf("move from %s: %w", e.Location, err)
	}
	defer p.close()
	protection, err := a.protectionOf(ctx, w.policy(e.Partner), p)
	if err != nil {
		return true, err
	}
	var lockedUntil *time.Time // protect locks a pack that the operator has copied
	if !copied {
		if lockedUntil, err = a.upload(ctx, p, protection); err != nil {
			return true, err
		}
	}
	w.protectedAt = time.Time{}
	if _, err := a.Pool.Exec(ctx, `
		with moved as (
			update archive_pack set location = $3, locked_until = $4, held = $5, problem = '' where partner_id = $1 and name = $2)
		delete from archive_chunk where partner_id = $1 and name = $6 and $3 <> 'database'`,
		e.Partner, e.Name, a.location(), lockedUntil, protection.Hold && lockedUntil != nil, e.Name+extZip); err != nil {
		return true, fmt.Errorf("record the move of pack %s: %w", e.Name, err)
	}
	return true, nil
}

// protectEvery is how often locks are compared although no setting has changed, because grace periods end.
const protectEvery = time.Hour

// protect extends object locks to the periods in force, and mirrors legal holds in the store.
func (w *Worker) protect(ctx context.Context) (more bool, err error) {
	a := w.Archive
	store, err := a.store(a.location())
	if err != nil {
		return false, err
	}
	ctx, cancel := withTimeout(ctx, 0)
	defer cancel()
	if mode, err := store.LockMode(ctx); err != nil || mode == "" {
		return false, unavailable(a.location(), err)
	}
	version := settingsVersion{counter: w.rules.Counter}
	if version.holds, err = dedup.MarkHolds(ctx, a.Pool); err != nil {
		return false, err
	}
	if version == w.protected && time.Since(w.protectedAt) < protectEvery {
		return false, nil
	}
	partners, err := w.withPacksToProtect(ctx)
	if err != nil {
		return false, err
	}
	for _, partner := range partners {
		if changed, err := a.protectSome(ctx, store, w.policy(partner)); changed || err != nil {
			return err == nil, err
		}
	}
	w.protected, w.protectedAt = version, time.Now()
	return false, nil
}

func (a *Archive) protectSome(ctx context.Context, store objects.Store, p Policy) (changed bool, err error) {
	_, keys, err := heldKeys(ctx, a.Pool, p.Partner)
	if err != nil {
		return false, err
	}
	for _, hold := range []bool{true, false} {
		packs, err := a.entries(ctx, `partner_id = $1 and location = $2 and not expired and ($3 or keys && $4) = $5
			and (held <> $5 or locked_until is null or locked_until < newest_at + make_interval(secs => $6)) limit 20`,
			p.Partner, a.location(), p.Hold, keys, hold, p.Period.Seconds()-1)
		if err != nil {
			return false, err
		}
		for _, e := range packs {
			changed = true
			protection := objects.Protection{Until: p.lockEnd(e.Newest), Hold: hold, Release: e.Held && !hold}
			if err := a.protectPack(ctx, store, e, protection); err != nil {
				return false, err
			}
		}
	}
	return changed, nil
}

// protectPack also protects what is left of a damaged pack, because it may be restored from those versions.
func (a *Archive) protectPack(ctx context.Context, store objects.Store, e entry, protection objects.Protection) error {
	for _, extension := range extensionsAt(e.Location) {
		err := store.Protect(ctx, e.Name+extension, protection)
		if errors.Is(err, objects.ErrNotFound) {
			if err := a.setProblem(ctx, e, unavailable(e.Name+extension, err)); err != nil {
				return err
			}
		} else if err != nil {
			return unavailable(e.Name+extension, err)
		}
	}
	if _, err := a.Pool.Exec(ctx, `update archive_pack set locked_until = greatest(locked_until, $3), held = $4 where partner_id = $1 and name = $2`,
		e.Partner, e.Name, protection.Until, protection.Hold); err != nil {
		return fmt.Errorf("record the lock of pack %s: %w", e.Name, err)
	}
	return nil
}
