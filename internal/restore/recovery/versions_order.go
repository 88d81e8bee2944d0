package recovery

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// arrival is an interchange key with the ID of a delivery or document. Such IDs sort by time.
type arrival struct{ Key, ID string }

// returnOrder compares the order in which a partner's lost messages have returned with that of the receipt log.
type returnOrder struct {
	outOfTurn map[string]bool // has every lost key
	last      string          // the latest ID
}

// newReturnOrder takes the lost messages in their logged order. The ID of one that has not returned is uuid.Max.
func newReturnOrder(lost []arrival) *returnOrder {
	o := &returnOrder{outOfTurn: map[string]bool{}}
	never := uuid.Max.String()
	for _, m := range lost {
		o.outOfTurn[m.Key] = o.outOfTurn[m.Key] || m.ID < o.last || m.ID == never
		o.last = max(o.last, m.ID)
	}
	first := never
	for _, m := range slices.Backward(lost) {
		o.outOfTurn[m.Key] = o.outOfTurn[m.Key] || m.ID > first
		first = min(first, m.ID)
	}
	return o
}

// isOutOfTurn reports whether a message has overtaken a lost one, or was overtaken by one. A resend in another envelope counts
// as a new message, because it is indistinguishable from a return to earlier content.
func (o *returnOrder) isOutOfTurn(a arrival) bool {
	if out, wasLost := o.outOfTurn[a.Key]; wasLost {
		return out
	}
	return a.ID < o.last
}

func (k *Keeper) returnOrderOf(ctx context.Context, partner string, restored time.Time) (*returnOrder, error) {
	lost, err := pgrows.All(ctx, k.Pool, pgx.RowToStructByPos[message], `
		select partner_id, message_id, decode(right(content, 64), 'hex'), max(restored_at), '' from recovery_delivery
		where partner_id = $1 and recipient = $2 and restored_at > $3 group by 1, 2, 3 order by min(content)`,
		partner, lostMessage, restored.Add(-resendPeriod))
	if err != nil {
		return nil, fmt.Errorf("read the order of the lost messages of partner %s: %w", partner, err)
	}
	stored, _, err := k.split(ctx, lost)
	returned := map[[3]string]uuid.UUID{}
	for _, m := range stored {
		returned[m.name()] = m.delivery
	}
	var list []arrival
	for _, m := range lost {
		id, ok := returned[m.name()]
		if !ok {
			id = uuid.Max
		}
		list = append(list, arrival{m.ID, id.String()})
	}
	return newReturnOrder(list), err
}
