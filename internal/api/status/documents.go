package status

import (
	"cmp"
	"context"
	"slices"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/outbox"
)

// DocumentOf summarises a stored document, without the state that AddERP sets.
func DocumentOf(d *documents.Stored) api.DocumentItem {
	amount := d.Totals.Payable
	if !amount.Valid() {
		amount = d.Totals.TaxInclusive
	}
	notes := 0
	for _, severity := range d.Severities {
		if severity == "note" {
			notes++
		}
	}
	item := api.DocumentItem{
		Warnings: len(d.Severities) - notes, Notes: notes,
		ID: d.ID, Partner: d.Partner, Class: d.Class, Type: d.MessageType, TypeCode: d.TypeCode, Number: d.Number, IssueDate: d.IssueDate,
		State: d.PublishedState(),
		Live:  d.Live, Test: d.Test, Revision: d.Revision, Supplier: d.Supplier, Buyer: d.Buyer, Currency: d.Currency, Amount: amount,
		Lines: d.LineCount, Packages: d.PackageCount, MessageID: d.MessageID, Received: d.ReceivedAt.UTC().Format("2006-01-02T15:04:05.999999Z"),
		Self: api.Prefix + "/documents/" + d.ID.String(), SupersededBy: d.SupersededBy, CancelledBy: d.CancelledBy,
		PostedAt: d.PostedAt(),
	}
	if d.Report != nil {
		item.Reported = d.Report.Is
	}
	return item
}

// AddERP sets how far each document is on its way to the ERP system. The number of queries does not depend on the
// number of documents.
func (r Reader) AddERP(ctx context.Context, docs []*api.DocumentItem) (err error) {
	published := func(d *api.DocumentItem) bool { return !d.Test && d.State != documents.StateHeld }
	var posted []outbox.PostedDocument
	for _, d := range docs {
		if published(d) && r.Subscriptions.Pool != nil { // an embedding program may have no subscriptions
			posted = append(posted, outbox.PostedDocument{Partner: d.Partner, MessageID: d.MessageID, ID: d.ID, Received: d.PostedAt})
		}
	}
	handovers, err := r.Subscriptions.DocumentHandovers(ctx, posted)
	if err != nil {
		return err
	}
	for _, d := range docs {
		list, known := handovers[d.ID]
		d.ERP = &api.ERPStatus{State: "unknown"}
		for _, h := range list {
			d.ERP.Destinations = append(d.ERP.Destinations, destinationOf(h))
		}
		switch {
		case d.Reported != "":
			d.ERP.State = string(d.Reported)
		case !published(d):
			d.ERP.State = "none"
		case known && len(list) == 0:
			d.ERP.State = "no_destination"
		case known:
			d.ERP.State = worstHandover(list)
		}
	}
	return r.addDestinations(ctx, docs)
}

// worstHandover returns the worst state of a document at its destinations. A destination to which it was never sent,
// such as one that was added later, counts only if there is no other.
func worstHandover(list []outbox.Handover) string {
	rank := func(h outbox.Handover) int {
		if h.State == "not_sent" {
			return -1
		}
		return slices.Index(severities, h.State)
	}
	return slices.MaxFunc(list, func(a, b outbox.Handover) int { return rank(a) - rank(b) }).State
}

func destinationOf(h outbox.Handover) api.StatusItem {
	return api.StatusItem{State: h.State, Channel: cmp.Or(h.Subscription, h.Target), Failure: h.Failure, At: h.At,
		Remedy: locale.Optional("status.erp.remedy." + h.State), Subscription: h.Subscription != ""}
}
