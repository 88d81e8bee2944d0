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
	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/payables/matching/chain"
	"github.com/edigw/edigw/internal/payables/suppliers"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/documents"
)

// An ERP's order has no partner. Its rows have a booksPartner instead, which no partner ID can equal.
const booksPrefix = "erp:"

func booksPartner(organisation, supplierAlias string) string {
	return booksPrefix + organisation + ":" + storedNumber(supplierAlias)
}

// RecordPurchases stores the current state of some of an ERP's orders, and compares their invoices. It holds the
// organisation's matching lock until tx ends, and may be called while Pass runs. If it postpones comparisons, the caller
// must roll back.
func (m *Matcher) RecordPurchases(
	ctx context.Context, tx pgx.Tx, comparisons *Comparisons, organisation string, list []chain.Purchase,
) error {
	if len(list) == 0 {
		return nil
	}
	b, err := m.newBatch(ctx, tx)
	if err == nil {
		b.comparisons = comparisons
		err = b.lock(ctx, organisation)
	}
	if err == nil {
		err = b.storePurchases(ctx, organisation, list)
	}
	if err == nil {
		err = b.compare(ctx)
	}
	if err != nil && !errors.Is(err, errPostponed) {
		return fmt.Errorf("match the ERP's orders: %w", err)
	}
	return nil
}

func (b *batch) storePurchases(ctx context.Context, organisation string, list []chain.Purchase) error {
	if err := b.citeLatest(ctx, organisation); err != nil {
		return err
	}
	docs := map[uuid.UUID]summary{}
	removed := map[uuid.UUID]bool{}
	optedOut := map[uuid.UUID]bool{}
	var numbers []orderNumber
	var refs documents.Refs
	for i := range list {
		d, err := summarisePurchase(organisation, &list[i])
		if err != nil {
			return err
		}
		docs[d.ID] = d
		removed[d.ID] = list[i].Removed
		optedOut[d.ID] = list[i].OptedOut
		numbers = append(numbers, orderNumber{d.partner, storedNumber(d.Number)})
		refs = append(refs, documents.Ref{Partner: d.partner, ID: d.ID})
	}
	stored, err := b.dir.ordersOnRecord(ctx, b.tx, numbers)
	if err != nil {
		return err
	}
	for _, orders := range stored {
		for _, o := range orders {
			if d, listed := docs[o.id]; listed && !o.purged && (removed[o.id] || d.partner != o.partner) {
				if err := b.removePurchase(ctx, o, optedOut[o.id]); err != nil {
					return err
				}
			}
		}
	}
	earlier, err := readSummaries(ctx, b.tx, refs.Distinct(), false)
	if err != nil {
		return err
	}
	before := map[uuid.UUID]*chain.Books{}
	for _, d := range earlier {
		before[d.ID] = d.Books
		if docs[d.ID].Digest == d.Digest {
			delete(docs, d.ID)
		}
	}
	for id, d := range docs {
		d.Books.Remember(before[id])
	}
	maps.DeleteFunc(docs, func(id uuid.UUID, _ summary) bool { return removed[id] })
	changed := slices.Collect(maps.Values(docs))
	b.cache.keep(changed)
	return b.store(ctx, changed)
}

func purchaseID(organisation, destination, number string) uuid.UUID {
	return uuid.NewSHA1(uuid.Nil, fmt.Appendf(nil, "%q %q %q", organisation, destination, number))
}

func summarisePurchase(organisation string, p *chain.Purchase) (summary, error) {
	d, vendor := p.Summarise(), p.Order.Vendor
	d.ID = purchaseID(organisation, p.Source, d.Number)
	d.Seller = &chain.Seller{Name: vendor.Name}
	if keys := identity.IdentifierKeys(vendor.TaxID); keys != nil {
		d.Seller.Identifiers = keys[:1]
	}
	alias := suppliers.Aliases("", identity.Claim{Name: vendor.Name, Identifiers: d.Seller.Identifiers})[0]
	if vendor.Number != "" {
		d.Seller.VendorNumbers = []string{vendor.Number}
		alias = suppliers.VendorAlias(vendor.Number)
	}
	content, err := json.Marshal([]any{d, d.Lines})
	d.Digest = fmt.Sprintf("%x", sha256.Sum256(content))
	return summary{booksPartner(organisation, alias), d}, err
}

// removePurchase keeps only the number of an order that the ERP no longer has. Invoices that matched it keep their payment
// status. After opting out, the number is kept only if an invoice has failed to match, which must stay blocked.
func (b *batch) removePurchase(ctx context.Context, o *orderOnRecord, optedOut bool) error {
	number := storedNumber(o.number)
	var unmatched documents.Refs
	var r documents.Ref
	var result chain.Result
	mismatched := false
	err := pgrows.Each(ctx, b.tx, []any{&r.Partner, &r.ID, &result}, func() {
		unmatched = append(unmatched, r)
		mismatched = mismatched || result != chain.AwaitingGoods
	}, `
		with remembered as (update match_document set `+rememberOrder+` where partner_id = $1 and document_id = $2),
		cited as (delete from match_reference where partner_id = $1 and document_id = $2),
		links as (
			delete from match_link where `+linkHome+` = $1 and order_number = $3 or partner_id = $1 and document_id = $2
			returning partner_id, document_id, verdict)
		select partner_id, document_id, verdict from links where verdict <> 'matched'`, o.partner, o.id, number)
	if err != nil {
		return err
	}
	b.touched[citation{o.partner, chain.Reference{Class: msgtype.Order, Number: number}}] = true
	b.rewrite = append(b.rewrite, unmatched...)
	var writes pgx.Batch
	if optedOut && !mismatched {
		writes.Queue(`delete from match_document where partner_id = $1 and document_id = $2`, o.partner, o.id)
	}
	queueChanges(&writes, unmatched)
	return b.send(ctx, &writes)
}

// withPurchases returns those of the organisations that have an order from their ERP.
func withPurchases(ctx context.Context, q pgrows.Querier, organisations []string) ([]string, error) {
	if len(organisations) == 0 {
		return nil, nil
	}
	list, err := pgrows.All(ctx, q, pgx.RowTo[string], `
		select id from unnest($1::text[]) as id
		where starts_with((select min(partner_id) from match_document where partner_id >= $2 || id || ':'), $2 || id || ':')`,
		organisations, booksPrefix)
	if err != nil {
		return nil, fmt.Errorf("find the organisations whose ERP has orders: %w", err)
	}
	return list, nil
}
