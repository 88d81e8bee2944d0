package status

import (
	"context"
	"slices"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/protocol/header"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/partners"
)

// acknowledgementOut passes if the latest acknowledgement of each kind has reached the partner, and the latest accepted
// delivery got all that it was due. If nothing is sent separately, the response is the acknowledgement.
func (r Reader) acknowledgementOut(ctx context.Context, p *partners.Partner, rows []*journal.Delivery) (api.ChecklistItem, error) {
	c := newCheck("acknowledgement_out", "")
	sent, err := r.Acknowledgements.List(ctx, outbox.AcknowledgementFilter{Partner: p.ID, Limit: evidenceRows})
	if err != nil {
		return c.ChecklistItem, err
	}
	// An MDN and a 997 take different ways, so the latest of each way counts.
	seen := map[string]bool{}
	page := "/acknowledgements?partner=" + p.ID
	for _, a := range sent {
		switch way := a.Type + " " + a.By; {
		case seen[way], a.State == outbox.Withdrawn:
		case a.Acceptance == "rejected":
			return c.set(api.CheckFailed, a.Created, page, locale.Say("stage.failed.acknowledgement_rejected", a.Type)), nil
		case a.State == outbox.Done:
			seen[way] = true
			if c.At == nil {
				c.set(api.CheckPassed, a.Created, page, locale.Say("stage.passed.acknowledgement_out", a.Type))
			}
		case a.State == outbox.Unknown:
			return c.set(api.CheckFailed, a.Created, page, locale.Say("stage.failed.acknowledgement_unconfirmed", a.Type, a.Failure)), nil
		case a.Failure != "":
			return c.set(api.CheckFailed, a.Created, page, locale.Say("stage.failed.acknowledgement_out", a.Type, a.Failure)), nil
		default:
			return c.set(api.CheckWaiting, a.Created, page, locale.Say("stage.waiting.sending", a.Type)), nil
		}
	}
	if i := slices.IndexFunc(rows, func(d *journal.Delivery) bool { return d.Outcome == "accepted" }); i >= 0 {
		if err := r.checkAcknowledged(ctx, c, p, rows[i]); err != nil {
			return c.ChecklistItem, err
		}
	}
	if i := slices.IndexFunc(rows, func(d *journal.Delivery) bool { return d.Transport == "as2" && d.Verdict != "refused" }); i >= 0 {
		c.checkMDN(p, rows[i])
	}
	unsent, err := r.openUnsentMDN(ctx, p)
	if unsent != nil {
		c.checkMDN(p, unsent)
	}
	return c.ChecklistItem, err
}

// checkAcknowledged looks for an acknowledgement of an accepted delivery that is not in the partner's outbox.
func (r Reader) checkAcknowledged(ctx context.Context, c *check, p *partners.Partner, row *journal.Delivery) error {
	lines := []api.JournalEntry{EntryOf(row)}
	if err := r.AddStates(ctx, lines); err != nil {
		return err
	}
	route, err := r.acknowledgementRoute(ctx, row)
	if err != nil {
		return err
	}
	d, page := lines[0], deliveriesPage(p)
	fetchesIt := d.Transport == "worker" && !route.Sends() && len(route.Carrier.AS2.Names) == 0 && route.Carrier.AS4 == nil
	switch {
	case d.NoAcknowledgement != "":
		c.set(api.CheckFailed, d.Received, page, d.NoAcknowledgement)
	case d.AwaitsAcknowledgement() && route.Channel != "none" && !fetchesIt:
		c.set(api.CheckFailed, d.Received, page, explained(DiagnosisOf(&journal.Diagnosis{Cause: "acknowledgement-not-sent"})))
	case d.States.Receipt == "pending" || d.States.Receipt == "failed": // the MDN to a hub
		c.set(api.CheckWaiting, d.Received, page, locale.Say("stage.waiting.receipt"))
	case c.At == nil:
		c.set(api.CheckPassed, d.Received, page, locale.Say("stage.passed.receipt_only"))
	}
	return nil
}

// checkMDN withdraws the pass if the asynchronous MDN of a delivery was not sent.
func (c *check) checkMDN(p *partners.Partner, d *journal.Delivery) {
	switch {
	case d.UnsentReceipt == "":
	case header.HasHost(p.AS2.MDNHosts, d.UnsentReceipt):
		c.set(api.CheckWaiting, d.Received, deliveriesPage(p), locale.Say("stage.waiting.mdn"))
	default:
		c.set(api.CheckFailed, d.Received, deliveriesPage(p), explained(DiagnoseUnsentMDN(d)))
	}
}
