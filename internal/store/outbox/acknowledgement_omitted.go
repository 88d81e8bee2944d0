package outbox

import (
	"context"
	"errors"
	"fmt"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// omittedNote is the Failure of a Done task that Target.Delivered has omitted.
const omittedNote = "not sent again: it was delivered before the restore"

// omitIfDelivered ends the task as Done if the recipient already has its content.
func (t *leasedTask) omitIfDelivered(ctx context.Context) (omitted bool, err error) {
	if t.task.Failure == omittedNote { // an operator has restarted it
		t.task.Failure = ""
		return false, nil
	}
	if t.relay.Target.Delivered == nil || t.step.Doubtful {
		return false, nil
	}
	delivered, err := t.relay.Target.Delivered(ctx, t.step)
	if err != nil {
		return false, fmt.Errorf("check whether %s was delivered before a restore: %w", t, err)
	}
	if !delivered {
		return false, nil
	}
	t.task.Failure = omittedNote
	return true, t.finish(ctx, Done, nil)
}

// SendOmitted restarts the task of a payload's current functional acknowledgement if Target.Delivered has omitted it. It
// returns the ID of its event, or uuid.Nil. The caller must hold the lock of the key.
func SendOmitted(ctx context.Context, q Querier, k Key, payload []byte) (uuid.UUID, error) {
	id, err := pgrows.One(ctx, q, pgx.RowTo[uuid.UUID], `
		update effect e set `+restartTask+` from functional_acknowledgement a
		where a.partner_id = $1 and a.message_id = $2 and a.payload_sha256 = $3 and not a.superseded and `+recordIsFunctional+`
			and e.partner_id = $1 and e.event_id = a.event_id and e.state = 3 and e.failure = $4
		returning e.event_id`, k.Partner, k.ID, payload, omittedNote)
	if err != nil && !errors.Is(err, pgx.ErrNoRows) {
		return uuid.Nil, fmt.Errorf("restart the omitted acknowledgement of %s: %w", k.ID, err)
	}
	return id, nil
}

// AcknowledgedPayload returns the SHA-256 of the payload whose acknowledgement s sends, or nil if s sends none.
func AcknowledgedPayload(ctx context.Context, q Querier, s *Step) ([]byte, error) {
	digest, err := pgrows.One(ctx, q, pgx.RowTo[[]byte],
		`select payload_sha256 from functional_acknowledgement where partner_id = $1 and event_id = $2`, s.Partner, s.Event)
	if err != nil && !errors.Is(err, pgx.ErrNoRows) {
		return nil, fmt.Errorf("read acknowledgement %s: %w", s.Event, err)
	}
	return digest, nil
}
