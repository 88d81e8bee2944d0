package archive

import (
	"context"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/projection"
	"github.com/edigw/edigw/internal/store/expiry"
	"github.com/edigw/edigw/partners"
)

// Guard is the archive's part in one run of the purge. It is not safe for concurrent use.
type Guard struct {
	a      *Archive
	intact map[string]bool // the packs that this run has read back, by name

	drifted map[uuid.UUID]bool // the originals in those packs that were archived while they were held as transport drift

	setAside map[uuid.UUID]bool // the originals that the Worker has failed to archive
}

// NewGuard returns a guard. The error wraps ErrOtherLocation if this process must not purge.
func (a *Archive) NewGuard(ctx context.Context) (*Guard, error) {
	g := &Guard{a: a, intact: map[string]bool{}, drifted: map[uuid.UUID]bool{}}
	worker, err := projection.NewGuard(ctx, a.Pool, Job)
	if err != nil {
		return g, err
	}
	g.setAside = setOf(worker.Skipped())
	return g, a.checkLocation(ctx)
}

// Policy returns the policy of a partner at this archive's location.
func (g *Guard) Policy(all *partners.Retentions, partner string) Policy {
	return PolicyOf(all, partner, g.a.external())
}

// settled is the age at which a payload has long been committed.
const settled = 12 * time.Hour

// Sweep archives the payloads that the purge is about to reach, and any that the Worker has missed. It stops
// before one that is set aside, and fails once the purge could delete the keys or journal rows that its copy needs.
func (g *Guard) Sweep(ctx context.Context, all *partners.Retentions) error {
	before := expiry.Cutoffs{}
	for partner := range all.Partners {
		p := g.Policy(all, partner)
		age := settled
		if !g.a.external() { // as late as possible, because the database then holds two copies
			age = max(age, p.horizon-24*time.Hour)
		}
		if p.Archives {
			before[partner] = p.Now.Add(-age)
		}
	}
	due, err := g.a.withPayloadsAfter(ctx, cursorSwept, before)
	if err != nil {
		return err
	}
	for _, partner := range due {
		if err := g.sweep(ctx, g.Policy(all, partner), before[partner]); err != nil {
			return err
		}
	}
	return nil
}

func (g *Guard) sweep(ctx context.Context, p Policy, before time.Time) error {
	after, err := g.a.cursor(ctx, p.Partner, cursorSwept)
	if err != nil {
		return err
	}
	for {
		ids, err := g.a.journal().PayloadsBetween(ctx, p.Partner, after.ID, firstID(before), PackSize)
		if i := g.firstSetAside(p, ids); i >= 0 {
			if isAboutToBeReached := p.Now.Sub(idTime(ids[i])) >= p.horizon-24*time.Hour; isAboutToBeReached {
				return g.refuseSetAside(p, ids)
			}
			ids = ids[:i]
		}
		if err != nil || len(ids) == 0 {
			return err
		}
		missing, err := g.a.missing(ctx, p.Partner, ids)
		if err != nil {
			return err
		}
		if err := g.a.writeReceived(ctx, p, missing); err != nil {
			return err
		}
		after.ID = ids[len(ids)-1]
		if err := g.a.setCursor(ctx, p.Partner, cursorSwept, after); err != nil {
			return err
		}
	}
}

func (p Policy) unexpired(ids []uuid.UUID) []uuid.UUID {
	return slices.DeleteFunc(slices.Clone(ids), func(id uuid.UUID) bool { return p.expired(idTime(id)) })
}

func (a *Archive) writeReceived(ctx context.Context, p Policy, ids []uuid.UUID) error {
	return a.eachReceived(ctx, p.Partner, p.unexpired(ids), func(records []*record) error {
		return a.write(ctx, p, records, true)
	})
}

func (a *Archive) writeSent(ctx context.Context, p Policy, ids []uuid.UUID) error {
	return a.eachSent(ctx, p.unexpired(ids), func(records []*record) error { return a.write(ctx, p, records, true) })
}

// Secure returns nil if the payloads may be deleted: each either does not belong in the archive, or its copy has been
// read back during this run. It archives a payload again if its pack is missing or altered.
func (g *Guard) Secure(ctx context.Context, p Policy, ids []uuid.UUID) error {
	packs, err := g.a.containing(ctx, p.Partner, ids)
	if err != nil {
		return err
	}
	var intact []entry
	for _, e := range packs {
		if !g.intact[e.Name] {
			opened, err := g.a.check(ctx, e)
			if isDamage(err) {
				continue
			}
			if err != nil {
				return err
			}
			opened.close()
			g.intact[e.Name] = true
			for _, r := range opened.records {
				if slices.ContainsFunc(r.Messages, func(m message) bool { return m.Transport && dedup.State(m.State) == dedup.Quarantined }) {
					g.drifted[r.ID] = true
				}
			}
		}
		intact = append(intact, e)
	}
	// Downloads and legal holds need the keys that a decision has added since. The first copy stays, because it may have
	// acknowledgements that have been purged.
	drifted := slices.DeleteFunc(slices.Clone(ids), func(id uuid.UUID) bool { return !g.drifted[id] })
	if err := g.a.eachReceived(ctx, p.Partner, p.unexpired(drifted), func(records []*record) error {
		if records = slices.DeleteFunc(records, func(r *record) bool { return len(r.Documents) == 0 }); len(records) == 0 {
			return nil
		}
		return g.a.write(ctx, p, records, false)
	}); err != nil {
		return err
	}
	never := setOf(without(ids, packs))
	missing := slices.DeleteFunc(without(ids, intact), func(id uuid.UUID) bool { return never[id] && !p.Archives })
	if err := g.refuseSetAside(p, missing); err != nil {
		return err
	}
	return g.a.writeReceived(ctx, p, missing)
}

// SecureSent is like Secure for the content and evidence of outbound messages.
func (g *Guard) SecureSent(ctx context.Context, p Policy, list []outbound.Finished) error {
	return g.secureSent(ctx, p, idsOf(list))
}

func (g *Guard) secureSent(ctx context.Context, p Policy, ids []uuid.UUID) error {
	packs, err := g.a.containing(ctx, p.Partner, ids)
	if err != nil {
		return err
	}
	never, current := setOf(without(ids, packs)), map[uuid.UUID]bool{}
	for _, e := range packs {
		opened, err := g.a.check(ctx, e)
		if isDamage(err) {
			continue
		}
		if err != nil {
			return err
		}
		opened.close()
		for _, id := range ids {
			if r := opened.record(id); r != nil && !current[id] && slices.Contains(e.Items, id) {
				if current[id], err = g.a.isCurrent(ctx, r); err != nil {
					return err
				}
			}
		}
	}
	missing := slices.DeleteFunc(ids, func(id uuid.UUID) bool { return current[id] || never[id] && !p.Archives })
	if err := g.refuseSetAside(p, missing); err != nil {
		return err
	}
	return g.a.writeSent(ctx, p, missing)
}
