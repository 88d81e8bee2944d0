package payment

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/journal"
)

// Recover stores the records that the database lacks, and has the invoices that they may concern assessed again. It can
// be repeated, and the records may come in any order.
func (s *Store) Recover(ctx context.Context, records []*Record) error {
	if len(records) == 0 {
		return nil
	}
	return s.withAllLocks(ctx, func(tx pgx.Tx, b *pgx.Batch) error {
		var refs documents.Refs
		for _, r := range records {
			refs = append(refs, documents.Ref{Partner: r.Partner, ID: r.Document})
		}
		invoices, err := refs.Load(ctx, tx, documents.Columns)
		if err != nil {
			return err
		}
		stored := map[uuid.UUID]*Payment{}
		for i := range invoices {
			stored[invoices[i].ID] = pendingFor(&invoices[i])
		}
		ids := slices.Collect(maps.Keys(stored))
		statuses, err := readPayments(ctx, tx, ids)
		for _, x := range statuses {
			stored[x.Document] = x
		}
		queueRecovery(b, records, stored)
		return err
	})
}

// WasLostUnchecked reports whether a restore has removed a message while its partner's payment checks were off.
func (s *Store) WasLostUnchecked(ctx context.Context, partner, messageID string) (found bool, err error) {
	message := Record{Partner: partner, MessageID: messageID}
	if err := s.Pool.QueryRow(ctx, `select exists (select from payment_lost where keys && $1 and record ->> 'kind' = $2)`,
		[]int64{message.messageKey()}, string(KindPayload)).Scan(&found); err != nil {
		return false, fmt.Errorf("look for the lost message %s: %w", messageID, err)
	}
	return found, nil
}

// reflects reports whether the stored status is at least as recent as a record of the same invoice.
func (p *Payment) reflects(r *Record) bool {
	switch {
	case r.Kind != KindStatus:
		return r.Kind == KindArchived
	case r.Rejection != nil:
		return p.Decision != nil && !p.Decision.At.Before(r.Rejection.At)
	}
	return !p.unchecked() && r.At.Sub(p.changedAt()) < time.Microsecond
}

func queueRecovery(b *pgx.Batch, records []*Record, stored map[uuid.UUID]*Payment) {
	var ids []uuid.UUID
	var numbers []string
	var earliest time.Time
	for _, r := range records {
		x := stored[r.Document]
		if x != nil && x.reflects(r) {
			continue
		}
		switch {
		case r.Kind == KindArchived:
			numbers = append(numbers, r.Number)
			history := &Record{Kind: kindHistory, At: r.At, Partner: r.Partner}
			b.Queue(`
				insert into payment_lost (record_id, at, keys, record) select $1, $2, $3, $4
				where not exists (select from payment_lost where record_id = $5) on conflict do nothing`,
				history.id(), history.At, history.keys(), history, r.id())
		case r.Kind == KindStatus && x == nil:
			queueRecord(b, &Record{Kind: kindMessage, At: r.At, Partner: r.Partner, MessageID: r.MessageID}, false)
		}
		queueRecord(b, r, x != nil)
		if r.Rejection != nil {
			b.Queue(withdrawStanding, r.Partner, r.Document)
		}
		for _, t := range r.Trust {
			by := r.Document
			if t.Permanent {
				by = uuid.Nil
			}
			b.Queue(`
				insert into payment_trust (partner_id, document_id, digest, valid_from, factor)
				select $1, $2, $3, nullif($4, ''), nullif($5, '')
				where not exists (select from payment_trust where digest = $3 and coalesce(valid_from, '') = $4)
				on conflict do nothing`, r.Partner, by, t.Digest, t.From, t.Factor)
		}
		ids = append(ids, r.Document)
		if earliest.IsZero() || r.At.Before(earliest) {
			earliest = r.At
		}
	}
	if ids == nil {
		return
	}
	b.Queue(`
		delete from payment_trust using payment_lost
		where record_id = any ($1) and record -> 'rejection' is not null and document_id = record_id`, ids)
	queueDue(b, ids)
	// An archive spans years, so its records select by number.
	b.Queue(`update payment set due = true where document_id > $1 and coalesce(number = any ($2), true) and not due`,
		journal.IDAt(earliest), numbers)
}

