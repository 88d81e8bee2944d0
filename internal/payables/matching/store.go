package matching

import (
	"context"
	"fmt"
	"slices"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/matching/chain"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/projection"
	"github.com/edigw/edigw/internal/store/documents"
)

// Store reads the results of matching.
type Store struct {
	Pool *pgxpool.Pool
}

// Chains are the orders that some documents belong to.
type Chains struct {
	Active    bool     // the partner's organisation has or had orders
	Orders    []Order  // at most MaxOrders
	Truncated bool     // there are more
	Missing   []string // the numbers of orders that the documents cite but are not linked to
	Verdict   *Verdict // only for a received invoice
}

// Order is an order with its documents.
type Order struct {
	ID      uuid.UUID
	Number  string
	Release string
	Count   int          // of its documents
	Links   []chain.Link // at most MaxLinks, in chain.Sequence; the documents have no lines

	home string
}

// The limits of Chains.
const (
	MaxOrders = 50
	MaxLinks  = 200
)

// OfDocument returns the chains of a received document.
func (s Store) OfDocument(ctx context.Context, d *documents.Stored) (*Chains, error) {
	var cited []string
	if d.OrderReference != "" {
		cited = append(cited, d.OrderReference)
	}
	c, err := s.chains(ctx, d.Partner, []uuid.UUID{d.ID}, cited)
	if err != nil {
		return nil, fmt.Errorf("read the chain of document %s: %w", d.ID, err)
	}
	if d.Class == model.ClassInvoice {
		verdicts, err := Verdicts(ctx, s.Pool, []documents.Stored{*d})
		if err != nil {
			return nil, err
		}
		c.Verdict = new(verdicts[d.ID])
		list, err := projection.ListSetAside(ctx, s.Pool, Job)
		if err != nil {
			return nil, err
		}
		if (SetAside{All: list}).Has(d.ID) && c.Verdict.Result != chain.Mismatch {
			c.Verdict = &Verdict{Result: chain.NotCompared, Reason: setAsideReason}
		}
	}
	return c, nil
}

// OfOutbound returns the chains of the documents in an outbound message.
func (s Store) OfOutbound(ctx context.Context, partner string, message uuid.UUID) (*Chains, error) {
	ids, err := sentIDs(ctx, s.Pool, partner, message)
	if err != nil {
		return nil, err
	}
	c, err := s.chains(ctx, partner, ids, nil)
	if err != nil {
		return nil, fmt.Errorf("read the chain of outbound message %s: %w", message, err)
	}
	return c, nil
}

func sentIDs(ctx context.Context, q pgrows.Querier, partner string, messages ...uuid.UUID) ([]uuid.UUID, error) {
	ids, err := pgrows.All(ctx, q, pgx.RowTo[uuid.UUID], `
		select document_id from match_document where partner_id = $1 and outbound_id = any($2)`, partner, messages)
	if err != nil {
		return nil, fmt.Errorf("find the documents of outbound messages: %w", err)
	}
	return ids, nil
}

func (s Store) chains(ctx context.Context, partner string, ids []uuid.UUID, cited []string) (*Chains, error) {
	c := &Chains{}
	if err := s.Pool.QueryRow(ctx, `select exists (select from match_cursor where partner_id = $1)`, partner).Scan(&c.Active); err != nil {
		return nil, err
	}
	scan := func(row pgx.CollectableRow) (o Order, err error) { return o, row.Scan(&o.Number, &o.ID, &o.home) }
	orders, err := pgrows.All(ctx, s.Pool, scan, `
		select distinct order_number, order_id, `+linkHome+` from match_link
		where partner_id = $1 and document_id = any($2) order by 1, 2`, partner, ids)
	if err != nil {
		return nil, err
	}
	more, err := pgrows.All(ctx, s.Pool, pgx.RowTo[string], `
		select distinct number from match_reference
		where partner_id = $1 and document_id = any($2) and class || '' = 'order'`, partner, ids)
	if err != nil {
		return nil, err
	}
	var linked chain.NumberSet
	for _, o := range orders {
		linked.Add(o.Number)
	}
	c.Missing = slices.DeleteFunc(append(cited, more...), func(number string) bool { return linked.Has(storedNumber(number)) })
	slices.Sort(c.Missing)
	c.Missing = slices.Compact(c.Missing)
	c.Orders, c.Truncated = orders[:min(len(orders), MaxOrders)], len(orders) > MaxOrders
	for i := range c.Orders {
		if err := s.readOrder(ctx, &c.Orders[i], ids); err != nil {
			return nil, err
		}
	}
	return c, nil
}

// readOrder fills in the links of o. If there are too many, it prefers the order, the wanted documents, the documents
// with warnings and then the latest.
func (s Store) readOrder(ctx context.Context, o *Order, wanted []uuid.UUID) (err error) {
	scan := func(row pgx.CollectableRow) (chain.Link, error) {
		l := chain.Link{Document: &chain.Document{}, Order: o.ID}
		err := row.Scan(l.Document, &l.State, &l.Findings, &l.Totals, &l.Result, &l.Reason, &o.Count)
		if l.Document.Class == model.ClassInvoice {
			l.Result, l.Reason = chain.ResultOf(l.Result, l.Reason, l.Findings)
		}
		return l, err
	}
	o.Links, err = pgrows.All(ctx, s.Pool, scan, `
		select d.summary, l.state, l.findings, l.totals, coalesce(l.verdict, ''), coalesce(l.reason, ''), l.count
		from (
			select partner_id, document_id, state, findings, totals, verdict, reason, count(*) over () from match_link
			where `+linkHome+` = $1 and order_number = $2 and order_id = $3
			order by document_id = order_id desc, document_id = any($4) desc, findings @> '[{"severity": "warning"}]' desc,
				document_id desc
			limit $5) as l
		cross join lateral (select summary from match_document where partner_id = l.partner_id and document_id = l.document_id offset 0) as d`,
		o.home, o.Number, o.ID, wanted, MaxLinks)
	slices.SortFunc(o.Links, func(a, b chain.Link) int { return chain.Sequence(a.Document, b.Document) })
	for _, l := range o.Links {
		if l.Document.ID == o.ID {
			o.Number, o.Release = l.Document.Number, l.Document.Release // the stored number may be a digest
		}
	}
	return err
}
