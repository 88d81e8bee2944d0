package matching

import (
	"context"
	"maps"
	"slices"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/documents"
	"github.com/edigw/edigw/internal/doc/shipment"
	"github.com/edigw/edigw/internal/payables/matching/chain"
	"github.com/edigw/edigw/internal/platform/pgrows"
)

// maxCitedAdvices limits the numbers in the lines of one invoice that are looked up.
const maxCitedAdvices = 1000

// readDeliveries sets the summary of each invoice's header, and the keys of onRecord.
func (x *investigation) readDeliveries(ctx context.Context) error {
	var citing []*Unlinked // in their lines
	for _, u := range x.list {
		header := u.Invoice.Document
		header.Lines = nil
		if u.summary = chain.Summarise(&header); u.Verdict.Orders != nil {
			continue
		}
		u.onRecord = map[string]bool{}
		for _, number := range u.summary.Deliveries {
			u.onRecord[number] = false
		}
		if u.Bill.CitesOtherDeliveries(u.summary.Deliveries) {
			citing = append(citing, u)
		}
	}
	cited, err := LineWork[*Unlinked, deliveriesKey, map[string]bool]{
		Key:   func(u *Unlinked) deliveriesKey { return deliveriesKey(u.Invoice.ID) },
		Lines: func(u *Unlinked) int { return u.Invoice.LineCount },
		Do:    readLineDeliveries,
	}.Run(ctx, x.comparisons, x.tx, citing)
	if err != nil {
		return err
	}
	for i, u := range citing {
		u.onRecord = maps.Clone(cited[i])
	}
	return nil
}

type deliveriesKey uuid.UUID

// readLineDeliveries returns onRecord for each invoice, with the deliveries that its lines cite.
func readLineDeliveries(ctx context.Context, q pgrows.Querier, invoices []*Unlinked) (cited []map[string]bool, err error) {
	var refs documents.Refs
	byID := map[uuid.UUID]map[string]bool{}
	for _, u := range invoices {
		refs = append(refs, documents.Ref{Partner: u.Invoice.Partner, ID: u.Invoice.ID})
		byID[u.Invoice.ID] = maps.Clone(u.onRecord)
		cited = append(cited, byID[u.Invoice.ID])
	}
	return cited, refs.EachLine(ctx, q, func(id uuid.UUID, l *documents.Line) {
		if numbers := byID[id]; len(numbers) < maxCitedAdvices {
			for _, number := range chain.DeliveriesOf(l) {
				numbers[number] = false
			}
		}
	})
}

// findAdvices sets the despatch advices that each invoice cites.
func (x *investigation) findAdvices(ctx context.Context) error {
	var citing []*Unlinked
	var numbers, forms []string
	var keys []int64
	for _, u := range x.list {
		for _, number := range slices.Sorted(maps.Keys(u.onRecord)) {
			numbers = append(numbers, number)
			citing = append(citing, u)
			forms = append(forms, documents.NumberForms(number)[0])
			keys = append(keys, int64(shipment.KeyOf(shipment.Note, number)))
		}
	}
	if citing == nil {
		return nil
	}
	consider := func(i int, c *documents.Candidate) {
		u := citing[i]
		if u.Released && chain.TooLateFor(c.IssueDate, u.Invoice.IssueDate) { // the supplier has reused the number
			return
		}
		if c.Class == documents.ClassDespatch && !shipment.IsReturn(c.TypeCode) && withinAYear(c.IssueDate, u.Invoice.IssueDate) &&
			x.concerns(u, c) {
			u.onRecord[numbers[i]] = true
			u.advices = append(u.advices, documents.Ref{Partner: c.Partner, ID: c.ID})
			if c.OrderReference != "" {
				u.Verdict.unknown = append(u.Verdict.unknown, c.OrderReference)
			}
		}
	}
	var reads pgx.Batch
	documents.QueueCandidates(&reads, forms, consider)
	documents.QueueShipmentCandidates(&reads, keys, func(indexes []int32, c *documents.Candidate) {
		for _, i := range indexes {
			consider(int(i), c)
		}
	})
	return x.tx.SendBatch(ctx, &reads).Close()
}

// advised returns the invoice without the lines that cite a delivery whose despatch advice is not on record.
func (u *Unlinked) advised() *chain.Document {
	d := *u.summary
	d.Lines = slices.DeleteFunc(slices.Clone(d.Lines), func(l chain.Line) bool {
		cited := l.Deliveries
		if len(cited) == 0 {
			cited = d.Deliveries
		}
		return slices.ContainsFunc(cited, func(number string) bool { return !u.onRecord[number] })
	})
	return &d
}
