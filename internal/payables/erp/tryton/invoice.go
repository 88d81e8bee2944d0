package tryton

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/documents"
	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/payables/erp/tryton/rpc"
	"github.com/edigw/edigw/outbox"
)

const modelInvoice = "account.invoice"

// invoice is a supplier invoice in Tryton. The amounts of a credit note are negative.
type invoice struct {
	ID                     int64
	Number, State, Comment string
	Timestamp              string                      `json:"_timestamp"`
	Total                  rpc.Decimal                 `json:"total_amount"`
	Currency               struct{ Code string }       `json:"currency."`
	Party                  struct{ Code, Name string } `json:"party."`
	Term                   int64                       `json:"payment_term"`

	toPay []lineToPay
}

func (b *books) invoices(ctx context.Context, domain ...any) (list []invoice, err error) {
	domain = append(domain, rpc.Where("type", "=", "in"), rpc.Where("company", "=", b.company.ID))
	err = b.Search(ctx, &list, modelInvoice, domain,
		"number", "state", "comment", "_timestamp", "total_amount", "currency.code", "party.code", "party.name", "payment_term")
	if err != nil {
		return nil, err
	}
	return list, b.readLinesToPay(ctx, list)
}

func (i *invoice) entry() adapter.Entry {
	e := adapter.Entry{ID: strconv.FormatInt(i.ID, 10), Number: i.Number, Status: documents.Taken,
		Total: documents.NumberOf(i.Total.Decimal), Currency: i.Currency.Code, Payment: i.payment()}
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
	if exception, ok := errors.AsType[*rpc.Error](err); ok && exception.Class == "UserError" { // for example, already posted
		entry.Note, err = "Check the due date, tax and line descriptions in Tryton, which refused to set them: "+exception.Message, nil
	}
	return entry, err
}

// complete writes what Tryton's import does not set. Each write can be repeated, and the last sets the comment, which
// marks the draft as completed.
func (b *books) complete(ctx context.Context, i *invoice, d *incoming, file *importFile) (err error) {
	if file == nil {
		var stored [1]struct{ Data rpc.Bytes }
		if err := b.Call(ctx, &stored, "model."+modelIncoming+".read", []int64{d.ID}, []string{"data"}); err != nil {
			return err
		}
		if file, err = readImportFile(stored[0].Data); err != nil {
			return err
		}
	}
	values := rpc.Values{"comment": strings.Join(file.Notes, "\n")}
	switch lines, newTaxes, err := b.lineChanges(ctx, i, file); {
	case err != nil:
		return err
	case lines == nil:
		values["comment"] = strings.Join(append(file.Notes, "The lines were edited before edigw had set their descriptions and taxes."), "\n")
	case newTaxes: // Tryton must calculate their amounts before those can be corrected
		if err := b.Do(ctx, modelInvoice, "write", i.ID, rpc.Values{"lines": lines}); err != nil {
			return err
		}
		changed, err := b.invoiceOf(ctx, d)
		if changed == nil {
			return cmp.Or(err, errors.New("the draft has just been deleted"))
		}
		*i = *changed
	default:
		values["lines"] = lines
	}
	if file.Warning != "" {
		values["description"] = file.Warning
	}
	if file.DueDate != "" && i.Term != 0 { // Tryton would start the supplier's payment term on the due date
		values["payment_term"] = nil
	}
	corrections, err := b.taxCorrections(ctx, i, file)
	if err != nil {
		return err
	} else if corrections != nil {
		values["taxes"] = corrections
	}
	if err := b.Do(ctx, modelInvoice, "write", i.ID, values); err != nil {
		return err
	}
	if corrections != nil {
		i.Total.Decimal = file.Total
	}
	return nil
}

// lineChanges returns the changes that give the lines their descriptions, and replace the taxes that the import has chosen
// wrongly. It returns nil if someone has added or removed a line.
func (b *books) lineChanges(ctx context.Context, i *invoice, file *importFile) (changes []any, newTaxes bool, err error) {
	type line struct {
		ID    int64
		Taxes []int64
	}
	var lines []line
	err = b.Search(ctx, &lines, "account.invoice.line", rpc.Domain{rpc.Where("invoice", "=", i.ID)}, "taxes")
	if err != nil || len(lines) != len(file.Lines) {
		return nil, false, err
	}
	slices.SortFunc(lines, func(a, b line) int { return cmp.Compare(a.ID, b.ID) }) // the order of the file
	changes = []any{}
	for n, l := range lines {
		values := rpc.Values{"description": file.Lines[n].Name}
		if c := file.Lines[n].Category; c != nil && c.Replacement != 0 && !slices.Contains(l.Taxes, c.Replacement) {
			values["taxes"], newTaxes = []any{[]any{"remove", l.Taxes}, []any{"add", []int64{c.Replacement}}}, true
		}
		changes = append(changes, []any{"write", []int64{l.ID}, values})
	}
	return changes, newTaxes, nil
}

