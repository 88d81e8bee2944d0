package erp

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/payables/complete"
	"github.com/edigw/edigw/internal/payables/payment"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/projection"
	"github.com/edigw/edigw/internal/store/documents"
)

// The names of the projections, under which documents are also set aside.
const (
	PlanningJob  = "erp"
	AdviceJob    = "erp_advices"
	StatusJob    = "erp_status"
	SuppliersJob = "erp_suppliers"
	BooksJob     = "erp_books"
	ReconcileJob = "erp_reconcile"
	HealthJob    = "erp_health"
	OriginalsJob = "erp_originals"
	PaymentsJob  = "erp_payments"

	// Advices have hand-overs of their own, and so their own retries.
	advicePlanningJob = "erp_advice_plans"
	adviceStatusJob   = "erp_advice_status"
)

// jobName chooses the name for the store's kind of hand-over.
func (s *Store) jobName(ofInvoices, ofAdvices string) string {
	if s.forAdvices() {
		return ofAdvices
	}
	return ofInvoices
}

const (
	// A transaction plans up to planPage hand-overs, and ends early once their content has planBytes.
	planPage  = 128
	planBytes = 2 << 20
	// planRetry delays a hand-over that could not be planned, so that it does not hold up the others.
	planRetry = 10 * time.Second
	// fetchTimeout bounds the completion of an invoice whose original is in the archive.
	fetchTimeout = 2 * time.Minute
)

// planner is one pass over the hand-overs that are due. It completes invoices outside its transactions, because that can
// take long.
type planner struct {
	*Store
	inputs map[string]string // see markStale
	guard  *projection.Guard

	mu       sync.Mutex // an abandoned attempt may still be running
	failures error      // of completions, which their hand-overs record and retry
}

// Plan is a projection that decides the next step of the hand-overs that are due. It uses nothing but the database.
func (s *Store) Plan(ctx context.Context) (more bool, err error) {
	p, err := s.newPlanner(ctx)
	if err != nil {
		return false, err
	}
	due, fresh, err := s.takeDue(ctx)
	if err != nil {
		return false, err
	}
	err = p.guard.Each(ctx, append(p.guard.Due(), due...), func(ctx context.Context, docs []projection.Document) error {
		var released documents.Refs
		var others []uuid.UUID
		for _, d := range docs {
			if fresh[d.ID] {
				released = append(released, documents.Ref{Partner: d.Partner, ID: d.ID})
			} else {
				others = append(others, d.ID)
			}
		}
		incomplete, err := p.plan(ctx, others, nil)
		if err != nil {
			return err
		}
		return p.completeAndPlan(ctx, slices.Concat(incomplete, released))
	})
	return len(due) == planPage, p.report(err)
}

func (s *Store) newPlanner(ctx context.Context) (p *planner, err error) {
	p = &planner{Store: s}
	if p.inputs, err = s.markStale(ctx); err != nil {
		return nil, err
	}
	p.guard, err = projection.NewGuard(ctx, s.Pool, s.jobName(PlanningJob, advicePlanningJob))
	return p, err
}

// report adds a failure to those of the pass, and returns all of them.
func (p *planner) report(err error) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.failures = errors.Join(p.failures, err)
	return p.failures
}

// takeDue returns a page of due hand-overs, and delays them so that other gateways take the next page. The fresh ones were
// just released, and will almost certainly need their content.
func (s *Store) takeDue(ctx context.Context) (due []projection.Document, fresh map[uuid.UUID]bool, err error) {
	var pending []uuid.UUID
	d := projection.Document{Subject: projection.Received}
	var isPending bool
	if err := pgrows.Each(ctx, s.Pool, []any{&d.Partner, &d.ID, &isPending}, func() {
		due = append(due, d)
		if isPending {
			pending = append(pending, d.ID)
		}
	}, `
		update `+s.table()+` set due_at = greatest(now(), $1) + $3::interval
		where document_id = any (array(
			select document_id from `+s.table()+` where due_at <= greatest(now(), $1) and `+isChecked+`
			order by due_at limit $2 for update skip locked))
		returning partner_id, document_id, state = 'pending' and coalesce(content, packed) is null and fetch_at is null`,
		s.Now(), planPage, planRetry); err != nil {
		return nil, nil, fmt.Errorf("find the ERP hand-overs that are due: %w", err)
	}
	statuses, err := payment.Read(ctx, s.Pool, pending...)
	if err != nil {
		return nil, nil, err
	}
	fresh = map[uuid.UUID]bool{}
	for _, p := range statuses {
		fresh[p.Document] = p.Status == payment.Released
	}
	return due, fresh, nil
}

func (p *planner) completeAndPlan(ctx context.Context, invoices documents.Refs) error {
	var ids []uuid.UUID
	contents := map[uuid.UUID]*prepared{}
	size := 0
	for outcome := range p.completeAll(ctx, invoices) {
		ids = append(ids, outcome.ID)
		contents[outcome.ID] = p.prepare(outcome)
		size += len(contents[outcome.ID].content)
		if size >= planBytes {
			if _, err := p.plan(ctx, ids, contents); err != nil {
				return err
			}
			ids, size = nil, 0
			clear(contents)
		}
	}
	_, err := p.plan(ctx, ids, contents)
	return err
}

