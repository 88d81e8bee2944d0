package erp

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/payables/complete"
	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/payables/matching"
	"github.com/edigw/edigw/internal/postgres/pgpartition"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/health"
	"github.com/edigw/edigw/partners"
)

// Store keeps the destinations and hand-overs, and does their work.
type Store struct {
	Pool         *pgxpool.Pool
	Partners     func() []*partners.Partner
	Organisation func(id string) *partners.OrganisationSpec
	Accounts     *accounts.Store
	Now          func() time.Time
	NewID        func() uuid.UUID

	Completion *complete.Store
	Matcher    func() *matching.Matcher // receives the orders in the books
	Kinds      []adapter.Kind
	// Env returns the environment for a destination's adapter. entered holds secrets that are not stored yet, by name.
	Env  func(d *Destination, entered map[string]string) adapter.Env
	Wake func() // if not nil, called after a job has been queued

	invoices *Store // nil unless this is the result of its Advices
	monitor  health.Monitor

	mu       sync.Mutex
	adapters map[string]*openAdapter
}

// ErrNotFound is the error for a destination or hand-over that does not exist.
var ErrNotFound = errors.New("not found")

const handoverColumns = `partner_id, document_id, document_key, destination, state, problem, since, progress,
	due_at, poll_at, inputs, coalesce(content, packed) is not null, job_id, job_at, job_failures, fetch_at, own_block`

func scanHandover(row pgx.CollectableRow) (*Handover, error) { return scanHandoverWith(row) }

// scanHandoverWith scans handoverColumns and further columns.
func scanHandoverWith(row pgx.CollectableRow, more ...any) (*Handover, error) {
	h := &Handover{}
	var blocked uuid.UUID
	err := row.Scan(append([]any{&h.Partner, &h.Document, &h.Key, &h.Destination, &h.State, &h.Problem, &h.Since, &h.Progress,
		&h.dueAt, &h.pollAt, &h.inputs, &h.hasContent, &h.job.id, &h.job.at, &h.job.failures, &h.fetchAt, &blocked}, more...)...)
	h.OwnBlock = blocked != uuid.Nil && blocked == h.Ref.ID
	h.Since = h.Since.UTC()
	return h, err
}

// isOpen is the condition of the index erp_handover_open.
const isOpen = `(problem <> '' or state in ('pending', 'waiting', 'queued', 'withdrawing'))`

// Filter selects hand-overs. A zero field matches all.
type Filter struct {
	Partner, Destination string
	State                State
	Attention            bool
	Unconfirmed          bool // the confirmation is Awaited
	Key                  uuid.UUID
	Before               uuid.UUID // the last document of the previous page
	Limit                int
}

// List returns hand-overs, newest first.
func (s *Store) List(ctx context.Context, f Filter) ([]*Handover, error) {
	if f.Before == uuid.Nil {
		f.Before = uuid.Max
	}
	// The literal conditions let the planner use the indexes.
	where, args := "", []any{f.Before, f.Partner, f.Destination, f.State, f.Limit}
	if f.Attention {
		where = `problem <> '' and `
	}
	if f.Unconfirmed {
		where += isAwaited + ` and `
	}
	if f.Key != uuid.Nil {
		where, args = where+`document_key = $6 and `, append(args, f.Key)
	}
	list, err := pgrows.All(ctx, s.Pool, scanHandover, `
		select `+handoverColumns+` from `+s.table()+`
		where `+where+`document_id < $1 and ($2 = '' or partner_id = $2) and ($3 = '' or destination = $3) and ($4 = '' or state = $4)
			and `+isChecked+`
		order by document_id desc limit $5`, args...)
	if err != nil {
		return nil, fmt.Errorf("list ERP hand-overs: %w", err)
	}
	return list, nil
}

// Of returns the hand-overs of those invoices and despatch advices that have one.
func (s *Store) Of(ctx context.Context, documents ...uuid.UUID) ([]*Handover, error) {
	list, err := pgrows.All(ctx, s.Pool, scanHandover, `
		select `+handoverColumns+` from erp_handover where document_id = any ($1)
		union all
		select `+handoverColumns+` from erp_advice where document_id = any ($1) order by document_id`, documents)
	if err != nil {
		return nil, fmt.Errorf("read ERP hand-overs: %w", err)
	}
	return list, nil
}

// Count is the number of a destination's unfinished hand-overs with one problem, or with none.
type Count struct {
	Destination string
	Problem     Problem
	Count       int
	Oldest      time.Time
}

// Open counts the hand-overs that are in progress or need attention.
func (s *Store) Open(ctx context.Context) ([]Count, error) {
	list, err := pgrows.All(ctx, s.Pool, pgx.RowToStructByPos[Count], `
		select destination, problem, count(*), min(since) from `+s.table()+` where `+isOpen+` and `+isChecked+`
		group by 1, 2 order by 1, 2`)
	if err != nil {
		return nil, fmt.Errorf("count ERP hand-overs: %w", err)
	}
	return list, nil
}

// Unfinished returns those of the documents whose hand-over is in progress or needs attention. They must not be purged.
func Unfinished(ctx context.Context, q pgrows.Querier, documents []uuid.UUID) ([]uuid.UUID, error) {
	list, err := pgrows.All(ctx, q, pgx.RowTo[uuid.UUID], `
		select document_id from erp_handover where document_id = any ($1) and `+isOpen+`
		union all
		select document_id from erp_advice where document_id = any ($1) and `+isOpen, documents)
	if err != nil {
		return nil, fmt.Errorf("find unfinished ERP hand-overs: %w", err)
	}
	return list, nil
}

// Forget deletes the hand-overs of a partner's purged documents. tx is the transaction that deletes them.
func Forget(ctx context.Context, tx pgpartition.Querier, partner string, ids []uuid.UUID) error {
	if _, err := tx.Exec(ctx, `
		with advices as (delete from erp_advice where partner_id = $1 and document_id = any ($2))
		delete from erp_handover where partner_id = $1 and document_id = any ($2)`, partner, ids); err != nil {
		return fmt.Errorf("purge the ERP hand-overs of partner %s: %w", partner, err)
	}
	return nil
}

func (s *Store) partner(id string) (*partners.Partner, error) {
	for _, p := range s.Partners() {
		if p.ID == id {
			return p, nil
		}
	}
	return nil, fmt.Errorf("partner %s is not configured", id)
}

func (s *Store) wake() {
	if s.Wake != nil {
		s.Wake()
	}
}
