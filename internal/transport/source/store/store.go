// Package store keeps the configuration and status of sources, and the records that they rejected.
//
// It owns the tables source, source_status, source_record and source_gap.
package store

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/postgres/rollback"
	"github.com/edigw/edigw/internal/transport/source"
)

// Store reads sources and records their status. Configuration changes take a transaction, so that the caller can
// write the audit entry with them.
type Store struct {
	Pool *pgxpool.Pool
}

// List returns all sources with their status, ordered by name.
func (s Store) List(ctx context.Context) ([]*source.Source, error) { return s.read(ctx, nil) }

// Get returns one source, or source.ErrNotFound.
func (s Store) Get(ctx context.Context, name string) (*source.Source, error) {
	list, err := s.read(ctx, &name)
	if err != nil {
		return nil, err
	}
	if len(list) == 0 {
		return nil, notFound(name)
	}
	return list[0], nil
}

func notFound(name string) error { return fmt.Errorf("%w: %.60q", source.ErrNotFound, name) }

// read combines the reports of all processes about the current revision: the source is failing if it fails in any
// process that runs it, and the other values are the most recent ones.
func (s Store) read(ctx context.Context, name *string) ([]*source.Source, error) {
	rows, err := s.Pool.Query(ctx, `
		select s.spec, s.revision, s.paused_at, s.paused_by, s.reason, s.created_at, s.changed_at,
			t.gateways, t.failing, t.failing_since, t.lag, t.retention, t.last_error, t.last_error_at, t.stalled,
			(select risks from source_status where source = s.name and revision = s.revision and risks is not null
				order by reported_at desc limit 1),
			(select json_agg(g order by found_at desc, missing) from (
				select missing, cause, found_at from source_gap where source = s.name order by found_at desc limit 100) g),
			m.unresolved, m.since
		from source s, lateral (
			select count(*) as unresolved, min(received_at) as since
			from source_record where source = s.name and mail is not null and resolved_at is null) m, lateral (
			select count(*) filter (where running_until > now()) as gateways,
				coalesce(bool_or(failing and running_until > now()), false) as failing,
				min(failing_since) filter (where running_until > now()) as failing_since,
				coalesce(bool_and(stalled) filter (where running_until > now()), false) as stalled,
				(array_agg(lag order by reported_at desc) filter (where lag is not null and running_until > now()))[1] as lag,
				(array_agg(retention_seconds order by reported_at desc) filter (where retention_seconds is not null))[1] as retention,
				coalesce((array_agg(last_error order by last_error_at desc nulls last))[1], '') as last_error,
				max(last_error_at) as last_error_at
			from source_status where source = s.name and revision = s.revision) t
		where $1::text is null or s.name = $1
		order by s.name`, name)
	if err != nil {
		return nil, fmt.Errorf("read sources: %w", err)
	}
	list, err := pgx.CollectRows(rows, scanSource)
	if err != nil {
		return nil, fmt.Errorf("read sources: %w", err)
	}
	return list, nil
}

// storedSpec is a spec as it is stored. The connection settings of an outbound source have their own key. An earlier
// release therefore finds a source of an unknown type and leaves it alone, instead of receiving its documents.
type storedSpec struct {
	source.Spec
	OutboundBlocks *source.Blocks `json:"outbound,omitempty"`
}

func scanSource(row pgx.CollectableRow) (*source.Source, error) {
	var s source.Source
	var failing bool
	var stored storedSpec
	if err := row.Scan(&stored, &s.Revision, &s.Paused, &s.PausedBy, &s.Reason, &s.Created, &s.Changed,
		&s.Gateways, &failing, &s.FailingSince, &s.Lag, &s.Retention, &s.LastError, &s.LastErrorAt, &s.Stalled, &s.Risks, &s.Gaps,
		&s.UnresolvedMail, &s.UnresolvedSince); err != nil {
		return nil, err
	}
	if s.Spec = stored.Spec; stored.OutboundBlocks != nil {
		s.Blocks = *stored.OutboundBlocks
	}
	switch {
	case s.Paused != nil:
		s.State = source.StatePaused
	case failing:
		s.State = source.StateFailing
	case s.Gateways > 0:
		s.State = source.StateActive
	default:
		s.State = source.StateWaiting
	}
	return &s, nil
}

// PutTx creates or updates a source. The revision changes only if the spec does. An invalid spec gives a
// *source.SpecError.
func PutTx(ctx context.Context, tx pgx.Tx, spec source.Spec) error {
	if err := spec.Complete(); err != nil {
		return err
	}
	stored := storedSpec{Spec: spec}
	if spec.Direction == source.Outbound {
		stored.OutboundBlocks, stored.Blocks = new(spec.Blocks), source.Blocks{}
	}
	text, err := json.Marshal(stored)
	if err == nil {
		text, err = rollback.KeepUnknown[storedSpec](ctx, tx, text, `select spec from source where name = $1 for update`, spec.Name)
	}
	if err != nil {
		return fmt.Errorf("encode source %s: %w", spec.Name, err)
	}
	_, err = tx.Exec(ctx, `
		insert into source as s (name, spec) values ($1, $2)
		on conflict (name) do update set spec = $2, revision = s.revision + 1, changed_at = now()
		where s.spec <> $2`, spec.Name, text)
	if err != nil {
		return fmt.Errorf("store source %s: %w", spec.Name, err)
	}
	return nil
}

