package matching

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/matching/chain"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/projection"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/outbox"
)

// This file decides which partners are matched, and catches up with the documents that they sent before.

// inScope returns those of the partners whose organisation has or had an order.
func (m *Matcher) inScope(ctx context.Context, ids []string) ([]string, error) {
	dir := directory(m.Partner)
	without := map[string]bool{}
	for _, id := range ids {
		without[dir.organisation(id)] = true
	}
	for _, search := range []func() ([]string, error){
		func() ([]string, error) { return documents.HaveOrders(ctx, m.Pool, ids) },
		func() ([]string, error) { // the partners that have been in scope
			return pgrows.All(ctx, m.Pool, pgx.RowTo[string], `select partner_id from match_cursor order by 1`)
		},
		func() ([]string, error) { return m.Outbound.HaveOrders(ctx, ids) },
	} {
		found, err := search()
		if err != nil {
			return nil, fmt.Errorf("find the organisations with orders: %w", err)
		}
		for _, id := range found {
			delete(without, dir.organisation(id))
		}
		if len(without) == 0 {
			return ids, nil
		}
	}
	purchasing, err := withPurchases(ctx, m.Pool, slices.Collect(maps.Keys(without)))
	for _, organisation := range purchasing {
		delete(without, organisation)
	}
	return slices.DeleteFunc(slices.Clone(ids), func(id string) bool { return without[dir.organisation(id)] }), err
}

func (m *Matcher) partnersOf(organisations map[string]bool) (ids []string) {
	if len(organisations) == 0 {
		return nil
	}
	for _, p := range m.Partners() {
		if organisations[p.Organisation] {
			ids = append(ids, p.ID)
		}
	}
	return ids
}

// noteScope records the result of inScope, and returns the other partners of the organisations that have entered the
// scope. Their events may have been passed over.
func (m *Matcher) noteScope(ids, inScope []string) []string {
	if m.matched == nil {
		m.matched = map[string]bool{}
	}
	entered := map[string]bool{}
	for _, id := range ids {
		organisation, now := directory(m.Partner).organisation(id), slices.Contains(inScope, id)
		if now && !m.matched[organisation] {
			entered[organisation] = true
		}
		m.matched[organisation] = now
	}
	return slices.DeleteFunc(m.partnersOf(entered), func(id string) bool { return slices.Contains(ids, id) })
}

// wakePurchasing visits the partners of the organisations whose first order has come from the ERP, without an event.
func (m *Matcher) wakePurchasing(ctx context.Context) error {
	var waiting []string
	for organisation, matched := range m.matched {
		if !matched {
			waiting = append(waiting, organisation)
		}
	}
	purchasing, err := withPurchases(ctx, m.Pool, waiting)
	for _, organisation := range purchasing {
		m.follower.Add(m.partnersOf(map[string]bool{organisation: true})...)
	}
	return err
}

// backlogAtOnce is the number of earlier documents that one step indexes.
const backlogAtOnce = 5000

// switchedSince is the condition that payment checks were switched on, at the time since, after a backlog was begun.
const switchedSince = `coalesce(checks_since, '-infinity') < since`

// readBacklog returns, for each partner that has one, the ID below which its documents are not in match_reference yet.
func (m *Matcher) readBacklog(ctx context.Context, ids []string) (documents.Refs, error) {
	if len(ids) == 0 {
		return nil, nil
	}
	refs, err := pgrows.All(ctx, m.Pool, scanRef, `
		select id, coalesce(below, $2) from (
			select id, case when `+switchedSince+` then null else cited_from end as below
			from unnest($1::text[], $4::timestamptz[]) as k (id, since) left join match_cursor on partner_id = id) as b
		where below is distinct from $3`, ids, uuid.Max, uuid.Nil, m.switchedOn(ids))
	if err != nil {
		return nil, fmt.Errorf("read the matching backlog: %w", err)
	}
	return refs, nil
}

// colleagues returns all partners of the organisations of the given ones.
func (m *Matcher) colleagues(ids []string) []string {
	organisations := map[string]bool{}
	for _, id := range ids {
		organisations[directory(m.Partner).organisation(id)] = true
	}
	return m.partnersOf(organisations)
}

