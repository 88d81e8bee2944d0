package matching

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/doc/docnumber"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/doc/shipment"
	"github.com/edigw/edigw/internal/payables/matching/chain"
	"github.com/edigw/edigw/internal/postgres/pgbulk"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/partners"
)

func adviceKey(number string) string { return storedNumber(docnumber.IndexForms(number)[0]) }

func ladingKey(number string) string { return "bill of lading " + adviceKey(number) }

// RememberAdvices records the numbers by which an invoice may cite despatch advices that tx is about to purge.
func RememberAdvices(ctx context.Context, tx pgx.Tx, refs documents.Refs) error {
	// An advice that names no supplier is recognised by its partner.
	dir := directory(func(string) *partners.Partner { return nil })
	for chunk := range slices.Chunk(refs, headersAtOnce) {
		headers, err := chunk.Load(ctx, tx, documents.WithDetail)
		if err != nil {
			return err
		}
		notes := map[uuid.UUID][]string{}
		if err := chunk.EachLine(ctx, tx, func(id uuid.UUID, l *model.Line) {
			notes[id] = append(notes[id], chain.DeliveriesOf(l)...)
		}); err != nil {
			return err
		}
		headers = slices.DeleteFunc(headers, func(d documents.Stored) bool { return shipment.IsReturn(d.TypeCode) })
		if len(headers) == 0 {
			continue
		}
		var partner, document, key, date, seller pgbulk.Column
		for i := range headers {
			d := &headers[i]
			summary := chain.Summarise(&d.Document)
			var keys []string
			for _, number := range slices.Concat([]string{d.Number}, summary.Deliveries, notes[d.ID]) {
				keys = append(keys, adviceKey(number))
			}
			for _, number := range summary.Consignment.Ladings {
				keys = append(keys, ladingKey(number))
			}
			for _, k := range slices.Compact(slices.Sorted(slices.Values(keys))) {
				partner.Text(d.Partner)
				document.UUID(d.ID)
				key.Text(k)
				date.Text(d.IssueDate)
				seller.Marshal(dir.sellerOf(d.Partner, &d.Document))
			}
		}
		var writes pgx.Batch
		pgbulk.Queue(&writes, `
			insert into match_purged (class, partner_id, document_id, number, issue_date, seller)
			select 'despatch', * from unnest($1::text[], $2::uuid[], $3::text[], $4::text[], $5::jsonb[]) on conflict do nothing`,
			&partner, &document, &key, &date, &seller)
		if err := tx.SendBatch(ctx, &writes).Close(); err != nil {
			return fmt.Errorf("record the purged despatch advices: %w", err)
		}
	}
	return nil
}

// findPurgedAdvices doubts the invoices that cite a purged despatch advice or its bill of lading.
func (x *investigation) findPurgedAdvices(ctx context.Context) error {
	var citing []*Unlinked
	var names, keys []string
	seek := func(u *Unlinked, kind, number string, keyOf func(string) string) {
		for _, spelling := range append(docnumber.Respellings(number), number) { // the record has only the joined form
			citing = append(citing, u)
			names = append(names, kind+" "+number)
			keys = append(keys, keyOf(spelling))
		}
	}
	for _, u := range x.list {
		if u.decided() {
			continue
		}
		for _, number := range slices.Sorted(maps.Keys(u.onRecord)) {
			if !u.onRecord[number] {
				seek(u, "despatch advice", number, adviceKey)
			}
		}
		if u.needsLoads() && !u.byLading {
			for _, number := range u.summary.Consignment.Ladings {
				seek(u, "the despatch advice for bill of lading", number, ladingKey)
			}
		}
	}
	if citing == nil {
		return nil
	}
	type advice struct {
		party
		place int
		date  string
	}
	var parties []*party
	scan := func(row pgx.CollectableRow) (*advice, error) {
		a := &advice{}
		parties = append(parties, &a.party)
		return a, row.Scan(&a.place, &a.partner, &a.date, &a.seller)
	}
	advices, err := pgrows.All(ctx, x.tx, scan, `
		select place - 1, a.* from unnest($1::text[]) with ordinality as k (key, place) cross join lateral (
			select partner_id, issue_date, seller from match_purged where class = 'despatch' and `+pgrows.Seek("number", "key")+`) as a
		order by 1`, keys)
	if err != nil || len(advices) == 0 {
		return err
	}
	if err := x.dir.resolve(ctx, x.tx, parties); err != nil {
		return err
	}
	for _, a := range advices {
		u := citing[a.place]
		if v := &u.Verdict; chain.NotCompared.Worse(v.Result) && WithinAYear(a.date, u.Invoice.IssueDate) &&
			x.dir.organisation(a.partner) == u.Supplier.Organisation && related(&u.Supplier, a.Resolved) {
			v.Result = chain.NotCompared
			v.Reason = fmt.Sprintf("%s has been purged, so the quantities could not be compared", names[a.place])
		}
	}
	return nil
}
