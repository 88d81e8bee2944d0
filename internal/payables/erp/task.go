package erp

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/payables/suppliers"
	"github.com/edigw/edigw/internal/platform/lease"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/projection"
	"github.com/edigw/edigw/internal/store/health"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/internal/store/outbox"
)

// job schedules a hand-over's task for the Dispatcher. It is retried until it succeeds or an operator decides the hand-over.
type job struct {
	id       uuid.UUID // the job is obsolete unless this is Progress.Task
	at       *time.Time
	failures int32
}

func (c *change) queueJob() {
	c.Task = c.store.NewID()
	c.job = job{id: c.Task, at: &c.now}
}

// retryJob schedules the next attempt after a failure.
func (c *change) retryJob(cause error) {
	c.job.failures++
	delay := lease.Backoff(int(c.job.failures), time.Second, time.Minute)
	// A delay for the whole destination is part of its health state, where a fix can end it.
	if asked, ok := errors.AsType[*outbox.RetryError](cause); ok && !errors.Is(cause, adapter.ErrUnavailable) {
		delay = max(delay, min(asked.After, time.Hour))
	}
	c.job.at = new(c.now.Add(delay))
}

// run is one attempt at a job.
type run struct {
	store       *Store
	lane        *lane
	destination *Destination
	permit      *health.Permit
	partner     string
	document    uuid.UUID
	task        uuid.UUID
	size        int    // of the content
	content     []byte // nil unless it was read ahead

	// routine is set for a delivery that no earlier attempt or restore has left in doubt. It writes nothing before its intent.
	routine   bool
	token     uuid.UUID // the expected Progress.Run
	restore   time.Time // the expected Progress.Restore
	confirmed time.Time // the start of the last successful update
	claimed   bool      // an update has succeeded
	committed bool      // it may have begun to change the ERP
	finished  bool      // it makes no further request
	failed    bool      // its last request has failed

	adapter  adapter.Adapter
	place    string
	ref      adapter.Ref
	restored time.Time // the restore that casts doubt on the invoice, if no attempt is known
	blind    bool      // the ERP cannot be asked for the invoice
	next     work      // idle once the job is complete
}

// starting reports whether the attempt can still be dropped without a trace.
func (r *run) starting() bool { return !r.committed && !r.finished }

// read takes from a hand-over what the adapter needs.
func (r *run) read(h *Handover, now time.Time) {
	r.restore = h.Restore
	if h.doubtful() && h.Place == "" {
		r.restored = h.Restore
	}
	if h.State == Withdrawing {
		r.ref, r.next = h.adapterRef(h.Attempted, now), withdraw
	} else {
		r.ref, r.next = h.adapterRef(h.Doubt, now), deliver
	}
}

// adapterRef returns the reference for an adapter, which compares Attempted with the local clock.
func (h *Handover) adapterRef(attempted, now time.Time) adapter.Ref {
	ref := h.Ref
	if ref.EntryID, ref.Notes = h.Entry.ID, h.Notes; !attempted.IsZero() {
		ref.Attempted = time.Now().Add(attempted.Sub(now))
	}
	return ref
}

// do makes the attempt and records its result.
func (r *run) do(ctx context.Context) {
	defer r.permit.Release(ctx)
	err := r.attempt(ctx)
	if err == nil || errors.Is(err, errObsolete) || errors.Is(err, errPostponed) || errors.Is(err, lease.ErrLost) {
		return
	}
	r.permit.Release(ctx)
	r.finished = true // the fault is the gateway's, so it says nothing about the ERP's health
	r.logFailure(err)
	_ = r.fail(ctx, err) // the lane reports a failure to store it, and the job then stays due
}

func (r *run) attempt(ctx context.Context) (err error) {
	defer projection.Recover(&err)
	if !r.routine {
		if err := r.claim(ctx); err != nil {
			return err
		}
	}
	if r.adapter, err = r.store.open(r.destination); err != nil {
		return r.fail(ctx, err)
	}
	r.place = r.store.place(r.destination)
	r.ref.VendorID = suppliers.IDIn(r.place, r.ref.VendorRecord)
	r.ref.Remember = func(ctx context.Context, notes []string) error {
		return r.update(ctx, func(c *change) { c.Notes, r.ref.Notes = notes, notes })
	}
	if r.next == withdraw {
		r.committed = true
		return r.enforce(ctx)
	}
	return r.deliver(ctx)
}

// claim takes the hand-over from any earlier attempt, before the ERP is asked about that attempt.
func (r *run) claim(ctx context.Context) error {
	return r.update(ctx, func(c *change) {
		if c.InFlight {
			c.interrupt(c.now)
		}
		r.read(c.Handover, c.now)
	})
}

// update changes the hand-over, unless an operator or another attempt has taken it over. It returns once the change is
// durable, even if the context has ended. do may be called more than once.
func (r *run) update(_ context.Context, do func(*change)) error {
	began := time.Now()
	u := &update{run: r, do: do, token: r.store.NewID(), reply: make(chan error, 1)}
	r.lane.updates <- u
	if err := <-u.reply; err != nil {
		return err
	}
	r.token = u.token
	r.confirmed = began
	r.claimed = true
	return nil
}

// still implements adapter.Invoice.Still. An update leaves two thirds of the lease, so a recent one is proof enough.
func (r *run) still(ctx context.Context) error {
	if age(r.confirmed) < min(time.Second, r.lane.term/6) {
		return nil
	}
	switch err := r.update(ctx, func(*change) {}); {
	case err == nil, errors.Is(err, lease.ErrLost):
		return err
	case errors.Is(err, errObsolete):
		return lease.ErrLost
	default:
		return adapter.InvoiceOnly(fmt.Errorf("%w: %w", adapter.ErrNotDone, err))
	}
}

