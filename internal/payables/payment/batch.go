package payment

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/payables/matching"
	"github.com/edigw/edigw/internal/projection"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/outbox"
)

// batch is the transaction of one step of the projection.
type batch struct {
	*pass
	projection.Outcome
	attempt *projection.Attempt
	tx      pgx.Tx
	claimed []string // the partners that it works on
	pages   map[string]*projection.Page
	matched map[string]outbox.Place // the progress of matching

	comparisons *matching.Comparisons
	compared    map[uuid.UUID]bool // its own copy, which replaces that of the projection if the step succeeds

	created documents.Refs             // the new invoices in the pages
	places  map[uuid.UUID]outbox.Place // of their events

	unverified documents.Refs // due, but their orders have to be compared first
	outdated   bool           // see awaitsVerdict
	backlogged []string       // see awaitBacklogs
}

func (b *batch) run(ctx context.Context) error {
	if err := b.awaitBacklogs(ctx); err != nil || len(b.claimed) == 0 {
		return err
	}
	b.attempt.Narrow(b.pages, outbox.DocumentSuperseded) // a cancellation must leave the invoice due
	if err := b.markDue(ctx); err != nil {
		return err
	}
	due, err := b.readDue(ctx)
	if err != nil {
		return err
	}
	due = slices.DeleteFunc(due, func(x *Payment) bool {
		return !b.attempt.Admit(projection.Document{Subject: projection.Received, Partner: x.Partner, ID: x.Document})
	})
	due = slices.DeleteFunc(due, b.needsComparison)
	chosen, err := b.choose(ctx, due)
	if err != nil || len(chosen) == 0 {
		return err
	}
	invoices, err := b.Recent.Load(ctx, b.tx, chosen, documents.WithDetail)
	if err != nil {
		return err
	}
	byID := map[uuid.UUID]*Payment{}
	for _, x := range due {
		byID[x.Document] = x
	}
	invoices = slices.DeleteFunc(invoices, func(d documents.Stored) bool { return byID[d.ID] == nil && !Assessed(&d) })
	for i := range invoices {
		if d := &invoices[i]; byID[d.ID] == nil {
			byID[d.ID] = pendingFor(d)
		}
	}
	var list []*Payment
	for _, r := range chosen {
		if x := byID[r.ID]; x != nil {
			list = append(list, x)
		}
	}
	a, err := b.assess(ctx, b.tx, b.comparisons, b.partners, list, invoices)
	if err != nil {
		return err
	}
	// Credit notes go first, because invoices may depend on them.
	slices.SortStableFunc(list, func(x, y *Payment) int { return min(x.Amount.Sign(), 0) - min(y.Amount.Sign(), 0) })
	learnedFrom := map[*Payment][]int64{}
	for _, x := range list {
		if err := ctx.Err(); err != nil {
			return err
		}
		if b.awaitsVerdict(a, x) {
			continue
		}
		learned := len(a.trust.learned)
		if err := a.update(ctx, x); err != nil {
			return fmt.Errorf("invoice %s: %w", x.Document, err)
		}
		learnedFrom[x] = slices.Clone(a.trust.learned[learned:])
	}
	if b.comparisons.Postponed() {
		return nil
	}
	for _, x := range list {
		if learned, updated := learnedFrom[x]; updated {
			b.logStatus(a, x, learned)
		}
	}
	b.More = b.More || len(a.recheck) > 0 || len(a.touched) > 0
	return a.flush(ctx)
}

// markDue finds the new invoices, marks the stored ones whose evidence has changed, and moves the cursors.
func (b *batch) markDue(ctx context.Context) error {
	due, more, err := matching.TakeChanges(ctx, b.tx, b.claimed, projection.PageEvents/len(b.claimed))
	if err != nil {
		return err
	}
	b.More = more
	b.places = map[uuid.UUID]outbox.Place{}
	outdated, err := b.outdatedRevisions(ctx)
	if err != nil {
		return err
	}
	var ended, endedChecked, advices documents.Refs
	moved := map[string]outbox.Place{}
	for _, id := range b.claimed {
		page := b.pages[id]
		b.More = b.More || page.More
		if page.More {
			b.Unfinished = append(b.Unfinished, id)
		}
		if _, revised := outdated[id]; revised || page.Next != page.From {
			moved[id] = page.Next
		}
		for _, e := range page.Events {
			var data struct {
				Document uuid.UUID `json:"document_id"`
				Class    string    `json:"class"`
			}
			if err := json.Unmarshal(e.Body, &data); err != nil {
				return fmt.Errorf("read event %s: %w", e.ID, err)
			}
			ref := documents.Ref{Partner: id, ID: data.Document}
			switch {
			case e.Type == outbox.DocumentSuperseded:
				ended = append(ended, ref)
				if !precedesChecks(b.partners[id], e.At) {
					endedChecked = append(endedChecked, ref)
				}
			case data.Class == msgtype.Despatch:
				advices = append(advices, ref)
			case data.Class == "" || msgtype.ClassOf(data.Class).Payable:
				b.created = append(b.created, ref)
				b.places[ref.ID] = e.Place
			}
		}
	}
	if d := b.attempt.Retry; d != nil { // its events may have been skipped, and its class is not known
		ref := documents.Ref{Partner: d.Partner, ID: d.ID}
		advices = append(advices, ref)
		due = append(due, ref)
	}
	var writes pgx.Batch
	if err := b.adoptCancelled(ctx, &writes, endedChecked); err != nil {
		return err
	}
	if err := b.queueInvoicesOfAdvices(ctx, &writes, advices); err != nil {
		return err
	}
	b.queueWithheldBy(&writes, ended)
	_, ids := append(due, ended...).Arrays()
	queueDue(&writes, ids)
	cursors.QueueMove(&writes, moved)
	if err := b.queueRevisions(ctx, &writes, outdated); err != nil {
		return err
	}
	if err := b.tx.SendBatch(ctx, &writes).Close(); err != nil {
		return fmt.Errorf("mark the invoices to assess: %w", err)
	}
	return nil
}

