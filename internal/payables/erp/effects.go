package erp

import (
	"cmp"
	"context"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/payables/respond"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/outbox"
)

// applyEffects derives the history, events and status report that follow from the changes to a hand-over.
func (c *change) applyEffects() {
	c.dropStaleProposal()
	h, was := c.Handover, &c.before
	moved := h.State != was.State
	if moved || h.Problem != was.Problem && h.Problem != Failing {
		h.Since = c.now
	}
	wasSent := was.State == Delivered || was.State == Withdrawing || was.State == Withdrawn
	switch {
	case h.State != Delivered && h.State != Withdrawing && h.State != Withdrawn:
		h.pollAt = nil
	case h.State == Delivered && !wasSent:
		c.watch()
		c.events = append(c.events, outbox.ERPDelivered)
		h.record(Step{At: c.now, What: string(Delivered), Text: cmp.Or(h.Entry.Number, h.Entry.ID)})
	case moved && h.pollAt != nil:
		c.watch()
	}
	if moved && h.State == Withdrawn {
		h.Reversible = c.demand != replaced && c.demand != cancelled
		c.events = append(c.events, outbox.ERPWithdrawn)
		h.record(Step{At: c.now, What: string(Withdrawn)})
	}
	returned := was.State == Withdrawn && (h.State == Delivered || h.State == Withdrawing)
	progressed := h.Entry.Status != "" && (h.Entry.Status != was.Entry.Status || h.Entry.Number != was.Entry.Number || returned)
	if h.State == Withdrawn && !moved && h.removed() { // the ERP only repeats the withdrawal
		progressed = c.invoice.Report != nil && c.invoice.Report.Is != documents.Refused && progressed
	}
	if steps := c.entrySteps(progressed, wasSent); len(steps) > 0 {
		c.events = append(c.events, outbox.ERPStatus)
		for _, step := range steps {
			h.record(step)
		}
	}
	if h.Problem != "" && h.Problem != was.Problem {
		c.events = append(c.events, outbox.ERPAttention)
		h.record(Step{At: c.now, What: string(h.Problem), Text: h.Detail})
	}
	if h.Task != uuid.Nil && h.Task != was.Task {
		c.events = append(c.events, outbox.ERPQueued)
	}
	// Every attempt that follows an uncertain one has the same content.
	mayRepeat := h.State == Queued || h.State == Unknown || h.State == Pending && was.State == Unknown
	if !mayRepeat && (!h.doubtful() || h.booked() || h.State == Withdrawn) {
		h.hasContent, c.content = false, nil
	}
	rebooked := h.booked() && h.Entry.Status == "" && (moved && was.State != Withdrawing || was.Entry.Status == documents.Refused)
	switch {
	case c.reported:
	case progressed:
		c.report(h.Entry.Status, h.Entry.Note)
	case c.invoice.Report == nil:
	case moved && h.State == Withdrawn:
		c.report(documents.Refused, "Withdrawn from the ERP.")
	case rebooked && c.invoice.Report.Is == documents.Refused: // the refusal applies to an earlier entry
		c.report(documents.Taken, "Handed over again, or booked by hand.")
	}
}

// entrySteps describes what is new about the ERP's entry.
func (c *change) entrySteps(progressed, wasSent bool) (steps []Step) {
	was := &c.before
	switch {
	case progressed:
		steps = append(steps, Step{At: c.now, What: "status:" + string(c.Entry.Status), Text: c.Entry.Number})
	case wasSent && c.Confirmation() == Confirmed && !was.confirmed():
		steps = append(steps, Step{At: c.now, What: string(Confirmed)})
	}
	switch {
	case c.BlockedInERP() && !was.BlockedInERP():
		steps = append(steps, Step{At: c.now, What: StepBlocked})
	case was.BlockedInERP() && c.Entry.Payment == adapter.PaymentAllowed && !c.paid() && !c.removed():
		steps = append(steps, Step{At: c.now, What: StepUnblocked})
	}
	return steps
}

// event is the data of the ERP events; see internal/store/outbox/schema.json.
type event struct {
	Document     uuid.UUID          `json:"document_id"`
	Key          uuid.UUID          `json:"document_key"`
	Number       string             `json:"number"`
	Destination  string             `json:"destination"`
	State        State              `json:"state"`
	Problem      Problem            `json:"problem,omitempty"`
	ERPNumber    string             `json:"erp_number,omitempty"`
	ERPStatus    documents.Reported `json:"erp_status,omitempty"`
	ERPBlocked   bool               `json:"erp_blocked,omitempty"`
	Confirmation Confirmation       `json:"confirmation,omitempty"`
}

func (c *change) eventData() event {
	return event{c.Document, c.Key, c.Ref.Number, c.Destination, c.State, c.Problem, c.Entry.Number, c.Entry.Status,
		c.BlockedInERP(), c.Confirmation()}
}

// report notes the ERP's status for the document, where it keeps a booked invoice from being replaced unnoticed.
func (c *change) report(status documents.Reported, note string) {
	c.statusReport = &documents.Report{Is: status, By: reporter(c.Destination), Note: note, Number: c.Entry.Number}
}

// saveReports records the noted statuses. They can change a response to a supplier, but never cause one.
func (b *batch) saveReports(ctx context.Context) error {
	var refs documents.Refs
	var reports []documents.Report
	for _, c := range b.changes {
		if c.statusReport != nil {
			refs = append(refs, c.documentRef())
			reports = append(reports, *c.statusReport)
		}
	}
	changed, err := refs.Report(ctx, b.tx, reports)
	if err != nil {
		return err
	}
	refs = refs[:0]
	for _, id := range changed {
		refs = append(refs, b.byID[id].documentRef())
	}
	return respond.Reconsider(ctx, b.tx, refs)
}

// reporter is the name under which a destination appears in status reports and in the audit log.
func reporter(destination string) string { return respond.ReadFromERP + destination }
