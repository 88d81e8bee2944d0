package erp

import (
	"bytes"
	"context"
	"fmt"
	"slices"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/payables/payment"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/documents"
)

// maxVersions limits the search for the invoices that one replaces.
const maxVersions = 100

// versions holds the invoices that have the same key as one in a batch, or that one in the batch replaces. It shares the
// batch's own hand-overs, so each of those is planned with the results of the earlier ones.
type versions struct {
	replaced  map[uuid.UUID]*documents.Stored // nil if purged
	statuses  map[uuid.UUID]*payment.Payment
	handovers []*Handover
}

// readVersions locks the document keys of the batch, so that no other transaction plans a version of its invoices.
func (b *batch) readVersions(ctx context.Context) (*versions, error) {
	v := &versions{replaced: map[uuid.UUID]*documents.Stored{}, statuses: map[uuid.UUID]*payment.Payment{}}
	var keys, replaced []uuid.UUID
	var wanted []uuid.UUID
	follow := func(d *documents.Stored) {
		if d.Supersedes != nil && v.replaced[*d.Supersedes] == nil {
			wanted = append(wanted, *d.Supersedes)
			replaced = append(replaced, *d.Supersedes)
		}
	}
	for _, c := range b.changes {
		keys = append(keys, c.Key)
		v.statuses[c.Document] = c.payment
		v.handovers = append(v.handovers, c.Handover)
		follow(c.invoice)
	}
	if _, err := b.tx.Exec(ctx, `
		select pg_advisory_xact_lock(hashtext('edigw erp'), hash)
		from (select distinct hashtext(key::text) as hash from unnest($1::uuid[]) as key order by 1) as sorted`, keys); err != nil {
		return nil, fmt.Errorf("lock the document keys: %w", err)
	}
	for depth := 0; len(wanted) > 0 && depth < maxVersions; depth++ {
		found, err := b.loadReplaced(ctx, wanted)
		if err != nil {
			return nil, err
		}
		wanted = nil
		for i := range found {
			v.replaced[found[i].ID] = &found[i]
			follow(&found[i])
		}
	}
	// The statuses are read first: a status changes in the same transaction as its hand-over becomes due.
	statuses, err := payment.WithKeys(ctx, b.tx, keys, replaced, b.ids())
	if err != nil {
		return nil, err
	}
	for _, p := range statuses {
		v.statuses[p.Document] = p
	}
	others, err := pgrows.All(ctx, b.tx, scanHandover, `
		select `+handoverColumns+` from `+b.store.table()+`
		where (document_key = any ($1) or document_id = any ($2)) and document_id not in (select unnest($3::uuid[]))`,
		keys, replaced, b.ids())
	if err != nil {
		return nil, fmt.Errorf("read the hand-overs of other versions: %w", err)
	}
	v.handovers = append(v.handovers, others...)
	if b.store.forAdvices() {
		return v, b.readAdviceStatuses(ctx, v, others)
	}
	return v, nil
}

// loadReplaced reads documents of any partner, because an operator can replace the copy that another partner has sent.
func (b *batch) loadReplaced(ctx context.Context, ids []uuid.UUID) ([]documents.Stored, error) {
	scan := func(row pgx.CollectableRow) (ref documents.Ref, err error) {
		err = row.Scan(&ref.Partner, &ref.ID)
		return ref, err
	}
	refs, err := pgrows.All(ctx, b.tx, scan, `
		select d.partner_id, d.document_id from unnest($1::uuid[]) as wanted (id) cross join lateral (
			select partner_id, document_id from document
			where octet_length(partner_id) > 0 and document_id between wanted.id and wanted.id
			order by document_id nulls first limit 1) as d`, ids)
	if err != nil {
		return nil, fmt.Errorf("find the replaced documents: %w", err)
	}
	return documents.Refs(refs).Load(ctx, b.tx, documents.Columns)
}

// of returns the documents that an invoice replaces, and the hand-overs of its other versions.
func (v *versions) of(c *change) (predecessors []*documents.Stored, others []*Handover) {
	var ids []uuid.UUID
	for d := c.invoice; d != nil && d.Supersedes != nil && len(ids) < maxVersions; {
		ids = append(ids, *d.Supersedes)
		if d = v.replaced[*d.Supersedes]; d != nil {
			predecessors = append(predecessors, d)
		}
	}
	for _, h := range v.handovers {
		if h != c.Handover && (h.Key == c.Key || slices.Contains(ids, h.Document)) {
			others = append(others, h)
		}
	}
	return predecessors, others
}

// compareVersions looks at the invoices that have the same key, or that this one replaces, and chooses the ID.
func (c *change) compareVersions(ctx context.Context, f *facts) (err error) {
	if c.batch.versions == nil {
		if c.batch.versions, err = c.batch.readVersions(ctx); err != nil {
			return err
		}
	}
	v := c.batch.versions
	predecessors, others := v.of(c)
	for _, d := range predecessors {
		status := v.statuses[d.ID]
		managed := slices.ContainsFunc(others, func(o *Handover) bool { return o.Document == d.ID })
		switch {
		case status != nil && status.Status != payment.Rejected && !d.Live:
			f.unsettled = true
		case !managed && payment.Assessed(d) && (status == nil || status.WasReleased) && c.demand == released && !c.decided():
			c.Unmanaged = true
		}
	}
	var taken []uuid.UUID
	for _, o := range others {
		inERP := o.booked() || slices.Contains([]State{Queued, Unknown, Withdrawing}, o.State)
		if taken = append(taken, o.Retired...); inERP || !o.Attempted.IsZero() {
			taken = append(taken, o.Ref.ID)
		}
		status := v.statuses[o.Document]
		wanted := status != nil && status.Status != payment.Rejected
		older := bytes.Compare(o.Document[:], c.Document[:]) < 0
		switch {
		case inERP && wanted && !f.unsettled:
			f.twin = true
		case inERP, o.dueAt != nil && (older || !wanted):
			f.unsettled = true
		}
	}
	if c.Attempted.IsZero() && len(c.Retired) == 0 && c.State != Unknown {
		c.Ref.ID = chooseID(c.invoice, taken)
	}
	return nil
}

// decided reports whether an operator has confirmed that the invoice may be sent.
func (h *Handover) decided() bool {
	return slices.ContainsFunc(h.History, func(s Step) bool { return s.What == string(Resend) })
}
