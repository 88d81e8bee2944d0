package store

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/store/expiry"
	"github.com/edigw/edigw/internal/store/stagekey"
	"github.com/edigw/edigw/internal/transport/source"
)

// Reject stores a record, unless an operator has dismissed its unread attachments before. Storing the same content from
// the same origin again renews the record, but does not undo its resolution.
func (s Store) Reject(ctx context.Context, r *source.Rejected) error {
	digest, payload := sha256.Sum256(r.Payload), r.Payload
	if payload == nil {
		payload = []byte{}
	}
	_, err := s.Pool.Exec(ctx, `
		insert into source_record as r (record_id, source, origin, sha256, reason, detail, payload, mail, partner, unread_sha256, parts)
		select $1::uuid, $2::text, $3::text, $4::bytea, $5::text, $6::text, $7::bytea, $8::jsonb, $9::text, $10::bytea,
			$12::jsonb
		where $10 is null or not exists (
			select from source_record where source = $2 and partner = $9 and unread_sha256 = $10 and resolution = $11)
		on conflict (source, sha256, origin) do update
		set reason = $5, detail = $6, received_at = now(), partner = coalesce(nullif($9, ''), r.partner), unread_sha256 = $10,
			parts = coalesce($12, r.parts)
		where r.resolved_at is null`,
		r.ID, r.Source, storable(r.Origin), digest[:], r.Reason, storable(r.Detail), payload, r.Mail, r.Partner, r.Unread,
		source.Dismissed, r.Parts)
	if err != nil {
		return fmt.Errorf("store a rejected record: %w", err)
	}
	return nil
}

const selectRejected = `
	select record_id, source, origin, reason, detail, octet_length(payload), received_at, mail, partner,
		resolved_at, resolution, case when resolved_at is null then proposal end, resolved_by, note, parts
	from source_record`

func scanRejected(row pgx.Row) (*source.Rejected, error) {
	var r source.Rejected
	return &r, row.Scan(&r.ID, &r.Source, &r.Origin, &r.Reason, &r.Detail, &r.Bytes, &r.Received, &r.Mail, &r.Partner,
		&r.Resolved, &r.Resolution, &r.Proposal, &r.ResolvedBy, &r.Note, &r.Parts)
}

// Rejected lists up to limit resolved or unresolved records of a source without their payloads, newest first. If before
// is not zero, it lists only older ones.
func (s Store) Rejected(ctx context.Context, name string, resolved bool, before uuid.UUID, limit int) ([]*source.Rejected, error) {
	if before == uuid.Nil {
		before = uuid.Max
	}
	rows, err := s.Pool.Query(ctx, selectRejected+`
		where source = $1 and record_id < $2 and (resolved_at is not null) = $4
		order by record_id desc limit $3`, name, before, limit, resolved)
	if err != nil {
		return nil, fmt.Errorf("list rejected records: %w", err)
	}
	list, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (*source.Rejected, error) { return scanRejected(row) })
	if err != nil {
		return nil, fmt.Errorf("list rejected records: %w", err)
	}
	return list, nil
}

// RejectedRecord returns a rejected record without its payload, or source.ErrNoRecord.
func (s Store) RejectedRecord(ctx context.Context, name string, id uuid.UUID) (*source.Rejected, error) {
	r, err := scanRejected(s.Pool.QueryRow(ctx, selectRejected+` where source = $1 and record_id = $2`, name, id))
	if errors.Is(err, pgx.ErrNoRows) {
		return nil, source.ErrNoRecord
	}
	if err != nil {
		return nil, fmt.Errorf("read rejected record %s: %w", id, err)
	}
	return r, nil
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

// The period of the record t starts at recordEnded, if it meets recordClosed.
const (
	recordEnded  = `coalesce(t.resolved_at, t.received_at)`
	recordClosed = `t.resolved_at is not null or
		t.reason <> all(@awaited) and not exists (select from source where name = t.source)`
)

// awaitedReasons are those of the records that are probably valid documents of a known partner.
var awaitedReasons = []string{source.ReasonPartnerPaused, source.ReasonFailed, stagekey.SentInTesting}

// ExpireRecords applies a period that is shorter than that of Prune.
func ExpireRecords(ctx context.Context, tx pgx.Tx, s expiry.Sweep) ([]expiry.Count, error) {
	return expiry.Rows{Table: "source_record", Owner: "t.partner", Time: recordEnded, Where: recordClosed,
		Args: pgx.NamedArgs{"awaited": awaitedReasons}}.Expire(ctx, tx, s)
}

// Prune deletes old status reports, gaps and rejected records. An unresolved record is kept, because nobody else has it: as
// long as its source exists, or with one of awaitedReasons even longer.
func (s Store) Prune(ctx context.Context) error {
	_, err := s.Pool.Exec(ctx, `
		delete from source_record t where `+recordEnded+` < now() - @period::interval and (`+recordClosed+`)`,
		pgx.NamedArgs{"period": rejectedRetention, "awaited": awaitedReasons})
	if err != nil {
		return fmt.Errorf("prune rejected records: %w", err)
	}
	if _, err := s.Pool.Exec(ctx, `
		delete from source_gap g where found_at < now() - $1::interval
			and found_at < (select max(found_at) from source_gap where source = g.source)`, rejectedRetention); err != nil {
		return fmt.Errorf("prune source gaps: %w", err)
	}
	if _, err := s.Pool.Exec(ctx, `delete from source_status where reported_at < now() - $1::interval`, statusRetention); err != nil {
		return fmt.Errorf("prune source status: %w", err)
	}
	return nil
}
