package outbox

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/columns"
)

// Outstanding is an acknowledgement whose delivery is not confirmed.
type Outstanding struct {
	Partner, MessageID string
	SHA256             []byte
	Receipt            bool // a transport receipt; MessageID is a transport key
	Failed             bool // delivery was abandoned or its result is unknown; if false, it is still being retried
}

// Outstanding returns up to limit failed acknowledgements for the given partners, in no particular order. If tried is
// set, the result also includes acknowledgements that are still being retried.
func (s Acknowledgements) Outstanding(ctx context.Context, partners []string, tried bool, limit int) ([]Outstanding, error) {
	states := []State{GivenUp, Unknown}
	if tried {
		states = append(states, Pending, Started)
	}
	list, err := columns.Page(ctx, s.Pool, `
		select e.partner_id, a.message_id, a.payload_sha256, e.target = $3 or a.type = $4, e.state in (4, 5)
		from (select partner_id, event_id, target, state from effect e where e.state <> 3`+inStates(states)+` offset 0) as e,
			lateral (select message_id, payload_sha256, type from functional_acknowledgement where partner_id = e.partner_id and event_id = e.event_id offset 0) as a
		where e.partner_id = any($1)
		limit $2`, []any{partners, limit, MDNTarget, ReceiptType}, pgx.RowToStructByPos[Outstanding])
	if err != nil {
		return nil, fmt.Errorf("list outstanding acknowledgements: %w", err)
	}
	return list, nil
}
