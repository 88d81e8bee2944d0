package journal

import (
	"context"
	"fmt"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgpartition"
)

// DeliveriesOfMessages returns the IDs of the deliveries of the messages that the two lists name.
func DeliveriesOfMessages(ctx context.Context, q pgpartition.Querier, partners, messages []string) ([]uuid.UUID, error) {
	rows, err := q.Query(ctx, `
		select distinct delivery_id from unnest($1::text[], $2::text[]) as k (partner, message)
		join delivery on partner_id = partner collate "C" and message_id = message collate "C"`, partners, messages)
	if err != nil {
		return nil, fmt.Errorf("list the deliveries of messages: %w", err)
	}
	return pgx.CollectRows(rows, pgx.RowTo[uuid.UUID])
}

// DeliveriesOf returns the IDs of a message's deliveries in the given month's partition.
func DeliveriesOf(ctx context.Context, q pgpartition.Querier, partner, messageID string, month time.Time) ([]uuid.UUID, error) {
	rows, err := q.Query(ctx, `
		select distinct delivery_id from delivery where partner_id = $1 and message_id = $2 and purge_month = $3`, partner, messageID, month)
	if err != nil {
		return nil, fmt.Errorf("list deliveries of %s: %w", messageID, err)
	}
	ids, err := pgx.CollectRows(rows, pgx.RowTo[uuid.UUID])
	if err != nil {
		return nil, fmt.Errorf("list deliveries of %s: %w", messageID, err)
	}
	return ids, nil
}

// OfMessages filters a list of the partner's deliveries. It returns those that contained at least one of the given
// messages.
func OfMessages(ctx context.Context, q pgpartition.Querier, partner string, messages []string, among []uuid.UUID) ([]uuid.UUID, error) {
	rows, err := q.Query(ctx, `
		select distinct delivery_id from delivery where partner_id = $1 and delivery_id = any($2) and message_id = any($3)`, partner, among, messages)
	if err == nil {
		var ids []uuid.UUID
		if ids, err = pgx.CollectRows(rows, pgx.RowTo[uuid.UUID]); err == nil {
			return ids, nil
		}
	}
	return nil, fmt.Errorf("list deliveries of %s: %w", partner, err)
}

// PayloadsOf returns the IDs of the payloads stored with a message's deliveries.
func PayloadsOf(ctx context.Context, q pgpartition.Querier, partner, messageID string) ([]uuid.UUID, error) {
	rows, err := q.Query(ctx, `
		select distinct payload_id from delivery where partner_id = $1 and message_id = $2 and payload_id is not null`, partner, messageID)
	if err == nil {
		var ids []uuid.UUID
		if ids, err = pgx.CollectRows(rows, pgx.RowTo[uuid.UUID]); err == nil {
			return ids, nil
		}
	}
	return nil, fmt.Errorf("list payloads of %s: %w", messageID, err)
}

// Brought reports whether the journal still has a delivery of the message.
func Brought(ctx context.Context, q pgpartition.Querier, partner, messageID string) (there bool, err error) {
	if err := q.QueryRow(ctx, `select exists (select from delivery where partner_id = $1 and message_id = $2)`, partner, messageID).Scan(&there); err != nil {
		return false, fmt.Errorf("look for deliveries of message %s: %w", messageID, err)
	}
	return there, nil
}
