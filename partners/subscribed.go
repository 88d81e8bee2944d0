package partners

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"
)

// subscribedIDFaults refuses a new partner with the ID of a subscribed organisation, and the reverse. A subscription lists
// both kinds of ID, so it would gain documents unannounced.
func (s *Store) subscribedIDFaults(ctx context.Context, tx pgx.Tx, before *configuration, specs []Spec) (faults Faults, err error) {
	for _, spec := range specs {
		_, id := spec.name()
		isOrganisation := before.organisations[id] != nil
		isPartner := before.partners[id] != nil
		var holder string
		switch {
		case s.Subscribers == nil:
			continue
		case spec.Partner != nil && isOrganisation && !isPartner:
			holder = "organisation"
		case spec.Organisation != nil && isPartner && !isOrganisation:
			holder = "partner"
		default:
			continue
		}
		names, err := s.Subscribers(ctx, tx, id)
		if err != nil {
			return nil, fmt.Errorf("check the ID %s: %w", id, err)
		}
		if len(names) > 0 {
			faults = append(faults, spec.fault("id", "subscription %s lists the %s %s, and could not tell the two apart: choose another ID",
				names[0], holder, id))
		}
	}
	return faults, nil
}
