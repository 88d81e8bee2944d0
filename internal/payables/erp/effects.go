package erp

import (
	"cmp"
	"context"

	"github.com/google/uuid"

	"github.com/edigw/edigw/documents"
	"github.com/edigw/edigw/internal/payables/respond"
	"github.com/edigw/edigw/outbox"
)

// applyEffects derives the history, events and status report that follow from the changes to a hand-over.
func (c *change) applyEffects() {
	h, was := c.Handover, &c.before
	moved := h.State != was.State
	if moved || h.Problem != was.Problem && h.Problem != Failing {
		h.Since = c.now
	}
	switch {
	case moved && h.State == Delivered && was.State != Withdrawing:
		c.events = append(c.events, outbox.ERPDelivered)
		h.pollAt = new(c.now.Add(minPoll))
		h.record(Step{At: c.now, What: string(Delivered), Text: cmp.Or(h.Entry.Number, h.Entry.ID)})
	case moved && h.State == Delivered:
		h.pollAt = &c.now
	case moved && h.State == Withdrawn:
		c.events = append(c.events, outbox.ERPWithdrawn)
		h.record(Step{At: c.now, What: string(Withdrawn)})
	}
	progressed := h.Entry.Status != "" && (h.Entry.Status != was.Entry.Status || h.Entry.Number != was.Entry.Number)
	if progressed {
		c.events = append(c.events, outbox.ERPStatus)
		h.record(Step{At: c.now, What: "status:" + string(h.Entry.Status), Text: h.Entry.Number})
	}
	if h.Problem != "" && h.Problem != was.Problem {
		c.events = append(c.events, outbox.ERPAttention)
		h.record(Step{At: c.now, What: string(h.Problem), Text: h.Detail})
	}
	if h.Task != uuid.Nil && h.Task != was.Task {
		c.events = append(c.events, outbox.ERPQueued)
	}
	if h.State != Delivered {
		h.pollAt = nil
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
		// A refusal at the first sight is a failed import. Neither that nor a withdrawal is the supplier's business, and a
		// restore may have removed the record of a withdrawal.
		accepted := was.Entry.Status != "" && was.Entry.Status != documents.Refused
		withdrawn := h.Stopped || h.Restore.After(h.Attempted) && h.Restore.After(h.Seen)
		c.report(h.Entry.Status, h.Entry.Note, accepted && c.demand == released && !withdrawn)
	case c.invoice.Report == nil:
	case moved && h.State == Withdrawn:
		c.report(documents.Refused, "Withdrawn from the ERP.", false)
	case rebooked && c.invoice.Report.Is == documents.Refused: // the refusal applies to an earlier entry
		c.report(documents.Taken, "Handed over again, or booked by hand.", false)
	}
}

// event is the data of the ERP events; see outbox/schema.json.
type event struct {
	Document    uuid.UUID          `json:"document_id"`
	Key         uuid.UUID          `json:"document_key"`
	Number      string             `json:"number"`
	Destination string             `json:"destination"`
	State       State              `json:"state"`
	Problem     Problem            `json:"problem,omitempty"`
	ERPNumber   string             `json:"erp_number,omitempty"`
	ERPStatus   documents.Reported `json:"erp_status,omitempty"`
}

func (c *change) eventData() event {
	return event{c.Document, c.Key, c.Ref.Number, c.Destination, c.State, c.Problem, c.Entry.Number, c.Entry.Status}
}

// statusReport is a status that is to be recorded on the document.
type statusReport struct {
	documents.Report
	rejects bool // the supplier is sent a rejection
}

// report notes the ERP's status for the document, where it keeps a booked invoice from being replaced unnoticed. The
// supplier is notified of a refusal only if the ERP had accepted the invoice before.
func (c *change) report(status documents.Reported, note string, wasAccepted bool) {
	c.statusReport = &statusReport{
		Report:  documents.Report{Is: status, By: reporter(c.Destination), Note: note, Number: c.Entry.Number},
		rejects: wasAccepted && status == documents.Refused,
	}
}

// saveReports records the noted statuses, and requests the responses to the suppliers.
func (b *batch) saveReports(ctx context.Context) error {
	var refs documents.Refs
	var reports []documents.Report
	for _, c := range b.changes {
		if c.statusReport != nil {
			refs = append(refs, c.documentRef())
			reports = append(reports, c.statusReport.Report)
		}
	}
	changed, err := refs.Report(ctx, b.tx, reports)
	if err != nil {
		return err
	}
	var others documents.Refs
	for _, id := range changed {
		c := b.byID[id]
		if !c.statusReport.rejects {
			others = append(others, c.documentRef())
		} else if err := respond.Request(ctx, b.tx, c.Partner, id, respond.ByERP, true); err != nil {
			return err
		}
	}
	return respond.Reconsider(ctx, b.tx, others)
}

// reporter is the name under which a destination appears in status reports and in the audit log.
func reporter(destination string) string { return "ERP destination " + destination }