// DeleteTx deletes a source but not its rejected records, or returns source.ErrNotFound.
func DeleteTx(ctx context.Context, tx pgx.Tx, name string) error {
	return change(ctx, tx, `delete from source where name = $1`, name)
}

// Change is an operator action. The caller runs it in the transaction that writes its audit entry.
type Change = func(ctx context.Context, tx pgx.Tx) error

// Put returns PutTx as a Change.
func Put(spec source.Spec) Change {
	return func(ctx context.Context, tx pgx.Tx) error { return PutTx(ctx, tx, spec) }
}

// Delete returns DeleteTx as a Change.
func Delete(name string) Change {
	return func(ctx context.Context, tx pgx.Tx) error { return DeleteTx(ctx, tx, name) }
}

// Pause returns a Change that pauses a source, or fails with source.ErrNotFound.
func Pause(name, by, reason string) Change {
	return func(ctx context.Context, tx pgx.Tx) error {
		return change(ctx, tx, `update source set paused_at = coalesce(paused_at, now()), paused_by = $2, reason = $3 where name = $1`,
			name, by, storable(reason))
	}
}

// Resume returns a Change that resumes a source, or fails with source.ErrNotFound.
func Resume(name string) Change {
	return func(ctx context.Context, tx pgx.Tx) error {
		return change(ctx, tx, `update source set paused_at = null, paused_by = '', reason = '' where name = $1`, name)
	}
}

func change(ctx context.Context, tx pgx.Tx, sql, name string, args ...any) error {
	tag, err := tx.Exec(ctx, sql, append([]any{name}, args...)...)
	if err != nil {
		return fmt.Errorf("change source %s: %w", name, err)
	}
	if tag.RowsAffected() == 0 {
		return notFound(name)
	}
	return nil
}

// Report records the health of a source in one process, which counts as running it for the given term. It does
// nothing if the source has been deleted. Failures that are less than a minute apart count as one lasting failure.
func (s Store) Report(ctx context.Context, of *source.Source, process uuid.UUID, h source.Health, term time.Duration) error {
	var errorAge *time.Duration // stored times come from the database's clock
	if !h.LastErrorAt.IsZero() {
		errorAge = new(time.Since(h.LastErrorAt))
	}
	_, err := s.Pool.Exec(ctx, `
		insert into source_status as t (source, process_id, revision, lag, retention_seconds, failing, last_error, last_error_at,
			running_until, stalled, risks, failing_since)
		select name, $2, $3, $4, $5, $6, $7, now() - $8::interval, now() + $9::interval, $11, $12, case when $6 then now() end
		from source where name = $1 and created_at = $10
		for key share
		on conflict (source, process_id) do update set revision = $3, lag = $4, retention_seconds = $5, failing = $6,
			last_error = $7, last_error_at = excluded.last_error_at, reported_at = now(), running_until = excluded.running_until,
			stalled = $11, risks = $12, failing_since = case when $6 then coalesce(t.failing_since, now())
				when $8::interval < '1 minute' then t.failing_since end`,
		of.Name, process, of.Revision, h.Lag, h.Retention, h.Failing, storable(h.LastError), errorAge, term, of.Created, h.Stalled,
		h.Risks)
	if err != nil {
		return fmt.Errorf("save the status of source %s: %w", of.Name, err)
	}
	return nil
}

// Lease acquires or extends the exclusive right to run a source, and reports whether holder now has it. A term of zero
// releases it.
func (s Store) Lease(ctx context.Context, name string, holder uuid.UUID, term time.Duration) (bool, error) {
	tag, err := s.Pool.Exec(ctx, `
		update source set lease_id = $2, lease_until = now() + $3::interval, lease_xid = pg_current_xact_id()::xid
		where name = $1 and (lease_id is null or lease_id = $2 or lease_until <= now())`, name, holder, term)
	if err != nil {
		return false, fmt.Errorf("lease source %s: %w", name, err)
	}
	return tag.RowsAffected() > 0, nil
}

// maxText bounds stored error messages, reasons and origins, in characters.
const maxText = 600

// storable makes text from a broker or server fit for a text column.
func storable(text string) string {
	runes := []rune(strings.ReplaceAll(text, "\x00", "")) // the conversion replaces invalid UTF-8
	return string(runes[:min(len(runes), maxText)])
}

// Revise increments the revision of a source, if it exists, so that the gateways connect again.
func Revise(name string) Change {
	return func(ctx context.Context, tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, `update source set revision = revision + 1, changed_at = now() where name = $1`, name); err != nil {
			return fmt.Errorf("store source %s: %w", name, err)
		}
		return nil
	}
}
