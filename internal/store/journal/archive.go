package journal

import (
	"context"
	"fmt"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// PayloadsBetween returns, in order, the IDs of up to limit of a partner's payloads that lie between two IDs.
func (r Reader) PayloadsBetween(ctx context.Context, partner string, after, before uuid.UUID, limit int) ([]uuid.UUID, error) {
	ids, err := pgrows.All(ctx, r.Pool, pgx.RowTo[uuid.UUID], `
		select payload_id from payload where partner_id = $1 and payload_id > $2 and payload_id < $3 and seq = 0
		order by payload_id limit $4`, partner, after, before, limit)
	if err != nil {
		return nil, fmt.Errorf("list the payloads of %s: %w", partner, err)
	}
	return ids, nil
}

// PayloadSizes returns the length in bytes of each of the given payloads that exists.
func (r Reader) PayloadSizes(ctx context.Context, partner string, ids []uuid.UUID) (map[uuid.UUID]int64, error) {
	sizes := map[uuid.UUID]int64{}
	var id uuid.UUID
	var size int64
	if err := pgrows.Each(ctx, r.Pool, []any{&id, &size}, func() { sizes[id] = size }, `
		select payload_id, sum(length(body)) from payload where partner_id = $1 and payload_id = any($2)
		group by payload_id`, partner, ids); err != nil {
		return nil, fmt.Errorf("measure the payloads of %s: %w", partner, err)
	}
	return sizes, nil
}

// FirstChunks returns up to ChunkSize bytes from the start of each of the given payloads that exists. The caller limits
// the total length.
func (r Reader) FirstChunks(ctx context.Context, partner string, ids []uuid.UUID) (map[uuid.UUID][]byte, error) {
	chunks := make(map[uuid.UUID][]byte, len(ids))
	var id uuid.UUID
	var body []byte
	if err := pgrows.Each(ctx, r.Pool, []any{&id, &body}, func() { chunks[id] = body }, `
		select payload_id, body from payload where partner_id = $1 and payload_id = any($2) and seq = 0`,
		partner, ids); err != nil {
		return nil, fmt.Errorf("read the payloads of %s: %w", partner, err)
	}
	return chunks, nil
}

// AcknowledgementsOf returns each of a partner's given acknowledgements that exists. One statement searches all
// partitions, so it also finds a row that is moved meanwhile.
func (r Reader) AcknowledgementsOf(ctx context.Context, partner string, ids []uuid.UUID) (map[uuid.UUID]*Acknowledgement, error) {
	acks := make(map[uuid.UUID]*Acknowledgement, len(ids))
	rows, err := r.Pool.Query(ctx, selectAcknowledgements+` where partner_id = $1 and ack_id = any($2)`, partner, ids)
	if err == nil {
		err = into(acks)(rows)
	}
	if err != nil {
		return nil, fmt.Errorf("read the acknowledgements of %s: %w", partner, err)
	}
	return acks, nil
}

// EvidenceMonths returns the partition of the evidence of each of the given payloads that has any.
func (r Reader) EvidenceMonths(ctx context.Context, partner string, ids []uuid.UUID) (map[uuid.UUID]time.Time, error) {
	found := map[uuid.UUID]time.Time{}
	var id uuid.UUID
	var month time.Time
	if err := pgrows.Each(ctx, r.Pool, []any{&id, &month}, func() { found[id] = month }, `
		select distinct payload_id, purge_month from evidence where partner_id = $1 and payload_id = any($2)`,
		partner, ids); err != nil {
		return nil, fmt.Errorf("look for the evidence of %s: %w", partner, err)
	}
	return found, nil
}

// DeliveriesBetween returns a partner's journal rows whose ID lies between from[i] and to[i] for some i. It omits the
// rows of duplicates that stored nothing.
func (r Reader) DeliveriesBetween(ctx context.Context, partner string, from, to []uuid.UUID) ([]*Delivery, error) {
	list, err := pgrows.All(ctx, r.Pool, scanDelivery, `
		select d.* from unnest($2::uuid[], $3::uuid[]) as k (first, last), lateral (
			select `+deliveryColumns+` from delivery
			where partner_id = $1 and delivery_id between k.first and k.last and (verdict <> 'duplicate' or payload_id is not null)
			order by delivery_id, seq) as d`, partner, from, to)
	if err != nil {
		return nil, fmt.Errorf("read the deliveries of %s: %w", partner, err)
	}
	return list, nil
}