// taxCorrections returns the changes that give each tax rate the amount that the supplier stated. Tryton calculates
// the amounts again if a line is negative, and may round differently. It returns nil unless that explains the whole
// difference between the totals.
func (b *books) taxCorrections(ctx context.Context, i *invoice, file *importFile) (changes []any, err error) {
	open := file.Total.Sub(i.Total.Decimal)
	if open.IsZero() {
		return nil, nil
	}
	var lines []struct {
		ID     int64
		Amount rpc.Decimal
		Tax    struct{ Rate rpc.Decimal } `json:"tax."`
	}
	if err := b.Search(ctx, &lines, "account.invoice.tax", rpc.Domain{rpc.Where("invoice", "=", i.ID)}, "amount", "tax.rate"); err != nil {
		return nil, err
	}
	differences, largest := map[string]decimal.Decimal{}, map[string]int{}
	for _, t := range file.Taxes {
		differences[t.Category.Percent] = differences[t.Category.Percent].Add(t.Amount)
	}
	for n, line := range lines {
		percent := line.Tax.Rate.Shift(2).String()
		if stated, ok := differences[percent]; ok {
			differences[percent] = stated.Sub(line.Amount.Decimal)
			if m, ok := largest[percent]; !ok || line.Amount.Abs().GreaterThan(lines[m].Amount.Abs()) {
				largest[percent] = n
			}
		}
	}
	for percent, n := range largest {
		if difference := differences[percent]; !difference.IsZero() {
			open = open.Sub(difference)
			changes = append(changes, []any{"write", []int64{lines[n].ID}, rpc.Values{"amount": rpc.Decimal{Decimal: lines[n].Amount.Add(difference)}}})
		}
	}
	if !open.IsZero() {
		return nil, nil
	}
	return changes, nil
}

// other returns an invoice that is not cancelled and is either another version of the document, or has the same
// supplier, number and sign and a date within a year. The latter may have been entered by hand.
func (b *books) other(ctx context.Context, ref *adapter.Ref) (*invoice, error) {
	live := rpc.Where("state", "!=", "cancelled")
	versions, err := b.invoices(ctx, live, rpc.Where("documents_incoming", "where",
		rpc.Domain{rpc.Where("source", "=", sourceOf(ref)), rpc.Where("active", "in", []bool{true, false})}))
	if err != nil {
		return nil, err
	} else if len(versions) > 0 {
		return &versions[0], nil
	}
	pattern := strings.NewReplacer(`\`, `\\`, "%", `\%`, "_", `\_`).Replace(oneLine(ref.Number))
	domain := rpc.Domain{live, rpc.Where("reference", "ilike", pattern)}
	if day, err := time.Parse(time.DateOnly, ref.IssueDate); err == nil {
		domain = append(domain, rpc.Domain{"OR", rpc.Where("invoice_date", "=", nil), rpc.Domain{
			rpc.Where("invoice_date", ">", rpc.Date(day.AddDate(-1, 0, 0))), rpc.Where("invoice_date", "<", rpc.Date(day.AddDate(1, 0, 0)))}})
	}
	namesakes, err := b.invoices(ctx, domain...)
	total := ref.Total.Decimal()
	if ref.Credit {
		total = total.Neg()
	}
	for _, i := range namesakes {
		// Without a vendor number, the names may differ, and an equal total is the best evidence that remains.
		sameSupplier := ref.VendorNumber != "" && i.Party.Code == ref.VendorNumber || sameName(i.Party.Name, ref.Supplier) ||
			ref.VendorNumber == "" && i.Total.Equal(total)
		if sameSupplier && i.Total.Sign()*total.Sign() >= 0 {
			return &i, nil
		}
	}
	return nil, err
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
	// The same button reverses a posted invoice. With the timestamp, it fails if the invoice has changed since it was read.
	unchanged := b.With("_timestamp", rpc.Values{fmt.Sprintf("%s,%d", modelInvoice, i.ID): i.Timestamp})
	err = unchanged.Do(ctx, modelInvoice, "cancel", i.ID)
	if exception, ok := errors.AsType[*rpc.Error](err); ok && exception.Class == "UserError" {
		return final("Tryton refused to cancel the draft: %s", exception.Message)
	} else if err != nil {
		return fmt.Errorf("cancel the draft: %w", err)
	}
	// A button does nothing, without an error, if a rule requires several users to press it.
	if i, err = b.invoiceOf(ctx, done); i == nil || i.State == "cancelled" {
		return err
	}
	return fmt.Errorf("%w: Tryton has not cancelled the draft; a further user may have to cancel it there", outbox.ErrInconclusive)
}
