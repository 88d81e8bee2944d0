package matching

import (
	"context"
	"maps"
	"slices"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/doc/docnumber"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/doc/shipment"
	"github.com/edigw/edigw/internal/payables/matching/chain"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/documents"
)

// readDeliveries sets the summary of each invoice's header, and the keys of onRecord.
func (x *investigation) readDeliveries(ctx context.Context) error {
	var citing []*Unlinked // in their lines
	for _, u := range x.list {
		if u.summary = summariseHeader(u.Invoice); u.Verdict.Orders != nil {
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

// summariseHeader returns the summary of d without its lines.
func summariseHeader(d *documents.Stored) *chain.Document {
	header := d.Document
	header.Lines = nil
	summary := chain.Summarise(&header)
	summary.State = stateOf(d)
	return summary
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
	return cited, refs.EachLine(ctx, q, func(id uuid.UUID, l *model.Line) {
		for _, number := range chain.DeliveriesOf(l) {
			byID[id][number] = false
		}
	})
}

// findAdvices sets the despatch advices that each invoice cites.
func (x *investigation) findAdvices(ctx context.Context) error {
	type cited struct {
		invoice   *Unlinked
		number    string
		respelled bool // the key is that of another spelling, which an unequal number can have too
	}
	var byForm, byKey []cited // parallel to forms and keys
	var forms []string
	var keys []int64
	for _, u := range x.list {
		for _, number := range slices.Sorted(maps.Keys(u.onRecord)) {
			for _, form := range docnumber.IndexForms(number) {
				byForm = append(byForm, cited{u, number, false})
				forms = append(forms, form)
			}
			for i, key := range append([]shipment.Key{shipment.KeyOf(shipment.Note, number)}, shipment.RespelledKeys(number)...) {
				byKey = append(byKey, cited{u, number, i > 0})
				keys = append(keys, int64(key))
			}
		}
	}
	if forms == nil {
		return nil
	}
	void := map[cited]documents.Refs{}
	consider := func(citation cited, c *documents.Candidate) {
		u := citation.invoice
		if !u.mayBill(&c.Document) || !x.isFromSupplier(u, c) {
			return
		}
		ref := documents.Ref{Partner: c.Partner, ID: c.ID}
		if !c.Live {
			key := cited{invoice: u, number: citation.number}
			void[key] = append(void[key], ref)
			return
		}
		u.onRecord[citation.number] = true
		u.addAdvice(ref, &c.Document)
		if c.OrderReference != "" {
			u.Verdict.unknown = append(u.Verdict.unknown, c.OrderReference)
		}
	}
	var reads pgx.Batch
	documents.QueueCandidates(&reads, forms, func(i int, c *documents.Candidate) {
		if !isLookalike(c, byForm[i].number, forms[i]) {
			consider(byForm[i], c)
		}
	})
	documents.QueueShipmentCandidates(&reads, keys, func(indexes []int32, c *documents.Candidate) {
		_, notes := shipment.KeysAndNotes(&c.Document) // those of its header
		for _, i := range indexes {
			citation := byKey[i]
			isCited := func(note string) bool { return docnumber.Same(note, citation.number) }
			hasKey := func(note string) bool { return int64(shipment.KeyOf(shipment.Note, note)) == keys[i] }
			onlyInLines := !citation.respelled && !slices.ContainsFunc(notes, hasKey)
			if onlyInLines || slices.ContainsFunc(notes, isCited) {
				consider(citation, c)
			}
		}
	})
	if err := x.tx.SendBatch(ctx, &reads).Close(); err != nil {
		return err
	}
	for _, citation := range byForm {
		u := citation.invoice
		if refs := void[citation]; refs != nil && !u.onRecord[citation.number] && !u.Settled {
			if u.void == nil {
				u.void = map[string]bool{}
			}
			u.void[citation.number] = true
			u.advices = append(u.advices, refs...)
		}
	}
	return nil
}

// mayBill reports whether d is a despatch advice whose type and date fit u.
func (u *Unlinked) mayBill(d *model.Document) bool {
	announcesGoods := d.Class == model.ClassDespatch && !shipment.IsReturn(d.TypeCode)
	numberReused := u.Released && chain.TooLateFor(d.IssueDate, u.Invoice.IssueDate)
	return announcesGoods && !numberReused && WithinAYear(d.IssueDate, u.Invoice.IssueDate)
}

func (u *Unlinked) addAdvice(ref documents.Ref, header *model.Document) {
	u.advices = append(u.advices, ref)
	u.names = append(u.names, AdviceNames(header)...)
}

// AdviceNames returns the number, the delivery notes and the bills of lading in the header of a despatch advice.
func AdviceNames(advice *model.Document) []string {
	summary := chain.Summarise(advice)
	return slices.Concat(summary.Deliveries, summary.Consignment.Ladings, []string{advice.Number})
}

// advised returns a summary of u without the lines whose despatch advices were not found or not sought.
func (u *Unlinked) advised(summary *chain.Document) *chain.Document {
	d := *summary
	if !d.Bills() {
		return &d
	}
	unknown := func(number string) bool { return !u.onRecord[number] && !u.void[number] }
	d.Lines = slices.DeleteFunc(slices.Clone(d.Lines), func(l chain.Line) bool {
		if u.byLading {
			return l.Order != "" && !docnumber.Same(l.Order, u.Invoice.OrderReference)
		}
		if len(l.Deliveries) > 0 {
			return slices.ContainsFunc(l.Deliveries, unknown)
		}
		return slices.ContainsFunc(d.Deliveries, unknown)
	})
	return &d
}
