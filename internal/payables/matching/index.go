package matching

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/docnumber"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/buyer"
	"github.com/edigw/edigw/internal/payables/matching/chain"
	"github.com/edigw/edigw/internal/postgres/pgbulk"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/documents"
)

const (
	// maxLines bounds the lines of all of an order's documents, and with them the memory of a comparison.
	maxLines = 100_000
	// headersAtOnce is the number of documents that are read in one query.
	headersAtOnce = 100
)

// storedNumber returns the form in which a document number is indexed.
func storedNumber(number string) string {
	if documents.OrderIsIndexed(number) {
		return number
	}
	return fmt.Sprintf("sha256:%x", sha256.Sum256([]byte(number)))
}

// summary is the summary of one of a partner's documents.
type summary struct {
	partner string
	*chain.Document
}

// indexReceived stores the summaries of the received documents that need one.
func (b *batch) indexReceived(ctx context.Context, refs documents.Refs) error {
	return b.readReceived(ctx, refs, func(docs []summary) error {
		docs, err := b.withoutFindable(ctx, docs)
		if err != nil {
			return err
		}
		b.cache.keep(docs)
		return b.store(ctx, docs)
	})
}

// readReceived summarises those of the received documents that can belong to a chain, a few at a time.
func (b *batch) readReceived(ctx context.Context, refs documents.Refs, use func([]summary) error) error {
	var postponed error
	for chunk := range slices.Chunk(refs.Distinct(), headersAtOnce) {
		headers, err := b.Recent.Load(ctx, b.tx, chunk, documents.WithDetail)
		if err != nil {
			return err
		}
		headers = slices.DeleteFunc(headers, func(h documents.Stored) bool { return h.Test || !chain.Includes(h.Class, h.TypeCode) })
		for len(headers) > 0 {
			n, lines := 1, headers[0].LineCount
			for ; n < len(headers) && lines+headers[n].LineCount <= maxLines; n++ {
				lines += headers[n].LineCount
			}
			docs, err := b.summarise(ctx, headers[:n])
			switch {
			case errors.Is(err, errPostponed): // the following documents can wait for the same attempt
				postponed, err = err, nil
			case err == nil && postponed == nil:
				err = use(docs)
			case err == nil: // there is no room for more
				return postponed
			}
			if err != nil {
				return err
			}
			headers = headers[n:]
		}
	}
	return postponed
}

// summaryKey holds the parts of a stored document that can change, and that its summary depends on.
type summaryKey struct {
	id, key, replacement uuid.UUID
	state                chain.State
}

func summaryKeyOf(h documents.Stored) summaryKey {
	key := summaryKey{id: h.ID, key: h.Key, state: stateOf(&h)}
	if h.SupersededBy != nil {
		key.replacement = *h.SupersededBy
	}
	return key
}

func (b *batch) summarise(ctx context.Context, headers []documents.Stored) ([]summary, error) {
	docs, err := LineWork[documents.Stored, summaryKey, summary]{
		Key:   summaryKeyOf,
		Lines: func(h documents.Stored) int { return h.LineCount + h.PackageCount },
		Do:    b.summariseStored,
	}.Run(ctx, b.comparisons, b.tx, headers)
	if err != nil {
		return nil, err
	}
	for i := range docs {
		docs[i].Document = new(*docs[i].Document) // the batch may change its state
	}
	return docs, b.applyChoices(ctx, docs)
}

