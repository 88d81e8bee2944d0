package recovery

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/partners"
)

// unrepeatedChanges returns, by partner, a lost change that decides whose its messages are and has not been repeated: a move
// to another organisation, or the removal of an identifier, which is also part of erasing the partner.
func (k *Keeper) unrepeatedChanges(ctx context.Context) (map[string]*ownerChange, error) {
	list, err := pgrows.All(ctx, k.Pool, pgx.RowToAddrOf[decision], `
		select decision from recovery_decision where outcome = 'waiting' and decision ? 'changes' order by at, entry_id`)
	if err != nil {
		return nil, fmt.Errorf("read the lost configuration changes: %w", err)
	}
	if len(list) == 0 {
		return nil, nil
	}
	entries, err := accounts.AuditSince(ctx, k.Pool, list[0].At, configuredPattern, nil)
	if err != nil {
		return nil, err
	}
	changed := changeTimes(entries)
	net := netChanges(list)
	unrepeated := map[string]*ownerChange{}
	for s, c := range net {
		isRepeated := slices.ContainsFunc(slices.Concat(changed[setting{s.kind, s.id, ""}], changed[s]), c.at.Before)
		decidesOwner := s.kind == kindPartner && (s.key == "identifiers" || s.key == "organisation")
		if !decidesOwner || isRepeated || !restricts(c.FieldChange) {
			continue
		}
		change := &ownerChange{FieldChange: c.FieldChange, from: c.at}
		state := net[setting{s.kind, s.id, "state"}]
		if isErasure := s.key == "identifiers" && state != nil && restricts(state.FieldChange); isErasure {
			change.from = time.Time{}
		}
		if other := unrepeated[s.id]; other == nil || change.from.Before(other.from) {
			unrepeated[s.id] = change
		}
	}
	return unrepeated, nil
}

// ownerChange is a lost change for which the messages after a time have to wait. Earlier ones were received under the
// settings that the backup has, so only an erasure concerns them.
type ownerChange struct {
	partners.FieldChange
	from time.Time
}

// concerns reports whether a message from a time has to wait for c, which may be nil.
func (c *ownerChange) concerns(received time.Time) bool { return c != nil && received.After(c.from) }