// queueRecord stores r unless a later record supersedes it. An invoice's status always supersedes its entry in the archive.
func queueRecord(b *pgx.Batch, r *Record, stored bool) {
	at := r.At
	if r.Kind == KindArchived {
		at = time.Unix(0, 0)
	}
	b.Queue(`
		insert into payment_lost as l (record_id, at, keys, record, resent_as) values ($1, $2, $3, $4, case when $5 then $6::uuid end)
		on conflict (record_id) do update set
			keys = array(select unnest(l.keys) union select unnest(excluded.keys)), at = greatest(l.at, excluded.at),
			record = case when excluded.at > l.at or excluded.at = l.at and (not l.settled or $7) then excluded.record else l.record end,
			settled = l.settled and excluded.at <= l.at and not $7`,
		r.id(), at, r.keys(), r, stored, r.Document, r.Kind == KindMissing)
}

// Released returns those of the invoices that an operator has released.
func (s *Store) Released(ctx context.Context, invoices []uuid.UUID) (released []uuid.UUID, err error) {
	list, err := readPayments(ctx, s.Pool, invoices)
	for _, x := range list {
		if x.Decision != nil && x.Decision.Action == Release {
			released = append(released, x.Document)
		}
	}
	return released, err
}

// UnloggedSince reports whether the receipt log is known to be incomplete at or after a time.
func (s *Store) UnloggedSince(ctx context.Context, since time.Time) (unlogged bool, err error) {
	if err := s.Pool.QueryRow(ctx, `
		select exists (select from payment_lost where keys @> array[$1::int8] and record ->> 'kind' = $2 and record ->> 'number' >= $3)`,
		int64(partnerKey), string(KindUnlogged), since.UTC().Format(time.DateOnly)).Scan(&unlogged); err != nil {
		return false, fmt.Errorf("look for gaps in the receipt log: %w", err)
	}
	return unlogged, nil
}

// Settle ends the wait for missing messages, an order change or an import, if done, which runs in the same transaction, returns
// true. A wait that has already ended keeps its end.
func (s *Store) Settle(ctx context.Context, r *Record, done func(pgx.Tx) (bool, error)) error {
	return s.withAllLocks(ctx, func(tx pgx.Tx, b *pgx.Batch) error {
		if complete, err := done(tx); err != nil || !complete {
			return err
		}
		b.Queue(`
			update payment_lost set settled = true,
				record = record || jsonb_build_object('until', least((record ->> 'until')::timestamptz, $2))
			where record_id = $1`, r.id(), s.Now())
		b.Queue(`update payment set due = true where attention and reasons @> '[{"code": "` + EvidenceLost + `"}]' and not due`)
		return nil
	})
}

// HasRead reports whether matching and the checks have seen the partner's documents from the transactions before xid.
func (s *Store) HasRead(ctx context.Context, partner string, xid uint64) (read bool, err error) {
	if err := s.Pool.QueryRow(ctx, `
		select pg_snapshot_xmin(pg_current_snapshot()) >= $2 and not exists (select from payment where due and partner_id = $1 and xid < $2)`,
		partner, xid).Scan(&read); err != nil || !read {
		return false, err
	}
	_, start, err := readStart(ctx, s.Pool)
	if err != nil {
		return false, err
	}
	pages, err := cursors.ReadPages(ctx, s.Pool, []string{partner}, eventTypes, start)
	if err != nil {
		return false, err
	}
	page := pages[partner]
	return len(page.Events) == 0 && !page.More || len(page.Events) > 0 && page.Events[0].Place.XID >= xid, nil
}

// AnyReleaseDue reports whether a released invoice waits to be assessed again.
func (s *Store) AnyReleaseDue(ctx context.Context) (due bool, err error) {
	if err := s.Pool.QueryRow(ctx, `select exists (select from payment where due and status = 'released' and `+isChecked+`)`).Scan(&due); err != nil {
		return false, fmt.Errorf("find the released invoices to assess: %w", err)
	}
	return due, nil
}

// withAllLocks runs do and then its batch while no invoice is being assessed.
func (s *Store) withAllLocks(ctx context.Context, do func(pgx.Tx, *pgx.Batch) error) error {
	organisations := map[string]bool{}
	for _, p := range s.Partners() {
		organisations[p.Organisation] = true
	}
	err := pgx.BeginFunc(ctx, s.Pool, func(tx pgx.Tx) error {
		var locks, writes pgx.Batch
		for _, id := range slices.Sorted(maps.Keys(organisations)) {
			locks.Queue(`select pg_advisory_xact_lock(`+lockKey+`)`, id)
		}
		if err := tx.SendBatch(ctx, &locks).Close(); err != nil {
			return err
		}
		if err := do(tx, &writes); err != nil {
			return err
		}
		return tx.SendBatch(ctx, &writes).Close()
	})
	if err != nil {
		return fmt.Errorf("recover payment evidence: %w", err)
	}
	return nil
}
