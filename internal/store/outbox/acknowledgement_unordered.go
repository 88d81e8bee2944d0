package outbox

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// QueuedAcknowledgement is a functional acknowledgement in the outbox.
type QueuedAcknowledgement struct {
	Acknowledged
	Body AcknowledgementBody // empty if its event has been purged
}

// markIfSuperseded does before an attempt what QueueSupersede could not do when a later acknowledgement of the key was
// queued, because one of the two has no subjects. Earlier releases record none, and supersede nothing.
func (t *leasedTask) markIfSuperseded(ctx context.Context) error {
	e, corrected := t.task, t.relay.Target.Corrected
	if e.Kind != TaskAcknowledgement || corrected == nil {
		return nil
	}
	scan := func(row pgx.CollectableRow) (a QueuedAcknowledgement, err error) {
		err = row.Scan(&a.Partner, &a.MessageID, &a.SHA256, &a.Body)
		return a, err
	}
	// The task's own acknowledgement comes first.
	list, err := pgrows.All(ctx, t.relay.Pool, scan, `
		select a.partner_id, a.message_id, a.payload_sha256, coalesce((
			select body from outbox o where o.partner_id = $1 and o.event_id = a.event_id and o.purge_month = a.event_month), '{}')
		from (select * from functional_acknowledgement a where partner_id = $1 and event_id = $2 and `+recordIsFunctional+`) as own,
			lateral (select * from functional_acknowledgement where partner_id = $1 and message_id = own.message_id offset 0) as a
		where not own.superseded and `+recordIsFunctional+`
			and (a.event_id = $2 or a.created_at > own.created_at and (a.subjects is null or own.subjects is null))
		order by a.created_at, a.event_id`, e.Partner, e.Event)
	if err != nil {
		return fmt.Errorf("look for acknowledgements later than %s: %w", t, err)
	}
	if len(list) < 2 {
		return nil
	}
	own, later := list[0], list[1:]
	if !slices.ContainsFunc(later, func(a QueuedAcknowledgement) bool { return slices.Equal(a.SHA256, own.SHA256) }) {
		if superseded, err := corrected(ctx, own, later); err != nil || !superseded {
			return err
		}
	}
	_, err = t.relay.Pool.Exec(ctx, `update functional_acknowledgement set superseded = true where partner_id = $1 and event_id = $2`,
		e.Partner, e.Event)
	return err
}
