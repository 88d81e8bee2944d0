package archive

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/edigw/edigw/internal/store/health"
	"github.com/edigw/edigw/partners"
)

// Status describes the archive.
type Status struct {
	// The address of the bucket, the path of the folder, or "database" if neither is configured
	Location string `json:"location"`
	// The time when no original was last waiting for the archive; absent if no bucket or folder is configured
	CurrentAt *time.Time `json:"current_at,omitempty"`
	Lag       float64    `json:"lag_seconds"`       // The seconds since current_at
	Failure   string     `json:"failure,omitempty"` // Why the latest attempt to archive failed
	Damaged   int64      `json:"damaged_packs"`     // The number of packs in which an object was found missing or altered
	// The time of the first of the consecutive failures
	FailingSince *time.Time `json:"failing_since,omitempty"`
}

// External reports whether a bucket or folder is configured.
func (s Status) External() bool { return s.Location != Database }

// Status returns the state that all processes share.
func (a *Archive) Status(ctx context.Context) (s Status, err error) {
	if err := a.Pool.QueryRow(ctx, `
		select location, case when location <> 'database' then current_at end, failure,
			case when location <> 'database' then greatest(extract(epoch from now() - current_at), 0) else 0 end::float8,
			(select count(*) from archive_pack where problem <> '' and not expired)
		from archive`).Scan(&s.Location, &s.CurrentAt, &s.Failure, &s.Lag, &s.Damaged); err != nil {
		return s, fmt.Errorf("read the state of the archive: %w", err)
	}
	if s.Failure == "" {
		return s, nil
	}
	states, err := health.Failing(ctx, a.Pool)
	if state := states[service]; state != nil {
		s.FailingSince = &state.Since
	}
	return s, err
}

// Deletions returns the early deletions of all partners, in order.
func Deletions(all *partners.Retentions) []Deletion {
	list := []Deletion{}
	for _, id := range slices.Sorted(maps.Keys(all.Partners)) {
		if d := DeletionUnder(id, all.Partners[id].Set.Spec()); d != nil {
			list = append(list, *d)
		}
	}
	return list
}

// Totals counts what the archive holds.
type Totals struct {
	Packs     int64 `json:"packs"`
	Originals int64 `json:"originals"`
	Bytes     int64 `json:"bytes"`
	Locked    int64 `json:"locked_packs"`  // The number of packs under object lock
	Unmoved   int64 `json:"unmoved_packs"` // The number of packs that are still at a former location
}

// Totals reads the whole catalogue.
func (a *Archive) Totals(ctx context.Context) (t Totals, err error) {
	if err := a.Pool.QueryRow(ctx, `
		select count(*), coalesce(sum(cardinality(items)), 0), coalesce(sum(bytes), 0), count(*) filter (where locked_until > now()),
			count(*) filter (where location <> (select location from archive))
		from archive_pack where not expired`).Scan(&t.Packs, &t.Originals, &t.Bytes, &t.Locked, &t.Unmoved); err != nil {
		return t, fmt.Errorf("count the archive: %w", err)
	}
	return t, nil
}

// Problem is an object that failed verification.
type Problem struct {
	Object    string `json:"object"`
	Reason    string `json:"reason" enum:"missing,altered"`
	Originals int    `json:"originals"` // The number of originals in its pack; 0 if it is unknown
}

// Checked is the result of reading some packs.
type Checked struct {
	Packs     int       `json:"packs"`     // The number of intact packs
	Originals int       `json:"originals"` // The number of originals in the intact packs
	Problems  []Problem `json:"problems"`
	Next      string    `json:"next,omitempty"` // The cursor for the next request; absent after the last pack
}

func (c *Checked) add(p *pack, originals int, err error) error {
	if damage, ok := errors.AsType[*Damage](err); ok {
		c.Problems = append(c.Problems, Problem{damage.Object, damage.Reason, originals})
		return nil
	}
	if err == nil {
		p.close()
		c.Packs, c.Originals = c.Packs+1, c.Originals+originals
	}
	return err
}

// A call of Verify or Reindex ends after this many packs, or after the first pack that ends later than checkTime.
const (
	checkPacks = 100
	checkTime  = 10 * time.Second
)

// Verify reads the packs that follow the one named by after, compares them with the catalogue and records the results.
// An empty partner means all.
func (a *Archive) Verify(ctx context.Context, partner, after string) (Checked, error) {
	c, began := Checked{Problems: []Problem{}}, time.Now()
	packs, err := a.entries(ctx, `(partner_id, name) > ($1, $2) and $3 in ('', partner_id) and not expired order by partner_id, name limit $4`,
		max(partnerOf(after), partner), after, partner, checkPacks+1)
	if err != nil {
		return c, err
	}
	if len(packs) == 0 { // a new archive with a wrong address or key must not pass
		if err := a.reach(ctx); err != nil {
			return c, err
		}
		return c, a.checkIndexed(ctx)
	}
	for i, e := range packs {
		if i == checkPacks || i > 0 && time.Since(began) > checkTime {
			c.Next = packs[i-1].Name
			break
		}
		p, err := a.check(ctx, e)
		if err := c.add(p, len(e.Items), err); err != nil {
			return c, err
		}
	}
	return c, nil
}

// reach fails if the store of this process does not respond or refuses its credentials, or if archiving is failing.
func (a *Archive) reach(ctx context.Context) error {
	store, err := a.store(a.location())
	if err != nil {
		return err
	}
	ctx, cancel := withTimeout(ctx, 0)
	defer cancel()
	if _, err := store.LockMode(ctx); err != nil {
		return unavailable(a.location(), err)
	}
	s, err := a.Status(ctx)
	if s.Failure != "" {
		return fmt.Errorf("%w: %s", ErrUnavailable, strings.TrimPrefix(s.Failure, ErrUnavailable.Error()+": "))
	}
	return err
}
