package documents

import (
	"context"
	"fmt"
	"strconv"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/postgres/pgbulk"
	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// This file has the statements of the accounts-payable checks. Their digests include the organisation, so the lookups
// span its partners and no others.

// Twin is a live invoice that has a given Row.Fingerprint.
type Twin struct {
	Partner string
	ID      uuid.UUID
	Number  string
	Header  *model.Document // its class, parties and references, which may show that it is no duplicate
}

// MaxTwins bounds the invoices that are returned for one fingerprint.
const MaxTwins = 200

// twinHeader builds Twin.Header from a row of the table document.
const twinHeader = `jsonb_build_object('class', class, 'detail',
	jsonb_build_object('parties', detail->'parties', 'references', detail->'references', 'transport', detail->'transport'))`

// QueuePayableLookup queues a lookup of the live invoices with each fingerprint, and of the digests that
// QueueAccountUses has recorded. Both share a statement, because every invoice needs both.
func QueuePayableLookup(b *pgx.Batch, fingerprints, digests []int64, twin func(fingerprint int64, t Twin), known func(digest int64)) {
	if len(fingerprints)+len(digests) == 0 {
		return
	}
	// See QueueCandidates for the subselects.
	pgbulk.Queue(b, `
		select k.digest, d.partner_id, d.document_id, d.number, d.header
		from unnest((select $1::int8[])) as k (digest)
		cross join lateral (
			select partner_id, document_id, number, `+twinHeader+` as header from document
			where fingerprint = k.digest and superseded_by is null and cancelled_by is null limit `+strconv.Itoa(MaxTwins)+`) d
		union all
		select k.digest, null, null, null, null
		from unnest((select $2::int8[])) as k (digest)
		where exists (select from supplier_account a where a.digest = k.digest offset 0)`,
		int8Column(fingerprints), int8Column(digests),
	).Query(func(rows pgx.Rows) error {
		var digest int64
		var id *uuid.UUID
		var t Twin
		_, err := pgx.ForEachRow(rows, []any{&digest, orEmpty{&t.Partner}, &id, orEmpty{&t.Number}, &t.Header}, func() error {
			if id == nil {
				known(digest)
			} else {
				t.ID = *id
				twin(digest, t)
				t.Header = nil // the next row must not be decoded into it
			}
			return nil
		})
		return err
	})
}

func int8Column(values []int64) *pgbulk.Column {
	var c pgbulk.Column
	for _, v := range values {
		c.Int8(v)
	}
	return &c
}

// QueueAccountUses records digests of suppliers and of their bank accounts as known. document is an invoice of the
// transaction that records them. It makes the rows unique, so concurrent transactions do not wait for each other.
func QueueAccountUses(b *pgx.Batch, partner string, document uuid.UUID, digests []int64) {
	pgbulk.Queue(b, `
		insert into supplier_account (partner_id, document_id, digest) select $1::text, $2::uuid, unnest($3::int8[])`,
		partner, document, int8Column(digests))
}

// QueueForgetAccounts undoes QueueAccountUses for accounts that have turned out not to be known.
func QueueForgetAccounts(b *pgx.Batch, digests []int64) {
	if len(digests) > 0 {
		b.Queue(`delete from supplier_account where digest = any ($1)`, digests)
	}
}

// Unscreened selects the invoices of one issuer that an earlier release stored. They have no fingerprint, and their
// accounts are not recorded.
type Unscreened struct {
	Partner, Issuer string
	Date            string       // if not empty, only live invoices of this date and total are selected
	Total           model.Number // the amount due, or else the total with tax
}

// QueueUnscreened queues a lookup of at most limit invoices for each selection, newest first.
func QueueUnscreened(b *pgx.Batch, list []Unscreened, limit int, found func(i int, id uuid.UUID)) {
	if len(list) == 0 {
		return
	}
	var partner, issuer, date, total pgbulk.Column
	for _, u := range list {
		partner.Text(u.Partner)
		issuer.Text(u.Issuer)
		date.Day(u.Date)
		addNumber(&total, u.Total)
	}
	pgbulk.Queue(b, `
		select k.place, d.document_id
		from unnest((select $1::text[]), (select $2::text[]), (select $3::date[]), (select $4::numeric[]))
			with ordinality as k (partner_id, issuer_id, day, total, place)
		cross join lateral (
			select d.document_id from document d
			where d.erp_key is null and d.class = 'invoice' and d.partner_id = k.partner_id collate "C"
				and left(d.issuer_id, 100) = left(k.issuer_id, 100)
				and d.issue_date between coalesce(k.day, '-infinity') and coalesce(k.day, 'infinity')
				and (k.day is null or coalesce(d.payable, d.tax_inclusive) = k.total and d.superseded_by is null and d.cancelled_by is null)
			order by d.issue_date desc limit (select $5::int)) d`, &partner, &issuer, &date, &total, limit,
	).Query(func(rows pgx.Rows) error {
		var place int
		var id uuid.UUID
		_, err := pgx.ForEachRow(rows, []any{&place, &id}, func() error {
			found(place-1, id)
			return nil
		})
		return err
	})
}

// LoadHeaders returns those of the given documents that exist, with their detail but without lines and packages.
func LoadHeaders(ctx context.Context, q Querier, partner string, ids []uuid.UUID) ([]Stored, error) {
	return load(ctx, q, partner, ids, WithDetail)
}

// InvoicesAfter returns up to limit invoices that a partner sent after a given document, oldest first.
func InvoicesAfter(ctx context.Context, q Querier, after Ref, limit int) (Refs, error) {
	ids, err := pgrows.All(ctx, q, pgx.RowTo[uuid.UUID], `
		select document_id from document where partner_id = $1 and document_id > $2 and class = 'invoice'
		order by document_id limit $3`, after.Partner, after.ID, limit)
	if err != nil {
		return nil, fmt.Errorf("list the invoices of %s: %w", after.Partner, err)
	}
	return refsOf(after.Partner, ids), nil
}

// FlaggedAccounts returns those of the digests that QueueAccountUses recorded for an invoice with the finding
// new-bank-account.
// An invoice that has been purged may have had the finding, so it counts too.
func FlaggedAccounts(ctx context.Context, q Querier, digests []int64) ([]int64, error) {
	if len(digests) == 0 {
		return nil, nil
	}
	flagged, err := pgrows.All(ctx, q, pgx.RowTo[int64], `
		select k from unnest($1::int8[]) as k where exists (
			select from supplier_account a left join lateral (
				select detail from document where partner_id = a.partner_id and `+pgrows.Seek("document_id", "a.document_id")+`) as d on true
			where a.digest = k and (d.detail is null or d.detail -> 'findings' @> '[{"code": "new-bank-account"}]') offset 0)`, digests)
	if err != nil {
		return nil, fmt.Errorf("find the flagged bank accounts: %w", err)
	}
	return flagged, nil
}
