package respond

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgpartition"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/paymentchecks"
)

// isChecked is the SQL condition that the partner of a row has payment checks on. The responses of the others rest.
const isChecked = `partner_id <> all (` + paymentchecks.Off + `)`

// Request records that an operator has decided an invoice, or that the ERP has reported another status for it. rejected
// is set if that was a rejection. Call it for every document and partner; the Responder drops what needs no response.
func Request(ctx context.Context, tx pgx.Tx, partner string, document uuid.UUID, by Source, rejected bool) (err error) {
	if rejected {
		var delay time.Duration
		if by == ByERP {
			delay = erpDelay
		}
		_, err = tx.Exec(ctx, `
			insert into supplier_response as r (partner_id, document_id, due_at)
			select $1::text, $2::uuid, now() + $3::interval where $1::text <> all (`+paymentchecks.Off+`)
			on conflict (partner_id, document_id) do update set due_at = excluded.due_at, requests = r.requests + 1`,
			partner, document, delay)
	} else {
		_, err = tx.Exec(ctx, `
			update supplier_response set due_at = now(), requests = requests + 1
			where partner_id = $1 and document_id = $2 and `+isChecked, partner, document)
	}
	if err != nil {
		return fmt.Errorf("request a response to the supplier: %w", err)
	}
	return nil
}

// RequestForDecision is Request for an operator's decision; see payment.Store.Decided.
func RequestForDecision(ctx context.Context, tx pgx.Tx, partner string, document uuid.UUID, rejected bool) error {
	return Request(ctx, tx, partner, document, ByOperator, rejected)
}

const columns = `partner_id, document_id, state, code, detail, since, outbound_id, requests, coalesce(submission, ''), content`

func scan(row pgx.CollectableRow) (*Response, error) {
	r := &Response{}
	err := row.Scan(&r.Partner, &r.Document, &r.State, &r.Code, &r.Detail, &r.Since, &r.Outbound, &r.requests,
		&r.submission, &r.content)
	return r, err
}

// one returns the response that a statement selects, or nil.
func one(ctx context.Context, q pgrows.Querier, sql string, args ...any) (*Response, error) {
	r, err := pgrows.One(ctx, q, scan, sql, args...)
	if errors.Is(err, pgx.ErrNoRows) {
		return nil, nil
	} else if err != nil {
		return nil, fmt.Errorf("read a response to a supplier: %w", err)
	}
	return r, nil
}

// Of returns the response to an invoice, or nil if none has been requested.
func (s *Responder) Of(ctx context.Context, partner string, document uuid.UUID) (*Response, error) {
	return one(ctx, s.Pool, `select `+columns+` from supplier_response where partner_id = $1 and document_id = $2`, partner, document)
}

// NeedingAttention returns the responses that a person should look at, newest first: those that are still retried, and
// those that reached their state after since.
func (s *Responder) NeedingAttention(ctx context.Context, since time.Time, limit int) ([]*Response, error) {
	list, err := pgrows.All(ctx, s.Pool, scan, `
		select `+columns+` from supplier_response where attention and (since > $1 or due_at is not null) and `+isChecked+`
		order by since desc limit $2`, since, limit)
	if err != nil {
		return nil, fmt.Errorf("list the responses to suppliers: %w", err)
	}
	return list, nil
}

// claim leases the response that has been due longest, or returns nil.
func (s *Responder) claim(ctx context.Context) (*Response, error) {
	return one(ctx, s.Pool, `
		update supplier_response set leased_until = now() + $1::interval
		where (partner_id, document_id) = (
			select partner_id, document_id from supplier_response
			where due_at <= now() and (leased_until is null or leased_until < now()) and `+isChecked+`
			order by due_at limit 1 for update skip locked)
		returning `+columns, leaseTerm)
}

// freeze stores the content of a response. It reports false if the invoice has changed since r was claimed, or if
// another process has stored content.
func (s *Responder) freeze(ctx context.Context, r *Response) (bool, error) {
	tag, err := s.Pool.Exec(ctx, `
		update supplier_response set submission = $4, content = $5
		where partner_id = $1 and document_id = $2 and requests = $3 and outbound_id is null and coalesce(content = $5, true)`,
		r.Partner, r.Document, r.requests, r.submission, r.content)
	if err != nil {
		return false, fmt.Errorf("store the response: %w", err)
	}
	return tag.RowsAffected() == 1, nil
}

// release ends the lease, and leaves the response due.
func (s *Responder) release(ctx context.Context, r *Response) error {
	if _, err := s.Pool.Exec(ctx, `update supplier_response set leased_until = null where partner_id = $1 and document_id = $2`,
		r.Partner, r.Document); err != nil {
		return fmt.Errorf("release the response: %w", err)
	}
	return nil
}

// record stores an outcome and ends the lease. A request that arrived meanwhile stays due. A retry waits for a tenth of
// the time that the outcome has lasted, from 10 seconds to an hour.
func (s *Responder) record(ctx context.Context, r *Response, o Outcome) error {
	if _, err := s.Pool.Exec(ctx, `
		update supplier_response set state = $4, code = $5, detail = $6, attention = $7, outbound_id = $8,
			since = case when (state, code) = ($4, $5) then since else now() end,
			due_at = case
				when requests <> $3 then due_at
				when $9 and code <> $5 then now() + interval '10 seconds'
				when $9 then now() + least(greatest((now() - since) / 10, interval '10 seconds'), interval '1 hour') end,
			leased_until = null, submission = null, content = null
		where partner_id = $1 and document_id = $2 and (outbound_id is null or $8::uuid is not null)`,
		r.Partner, r.Document, r.requests, o.State, o.Code, o.Detail, o.needsAttention(), r.Outbound, o.retried()); err != nil {
		return fmt.Errorf("record the state of the response: %w", err)
	}
	return nil
}

// drop deletes a request that needs no response, unless another has arrived meanwhile.
func (s *Responder) drop(ctx context.Context, r *Response) error {
	if _, err := s.Pool.Exec(ctx, `delete from supplier_response where partner_id = $1 and document_id = $2 and requests = $3`,
		r.Partner, r.Document, r.requests); err != nil {
		return fmt.Errorf("delete the request for a response: %w", err)
	}
	return s.release(ctx, r)
}

// Forget deletes the responses to a partner's purged documents. tx is the transaction that deletes them.
func Forget(ctx context.Context, tx pgpartition.Querier, partner string, ids []uuid.UUID) error {
	if _, err := tx.Exec(ctx, `delete from supplier_response where partner_id = $1 and document_id = any ($2)`, partner, ids); err != nil {
		return fmt.Errorf("purge the responses to partner %s: %w", partner, err)
	}
	return nil
}

// Unsent returns those of the documents, given as parallel arrays, whose response is still due.
func Unsent(ctx context.Context, q pgrows.Querier, partners []string, ids []uuid.UUID) ([]uuid.UUID, error) {
	list, err := pgrows.All(ctx, q, pgx.RowTo[uuid.UUID], `
		select document_id from supplier_response
		where (partner_id, document_id) in (select * from unnest($1::text[], $2::uuid[])) and due_at is not null`, partners, ids)
	if err != nil {
		return nil, fmt.Errorf("find the unsent responses: %w", err)
	}
	return list, nil
}