func (b *batch) summariseStored(ctx context.Context, q pgrows.Querier, headers []documents.Stored) ([]summary, error) {
	docs, byID := make([]summary, len(headers)), map[uuid.UUID]*chain.Document{}
	var all, packed documents.Refs
	for i := range headers {
		h := &headers[i]
		all = append(all, documents.Ref{Partner: h.Partner, ID: h.ID})
		if h.Class == msgtype.Despatch && h.PackageCount > 0 {
			packed = append(packed, all[i])
		}
		d := chain.Summarise(&h.Document)
		d.Key, d.Stamp, d.State = h.Key, h.Stamp, stateOf(h)
		d.Seller = b.dir.sellerOf(h.Partner, &h.Document)
		d.Entity = b.entityOf(h)
		if h.Class == msgtype.Despatch && h.SupersededBy != nil {
			d.Replacement = *h.SupersededBy
		}
		docs[i], byID[d.ID] = summary{h.Partner, d}, d
	}
	if err := addShipments(ctx, q, headers, byID); err != nil {
		return nil, err
	}
	if packed != nil {
		add := func(id uuid.UUID, sscc string) { byID[id].SSCCs = append(byID[id].SSCCs, sscc) }
		if err := packed.EachSSCC(ctx, q, chain.MaxSSCCs, add); err != nil {
			return nil, err
		}
	}
	return docs, b.Recent.EachLine(ctx, q, all, func(id uuid.UUID, l *model.Line) {
		if d := byID[id]; len(d.Lines) <= maxLines { // one more is enough to show that the chain is too large
			d.Add([]model.Line{*l})
		}
	})
}

// entityOf returns the value of chain.Document.Entity.
func (b *batch) entityOf(d *documents.Stored) string {
	if b.Organisation != nil {
		if o := b.Organisation(b.dir.organisation(d.Partner)); o != nil && len(o.LegalEntities) > 0 {
			entity, _ := buyer.Identify(o, &d.Document) // the payment decision stops an unclear buyer
			return entity.ID
		}
	}
	return ""
}

func stateOf(d *documents.Stored) chain.State {
	switch {
	case d.Live:
		return chain.Live
	case d.State == documents.StateHeld:
		return chain.Held
	case d.SupersededBy != nil:
		return chain.Superseded
	}
	return chain.Cancelled
}

// withoutFindable removes the documents that cite only the order in their header, if that order is not on record.
// It stores just that number, by which findCandidates finds them if the order arrives.
func (b *batch) withoutFindable(ctx context.Context, docs []summary) ([]summary, error) {
	findable := map[summary]orderNumber{}
	for _, d := range docs {
		if d.Class != msgtype.Order && len(d.Orders) == 1 && documents.OrderIsIndexed(d.Orders[0]) && len(d.References()) == 1 {
			findable[d] = orderNumber{d.partner, d.Orders[0]}
		}
	}
	orders, err := b.dir.ordersOnRecord(ctx, b.tx, slices.Collect(maps.Values(findable)))
	if err != nil {
		return nil, err
	}
	arriving := map[orderNumber]bool{}
	for _, d := range docs {
		if d.Self().Class == msgtype.Order {
			arriving[orderNumber{d.partner, d.Number}] = true
		}
	}
	var waiting documents.Refs
	docs = slices.DeleteFunc(docs, func(d summary) bool {
		cited, ok := findable[d]
		k := b.dir.keyOf(cited)
		// A document whose state has changed may have a summary from an order that has been removed since.
		if !ok || arriving[cited] || slices.ContainsFunc(orders[k], func(o *orderOnRecord) bool {
			return o.isCitedAs(cited.Number) || o.purged && d.State != chain.Live
		}) {
			return false
		}
		waiting = append(waiting, documents.Ref{Partner: d.partner, ID: d.ID, Number: cited.Number})
		return true
	})
	return docs, b.cite(ctx, waiting)
}

