package apiserver

import (
	"cmp"
	"encoding/csv"
	"encoding/json"
	"net/http"
	"strconv"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/payables/invoices"
	"github.com/edigw/edigw/internal/store/accounts"
)

var invoiceHeadings = []string{"supplier_name", "vendor_number", "number", "type_code", "issue_date", "due_date",
	"received_at", "currency", "amount", "tax_amount", "due_amount", "booked_amount", "status", "next_actor",
	"explanation", "cause", "detail", "erp_number", "order_reference", "partner", "invoice_id", "document_key", "copy",
	"organisation"}

func (c *call) invoiceCells(i api.Invoice) []string {
	return []string{guarded(i.Supplier), guarded(i.VendorNumber), guarded(i.Number), guarded(i.TypeCode),
		guarded(i.IssueDate), guarded(i.DueDate), i.ReceivedAt.Format(time.RFC3339), guarded(i.Currency),
		i.Amount.String(), i.Tax.String(), i.Due.String(), i.Booked.String(), i.Status, i.Next, i.Explanation, i.Cause,
		guarded(i.Detail), guarded(i.ERPNumber), guarded(i.Order), guarded(i.Partner), i.ID.String(), idOrNone(i.Key),
		strconv.FormatBool(i.Copy), guarded(orZero(c.api.Gateway.Partner(i.Partner)).Organisation)}
}

func (c *call) exportInvoices() error {
	f, err := c.completeInvoiceFilter()
	if err != nil {
		return err
	}
	flow := &outflow{w: c.w, pace: cmp.Or(c.api.pace, DefaultPace), begin: func() {
		c.w.Header().Set("Content-Type", csvType)
		c.w.Header().Set("Content-Disposition", `attachment; filename="invoices.csv"`)
	}}
	if c.r.Method == http.MethodHead {
		flow.begin()
		return nil
	}
	detail, err := json.Marshal(map[string]any{"asked": c.text})
	if err != nil {
		return err
	}
	if err := c.api.Record(c.ctx(), accounts.Entry{Who: c.who.Person, Role: c.who.Role, Action: "documents.read",
		Subject: "invoices", Partner: f.Partner, Detail: detail}); err != nil {
		return err
	}
	if err = c.writeInvoices(flow, f); err == nil || !flow.begun {
		return err
	}
	c.api.Log.WarnContext(c.ctx(), "export interrupted", "request_id", RequestID(c.r), "by", c.who.Person, "err", err)
	panic(http.ErrAbortHandler) // the status has been sent, so only a broken connection shows that rows are missing
}

func (c *call) writeInvoices(flow *outflow, f invoices.Filter) error {
	w := csv.NewWriter(flow)
	w.UseCRLF = true
	rows := [][]string{invoiceHeadings}
	for before := uuid.Max; before != uuid.Nil; rows = nil {
		items, next, err := c.findInvoices(f, before, api.MaxLimit)
		if err == nil {
			items, err = forCaller(c, items)
		}
		if err != nil {
			return err
		}
		for _, i := range items {
			rows = append(rows, c.invoiceCells(i))
		}
		if err := w.WriteAll(rows); err != nil {
			return err
		}
		before = next
	}
	return flow.end()
}
