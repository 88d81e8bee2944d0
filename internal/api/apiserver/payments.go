package apiserver

import (
	"bytes"
	"encoding/csv"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/payables/payment"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/documents"
)

var paymentFilters = []Parameter{
	partnerFilter,
	{"status", Text, payment.Statuses, "Return only invoices with this status"},
	{"reason", Text, payment.Codes, "Return only invoices with this reason"},
}

var paymentRoutes = []Route{{
	Method: http.MethodGet, Path: "/payments", Role: accounts.Viewer, amounts: redactsAmounts,
	id: "listPayments", do: (*call).listPayments, Query: slices.Concat(paymentFilters, paging),
	summary:  "List the payment statuses of invoices, newest first",
	response: ok[api.Page[api.Payment]]("A page"),
}, {
	Method: http.MethodGet, Path: "/payments/totals", Role: accounts.Viewer, amounts: redactsAmounts,
	id: "showPaymentTotals", do: (*call).showPaymentTotals, Query: preventedFilters,
	summary:  "Get the pending, blocked and rejected amounts by currency",
	response: ok[api.PaymentTotals]("The totals. The period applies only to rejections"),
}, {
	// The handler redacts each value before it formats it, because redactsAmounts permits only JSON.
	Method: http.MethodGet, Path: "/payments/export", Role: accounts.Viewer, amounts: noAmounts,
	id: "exportPayments", do: (*call).exportPayments, Query: paymentFilters,
	summary:  "Export payment statuses as CSV",
	response: file("At most 100,000 invoices, with a header row (RFC 4180, UTF-8)", csvType),
}, {
	Method: http.MethodGet, Path: "/documents/{document_id}/payment", Role: accounts.Viewer, amounts: redactsAmounts,
	id: "showPayment", do: (*call).showPayment,
	summary:     "Get the payment status of an invoice",
	description: "Other documents, and invoices that were received before payment statuses existed, give status 404.",
	response:    ok[api.Payment]("The status"),
}, {
	Method: http.MethodGet, Path: "/documents/{document_id}/response", Role: accounts.Viewer, amounts: noAmounts,
	id: "showSupplierResponse", do: (*call).showSupplierResponse,
	summary:  "Get the state of the response that notifies the supplier of a rejection",
	response: ok[api.SupplierResponse]("The state, which is none unless the invoice has been rejected"),
}, {
	Method: http.MethodPost, Path: "/payments/decisions", Role: accounts.Operator, amounts: redactsAmounts,
	id: "decidePayments", do: (*call).decidePayments,
	summary: "Release or reject invoices",
	description: "If the partner requires dual approval, a release with a high risk, such as an unconfirmed account or double " +
		"billing, only records a proposal. The same request from a second person with the role approver carries it out. " +
		"Releasing a paid invoice that is in the work queue closes its item.",
	request: jsonBody[api.PaymentRequest](`{"action": "release", "note": "The buyer agreed to the new price",
			"invoices": [{"document_id": "01a22d9b-c3ad-7b87-a21a-781afc700000"}]}`),
	response: ok[api.Page[api.Payment]]("The new statuses"),
}}

func paymentOf(p *payment.Payment) api.Payment {
	decision := func(d *payment.Decision) *api.PaymentDecision {
		if d == nil {
			return nil
		}
		return &api.PaymentDecision{Action: string(d.Action), By: d.By.Name, At: d.At, Note: d.Note, Confirmation: d.Confirmation,
			ApprovedBy: d.ApprovedBy, Standing: d.Standing, StandingReleases: d.StandingReleases}
	}
	out := api.Payment{Document: p.Document, Key: p.Key, Partner: p.Partner, ReceivedAt: p.ReceivedAt, LegalEntity: p.LegalEntity,
		Subject: api.Subject{Supplier: p.Supplier, Number: p.Number, Amount: p.Amount, Currency: p.Currency},
		Status:  string(p.Status), Since: p.Since.UTC(), WasReleased: p.WasReleased, Attention: p.Attention, Version: p.Version(),
		NeedsConfirmation: p.NeedsConfirmation(), Decision: decision(p.Decision), Proposal: decision(p.Proposal)}
	out.Reasons = paymentReasonsOf(p.Reasons)
	return out
}

func paymentReasonsOf(reasons []payment.Reason) (out []api.PaymentReason) {
	for _, r := range reasons {
		out = append(out, api.PaymentReason{Code: r.Code, Text: r.Text, CanRecur: r.CanRecur()})
	}
	return out
}

// paymentsOf converts payment statuses. They store the time of posting, so the time of arrival is read from the documents.
func (c *call) paymentsOf(list ...*payment.Payment) ([]api.Payment, error) {
	refs := make(documents.Refs, len(list))
	for i, p := range list {
		refs[i] = documents.Ref{Partner: p.Partner, ID: p.Document}
	}
	states, err := refs.States(c.ctx(), c.api.Documents.Pool)
	arrivals := map[uuid.UUID]time.Time{}
	for i := range states {
		arrivals[states[i].ID] = states[i].ReceivedAt.UTC()
	}
	out := make([]api.Payment, len(list))
	for i, p := range list {
		out[i] = paymentOf(p)
		if arrived, found := arrivals[p.Document]; found {
			out[i].ReceivedAt = arrived
		}
	}
	return out, err
}

func (c *call) findPayments(before uuid.UUID, limit int) ([]api.Payment, error) {
	list, err := c.api.Payments.List(c.ctx(), payment.Filter{Partner: c.text["partner"], Status: payment.Status(c.text["status"]),
		Reason: c.text["reason"], Before: before, Limit: limit})
	if err != nil {
		return nil, err
	}
	return c.paymentsOf(list...)
}

