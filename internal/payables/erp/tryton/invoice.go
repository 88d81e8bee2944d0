package tryton

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/payables/erp/tryton/rpc"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/outbox"
)

const modelInvoice = "account.invoice"

// invoice is a supplier invoice in Tryton. The amounts of a credit note are negative.
type invoice struct {
	ID                     int64
	Number, State, Comment string
	Timestamp              string      `json:"_timestamp"`
	Total                  rpc.Decimal `json:"total_amount"`
	Currency               struct {
		ID   int64
		Code string
	} `json:"currency."`
	Party struct {
		ID         int64
		Code, Name string
	} `json:"party."`
	Means     []struct{ Instrument string } `json:"payment_means."`
	Term      int64                         `json:"payment_term"`
	TermStart *date                         `json:"payment_term_date"`
	Tax       rpc.Decimal                   `json:"tax_amount"`
	Writer    int64                         `json:"write_uid"`

	ownWrite bool // the gateway's user has made the last change
	toPay    []lineToPay
	accounts []bankAccount
}

func (b *books) invoices(ctx context.Context, domain ...any) ([]invoice, error) {
	list, err := b.invoiceHeads(ctx, domain...)
	if err != nil {
		return nil, err
	}
	return list, b.readPayments(ctx, list)
}

func (b *books) readPayments(ctx context.Context, list []invoice) error {
	if err := b.readAccounts(ctx, list); err != nil {
		return err
	}
	return b.readLinesToPay(ctx, list)
}

// invoiceHeads leaves out the accounts and the lines to pay.
func (b *books) invoiceHeads(ctx context.Context, domain ...any) (list []invoice, err error) {
	domain = append(domain, rpc.Where("type", "=", "in"), rpc.Where("company", "=", b.company.ID))
	err = b.Search(ctx, &list, modelInvoice, domain,
		"number", "state", "comment", "_timestamp", "total_amount", "currency.code", "party.code", "party.name", "payment_term",
		"payment_term_date", "tax_amount", "payment_means.instrument", "write_uid")
	if err != nil {
		return nil, err
	}
	for n := range list {
		list[n].ownWrite = list[n].Writer == b.Session.User()
	}
	return list, nil
}

func (i *invoice) entry() adapter.Entry {
	e := adapter.Entry{ID: strconv.FormatInt(i.ID, 10), Number: i.Number, Status: documents.Taken,
		Total: model.NumberOf(i.Total.Decimal), Currency: i.Currency.Code, Payment: i.payment(),
		VendorNumber: i.Party.Code, Supplier: i.Party.Name, Tax: model.NumberOf(i.Tax.Decimal), DueDate: i.dueDate(),
		VendorID: strconv.FormatInt(i.Party.ID, 10), Mark: i.mark()}
	e.Accounts, e.Untrusted = describeAccounts(i.accounts)
	for line := range strings.Lines(i.Comment) {
		if task, ok := strings.CutPrefix(line, toDo); ok {
			e.Unresolved = oneLine(e.Unresolved + " " + task)
		}
	}
	if i.State != "cancelled" && i.hasMark(adapter.MarkWithdrawn) { // the withdrawal was interrupted, or a user has undone it
		e.Unresolved = oneLine(e.Unresolved + " " + detached)
	}
	switch i.State {
	case "posted":
		e.Status = documents.Posted
	case "paid":
		e.Status = documents.Paid
	case "cancelled":
		e.Status, e.Note = documents.Refused, "The invoice is cancelled in Tryton."
	}
	return e
}

// dueDate returns the first day on which an unpaid part is due, or "" if a payment term has yet to determine it.
func (i *invoice) dueDate() (first string) {
	for _, l := range i.toPay {
		if day := l.Due.String(); l.Reconciliation == 0 && (first == "" || day < first) {
			first = day
		}
	}
	if first == "" && i.Term == 0 {
		return i.TermStart.String()
	}
	return first
}

// Lookup reads the invoice of a hand-over. It also ends any earlier attempt: one that has not been imported is
// cancelled, and one that has been is completed.
func (t *tryton) Lookup(ctx context.Context, ref *adapter.Ref) (_ adapter.Result, err error) {
	defer func() { err = explain(err) }()
	b, err := t.connect(ctx)
	if err != nil {
		return adapter.Result{}, err
	}
	done, err := b.locate(ctx, ref)
	if err != nil {
		return adapter.Result{}, err
	} else if done != nil {
		entry, err := b.entry(ctx, ref, done, nil)
		result := adapter.Result{Presence: adapter.Found, Entry: entry}
		if err != nil || entry.Status != documents.Refused {
			return result, err
		}
		other, err := b.other(ctx, ref)
		if other != nil {
			result.Other = new(other.entry())
		}
		return result, err
	}
	other, err := b.other(ctx, ref)
	if err != nil {
		return adapter.Result{}, err
	} else if other != nil {
		return adapter.Result{Presence: adapter.Other, Entry: other.entry()}, nil
	}
	return adapter.Result{Presence: adapter.Absent}, nil
}