// plan plans hand-overs in one transaction. It returns those that have to be completed first.
func (p *planner) plan(ctx context.Context, ids []uuid.UUID, contents map[uuid.UUID]*prepared) (incomplete documents.Refs, err error) {
	queued := false
	err = p.updateBatch(ctx, ids, func(b *batch) error {
		for _, c := range b.changes {
			fetchAt := c.fetchAt
			c.fetchAt = nil
			if c.dueAt == nil { // another gateway was faster
				continue
			}
			next, err := c.plan(ctx)
			if err != nil {
				return err
			}
			switch content := contents[c.Document]; {
			case next != deliver || c.hasContent:
			case content == nil && fetchAt == nil:
				incomplete = append(incomplete, c.documentRef())
				c.dueAt, next = c.before.dueAt, idle
			case content == nil || errors.Is(content.err, complete.ErrArchived):
				next = c.awaitArchive(fetchAt)
			case content.err != nil:
				p.report(fmt.Errorf("document %s: %w", c.Document, content.err))
				next = c.failPlanning(content.err)
			default:
				c.inputs = p.inputs[c.Destination]
				next = c.accept(content)
			}
			queued = c.start(next) || queued
		}
		return b.deleteOrphans(ctx)
	})
	if err == nil && queued {
		p.wake()
	}
	return incomplete, err
}

// PlanArchived is a projection that plans the hand-overs whose original has to be read from the archive. It is separate
// from Plan so that a slow archive delays no other invoice.
func (s *Store) PlanArchived(ctx context.Context) (more bool, err error) {
	guard, err := projection.NewGuard(ctx, s.Pool, OriginalsJob)
	if err != nil {
		return false, err
	}
	guard.Timeout = fetchTimeout + time.Minute // a slow archive is not the fault of the document
	docs := guard.Due()
	if len(docs) == 0 {
		docs, err = pgrows.All(ctx, s.Pool, pgx.RowToStructByPos[projection.Document], `
			update erp_handover set fetch_at = greatest(now(), $1) + $2::interval
			where document_id = (
				select document_id from erp_handover where fetch_at <= greatest(now(), $1) order by fetch_at limit 1 for update skip locked)
			returning $3::text, partner_id, document_id`, s.Now(), fetchTimeout, projection.Received)
	}
	if err != nil {
		return false, fmt.Errorf("find an ERP hand-over that needs the archive: %w", err)
	}
	if len(docs) == 0 {
		return false, nil
	}
	p, err := s.newPlanner(ctx)
	if err != nil {
		return false, err
	}
	err = guard.Each(ctx, docs, func(ctx context.Context, docs []projection.Document) error {
		ref := documents.Ref{Partner: docs[0].Partner, ID: docs[0].ID} // retries are made one at a time
		if p.guard.IsSetAside(ref.ID) {
			return nil
		}
		limited, cancel := context.WithTimeout(ctx, fetchTimeout)
		defer cancel()
		content := s.prepare(s.Completion.CompleteArchived(limited, ref))
		_, err := p.plan(ctx, []uuid.UUID{ref.ID}, map[uuid.UUID]*prepared{ref.ID: content})
		return err
	})
	return !projection.IsEnvironmental(err), p.report(err)
}

// postpone delays a hand-over that cannot even be locked or stored, and puts it into the work queue if that has lasted.
// It is not set aside: it may be in doubt or await its withdrawal, so its retries must not end.
func (s *Store) postpone(ctx context.Context, id uuid.UUID, cause error) error {
	now := s.Now()
	if _, err := s.Pool.Exec(ctx, `
		update `+s.table()+` set job_at = case when job_at is not null then $2::timestamptz end,
			problem = case when since <= $3 and problem = '' then $4 else problem end,
			progress = progress || jsonb_build_object('detail', $5::text)
		where document_id = $1 and (job_at is not null or state in ('pending', 'waiting'))`,
		id, now.Add(planRetry), now.Add(-failingAfter), Failing, "The last attempt failed: "+causeOf(cause)); err != nil {
		return fmt.Errorf("postpone the ERP hand-over of document %s: %w", id, err)
	}
	return nil
}

// markStale makes incomplete and refused invoices due if something has changed that could help them. It returns the
// current revision of those inputs for each destination.
func (s *Store) markStale(ctx context.Context) (map[string]string, error) {
	list, err := s.Destinations(ctx)
	if err != nil || len(list) == 0 {
		return nil, err
	}
	restored, err := outbound.LastRestore(ctx, s.Pool)
	if err != nil {
		return nil, err
	}
	revision, err := s.Completion.Revision(ctx)
	if err != nil {
		return nil, err
	}
	inputs := map[string]string{}
	for _, d := range list {
		inputs[d.Name] = fmt.Sprint(revision, " ", d.Revision, " ", restored.UnixMicro())
		if _, err := s.Pool.Exec(ctx, `
			update `+s.table()+` set due_at = now() where (partner_id, document_id) in (
				select partner_id, document_id from `+s.table()+`
				where state in ('incomplete', 'failed') and destination = $1 and inputs <> $2 and due_at is null
				for update skip locked)`, d.Name, inputs[d.Name]); err != nil {
			return nil, fmt.Errorf("mark incomplete invoices as due: %w", err)
		}
	}
	return inputs, nil
}