// indexEarlier stores the received documents that arrived before the orders of this batch, from the same
// partners. It also finds those that an earlier release has passed over.
func (b *batch) indexEarlier(ctx context.Context) error {
	if len(b.orders) == 0 {
		return nil
	}
	var citing documents.Refs
	err := b.orders.EachCiting(ctx, b.tx, func(order documents.Ref, d *model.Document) {
		if b.cache.docs[d.ID] == nil && chain.Includes(d.Class, d.TypeCode) && docnumber.Same(d.OrderReference, order.Number) {
			citing = append(citing, documents.Ref{Partner: order.Partner, ID: d.ID})
		}
	})
	if err != nil || len(citing) == 0 {
		return err
	}
	owners, ids := citing.Arrays()
	missing, err := pgrows.All(ctx, b.tx, scanRef, `
		select partner, id from unnest($1::text[], $2::uuid[]) as k (partner, id)
		where not exists (select from match_document where partner_id = partner and `+pgrows.Seek("document_id", "id")+`)`, owners, ids)
	if err != nil {
		return fmt.Errorf("find the earlier documents of orders: %w", err)
	}
	if missing, err = b.withoutSetAside(ctx, missing); err != nil {
		return err
	}
	return b.indexReceived(ctx, missing)
}

func scanRef(row pgx.CollectableRow) (r documents.Ref, err error) {
	err = row.Scan(&r.Partner, &r.ID)
	return r, err
}

// store writes the summaries of the documents that cite another. A stored summary changes only with the document's
// state, or with chain.Version.
func (b *batch) store(ctx context.Context, docs []summary) error {
	var cited struct{ partner, id, class, number pgbulk.Column }
	var row struct{ partner, id, class, number, message, lineCount, summary, lines pgbulk.Column }
	routes := map[citation]bool{}
	for _, d := range docs {
		references := d.References()
		if len(references) == 0 {
			continue
		}
		for _, r := range append(references, deliveryReferences(d.Document)...) {
			r.Number = storedNumber(r.Number)
			if r.Class != deliveryClass {
				b.touched[citation{d.partner, r}] = true
			}
			cited.partner.Text(d.partner)
			cited.id.UUID(d.ID)
			cited.class.Text(r.Class)
			cited.number.Text(r.Number)
		}
		if d.Self().Class == msgtype.Order && d.Books == nil {
			b.orders = append(b.orders, documents.Ref{Partner: d.partner, Number: d.Number})
		}
		for _, r := range routesOf(d) {
			if !routes[r] {
				routes[r] = true
				cited.partner.Text(r.partner)
				cited.id.UUID(uuid.Max)
				cited.class.Text(r.Class)
				cited.number.Text(r.Number)
			}
		}
		lines, err := json.Marshal(d.Lines)
		if err != nil {
			return fmt.Errorf("encode the lines of document %s: %w", d.ID, err)
		}
		row.partner.Text(d.partner)
		row.id.UUID(d.ID)
		row.class.Text(d.Self().Class)
		row.number.Text(storedNumber(d.Number))
		row.message.UUID(d.Message)
		row.lineCount.Int4(int32(len(d.Lines)))
		row.summary.Marshal(d.Document)
		row.lines.Text(string(lines))
	}
	if row.id.Rows() == 0 {
		return nil
	}
	var writes pgx.Batch
	pgbulk.Queue(&writes, `
		insert into match_reference (partner_id, document_id, class, number)
		select unnest($1::text[]), unnest($2::uuid[]), unnest($3::text[]), unnest($4::text[])
		on conflict do nothing`, &cited.partner, &cited.id, &cited.class, &cited.number)
	pgbulk.Queue(&writes, `
		insert into match_document (partner_id, document_id, class, number, outbound_id, line_count, summary, lines)
		select unnest($1::text[]), unnest($2::uuid[]), unnest($3::text[]), unnest($4::text[]), unnest($5::uuid[]),
			unnest($6::int[]), unnest($7::jsonb[]), unnest($8::text[])::json
		on conflict (partner_id, document_id) do update
		set class = excluded.class, summary = excluded.summary, line_count = excluded.line_count, lines = excluded.lines
		where match_document.summary <> excluded.summary`,
		&row.partner, &row.id, &row.class, &row.number, &row.message, &row.lineCount, &row.summary, &row.lines)
	if err := b.send(ctx, &writes); err != nil {
		return fmt.Errorf("store document summaries: %w", err)
	}
	return nil
}
