package partners

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
)

// checkHubs checks every route.via that specs affect, whether they change the partner or its hub.
func (c *configuration) checkHubs(specs []Spec) (faults Faults) {
	changed := map[string]Spec{}
	for _, spec := range specs {
		if spec.Partner != nil {
			changed[spec.Partner.ID] = spec
			faults = append(faults, c.checkAdviceChannel(spec)...)
		}
	}
	for id, p := range sorted(c.partners) {
		via := p.spec.Route.hub()
		if via == "" {
			continue
		}
		var hubKey, problem string
		switch hub := c.partners[via]; {
		case hub == nil:
			problem = "there is no such partner"
		case !slices.Contains(hub.spec.SpeaksFor, id):
			hubKey, problem = "speaks_for", "that partner does not list it in speaks_for"
		case hub.spec.Route.hub() != "":
			hubKey, problem = "route.via", "that partner is itself behind a hub"
		default:
			continue
		}
		const text = "partner %s has route.via: %s, but %s"
		if spec, ok := changed[id]; ok {
			faults = append(faults, spec.fault("route.via", text, id, via, problem))
		} else if spec, ok := changed[via]; ok {
			faults = append(faults, spec.fault(hubKey, text, id, via, problem))
		}
	}
	return faults
}

// checkAdviceChannel refuses advise_findings for a partner that no advice can reach, directly or through a hub.
func (c *configuration) checkAdviceChannel(spec Spec) Faults {
	p := spec.Partner
	if !p.AdviseFindings || p.adviseBy() != nowhere && p.adviseBy() != response {
		return nil
	}
	for _, hub := range c.partners {
		if p.adviseBy() == response && slices.Contains(hub.spec.SpeaksFor, p.ID) {
			return nil
		}
	}
	return Faults{spec.fault("advise_findings", "needs a channel for APERAK and 824: set advise_by to as2, as4, webhook or folder")}
}

// partner returns the resolved form of a partner, linked to its hub.
func (c *configuration) partner(id string, now time.Time) *Partner {
	p := c.partners[id].value(now)
	via := p.Routing.hub()
	if hub := cmp.Or(c.partners[via], c.hubs[via]); hub != nil {
		p.linkHub(hub.value(now))
	}
	return p
}

// readHubs reads the hubs of the partners in a partial configuration.
func (c *configuration) readHubs(ctx context.Context, tx pgx.Tx) error {
	var ids []string
	for _, p := range c.partners {
		if via := p.spec.Route.hub(); via != "" {
			ids = append(ids, via)
		}
	}
	if ids == nil {
		return nil
	}
	hubs := &configuration{partners: map[string]*stored{}}
	c.hubs = hubs.partners
	return hubs.takePartners(tx.Query(ctx, selectPartners+` where partner_id = any($1)`, ids))
}

// KeyChecker returns why the key in a partner's route.key cannot sign for it, or "" if it can. It must keep the key from
// being retired until tx ends.
type KeyChecker func(ctx context.Context, tx pgx.Tx, p *Partner) (problem string, err error)

// keyFaults checks route.key wherever it is new or has a new use. A key that has expired since it was chosen does not
// block changes to other settings.
func (s *Store) keyFaults(ctx context.Context, tx pgx.Tx, before *configuration, specs []Spec) (faults Faults, err error) {
	for _, spec := range specs {
		p := spec.Partner
		if s.CheckKey == nil || p == nil || p.Route == nil || p.Route.Key == "" {
			continue
		}
		if old := before.partners[p.ID]; old != nil && same(old.spec.keyUse(), p.keyUse()) {
			continue
		}
		problem, err := s.CheckKey(ctx, tx, p.partner(0, time.Time{}, nil, s.now()))
		if err != nil {
			return nil, fmt.Errorf("check route.key of partner %s: %w", p.ID, err)
		}
		if problem != "" {
			faults = append(faults, spec.fault("route.key", "%s", problem))
		}
	}
	return faults, nil
}

// keyUse returns the settings that decide whether route.key is usable.
func (s *PartnerSpec) keyUse() []any {
	if s.Route == nil {
		return nil
	}
	return []any{s.Route.Key, s.Organisation, len(s.AS2.Names) > 0, s.AS4.Profile, s.AS4.Signatures}
}

// NamingKey returns the IDs of the organisation's partners that have the label in route.key, in order.
func NamingKey(ctx context.Context, q rowQuerier, organisation, label string) (ids []string, err error) {
	err = q.QueryRow(ctx, `
		select array(select partner_id from partner where organisation_id = $1 and spec->'route'->>'key' = $2 order by partner_id)`,
		organisation, label).Scan(&ids)
	if err != nil {
		return nil, fmt.Errorf("list the partners that use key %q: %w", label, err)
	}
	return ids, nil
}