// indexBacklog indexes a page of the earlier documents of the partners' organisations. It returns the partners whose
// organisation has none left. The others must wait, because any partner may have billed their orders. It updates
// indexed, which is the step's copy of Matcher.indexed.
func (m *Matcher) indexBacklog(ctx context.Context, ids []string, indexed map[string]bool, o *projection.Outcome,
) (ready []string, err error) {
	unknown := slices.DeleteFunc(m.colleagues(ids), func(id string) bool { return indexed[id] })
	backlog, err := m.readBacklog(ctx, unknown)
	if err == nil && len(backlog) > 0 {
		if o.Advanced, err = m.indexPage(ctx, backlog[:min(len(backlog), projection.PagePartners)]); err == nil {
			backlog, err = m.readBacklog(ctx, unknown)
		}
	}
	if err != nil {
		return nil, err
	}
	for _, id := range unknown {
		indexed[id] = true
	}
	dir, waiting := directory(m.Partner), map[string]bool{}
	for _, r := range backlog {
		indexed[r.Partner] = false
		waiting[dir.organisation(r.Partner)] = true
		o.More = o.Advanced
	}
	for _, id := range ids {
		if waiting[dir.organisation(id)] {
			o.Unfinished = append(o.Unfinished, id)
		} else {
			ready = append(ready, id)
		}
	}
	return ready, nil
}

// indexPage reports false if other gateways are working on all of the partners.
func (m *Matcher) indexPage(ctx context.Context, backlog documents.Refs) (bool, error) {
	owners, _ := backlog.Arrays()
	places, err := cursors.Read(ctx, m.Pool, owners, outbox.Place{})
	if err != nil {
		return false, err
	}
	pages := map[string]*projection.Page{}
	for id, place := range places {
		pages[id] = &projection.Page{From: place}
	}
	err = m.inBatch(ctx, pages, func(b *batch) (err error) {
		for id, page := range pages {
			b.next[id] = page.From
		}
		if backlog = slices.DeleteFunc(backlog, func(r documents.Ref) bool { return pages[r.Partner] == nil }); len(backlog) > 0 {
			b.backlog, err = b.citeEarlier(ctx, backlog, backlogAtOnce/len(backlog))
		}
		return err
	})
	return len(pages) > 0, err
}

// citeEarlier indexes the order numbers of up to limit documents below each of the IDs. It returns where to continue,
// which is uuid.Nil at the end.
func (b *batch) citeEarlier(ctx context.Context, from documents.Refs, limit int) (documents.Refs, error) {
	var citing documents.Refs
	count, last := map[string]int{}, map[string]uuid.UUID{}
	err := from.OrderCitations(ctx, b.tx, limit, func(partner string, d *model.Document) {
		if count[partner]++; count[partner] == limit {
			last[partner] = d.ID
		}
		if d.OrderReference != "" && !d.Test && chain.Includes(d.Class, d.TypeCode) {
			citing = append(citing, documents.Ref{Partner: partner, ID: d.ID, Number: storedNumber(d.OrderReference)})
		}
	})
	if err != nil {
		return nil, err
	}
	next := slices.Clone(from)
	for i := range next {
		next[i].ID = last[next[i].Partner]
	}
	return next, b.cite(ctx, citing)
}

// citeLatest lets the first orders from an ERP find the invoices that wait for them, before the matcher has caught up.
func (b *batch) citeLatest(ctx context.Context, organisation string) error {
	if known, err := withPurchases(ctx, b.tx, []string{organisation}); err != nil || len(known) > 0 {
		return err
	}
	var from documents.Refs
	for _, id := range b.partnersOf(b.organisations) {
		from = append(from, documents.Ref{Partner: id, ID: uuid.Max})
	}
	_, err := b.citeEarlier(ctx, from, max(20, backlogAtOnce/max(1, len(from))))
	return err
}

// cite records the order numbers of documents that need no summary until their order arrives.
func (b *batch) cite(ctx context.Context, citing documents.Refs) error {
	if len(citing) == 0 {
		return nil
	}
	owners, ids := citing.Arrays()
	numbers := make([]string, len(citing))
	for i, r := range citing {
		numbers[i] = r.Number
	}
	if _, err := b.tx.Exec(ctx, `
		insert into match_reference (partner_id, document_id, class, number)
		select unnest($1::text[]), unnest($2::uuid[]), 'order', unnest($3::text[]) on conflict do nothing`, owners, ids, numbers); err != nil {
		return fmt.Errorf("store the cited order numbers: %w", err)
	}
	return nil
}

// queueBacklog stores the result of citeEarlier. writes must already store the cursors of its partners.
func (m *Matcher) queueBacklog(writes *pgx.Batch, next documents.Refs) {
	if len(next) > 0 {
		owners, ids := next.Arrays()
		writes.Queue(`
			update match_cursor set checks_since = greatest(checks_since, since),
				cited_from = case when `+switchedSince+` then below else least(cited_from, below) end
			from unnest($1::text[], $2::uuid[], $3::timestamptz[]) as k (id, below, since)
			where partner_id = id`, owners, ids, m.switchedOn(owners))
	}
}
