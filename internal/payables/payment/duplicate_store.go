package payment

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/doc/billing"
	"github.com/edigw/edigw/internal/doc/convention"
	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/matching"
	"github.com/edigw/edigw/internal/payables/suppliers"
	"github.com/edigw/edigw/internal/postgres/pgbulk"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/partners"
)

// storedBill is a row of the table payment_bill. It never changes, and outlives its invoice.
type storedBill struct {
	*billing.Bill
	keyScope
	document        uuid.UUID
	partner         string
	aliases         []string // the document's own
	releasedEarlier bool     // by a release that did not compare bills
}

// keyScope is the part of a bill's keys that names its supplier. Keys are stored under one alias only, and the table
// payment_bill_alias leads to it from the others.
type keyScope struct{ organisation, supplier string }

// indexedAlias shortens an alias, so that it fits into an index.
func indexedAlias(alias string) string { return fmt.Sprintf("%.200s", alias) }

const billColumns = `document_id, partner_id, organisation_id, supplier, aliases, released_earlier, bill`

func scanBill(row pgx.CollectableRow) (*storedBill, error) {
	b := &storedBill{}
	var data []byte
	err := row.Scan((*[16]byte)(&b.document), &b.partner, &b.organisation, &b.supplier, &b.aliases, &b.releasedEarlier, &data)
	if err != nil {
		return nil, err
	}
	if b.Bill, err = billing.Decode(data); err != nil {
		return nil, fmt.Errorf("invoice %s: %w", b.document, err)
	}
	return b, nil
}

// storedBills holds the bills that a transaction has read or written.
type storedBills map[uuid.UUID]*storedBill

// read adds the bills of those documents that have one.
func (s storedBills) read(ctx context.Context, tx pgx.Tx, ids []uuid.UUID) error {
	missing := map[uuid.UUID]bool{}
	var wanted pgbulk.Column
	for _, id := range ids {
		if s[id] == nil && !missing[id] {
			missing[id] = true
			wanted.UUID(id)
		}
	}
	if len(missing) == 0 {
		return nil
	}
	var b pgx.Batch
	pgbulk.Queue(&b, `
		select b.* from unnest($1::uuid[]) as id cross join lateral (
			select `+billColumns+` from payment_bill where `+pgrows.Seek("document_id", "id")+`) as b`, &wanted,
	).Query(func(rows pgx.Rows) error {
		list, err := pgx.CollectRows(rows, scanBill)
		for _, bill := range list {
			s[bill.document] = bill
		}
		return err
	})
	if err := tx.SendBatch(ctx, &b).Close(); err != nil {
		return fmt.Errorf("read bills: %w", err)
	}
	return nil
}

// index adds the bills of invoices, and stores those that are new. The invoices need their detail, and statuses has
// their payments, if any.
func (s storedBills) index(ctx context.Context, tx pgx.Tx, comparisons *matching.Comparisons, recent *documents.Recent,
	byID map[string]*partners.Partner, invoices map[uuid.UUID]*documents.Stored, statuses []*Payment,
) error {
	if err := s.read(ctx, tx, slices.Collect(maps.Keys(invoices))); err != nil {
		return err
	}
	var missing []*documents.Stored
	for id, d := range invoices {
		if s[id] == nil {
			missing = append(missing, d)
		}
	}
	slices.SortFunc(missing, func(a, b *documents.Stored) int { return slices.Compare(a.ID[:], b.ID[:]) })
	bills, err := matching.LineWork[*documents.Stored, billKey, *billing.Bill]{
		Key:   func(d *documents.Stored) billKey { return billKey(d.ID) },
		Lines: func(d *documents.Stored) int { return d.LineCount },
		Do: func(ctx context.Context, q pgrows.Querier, invoices []*documents.Stored) ([]*billing.Bill, error) {
			return buildBills(ctx, q, recent, byID, invoices)
		},
	}.Run(ctx, comparisons, tx, missing)
	if err != nil || len(missing) == 0 {
		return err
	}
	var added []*storedBill
	isNew := map[uuid.UUID]bool{}
	for i, d := range missing {
		party := suppliers.PartyOf(&d.Document)
		b := &storedBill{Bill: new(*bills[i]), document: d.ID, partner: d.Partner, aliases: suppliers.Aliases(d.Partner, party)}
		b.keyScope = keyScope{byID[d.Partner].Organisation, indexedAlias(b.aliases[0])}
		if identity.IdentifierKeys(party.VAT) != nil { // the supplier's branches share it
			b.supplier = indexedAlias(suppliers.Aliases(d.Partner, identity.Claim{Identifiers: []string{party.VAT}})[0])
		}
		s[d.ID] = b
		isNew[d.ID] = true
		added = append(added, b)
	}
	for _, x := range statuses {
		if isNew[x.Document] {
			s[x.Document].releasedEarlier = x.WasReleased && !x.Unverified
		}
	}
	for _, b := range added {
		if !b.releasedEarlier {
			b.SetJudgedByShipment()
		}
	}
	return insertBills(ctx, tx, added)
}

