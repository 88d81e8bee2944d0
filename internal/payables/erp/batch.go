package erp

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/payables/payment"
	"github.com/edigw/edigw/internal/postgres/pgbulk"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/partners"
)

// batch is the hand-overs that one transaction has locked. Locking and saving take a fixed number of statements.
type batch struct {
	store        *Store
	tx           pgx.Tx
	changes      []*change // by document ID, which is the lock order
	byID         map[uuid.UUID]*change
	partners     map[string]*partners.Partner // nil for a partner that is not configured
	destinations []*Destination
	versions     *versions   // read on demand
	orphans      []uuid.UUID // locked, but their document has been purged
}

// lock locks hand-overs and then reads their evidence. It omits those whose document has been purged.
func (s *Store) lock(ctx context.Context, tx pgx.Tx, ids []uuid.UUID) (*batch, error) {
	handovers, err := pgrows.All(ctx, tx, scanHandover, `
		select `+handoverColumns+` from `+s.table()+` where document_id = any ($1) order by document_id for update`, ids)
	if err != nil {
		return nil, fmt.Errorf("lock ERP hand-overs: %w", err)
	}
	b := &batch{store: s, tx: tx, byID: map[uuid.UUID]*change{}, partners: map[string]*partners.Partner{}}
	if len(handovers) == 0 {
		return b, nil
	}
	now := s.Now().UTC()
	for _, h := range handovers {
		c := &change{Handover: h, store: s, batch: b, tx: tx, now: now, before: *h}
		if c.progressBefore, err = json.Marshal(&h.Progress); err != nil {
			return nil, fmt.Errorf("encode the ERP hand-over of document %s: %w", h.Document, err)
		}
		if !h.doubtful() && !slices.Contains([]State{Pending, Queued, Unknown}, h.State) {
			h.hasContent = false // release 289dfa72 leaves packed content behind, which may be outdated
		}
		b.changes = append(b.changes, c)
		b.byID[h.Document] = c
		b.partners[h.Partner] = nil
	}
	for _, p := range s.Partners() {
		if _, needed := b.partners[p.ID]; needed {
			b.partners[p.ID] = p
		}
	}
	if err := b.readInvoices(ctx); err != nil {
		return nil, err
	}
	if b.destinations, err = readDestinations(ctx, tx); err != nil {
		return nil, err
	}
	restored, err := outbound.LastRestore(ctx, tx)
	if err != nil {
		return nil, err
	}
	recoveries, err := readPartnerRecoveries(ctx, tx, restored)
	if err != nil {
		return nil, err
	}
	for _, c := range b.changes {
		c.demand = demandFor(c.invoice, c.payment)
		if c.Ref.ID == uuid.Nil {
			c.Ref = refOf(c.invoice, &c.invoice.Document, chooseID(c.invoice, nil))
			c.Unmanaged = c.Unmanaged || !c.booked() && c.invoice.Report != nil && c.invoice.Report.Is != documents.Refused
		}
		var recovered time.Time
		if c.destination = b.destinationOf(c.Handover); c.destination != nil {
			recovered = recoveries.recoveredAt(c.destination, c.invoice.Partner, restored)
		}
		c.noteRestore(restored, recovered, c.invoice.PostedAt(), c.invoice.IssueDate)
	}
	return b, nil
}

// readInvoices reads the documents and their payment statuses. Only a hand-over that has no Ref yet needs more than the
// state of its document.
func (b *batch) readInvoices(ctx context.Context) error {
	var fresh, known documents.Refs
	for _, c := range b.changes {
		if c.Ref.ID == uuid.Nil {
			fresh = append(fresh, c.documentRef())
		} else {
			known = append(known, c.documentRef())
		}
	}
	loaded, err := fresh.Load(ctx, b.tx, documents.Columns)
	if err != nil {
		return err
	}
	states, err := known.States(ctx, b.tx)
	if err != nil {
		return err
	}
	for _, list := range [][]documents.Stored{loaded, states} {
		for i := range list {
			b.byID[list[i].ID].invoice = &list[i]
		}
	}
	statuses, err := payment.Read(ctx, b.tx, b.ids()...)
	if err != nil {
		return err
	}
	for _, p := range statuses {
		b.byID[p.Document].payment = p
	}
	b.changes = slices.DeleteFunc(b.changes, func(c *change) bool {
		if b.store.forAdvices() && c.invoice != nil {
			c.payment = adviceStatus(c.invoice)
		}
		purged := c.invoice == nil || c.payment == nil
		if purged {
			delete(b.byID, c.Document)
			b.orphans = append(b.orphans, c.Document)
		}
		return purged
	})
	return nil
}

// deleteOrphans deletes the hand-overs that were created while their document was being purged.
func (b *batch) deleteOrphans(ctx context.Context) error {
	if len(b.orphans) == 0 {
		return nil
	}
	if _, err := b.tx.Exec(ctx, `delete from `+b.store.table()+` where document_id = any ($1)`, b.orphans); err != nil {
		return fmt.Errorf("delete the ERP hand-overs of purged documents: %w", err)
	}
	return nil
}

func (b *batch) ids() []uuid.UUID {
	ids := make([]uuid.UUID, len(b.changes))
	for i, c := range b.changes {
		ids[i] = c.Document
	}
	return ids
}

// destinationOf returns nil if the destination has been removed, even if another organisation has since taken its name.
func (b *batch) destinationOf(h *Handover) *Destination {
	p := b.partners[h.Partner]
	for _, d := range b.destinations {
		if d.Name == h.Destination && (p == nil || p.Organisation == d.Organisation) && (d.takesAdvices() || !b.store.forAdvices()) {
			return d
		}
	}
	return nil
}