func (c *call) listPayments() error {
	before, err := c.cursorID()
	if err != nil {
		return err
	}
	list, err := c.findPayments(before, c.limit+1)
	if err != nil {
		return err
	}
	return c.reply(http.StatusOK, pageOf(&c.query, list, func(p api.Payment) string { return p.Document.String() }))
}

func (c *call) showPaymentTotals() error {
	f, err := c.reportFilter()
	if err != nil {
		return err
	}
	totals, err := c.api.Payments.Totals(c.ctx(), f.Partner, f.From, f.To)
	if err != nil {
		return err
	}
	out := api.PaymentTotals{Items: []api.PaymentTotal{}}
	for _, t := range totals {
		if f.Currency == "" || f.Currency == t.Currency {
			out.Items = append(out.Items, api.PaymentTotal{Status: string(t.Status), Currency: t.Currency, Count: t.Count, Amount: t.Amount})
		}
	}
	return c.reply(http.StatusOK, out)
}

func (c *call) exportPayments() error {
	list, err := c.findPayments(uuid.Nil, maxExportedInvoices+1)
	if err != nil {
		return err
	}
	if len(list) > maxExportedInvoices {
		return unfitParameter("more than %d invoices match; filter by status, reason or partner", maxExportedInvoices)
	}
	if list, err = forCaller(c, list); err != nil {
		return err
	}
	rows := [][]string{{"partner", "document_id", "document_key", "supplier_name", "number", "amount", "currency", "received_at",
		"status", "since", "reasons", "reason_text", "decided_by", "note", "invoice_status"}}
	statuses := map[uuid.UUID]string{}
	for batch := range slices.Chunk(list, api.MaxLimit) {
		var ids []uuid.UUID
		for _, p := range batch {
			ids = append(ids, p.Document)
		}
		found, err := c.status().Invoices().Of(c.ctx(), ids...)
		if err != nil {
			return err
		}
		for id, i := range found {
			statuses[id] = i.Status
		}
	}
	for _, p := range list {
		var codes, texts []string
		for _, r := range p.Reasons {
			codes, texts = append(codes, r.Code), append(texts, r.Text)
		}
		d := orZero(p.Decision)
		rows = append(rows, []string{guarded(p.Partner), p.Document.String(), p.Key.String(), guarded(p.Supplier), guarded(p.Number),
			p.Amount.String(), guarded(p.Currency), p.ReceivedAt.Format(time.RFC3339), p.Status, p.Since.Format(time.RFC3339),
			strings.Join(codes, " "), guarded(strings.Join(texts, " ")), guarded(d.By), guarded(d.Note), statuses[p.Document]})
	}
	var body bytes.Buffer
	w := csv.NewWriter(&body)
	w.UseCRLF = true
	if err := w.WriteAll(rows); err != nil {
		return err
	}
	c.w.Header().Set("Content-Type", csvType)
	c.w.Header().Set("Content-Disposition", `attachment; filename="payments.csv"`)
	_, _ = c.w.Write(body.Bytes()) // the client has disconnected
	return nil
}

func (c *call) showPayment() error {
	id, err := c.pathID("document_id")
	if err != nil {
		return err
	}
	d, err := c.documentByID(id)
	if err != nil {
		return err
	}
	statuses, err := c.api.Payments.Of(c.ctx(), d)
	if err != nil {
		return err
	}
	if statuses[d.ID] == nil || !c.api.ChecksPayments(d.Partner) {
		return &api.Problem{Status: http.StatusNotFound, Type: "not-found", Detail: "the document has no payment status: " +
			"it is not a payable invoice, or payment checks are off or were off when it was received"}
	}
	out, err := c.paymentInDetail(statuses[d.ID])
	if err == nil && c.recorder() != nil {
		err = c.addPaymentEvidence(d, statuses[d.ID], &out)
	}
	if err != nil {
		return err
	}
	return c.reply(http.StatusOK, out)
}

func (c *call) decidePayments() error {
	var body api.PaymentRequest
	if err := c.decode(&body); err != nil {
		return err
	}
	if len(body.Invoices) == 0 {
		return notAsAsked("invoices must list at least one invoice")
	}
	by, err := c.approver()
	if err != nil {
		return err
	}
	r := payment.Request{Action: payment.Action(body.Action), Note: body.Note, Confirmation: body.Confirmation,
		Standing: body.Standing, By: by, Role: c.who.Role, Versions: map[uuid.UUID]string{}}
	for _, target := range body.Invoices {
		if r.Documents = append(r.Documents, target.Document); target.Version != "" {
			r.Versions[target.Document] = target.Version
		}
	}
	list, err := c.api.Payments.Act(c.ctx(), c.api.Accounts, r)
	if err != nil {
		return paymentProblem(err)
	}
	items, err := c.paymentsOf(list...)
	if err != nil {
		return err
	}
	return c.reply(http.StatusOK, api.Page[api.Payment]{Items: items})
}

// paymentProblem converts the refusal of a payment decision to a problem. It returns other errors, and nil, unchanged.
func paymentProblem(err error) error {
	refusal, refused := errors.AsType[*payment.Refusal](err)
	switch {
	case refused && refusal.Field != "":
		return AsProblem(notAsAsked(refusal.Text)).About(refusal.Field)
	case refused:
		return &api.Problem{Status: http.StatusConflict, Type: "not-decided", Detail: "nothing was changed: " + refusal.Text}
	case errors.Is(err, payment.ErrNoStatus):
		return &api.Problem{Status: http.StatusNotFound, Type: "not-found", Detail: fmt.Sprintf("nothing was changed: %v", err)}
	}
	return err
}