type billKey uuid.UUID

// buildBills reads the lines of the invoices, and returns their bills.
func buildBills(ctx context.Context, q pgrows.Querier, recent *documents.Recent, byID map[string]*partners.Partner,
	invoices []*documents.Stored,
) ([]*billing.Bill, error) {
	var refs documents.Refs
	headers := map[uuid.UUID]*documents.Stored{}
	builders := map[uuid.UUID]*billing.Builder{}
	for _, d := range invoices {
		refs = append(refs, documents.Ref{Partner: d.Partner, ID: d.ID})
		header := d.Document // an earlier release may have stored it with fewer roles
		header.Detail.References = slices.Clone(d.Detail.References)
		header.Detail.Dates = slices.Clone(d.Detail.Dates)
		convention.Reapply(&header, byID[d.Partner].Policy.Roles)
		headers[d.ID] = d
		builders[d.ID] = billing.NewBuilder(&header)
	}
	addLine := func(id uuid.UUID, l *model.Line) {
		if d := headers[id]; l.Detail != nil {
			line := model.Document{Class: d.Class, MessageType: d.MessageType, Lines: []model.Line{*l}}
			convention.Reapply(&line, byID[d.Partner].Policy.Roles)
		}
		builders[id].Add(l)
	}
	if err := recent.EachLine(ctx, q, refs, addLine); err != nil {
		return nil, err
	}
	bills := make([]*billing.Bill, len(invoices))
	for i, d := range invoices {
		bills[i] = builders[d.ID].Bill()
	}
	return bills, nil
}

func insertBills(ctx context.Context, tx pgx.Tx, list []*storedBill) error {
	var document, partner, organisation, supplier, aliases, released, bill, key, keyOf pgbulk.Column
	for _, b := range list {
		document.UUID(b.document)
		partner.Text(b.partner)
		organisation.Text(b.organisation)
		supplier.Text(b.supplier)
		aliases.Marshal(b.aliases)
		released.Bool(b.releasedEarlier)
		bill.Bytes(b.Encode())
		for _, k := range b.Keys(b.organisation, b.supplier) {
			key.Int8(k)
			keyOf.UUID(b.document)
		}
	}
	var writes pgx.Batch
	pgbulk.Queue(&writes, `
		with bills as (
			insert into payment_bill (`+billColumns+`)
			select id, partner, organisation, supplier, array(select jsonb_array_elements_text(aliases)), released, bill
			from unnest($1::uuid[], $2::text[], $3::text[], $4::text[], $5::jsonb[], $6::boolean[], $7::bytea[])
				as k (id, partner, organisation, supplier, aliases, released, bill)
			returning partner_id, organisation_id, supplier, aliases),
		aliases as (
			insert into payment_bill_alias (alias, partner_id, organisation_id, supplier)
			select distinct left(unnest(aliases), 200), partner_id, organisation_id, supplier from bills on conflict do nothing)
		insert into payment_bill_key (bill_key, document_id) select unnest($8::int8[]), unnest($9::uuid[])`,
		&document, &partner, &organisation, &supplier, &aliases, &released, &bill, &key, &keyOf)
	if err := tx.SendBatch(ctx, &writes).Close(); err != nil {
		return fmt.Errorf("store bills: %w", err)
	}
	return nil
}
