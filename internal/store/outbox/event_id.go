package outbox

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/store/stableid"
)

// Stable is the identity of an event that follows from what happened, and is therefore the same after a restore. If it is
// zero, consumers get the ID of the event's row.
type Stable struct {
	ID             uuid.UUID
	CheckedInvoice bool // the event is about an invoice that gets a payment status
}

// PublishedID returns the ID that consumers see, and use as an idempotency key. For an original it covers all messages,
// so that a file with further ones is not taken for a repeat.
func (r *Record) PublishedID() uuid.UUID {
	if r.Posting == nil || r.Stable.ID == uuid.Nil {
		return cmp.Or(r.Stable.ID, r.ID)
	}
	members := make([]uuid.UUID, len(r.Posting.Messages))
	for i, m := range r.Posting.Messages {
		members[i] = m.StableID
	}
	return stableid.OfSet(members)
}

// publishTo prepares events for a consumer. A payment status names a document ID, which changes when an invoice is resent
// after a restore. A consumer that asks for statuses by name must not skip that invoice, or it would miss every later
// release and block. Any other consumer may rely on the IDs alone to take each document once, so it keeps them.
func publishTo(namesStatuses bool, events ...*Record) {
	for _, r := range events {
		if namesStatuses && r.Stable.CheckedInvoice {
			r.Stable = Stable{}
		}
	}
}

// rowID returns the ID of the latest row that was published under id, or whose file in a folder has that ID. Any other ID is
// returned unchanged. stable_id has no index, which would slow down every delivery for the sake of an operator's rare request.
func rowID(ctx context.Context, q rowQuerier, partner string, id uuid.UUID) (uuid.UUID, error) {
	match := `event_id between $2 and $3 and (event_id = $4 or stable_id is not null) order by event_id = $4 desc`
	first, last := stableid.Range(id)
	args := []any{partner, first, last}
	if stableid.Is(id) {
		match = `stable_id between $2 and $3 order by event_id desc`
	} else {
		args = append(args, id)
	}
	err := q.QueryRow(ctx, `select event_id from outbox where partner_id = $1 and `+match+` limit 1`, args...).Scan(&id)
	if err != nil && !errors.Is(err, pgx.ErrNoRows) {
		return id, fmt.Errorf("find event %s: %w", id, err)
	}
	return id, nil
}