// save stores the hand-overs that have changed, with their events and status reports.
func (b *batch) save(ctx context.Context) error {
	var rows handoverRows
	var events []outbox.Event
	for _, c := range b.changes {
		c.applyEffects()
		if c.Ref.Advice {
			c.events, c.statusReport = nil, nil
		}
		if c.job.id != c.Task {
			c.job = job{}
		}
		progress, err := json.Marshal(&c.Progress)
		if err != nil {
			return fmt.Errorf("encode the ERP hand-over of document %s: %w", c.Document, err)
		}
		if c.columnsChanged() || !bytes.Equal(progress, c.progressBefore) {
			rows.add(c, progress)
		}
		for _, typ := range c.events {
			p := b.partners[c.Partner]
			if p == nil {
				return fmt.Errorf("partner %s is not configured", c.Partner)
			}
			events = append(events, outbox.Event{
				Partner: p.ID, ID: c.store.NewID(), Month: journal.Month(c.now, p.Retention.Payloads),
				Kind: outbox.KindEvent, Type: typ, Subject: p.ID + "/" + c.Document.String(), Data: c.eventData(),
			})
		}
	}
	var statements pgx.Batch
	rows.queue(&statements, b.store.table())
	if err := outbox.QueueEvents(&statements, events); err != nil {
		return err
	}
	if statements.Len() > 0 {
		if err := b.tx.SendBatch(ctx, &statements).Close(); err != nil {
			return fmt.Errorf("store ERP hand-overs: %w", err)
		}
	}
	return b.saveReports(ctx)
}

// columnsChanged reports whether anything but the progress has changed.
func (c *change) columnsChanged() bool {
	was := &c.before
	return c.State != was.State || c.Problem != was.Problem || !c.Since.Equal(was.Since) || c.Destination != was.Destination ||
		!sameTime(c.dueAt, was.dueAt) || !sameTime(c.pollAt, was.pollAt) || !sameTime(c.fetchAt, was.fetchAt) || c.job != was.job ||
		c.inputs != was.inputs || c.hasContent != was.hasContent || c.content != nil || c.OwnBlock != was.OwnBlock
}

func sameTime(a, b *time.Time) bool { return a == b || a != nil && b != nil && a.Equal(*b) }

// handoverRows is the parameters of the statement that stores hand-overs.
type handoverRows struct {
	id, destination, state, problem, since, progress, dueAt, pollAt, inputs, hasContent, content pgbulk.Column
	jobID, jobAt, jobFailures, fetchAt, packed, ownBlock                                         pgbulk.Column
}

func (r *handoverRows) add(c *change, progress []byte) {
	r.id.UUID(c.Document)
	r.destination.Text(c.Destination)
	r.state.Text(string(c.State))
	r.problem.Text(string(c.Problem))
	r.since.Time(c.Since)
	r.progress.JSON(progress)
	addTime(&r.dueAt, c.dueAt)
	addTime(&r.pollAt, c.pollAt)
	addTime(&r.fetchAt, c.fetchAt)
	addTime(&r.jobAt, c.job.at)
	r.jobFailures.Int4(c.job.failures)
	if c.job.id == uuid.Nil {
		r.jobID.Null()
	} else {
		r.jobID.UUID(c.job.id)
	}
	if c.OwnBlock {
		r.ownBlock.UUID(c.Ref.ID)
	} else {
		r.ownBlock.Null()
	}
	r.inputs.Text(c.inputs)
	r.hasContent.Bool(c.hasContent)
	switch {
	case c.content == nil:
		r.content.Null()
		r.packed.Null()
	case isPacked(c.content):
		r.content.Null()
		r.packed.Bytes(c.content)
	default:
		r.content.Bytes(c.content)
		r.packed.Null()
	}
}

func addTime(c *pgbulk.Column, t *time.Time) {
	if t == nil {
		c.Null()
	} else {
		c.Time(*t)
	}
}

func (r *handoverRows) queue(b *pgx.Batch, table string) {
	if r.id.Rows() == 0 {
		return
	}
	pgbulk.Queue(b, `
		update `+table+` h set destination = r.destination, state = r.state, problem = r.problem, since = r.since,
			progress = r.progress, due_at = r.due_at, poll_at = r.poll_at, inputs = r.inputs,
			content = case when r.has_content then coalesce(r.content, h.content) end,
			packed = case when r.has_content then coalesce(r.packed, h.packed) end,
			job_id = r.job_id, job_at = r.job_at, job_failures = r.job_failures, fetch_at = r.fetch_at, own_block = r.own_block
		from (
			select unnest($1::uuid[]), unnest($2::text[]), unnest($3::text[]), unnest($4::text[]), unnest($5::timestamptz[]),
				unnest($6::jsonb[]), unnest($7::timestamptz[]), unnest($8::timestamptz[]), unnest($9::text[]),
				unnest($10::boolean[]), unnest($11::bytea[]),
				unnest($12::uuid[]), unnest($13::timestamptz[]), unnest($14::int4[]), unnest($15::timestamptz[]), unnest($16::bytea[]),
				unnest($17::uuid[])
		) as r (id, destination, state, problem, since, progress, due_at, poll_at, inputs, has_content, content,
			job_id, job_at, job_failures, fetch_at, packed, own_block)
		where h.document_id = any (array[r.id]) -- only an index lookup can join this`,
		&r.id, &r.destination, &r.state, &r.problem, &r.since, &r.progress, &r.dueAt, &r.pollAt, &r.inputs, &r.hasContent, &r.content,
		&r.jobID, &r.jobAt, &r.jobFailures, &r.fetchAt, &r.packed, &r.ownBlock)
}
