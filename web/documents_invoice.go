package web

import (
	"slices"
	"strings"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/payables/invoices"
	"github.com/edigw/edigw/internal/payables/payment"
)

// invoiceVersions limits the other versions that an invoice's page links to.
const invoiceVersions = 10

// invoiceSummary says where an invoice is, and who acts next.
type invoiceSummary struct {
	api.Invoice
	Assignee string
	Versions []api.Invoice // the supplier's other invoices with its number, and its suspected copies

	suspected map[uuid.UUID]bool // the IDs of those copies
}

func (v *visit) invoiceSummary(id uuid.UUID) (*invoiceSummary, error) {
	i, err := get[api.Invoice](v, at("invoices", id))
	if err != nil || i.Number == "" {
		return &invoiceSummary{Invoice: i}, err
	}
	// A supplier may send through several partners, and a partner for many suppliers.
	same, err := get[api.Page[api.Invoice]](v, link("/invoices?versions=true", "supplier", i.Supplier, "number", i.Number, "limit", invoiceVersions+1))
	others := slices.DeleteFunc(same.Items, func(o api.Invoice) bool { return o.ID == i.ID || !strings.EqualFold(o.Supplier, i.Supplier) })
	if err != nil {
		return nil, err
	}
	copies, err := get[api.Page[api.Invoice]](v, link("/invoices", "original", i.ID, "limit", invoiceVersions))
	suspected := map[uuid.UUID]bool{}
	for _, c := range copies.Items {
		suspected[c.ID] = true
		if !slices.ContainsFunc(others, func(o api.Invoice) bool { return o.ID == c.ID }) {
			others = append(others, c)
		}
	}
	return &invoiceSummary{Invoice: i, Versions: others, suspected: suspected}, err
}

// awaitReview names the person who decides a held copy as the next to act.
func (s *invoiceSummary) awaitReview(a api.AlertItem) {
	switch {
	case a.State == "awaiting_approval":
		s.Next = invoices.Approver
	case a.Undecided():
		s.Next = invoices.AccountsPayable
	}
}

// UnpostedInvoice returns the held or rejected invoice for which the page of a review or message was opened, or nil.
func (s screen) UnpostedInvoice() (*invoiceSummary, error) {
	id, err := uuid.Parse(s.Asked("invoice"))
	if err != nil || s.Name != "drift_review" && s.Name != "message" {
		return nil, nil
	}
	v := s.visit
	i, err := v.invoiceSummary(id)
	switch {
	case isGone(err): // it has been accepted since
		return nil, nil
	case err != nil:
		return nil, err
	case i.Alert != nil && v.r.URL.Path == at("drift", *i.Alert),
		i.Partner == v.param("partner") && i.MessageID == v.param("message_id"):
		return i, nil
	}
	return nil, nil
}

// invoiceTone returns the colour of a status. It is never green for an invoice that should not have been booked.
func invoiceTone(status, situation string, attention bool) string {
	switch {
	case status == invoices.Held:
		return "warn"
	case attention, status == invoices.Rejected:
		return "bad"
	case situation == invoices.Booked, situation == invoices.Paid:
		return "good"
	case status == invoices.Booked, status == invoices.Paid:
		return "bad"
	case status == invoices.NotPayable:
		return ""
	}
	return "info"
}

// OrderInQuestion reports whether the invoice's order is the evidence for one of its payment reasons.
func (d documentView) OrderInQuestion() bool {
	return slices.ContainsFunc(orZero(d.Payment).Reasons, func(r api.PaymentReason) bool {
		return slices.Contains([]string{payment.OrderMismatch, payment.OrderNotCompared, payment.AwaitingReceipt, payment.Overpaid}, r.Code)
	})
}

// addPayment adds the results of the payment checks, and the decisions about them.
func (t *documentTimeline) addPayment(history []api.PaymentStep) {
	tones := map[string]string{"released": "good", "blocked": "bad", "rejected": "bad", "declined": "warn", "proposed": "info"}
	for _, s := range history {
		if len(s.Reasons) > 0 && s.Reasons[0].Code == payment.Ended { // the replacement or cancellation has its own step
			continue
		}
		what := wordOf("timeline.payment", s.What)
		if s.What == string(payment.Released) && s.By == "" && len(s.Reasons) == 0 {
			what = say("timeline.payment.passed")
		}
		notes := []string{s.By, s.Note}
		tone := tones[s.What]
		if len(s.Skipped) > 0 {
			what = say("timeline.payment.skipped")
			tone = "warn"
			notes = append(notes, skippedChecksText(s.Skipped))
		}
		for _, r := range s.Reasons {
			notes = append(notes, wordOf("payments.reason", r.Code))
		}
		t.add(s.What, s.At, tone, "", what, slices.Compact(notes)...)
	}
}

func skippedChecksText(skipped []string) string {
	names := make([]string, len(skipped))
	for i, name := range skipped {
		names[i] = wordOf("checks.skipped", name)
	}
	return say("timeline.payment.not_checked", strings.Join(names, ", "))
}
