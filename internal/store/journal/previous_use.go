package journal

import (
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
)

// QueuePreviousUse reads when a delivery arrived under an interchange key, and when the one before it did. A time is
// left unchanged if the journal does not have that delivery.
func QueuePreviousUse(b *pgx.Batch, partner, messageID string, delivery uuid.UUID, arrived, previous *time.Time) {
	b.Queue(`
		select coalesce(min(received_at) filter (where delivery_id = $3), $4),
			coalesce(max(received_at) filter (where delivery_id < $3), $5)
		from delivery where partner_id = $1 and message_id = $2`, partner, messageID, delivery, *arrived, *previous,
	).QueryRow(func(row pgx.Row) error { return row.Scan(arrived, previous) })
}
