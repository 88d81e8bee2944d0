package status

import (
	"cmp"
	"context"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/erp"
	"github.com/edigw/edigw/internal/store/health"
)

// HandoverOf converts a hand-over to an ERP destination.
func HandoverOf(h *erp.Handover) api.ERPHandover {
	out := api.ERPHandover{Document: h.Document, Key: h.Key, ID: h.Ref.ID, Partner: h.Partner, Destination: h.Destination,
		Subject: api.Subject{Supplier: cmp.Or(h.Ref.Supplier, h.Partner), Number: h.Ref.Number, Amount: h.Ref.Total, Currency: h.Ref.Currency},
		State:   string(h.State), Problem: string(h.Problem), Detail: h.Detail, Since: h.Since, Version: h.Version(),
		ERPNumber: h.Entry.Number, ERPStatus: h.Entry.Status, ERPTotal: h.Entry.Total,
		ERPBlocked: h.BlockedInERP(), Confirmation: string(h.Confirmation()), Advice: h.Ref.Advice}
	if h.Ref.Credit && out.Amount.Valid() {
		out.Amount = model.NumberOf(out.Amount.Decimal().Neg())
	}
	for _, a := range h.Actions() {
		out.Actions = append(out.Actions, string(a))
	}
	for _, s := range h.History {
		out.History = append(out.History, api.ERPStep(s))
	}
	return out
}

// HealthOf converts the state of an ERP destination, which is nil if it is healthy.
func (r Reader) HealthOf(s *health.State) api.ERPHealth {
	if s == nil {
		return api.ERPHealth{State: "ok"}
	}
	h := api.ERPHealth{State: "retrying", Cause: string(s.Cause), Since: &s.Since, NextAttempt: &s.Due}
	if s.Paused {
		h.State = "paused"
	}
	if r.Who.SeesAmounts() { // it may quote the ERP's response
		h.Failure = s.Failure
	}
	return h
}

// handoverStates maps the state of a hand-over to that of an api.ERPStatus.
var handoverStates = map[erp.State]string{
	erp.Pending: "pending", erp.Incomplete: "pending", erp.Waiting: "pending", erp.Queued: "pending", erp.Delivered: "delivered",
	erp.Failed: "failed", erp.Unknown: "unknown", erp.Manual: "delivered", erp.Withdrawing: "delivered", erp.Withdrawn: "not_sent",
	erp.NotSent: "not_sent",
}

// addDestinations replaces the ERP status of the invoices that an ERP destination is responsible for, unless the ERP has
// reported one.
func (r Reader) addDestinations(ctx context.Context, docs []*api.DocumentItem) error {
	if r.ERP == nil || len(docs) == 0 {
		return nil
	}
	ids, byID := make([]uuid.UUID, len(docs)), map[uuid.UUID]*api.DocumentItem{}
	for i, d := range docs {
		ids[i], byID[d.ID] = d.ID, d
	}
	served, errServed := r.ERP.Served(ctx)
	for _, d := range docs {
		if d.ERP.State == "no_destination" && d.Class == model.ClassInvoice && served[d.Partner] {
			d.ERP.State = "not_sent"
		}
	}
	list, err := r.ERP.Of(ctx, ids...)
	for _, h := range list {
		if !r.ChecksPayments(h.Partner) {
			continue
		}
		d := byID[h.Document]
		d.ERP.Confirmation = string(h.Confirmation())
		switch {
		case d.Reported != "":
		case h.State == erp.Queued && h.Detail != "":
			d.ERP.State = "retrying"
		default:
			d.ERP.State = handoverStates[h.State]
		}
	}
	return cmp.Or(errServed, err)
}