// locate returns the document that has produced the invoice of a hand-over, or nil if none has and none can any more.
func (b *books) locate(ctx context.Context, ref *adapter.Ref) (*incoming, error) {
	if done, err := b.settle(ctx, ref, 0); done != nil || err != nil {
		return done, err
	}
	// Someone may have deleted the incoming document. The ID alone proves nothing, because a restored Tryton reuses it.
	if id, err := strconv.ParseInt(ref.EntryID, 10, 64); err == nil {
		list, err := b.invoices(ctx, rpc.Where("id", "=", id), rpc.Where("comment", "like", "%"+ref.ID.String()+"%"))
		if err != nil {
			return nil, err
		} else if len(list) == 1 {
			return &incoming{Result: modelInvoice + "," + ref.EntryID}, nil
		}
	}
	return nil, b.checkAccess(ctx)
}

// invoiceOf returns nil if the invoice has been deleted.
func (b *books) invoiceOf(ctx context.Context, d *incoming) (*invoice, error) {
	list, err := b.invoices(ctx, rpc.Where("id", "=", d.invoice()))
	if err != nil {
		return nil, err
	} else if len(list) == 0 {
		return nil, b.checkAccess(ctx)
	}
	return &list[0], nil
}

// entry reads the invoice of a processed document, after completing it if the gateway sees it for the first time. file
// is the content of the document, or nil if it must be downloaded.
func (b *books) entry(ctx context.Context, ref *adapter.Ref, d *incoming, file *importFile) (adapter.Entry, error) {
	i, err := b.invoiceOf(ctx, d)
	switch {
	case err != nil:
		return adapter.Entry{}, err
	case i == nil:
		return adapter.Entry{ID: strconv.FormatInt(d.invoice(), 10), Status: documents.Refused, Note: "The draft has been deleted in Tryton."}, nil
	case ref.EntryID != "" || i.Comment != "" || i.State == "cancelled":
		return i.entry(), nil
	}
	err = b.complete(ctx, i, d, file)
	entry := i.entry()
	if message := refusedFor(err); message != "" { // for example, already posted
		entry.Note = "Check the due date, tax, lines and purchase in Tryton, which refused to set them: " + message
		entry.Unresolved = entry.Note
		return entry, nil
	}
	return entry, err
}

// other returns another version of the document that is not cancelled, or nil.
func (b *books) other(ctx context.Context, ref *adapter.Ref) (*invoice, error) {
	versions, err := b.invoices(ctx, rpc.Where("state", "!=", "cancelled"), rpc.Where("documents_incoming", "where",
		rpc.Domain{rpc.Where("source", "=", sourceOf(ref)), rpc.Where("active", "in", []bool{true, false})}))
	if len(versions) == 0 {
		return nil, err
	}
	return &versions[0], err
}

// ifUnchanged returns a client whose writes fail if the record has changed since it was read.
func (b *books) ifUnchanged(model string, id int64, timestamp string) rpc.Client {
	return b.With("_timestamp", rpc.Values{reference(model, id): timestamp})
}

// reference returns the value of a field that can refer to several models.
func reference(model string, id int64) string { return fmt.Sprintf("%s,%d", model, id) }

// refusedFor returns Tryton's message if it has refused a call for a reason that a retry does not remove, and otherwise "".
func refusedFor(err error) string {
	if exception, ok := errors.AsType[*rpc.Error](err); ok && exception.Class == "UserError" {
		return exception.Message
	}
	return ""
}

// Withdraw cancels the invoice of a hand-over, unless it has been posted.
func (t *tryton) Withdraw(ctx context.Context, ref *adapter.Ref) (err error) {
	defer func() { err = explain(err) }()
	b, err := t.connect(ctx)
	if err != nil {
		return err
	}
	done, err := b.locate(ctx, ref)
	if done == nil {
		return err
	}
	i, err := b.invoiceOf(ctx, done)
	switch {
	case i == nil || i.State == "cancelled":
		return err
	case i.State != "draft" && i.State != "validated":
		return final("invoice %s is already %s in Tryton; cancel or credit it there", i.Number, i.State)
	}
	undo, err := b.prepareWithdrawal(ctx, i)
	if err == nil {
		// The same button reverses a posted invoice.
		err = b.ifUnchanged(modelInvoice, i.ID, i.Timestamp).Do(ctx, modelInvoice, "cancel", i.ID)
	}
	if message := refusedFor(err); message != "" {
		return errors.Join(final("Tryton refused to cancel the draft: %s", message), b.writeIfUnchanged(ctx, i, undo))
	} else if err != nil {
		return fmt.Errorf("cancel the draft: %w", err)
	}
	// A button does nothing, without an error, if a rule requires several users to press it.
	if i, err = b.invoiceOf(ctx, done); i == nil || i.State == "cancelled" {
		return err
	}
	return fmt.Errorf("%w: Tryton has not cancelled the draft; a further user may have to cancel it there", outbox.ErrInconclusive)
}