// finish reports the result of the last request to the destination's health state. The next update frees the job's slot.
func (r *run) finish(ctx context.Context, result error) {
	if r.finished {
		return
	}
	r.finished = true
	if result != nil {
		r.failed = true
		r.logFailure(result)
	}
	report := r.store.reportHealth
	if r.blind {
		report = r.store.reportUncertain
	}
	if err := report(ctx, r.permit, r.document.String(), result); err != nil {
		r.lane.log.Warn("failed to record the health of an ERP destination", "destination", r.destination.Name, "err", err)
	}
}

func (r *run) logFailure(err error) {
	r.lane.log.Warn("ERP hand-over attempt failed", "destination", r.destination.Name, "partner", r.partner,
		"document", r.document, "err", err)
}

// fail records a failure and schedules a retry.
func (r *run) fail(ctx context.Context, cause error) error {
	if errors.Is(cause, errPostponed) || errors.Is(cause, errObsolete) { // from Remember
		return cause
	}
	r.finish(ctx, cause)
	return r.update(ctx, func(c *change) {
		if c.InFlight {
			c.interrupt(c.now)
		}
		c.fail(cause, c.now)
		c.retryJob(cause)
	})
}

// deliver asks the ERP for the invoice, records the intent to send it if the answer and the payment status allow that, and
// sends it.
func (r *run) deliver(ctx context.Context) error {
	invoice, err := r.invoice(ctx)
	if err != nil {
		return fmt.Errorf("read the completed invoice: %w", err)
	}
	former, err := r.placeBeforeRestore(ctx)
	if err != nil {
		return err
	}
	answer, err := r.lookup(ctx)
	if err == nil {
		answer, err = r.store.withOtherEntry(ctx, r.destination, r.document, &r.ref, answer)
	}
	if err != nil {
		return r.fail(ctx, err)
	}
	r.blind = answer.Presence == adapter.CannotTell
	assigned, err := r.assign(ctx, invoice, answer)
	if err != nil {
		return r.fail(ctx, err)
	}
	if assigned != nil {
		defer assigned.unlock()
		answer = assigned.attach(answer)
	}

	// The deadline starts before the intent is recorded, so that no request is sent later than interrupt assumes.
	limited, cancel := context.WithTimeout(ctx, adapter.DeliveryTimeout(r.adapter))
	defer cancel()
	var earlier time.Time
	var send bool
	if err := r.update(ctx, func(c *change) {
		if c.doubtful() && c.Place == "" && former != r.place {
			c.Place = former
		}
		if send = c.judge(c.demand, answer, r.place, c.now); send {
			r.ref.Attempted = c.adapterRef(c.Doubt, c.now).Attempted
			earlier = c.begin(r.place, c.now)
		}
		if assigned != nil && (send || answer.Presence == adapter.Found) {
			c.Assignments, c.Ref.Unassigned = assigned.list, assigned.unassigned
			c.Assigned = true
		}
	}); err != nil {
		return err
	}
	if assigned != nil {
		assigned.unlock()
		invoice.Assignments, r.ref.Unassigned = assigned.list, assigned.unassigned
	}
	if !send {
		if answer.Presence == adapter.Found {
			r.finish(ctx, nil)
		}
		return nil
	}
	r.committed = true

	invoice.Ref = r.ref
	var entry adapter.Entry
	failure := r.still(ctx)
	if failure == nil {
		entry, failure = r.adapter.Deliver(limited, invoice)
	}
	if errors.Is(failure, lease.ErrLost) {
		return failure
	}
	r.finish(ctx, failure)
	return r.update(ctx, func(c *change) {
		if c.end(entry, failure, earlier, c.now) {
			c.retryJob(failure)
		}
	})
}

func (r *run) lookup(ctx context.Context) (adapter.Result, error) {
	ctx, cancel := context.WithTimeout(ctx, adapter.Timeout)
	defer cancel()
	answer, err := r.adapter.Lookup(ctx, &r.ref)
	if err == nil && answer.Presence == adapter.Absent && !r.restore.IsZero() && !r.ref.Attempted.IsZero() && !r.ref.Advice {
		return r.lookupOtherKeys(ctx)
	}
	return answer, err
}

// invoice decodes the stored content. A job that only asks the ERP has none.
func (r *run) invoice(ctx context.Context) (*adapter.Invoice, error) {
	invoice := &adapter.Invoice{Still: r.still}
	if r.size == 0 {
		return invoice, nil
	}
	content := r.content
	r.content = nil
	if content == nil {
		if err := r.store.Pool.QueryRow(ctx, `
			select coalesce(content, packed) from `+r.store.table()+` where partner_id = $1 and document_id = $2`,
			r.partner, r.document).Scan(&content); err != nil {
			return nil, err
		}
	}
	return invoice, decodeContent(content, invoice)
}

// placeBeforeRestore returns the ERP that last received the partner's invoices before the restore, if this invoice may have
// been sent in the period that the restore has removed. An answer from any other ERP says nothing about that attempt.
func (r *run) placeBeforeRestore(ctx context.Context) (place string, err error) {
	if r.restored.IsZero() {
		return "", nil
	}
	if err := pgrows.Each(ctx, r.store.Pool, []any{&place}, func() {}, `
		select progress ->> 'place' from `+r.store.table()+`
		where partner_id = $1 and document_id < $2 and progress ? 'place' and (progress ->> 'attempted')::timestamptz < $3
		order by document_id desc limit 1`, r.partner, journal.IDAt(r.restored), r.restored); err != nil {
		return "", fmt.Errorf("find the ERP that was used before the restore: %w", err)
	}
	return place, nil
}
