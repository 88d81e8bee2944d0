package web

import (
	"net/http"
	"strconv"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/outbound/docread"
	"github.com/edigw/edigw/internal/store/documents"
)

func (v *visit) documentPage() error { return v.showDocument(v.param("document_id"), nil) }

// showDocument shows a document with its versions, and with the question that is open about it. drift is the review to
// show; if it is nil, the page looks for one.
//
// The document's rows are read after everything else that reserves memory, so that the request never waits for memory
// while it holds some.
func (v *visit) showDocument(id string, drift *driftView) error {
	rows, err := v.requestedRows()
	if err != nil {
		return err
	}
	revisions, head, err := v.revisionsOf(id)
	if err != nil {
		return err
	}
	payment, err := v.paymentOf(id)
	if err != nil {
		return err
	}
	var open uuid.UUID
	if drift == nil {
		if open, drift, err = v.openDriftOf(head, payment); err != nil {
			return err
		}
	}
	var comparison *comparisonView
	if drift != nil {
		open, comparison = drift.ID, drift.Comparison
	} else if comparison, err = v.duplicateOf(payment); err != nil {
		return err
	}
	copies, err := v.copiesOf(revisions, open)
	if err != nil {
		return err
	}

	d, err := v.document(id, rows)
	if err != nil {
		return err
	}
	view := newDocumentView(d, rows)
	view.Payment, view.Drift, view.Comparison = payment, drift, comparison
	if err := v.addContext(&view); err != nil {
		return err
	}
	if view.Handovers, err = v.handoverCards(view.Timeline.Handover, revisions, d.Stored); err != nil {
		return err
	}
	view.Versions = view.versions(revisions, copies)
	view.PaymentForm = v.paymentForm(view)
	return v.show("document", view)
}

func (v *visit) requestedRows() (docread.Range, error) {
	rows := docread.Range{Count: documentRows}
	if v.field("all") != "" {
		rows.Count = maxDocumentRows
	}
	if offset := v.field("offset"); offset != "" {
		n, err := strconv.ParseUint(offset, 10, 30)
		if err != nil {
			return rows, objection(http.StatusBadRequest, "error.form")
		}
		rows.Offset = int(n)
	}
	if !api.SeesDocuments(v.who) { // the page shows no rows
		rows.Count = 0
	}
	return rows, nil
}

// openDriftOf returns the ID of the oldest undecided drift that concerns d, or zero. It also returns its review, unless
// the drift covers other documents too or d itself needs a decision first.
func (v *visit) openDriftOf(d *documents.Stored, payment *api.Payment) (open uuid.UUID, review *driftView, err error) {
	list, err := get[api.Page[api.DocumentItem]](v, link("/documents", "partner", d.Partner, "q", d.ID, "with", "summary"))
	if err != nil || len(list.Items) == 0 || list.Items[0].OpenAlert == nil {
		return uuid.Nil, nil, err
	}
	open = *list.Items[0].OpenAlert
	handover, err := v.handoverOf(d.ID)
	needsOwnDecision := orZero(payment).Attention || orZero(handover).Problem != ""
	if err != nil || needsOwnDecision {
		return open, nil, err
	}
	detail, err := v.driftDetail(open.String())
	if err != nil || orZero(detail.Document) != d.ID {
		return open, nil, err
	}
	if review, err = v.reviewOf(detail); err != nil {
		return open, nil, err
	}
	review.tryChoices()
	return open, review, nil
}

// addContext adds the document's order, status, PDFs and history.
func (v *visit) addContext(view *documentView) (err error) {
	payment := orZero(view.Payment)
	if view.Chain, err = v.chain(at("documents", view.ID), view.ID, view.Class); err != nil {
		return err
	}
	if view.OrderInQuestion() {
		view.Chain.Reasons = payment.Reasons
	}
	if view.Class == model.ClassInvoice && v.checksPayments() {
		if view.Invoice, err = v.invoiceSummary(view.ID); err != nil {
			return err
		}
		view.Invoice.Assignee = payment.Assignee
		if view.Drift != nil {
			view.Comparison.Heads[0].Invoice = &view.Invoice.Invoice
			view.Invoice.awaitReview(view.Drift.AlertItem)
		}
	}
	if view.PDFs, err = v.documentPDFs(view.Stored); err != nil {
		return err
	}
	if view.Timeline, err = v.timelineOf(view.Stored, payment.History); err != nil {
		return err
	}
	view.Partners, err = getAll[api.PartnerItem](v, "/partners")
	return err
}

// handoverCard is a hand-over on the page of a document.
type handoverCard struct {
	*api.ERPHandover
	Remedies []erpRemedy
	Revision int // of the earlier version that it belongs to, or 0
}

// handoverCards returns the hand-overs of d's earlier versions that need a person, such as for a reversal, and then
// d's own, which may be nil.
func (v *visit) handoverCards(own *api.ERPHandover, revisions []api.DocumentItem, d *documents.Stored) (cards []handoverCard, err error) {
	for _, r := range revisions {
		if r.ID == d.ID || !v.checksPayments() {
			break
		}
		h, err := v.handoverOf(r.ID)
		if err != nil {
			return nil, err
		}
		if h != nil && h.Problem != "" && h.Document != orZero(own).Document {
			cards = append(cards, handoverCard{ERPHandover: h, Revision: r.Revision})
		}
	}
	if own == nil {
		return cards, nil
	}
	remedies, err := v.remediesFor(own)
	return append(cards, handoverCard{ERPHandover: own, Remedies: remedies}), err
}
