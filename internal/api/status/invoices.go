package status

import (
	"cmp"
	"context"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/invoices"
	"github.com/edigw/edigw/internal/payables/payment"
	"github.com/edigw/edigw/internal/projection"
)

// Invoices returns the store of invoice statuses.
func (r Reader) Invoices() invoices.Store {
	return invoices.Store{Pool: r.Documents.Pool, Checked: r.ChecksPayments}
}

// OpenSetAside returns the documents that background jobs have set aside, except for invoices that need no check any more.
func (r Reader) OpenSetAside(ctx context.Context) ([]projection.SetAside, error) {
	return payment.OpenSetAside(ctx, r.Alerts.Pool)
}

// CauseTitle names the cause of an invoice's status, or of manual work.
func CauseTitle(cause string) string {
	return cmp.Or(locale.Optional("invoices.cause."+cause), locale.Optional("payments.reason."+cause),
		locale.Optional("erp.problem."+cause), cause)
}

func invoiceStatusOf(i *invoices.Invoice) api.InvoiceStatus {
	explanation := locale.Say("invoices.sentence", locale.Word("invoices.situation", i.Situation))
	if i.Cause != "" {
		explanation = locale.Say("invoices.sentence_with_cause", locale.Word("invoices.situation", i.Situation), CauseTitle(i.Cause))
	}
	return api.InvoiceStatus{Status: i.Status, Explanation: explanation, Next: i.Next, Situation: i.Situation,
		Cause: i.Cause, Detail: i.Detail, Attention: i.NeedsPerson()}
}

// SupplierOf returns the supplier that an invoice names, or else its partner's name.
func (r Reader) SupplierOf(i *invoices.Invoice) string {
	if p := r.Gateway.Partner(i.Partner); p != nil {
		return cmp.Or(i.Supplier, p.Name, p.ID)
	}
	return cmp.Or(i.Supplier, i.Partner)
}

// InvoiceOf converts an invoice.
func (r Reader) InvoiceOf(i *invoices.Invoice) api.Invoice {
	out := api.Invoice{ID: i.ID, Key: i.Key, Alert: i.Alert, Copy: i.Copy, Partner: i.Partner, MessageID: i.MessageID,
		Supplier: r.SupplierOf(i), VendorNumber: i.VendorNumber, Number: i.Number, TypeCode: i.TypeCode, Order: i.Order,
		IssueDate: i.IssueDate, DueDate: i.DueDate, ReceivedAt: i.ReceivedAt.UTC(), Currency: i.Currency,
		Amount: i.Total, Tax: i.Tax, Due: i.Due, Booked: i.BookedTotal, ERPNumber: i.ERPNumber, InvoiceStatus: invoiceStatusOf(i),
		Versions: i.Versions}
	if v := i.Open; v != nil {
		out.Open = &api.OpenVersion{ID: v.ID, Alert: v.Alert, Explanation: invoiceStatusOf(v).Explanation, Next: v.Next}
	}
	switch {
	case i.Key != nil:
		out.Document = &i.ID
		out.Page = api.Path("documents", i.ID)
	case i.Alert != nil:
		out.Page = api.WithQuery(api.Path("drift", *i.Alert), "invoice", i.ID)
	default:
		out.Page = api.WithQuery(api.Path("messages", i.Partner, i.MessageID), "invoice", i.ID)
	}
	return out
}

// AddInvoiceStatus sets the status of those documents that are invoices, with one query.
func (r Reader) AddInvoiceStatus(ctx context.Context, docs []*api.DocumentItem) error {
	var ids []uuid.UUID
	for _, d := range docs {
		if d.Class == model.ClassInvoice {
			ids = append(ids, d.ID)
		}
	}
	found, err := r.Invoices().Of(ctx, ids...)
	for _, d := range docs {
		if i := found[d.ID]; i != nil {
			d.Invoice = new(invoiceStatusOf(i))
		}
	}
	return err
}
