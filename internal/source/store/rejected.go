package store

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/source"
)

// Reject stores a record. Storing the same content from the same origin again renews it.
func (s Store) Reject(ctx context.Context, r *source.Rejected) error {
	digest, payload := sha256.Sum256(r.Payload), r.Payload
	if payload == nil {
		payload = []byte{}
	}
	_, err := s.Pool.Exec(ctx, `
		insert into source_record (record_id, source, origin, sha256, reason, detail, payload)
		values ($1, $2, $3, $4, $5, $6, $7)
		on conflict (source, sha256, origin) do update set reason = $5, detail = $6, received_at = now()`,
		r.ID, r.Source, storable(r.Origin), digest[:], r.Reason, storable(r.Detail), payload)
	if err != nil {
		return fmt.Errorf("store a rejected record: %w", err)
	}
	return nil
}

// Rejected lists up to limit rejected records of a source without their payloads, newest first. If before is not
// zero, it lists only older ones.
func (s Store) Rejected(ctx context.Context, name string, before uuid.UUID, limit int) ([]*source.Rejected, error) {
	if before == uuid.Nil {
		before = uuid.Max
	}
	rows, err := s.Pool.Query(ctx, `
		select record_id, source, origin, reason, detail, octet_length(payload), received_at
		from source_record where source = $1 and record_id < $2
		order by record_id desc limit $3`, name, before, limit)
	if err != nil {
		return nil, fmt.Errorf("list rejected records: %w", err)
	}
	list, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (*source.Rejected, error) {
		var r source.Rejected
		return &r, row.Scan(&r.ID, &r.Source, &r.Origin, &r.Reason, &r.Detail, &r.Bytes, &r.Received)
	})
	if err != nil {
		return nil, fmt.Errorf("list rejected records: %w", err)
	}
	return list, nil
}

// RejectedPayload returns the content of a rejected record, or source.ErrNoRecord.
func (s Store) RejectedPayload(ctx context.Context, name string, id uuid.UUID) (payload []byte, err error) {
	err = s.Pool.QueryRow(ctx, `select payload from source_record where source = $1 and record_id = $2`, name, id).Scan(&payload)
	if errors.Is(err, pgx.ErrNoRows) {
		return nil, source.ErrNoRecord
	}
	if err != nil {
		return nil, fmt.Errorf("read rejected record %s: %w", id, err)
	}
	return payload, nil
}

const (
	rejectedRetention = 90 * 24 * time.Hour
	statusRetention   = 7 * 24 * time.Hour // of a process that has stopped
)

// Prune deletes old status reports, gaps and rejected records. Records that may be valid documents of a known partner are
// kept, because nobody else has them.
func (s Store) Prune(ctx context.Context) error {
	_, err := s.Pool.Exec(ctx, `delete from source_record where received_at < now() - $1::interval and reason <> all($2)`,
		rejectedRetention, []string{source.ReasonPartnerPaused, source.ReasonFailed})
	if err != nil {
		return fmt.Errorf("prune rejected records: %w", err)
	}
	if _, err := s.Pool.Exec(ctx, `delete from source_gap where found_at < now() - $1::interval`, rejectedRetention); err != nil {
		return fmt.Errorf("prune source gaps: %w", err)
	}
	if _, err := s.Pool.Exec(ctx, `delete from source_status where reported_at < now() - $1::interval`, statusRetention); err != nil {
		return fmt.Errorf("prune source status: %w", err)
	}
	return nil
}
