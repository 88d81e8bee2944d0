package partners

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/goccy/go-yaml/ast"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// This file keeps a configuration change from ending something that its author did not mention.

// The keys of the settings that only an explicit value ends.
const (
	stateKey     = "state"
	legalHoldKey = "retention.legal_hold"
)

// hasKey reports whether a mapping has a key, which may be nested.
func hasKey(n ast.Node, path ...string) bool {
	return len(path) == 0 || slices.ContainsFunc(entriesOf(n), func(e *ast.MappingValueNode) bool {
		return keyOf(e) == path[0] && hasKey(e.Value, path[1:]...)
	})
}

// keepsState is OmitsState, unless the caller has paused the partner since the document was read.
func (s Spec) keepsState() bool { return s.OmitsState && s.Partner.State == Defaults().State }

// keepsLegalHold is like keepsState for OmitsLegalHold.
func (s Spec) keepsLegalHold() bool { return s.OmitsLegalHold && !s.Partner.Retention.LegalHold }

// keepSafeguards keeps the pause and the legal hold of each partner whose document omits them, and reports a new hold
// that has no reason.
func (c *configuration) keepSafeguards(before *configuration, specs []Spec) (faults Faults) {
	for _, spec := range specs {
		if spec.Partner == nil {
			continue
		}
		p, old := &c.partners[spec.Partner.ID].spec, Defaults()
		if stored := before.partners[p.ID]; stored != nil {
			old = stored.spec
		}
		if spec.keepsState() {
			p.State = old.State
		}
		if spec.keepsLegalHold() {
			p.Retention.LegalHold = old.Retention.LegalHold
		}
		switch {
		case !p.Retention.LegalHold:
			p.LegalHoldReason = ""
		case p.LegalHoldReason != "":
		case old.Retention.LegalHold:
			p.LegalHoldReason = old.LegalHoldReason
		default:
			faults = append(faults, spec.fault("legal_hold_reason", "is missing: a legal hold needs a reason, such as \"tax audit\""))
		}
	}
	return faults
}

// EndsSafeguard reports whether the change resumes a paused partner or releases its legal hold.
func (f FieldChange) EndsSafeguard() bool {
	return f.Key == stateKey && f.Before == `"paused"` || f.Key == legalHoldKey && f.Before == "true"
}

// LegalHold reports whether the change places or releases the legal hold on a partner, and the reason of that hold.
func (c Change) LegalHold() (placed, released bool, reason string) {
	for _, f := range c.Fields {
		switch f.Key {
		case legalHoldKey:
			placed, released = f.After == "true", f.Before == "true"
		case "legal_hold_reason":
			_ = json.Unmarshal([]byte(cmp.Or(f.After, f.Before)), &reason) // it was encoded from a string
		}
	}
	return placed, released, reason
}

// LegalHold is a legal hold on all of a partner's data.
type LegalHold struct {
	Partner, Reason, By string
	At                  time.Time
}

// LegalHolds returns the partners that are configured to be under legal hold, ordered by ID.
func (s *Store) LegalHolds(ctx context.Context) ([]LegalHold, error) {
	list, err := pgrows.All(ctx, s.Pool, pgx.RowToStructByPos[LegalHold], `
		select p.partner_id, coalesce(p.spec ->> 'legal_hold_reason', ''), coalesce(r.applied_by, ''), coalesce(r.applied_at, p.applied_at)
		from partner p left join lateral (
			select applied_by, applied_at from partner_revision where partner_id = p.partner_id and revision > (
				select coalesce(max(revision), 0) from partner_revision
				where partner_id = p.partner_id and spec #> '{retention,legal_hold}' is distinct from 'true')
			order by revision limit 1) as r on true
		where p.spec #> '{retention,legal_hold}' = 'true' order by p.partner_id`)
	if err != nil {
		return nil, fmt.Errorf("list the partners under legal hold: %w", err)
	}
	return list, nil
}

// checkAS2Names reports a change of an organisation's AS2 names that leaves a partner no name to send to, or removes the
// name that the partner's messages are sent from.
func (c *configuration) checkAS2Names(before *configuration, specs []Spec) (faults Faults) {
	for _, spec := range specs {
		o := spec.Organisation
		if o == nil || before.organisations[o.ID] == nil {
			continue
		}
		former := before.organisations[o.ID].AS2.Names
		removed := slices.DeleteFunc(slices.Clone(former), func(name string) bool { return slices.Contains(o.AS2.Names, name) })
		if len(removed) == 0 {
			continue
		}
		for id, p := range sorted(c.partners) {
			old := before.partners[id]
			usesAS2 := old != nil && len(old.spec.AS2.Names) > 0 && len(p.spec.AS2.Names) > 0 && p.spec.Organisation == o.ID
			if usesAS2 && (len(removed) == len(former) || slices.Contains(removed, p.spec.AS2.Send.From)) {
				faults = append(faults, spec.fault("as2.names", "removing %q would cut off partner %s; to change the name, "+
					"add the new name first, and remove the old one after the partners have switched", removed, id))
				break
			}
		}
	}
	return faults
}
