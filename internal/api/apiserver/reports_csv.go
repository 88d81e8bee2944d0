package apiserver

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/projection/reporting"
)

const csvType = "text/csv; charset=utf-8"

// maxExportedInvoices bounds the memory for an export, which is complete before it is sent.
const maxExportedInvoices = 100_000

func (c *call) exportPrevented() error {
	f, err := c.reportFilter()
	if err != nil {
		return err
	}
	var body bytes.Buffer
	w, name := csv.NewWriter(&body), "prevented"
	w.UseCRLF = true
	switch invoices := c.text["rows"] == "invoices"; {
	case invoices && c.text["by"] != "":
		return unfitParameter(`parameter "by" requires rows=totals`)
	case !invoices && c.text["category"]+c.text["credit_note"] != "":
		return unfitParameter(`parameters "category" and "credit_note" require rows=invoices`)
	case invoices:
		name, err = "prevented-invoices", c.writePreventedInvoices(w, f)
	default:
		err = c.writePreventedTotals(w)
	}
	if w.Flush(); cmp.Or(err, w.Error()) != nil {
		return cmp.Or(err, w.Error())
	}
	c.w.Header().Set("Content-Type", csvType)
	c.w.Header().Set("Content-Disposition", fmt.Sprintf(`attachment; filename="%s-%s-%s.csv"`,
		name, f.From.Format(time.DateOnly), f.To.Add(-time.Second).Format(time.DateOnly)))
	_, _ = c.w.Write(body.Bytes()) // the client has disconnected
	return nil
}

// forCaller returns value without the amounts or bank accounts that are withheld from the caller.
func forCaller[T any](c *call, value T) (T, error) {
	if api.SeesDocuments(c.who) {
		return value, nil
	}
	without := withoutAmounts
	if c.who.SeesAmounts() {
		without = withoutAccounts
	}
	redacted, err := without(value)
	value, _ = redacted.(T) // the copy has the same type
	return value, err
}

func (c *call) writePreventedTotals(w *csv.Writer) error {
	report, err := c.preventedReport()
	if err != nil {
		return err
	}
	if report, err = forCaller(c, report); err != nil {
		return err
	}
	rows := [][]string{strings.Fields(`period partner partner_name currency transport_retries duplicate_invoices duplicate_invoice_amount
		duplicate_credit_notes duplicate_credit_note_amount refused_changes refused_increase_amount bank_account_changes`)}
	whole := report.From.Format(time.DateOnly) + "/" + report.To.Add(-time.Second).Format(time.DateOnly)
	count := func(n int64) string { return strconv.FormatInt(n, 10) }
	for _, r := range report.Rows {
		rows = append(rows, []string{cmp.Or(r.Period, whole), guarded(r.Partner), guarded(r.PartnerName), guarded(r.Currency),
			count(r.Retries), count(r.Invoices), r.InvoiceAmount.String(), count(r.CreditNotes), r.CreditNoteAmount.String(),
			count(r.Changes), r.IncreaseAmount.String(), count(r.BankAccountChanges)})
	}
	return w.WriteAll(rows)
}

func (c *call) writePreventedInvoices(w *csv.Writer, f reporting.Filter) error {
	names, err := c.partnerNames()
	if err != nil {
		return err
	}
	if err := w.Write(strings.Fields(`prevented_at category reason partner partner_name supplier_name number credit_note currency amount
		bank_account_change document_id message_id alert_id signed_amount`)); err != nil {
		return err
	}
	var after *reporting.Entry
	for written := 0; ; {
		entries, err := c.api.reports().Entries(c.ctx(), f, reporting.Category(c.text["category"]), after, api.MaxLimit)
		if err != nil || len(entries) == 0 {
			return err
		}
		if written += len(entries); written > maxExportedInvoices {
			return unfitParameter("more than %d invoices match; choose a shorter period or one partner", maxExportedInvoices)
		}
		list, err := forCaller(c, preventedInvoices(entries, names))
		if err != nil {
			return err
		}
		for _, i := range list {
			if err := w.Write([]string{i.At.Format(time.RFC3339), i.Category, i.Reason, guarded(i.Partner), guarded(i.PartnerName),
				guarded(i.SupplierName), guarded(i.Number), strconv.FormatBool(i.CreditNote), guarded(i.Currency), i.Amount.String(),
				strconv.FormatBool(i.BankAccountChange), idOrNone(i.Document), guarded(i.MessageID), idOrNone(i.Alert),
				i.SignedAmount().String()}); err != nil {
				return err
			}
		}
		after = &entries[len(entries)-1]
	}
}