// readDue returns the oldest due invoices that matching has reached. It also notes whether an invoice has waited too long
// for matching; under load, the newest ones always wait.
func (b *batch) readDue(ctx context.Context) ([]*Payment, error) {
	var xids []string
	var events, due []uuid.UUID
	for _, id := range b.claimed {
		xids = append(xids, strconv.FormatUint(b.matched[id].XID, 10))
		events = append(events, b.matched[id].ID)
	}
	err := b.tx.QueryRow(ctx, `
		with m as (select * from unnest($1::text[], $2::text[]::xid8[], $3::uuid[]) as m (partner, xid, event_id))
		select array(
				select p.document_id from m cross join lateral (
					select document_id from payment
					where due and partner_id = m.partner and (xid is null or (xid, event_id) <= (m.xid, m.event_id))
						and document_id <> all ($6::uuid[])
					order by document_id limit $4) as p
				order by 1 limit $4),
			exists (select from m cross join lateral (
				select from payment
				where due and partner_id = m.partner and (xid, event_id) > (m.xid, m.event_id) and received_at < $5 limit 1) as p)`,
		b.claimed, xids, events, pageInvoices, b.Now().Add(-matchingDelay), b.attempt.Skipped()).Scan(&due, &b.Waiting)
	if err != nil {
		return nil, fmt.Errorf("read the invoices to assess: %w", err)
	}
	b.More = b.More || len(due) == pageInvoices
	return readPayments(ctx, b.tx, due)
}

// choose returns the due and new invoices to assess now, oldest first, and stores the other new ones as pending.
func (b *batch) choose(ctx context.Context, due []*Payment) (documents.Refs, error) {
	stored, err := readPayments(ctx, b.tx, slices.Collect(maps.Keys(b.places)))
	if err != nil {
		return nil, err
	}
	repeated := map[uuid.UUID]bool{} // after a restore, events are read again
	for _, x := range stored {
		repeated[x.Document] = true
		if x.Status == Pending {
			b.More = true // it may become ready with its new place
		} else {
			delete(b.places, x.Document)
		}
	}
	if err := b.skipUnchecked(ctx, repeated); err != nil {
		return nil, err
	}
	chosen := refsOf(due)
	for _, r := range b.created {
		if !repeated[r.ID] && projection.Reached(b.matched[r.Partner], b.places[r.ID]) {
			chosen = append(chosen, r)
		}
	}
	if chosen = chosen.Distinct(); len(chosen) > 1 {
		fit, err := chosen[:min(len(chosen), pageInvoices)].HeadersThatFit(ctx, b.tx, pageMemory)
		if err != nil {
			return nil, err
		}
		b.More = b.More || fit < len(chosen)
		chosen = chosen[:fit]
	}
	for _, r := range chosen {
		delete(b.places, r.ID)
	}
	rest := slices.DeleteFunc(b.created, func(r documents.Ref) bool { return b.places[r.ID] == outbox.Place{} })
	return chosen, b.storePending(ctx, rest)
}

func (b *batch) storePending(ctx context.Context, refs documents.Refs) error {
	invoices, err := refs.Load(ctx, b.tx, documents.Columns)
	if err != nil || len(invoices) == 0 {
		return err
	}
	var pending []*Payment
	for i := range invoices {
		if d := &invoices[i]; Assessed(d) {
			pending = append(pending, pendingFor(d))
		}
	}
	var writes pgx.Batch
	queueInserts(&writes, pending, b.places)
	if err := b.tx.SendBatch(ctx, &writes).Close(); err != nil {
		return fmt.Errorf("store pending invoices: %w", err)
	}
	return nil
}
