package odoo

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/google/uuid"
	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/doc/ledger"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/payables/erp/odoo/json2"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/outbox"
)

const (
	modelBill = "account.move"
	modelLine = "account.move.line"
)

var billTypes = []string{"in_invoice", "in_refund", "in_receipt"}

// bill is a vendor bill or refund. The amounts of both are positive.
type bill struct {
	ID               int64
	Name, Ref, State string
	Notes            notes         `json:"narration"`
	Type             string        `json:"move_type"`
	PaymentReference string        `json:"payment_reference"`
	PaymentState     string        `json:"payment_state"`
	Date             string        `json:"invoice_date"`
	Due              string        `json:"invoice_date_due"`
	Total            json2.Decimal `json:"amount_total"`
	Tax              json2.Decimal `json:"amount_tax"`
	Open             json2.Decimal `json:"amount_residual"`
	Currency         named         `json:"currency_id"`
	Vendor           contact       `json:"commercial_partner_id"`
	Account          bankAccount   `json:"partner_bank_id"`
	Edited           bool          `json:"is_manually_modified"`
	Scan             int64         `json:"message_main_attachment_id"`
	Reversals        []counterpart `json:"reversal_move_ids"`
	Reverses         counterpart   `json:"reversed_entry_id"`
	Writer           int64         `json:"write_uid"`

	handover uuid.UUID // zero unless the gateway has created it
	ownWrite bool      // the gateway's user has made the last change
	rivals   []rival
}

// counterpart is the other side of a reversal.
type counterpart struct {
	State string
	Total json2.Decimal `json:"amount_total"`
	Open  json2.Decimal `json:"amount_residual"`
}

// offsets reports whether the two have the same total, and nothing is open on either.
func (m *bill) offsets(c counterpart) bool {
	return m.State == "posted" && c.State == "posted" && c.Total.Equal(m.Total.Decimal) && m.Open.IsZero() && c.Open.IsZero()
}

// bills returns a page of the company's bills, or all that match if limit is 0.
func (b *books) bills(ctx context.Context, after int64, limit int, clauses ...any) ([]*bill, error) {
	found, err := json2.Page[bill](ctx, b.Client, modelBill, after, limit, b.ownBills(clauses...)...)
	if err != nil {
		return nil, err
	}
	return b.withHandovers(ctx, found)
}

func (b *books) ownBills(clauses ...any) domain {
	return append(clauses, b.own(), where("move_type", "in", billTypes))
}

func (b *books) withHandovers(ctx context.Context, found []bill) ([]*bill, error) {
	list := make([]*bill, len(found))
	for i := range found {
		list[i] = &found[i]
	}
	handovers, err := b.handovers(ctx, modelBill, billIDs(list))
	for _, m := range list {
		m.handover = handovers[m.ID]
		m.ownWrite = m.Writer == b.user
	}
	return list, err
}

func billIDs(list []*bill) []int64 {
	ids := make([]int64, len(list))
	for i, m := range list {
		ids[i] = m.ID
	}
	return ids
}

// signed makes an amount of a refund negative.
func (m *bill) signed(amount decimal.Decimal) model.Number {
	if m.Type == "in_refund" {
		amount = amount.Neg()
	}
	return model.NumberOf(amount)
}

// total returns the total before any prepayment.
func (m *bill) total() model.Number {
	total := m.Total.Decimal
	for _, text := range m.Notes.get(notePrepaid) {
		if prepaid, err := decimal.NewFromString(text); err == nil && m.handover != uuid.Nil {
			total = total.Add(prepaid)
		}
	}
	return m.signed(total)
}

func (m *bill) number() string { return strings.TrimPrefix(m.Name, "/") }

func (m *bill) status() ledger.Status {
	switch {
	case m.State == "cancel", slices.ContainsFunc(m.Reversals, m.offsets):
		return ledger.Cancelled
	case m.State != "posted":
		return ledger.Draft
	// A blocked bill keeps that payment state when it is paid. The payment state "reversed" alone proves no reversal,
	// because the refund that has settled the bill may be for another purchase.
	case m.Open.IsZero(), m.PaymentState == "paid", m.PaymentState == "in_payment":
		return ledger.Paid
	}
	return ledger.Posted
}

// mark ignores the note of a withdrawal once a user has changed the bill, who may have reset and cancelled it.
func (m *bill) mark() adapter.Mark {
	switch {
	case m.State == "cancel" && m.ownWrite && m.Notes.hasMark(adapter.MarkWithdrawn):
		return adapter.MarkWithdrawn
	case m.status() != ledger.Cancelled && m.Notes.hasMark(adapter.MarkRestored):
		return adapter.MarkRestored
	}
	return ""
}

func (m *bill) entry() adapter.Entry {
	if m.ID == 0 {
		return adapter.Entry{Status: documents.Refused, Note: "The draft has been deleted in Odoo."}
	}
	e := adapter.Entry{
		ID: idList(m.ID), Number: m.number(), Total: m.total(), Tax: m.signed(m.Tax.Decimal), Currency: m.Currency.Name,
		VendorNumber: m.Vendor.number(), Supplier: m.Vendor.Name, DueDate: m.Due, Payment: adapter.PaymentAllowed,
		VendorID: idList(m.Vendor.ID), Mark: m.mark(),
	}
	if m.Type != "in_refund" && m.Account.ID != 0 { // that of a refund is the company's own
		e.Accounts = m.Account.Number
		e.Untrusted = !m.Account.Trusted
	}
	if m.PaymentState == "blocked" {
		e.Payment = adapter.PaymentBlocked
	}
	switch m.status() {
	case ledger.Cancelled:
		e.Status = documents.Refused
		e.Note = "The bill is cancelled or reversed in Odoo."
		return e
	case ledger.Draft:
		e.Status = documents.Taken
	case ledger.Posted:
		e.Status = documents.Posted
	case ledger.Paid:
		e.Status = documents.Paid
	}
	open := m.Notes.get(noteCheck)
	if len(m.rivals) > 0 {
		open = append(open, m.rivals[0].String())
	}
	e.Unresolved = strings.Join(open, " ")
	return e
}

// Deliver creates the draft bill.
func (o *odoo) Deliver(ctx context.Context, in *adapter.Invoice) (adapter.Entry, error) {
	b, err := o.connect(ctx)
	if err != nil {
		return adapter.Entry{}, notDone(err)
	}
	d, err := b.translate(ctx, in)
	if alone, shared := adapter.Alone(ctx); shared && errors.Is(err, adapter.ErrFinal) { // its cause may just have been removed
		d, err = b.translate(alone, in)
	}
	if err == nil {
		err = b.chooseBranch(ctx, d)
	}
	if err != nil {
		return adapter.Entry{}, notDone(err)
	}
	files, err := b.upload(ctx, in)
	if err != nil {
		return adapter.Entry{}, notDone(err)
	}
	d.head["attachment_ids/.id"] = idList(files[:len(files)-1]...) // without the ticket's copy
	if in.Original.MediaType == "application/pdf" {
		d.head["message_main_attachment_id/.id"] = idList(files[0])
	}
	if in.Still != nil {
		if err := in.Still(ctx); err != nil {
			return adapter.Entry{}, err
		}
	}
	id, failure := b.createOnce(ctx, modelBill, in.ID, d.head, "invoice_line_ids", d.lines)
	if errors.Is(failure, adapter.ErrFinal) || errors.Is(failure, adapter.ErrNotDone) {
		_, _ = b.discardUploads(ctx, in.ID, where("id", "in", files)) // unused files do no harm
		if id, err = b.resolve(ctx, in.ID, false); err != nil {
			return adapter.Entry{}, err
		}
	}
	if id == 0 {
		return adapter.Entry{}, failure
	}
	list, err := searchTogether[bill](ctx, b, stepCreated, modelBill, b.ownBills(where("id", "=", id))...)
	if err != nil {
		return adapter.Entry{}, err
	}
	at := slices.IndexFunc(list, func(m bill) bool { return m.ID == id })
	if at < 0 {
		return adapter.Entry{}, fmt.Errorf("the user cannot see bill %d in Odoo; check its company and the record rules", id)
	}
	m := &list[at]
	m.handover = in.ID
	err = b.complete(ctx, m)
	return m.entry(), err
}

type orderCompany struct {
	ID      int64
	Company int64 `json:"company_id"`
}

// chooseBranch gives a bill to the branch that has placed all of its orders.
func (b *books) chooseBranch(ctx context.Context, d *draft) error {
	var ids, companies []int64
	for _, o := range d.orders {
		ids = append(ids, o.ID)
	}
	if len(b.companies) == 1 || ids == nil {
		return nil
	}
	list, err := searchTogether[orderCompany](ctx, b, stepBranch, modelOrder, where("id", "in", ids))
	for _, o := range list {
		if slices.Contains(ids, o.ID) && !slices.Contains(companies, o.Company) {
			companies = append(companies, o.Company)
		}
	}
	if len(companies) == 1 {
		d.head["company_id/.id"] = idList(companies[0])
	}
	return err
}

// locate returns the bill of a hand-over, or nil if there is none and no earlier attempt can create one. other is a bill
// for another version of the document that is not cancelled. A deleted bill is returned as a cancelled one without an ID.
func (b *books) locate(ctx context.Context, ref *adapter.Ref) (own, other *bill, err error) {
	var id int64
	var created bool
	if !ref.Attempted.IsZero() || ref.EntryID != "" { // otherwise spare Odoo's log the error for an unknown external ID
		if created, err = b.discardUploads(ctx, ref.ID); err != nil {
			return nil, nil, err
		}
		if id, err = b.resolve(ctx, ref.ID, created || ref.EntryID != ""); err != nil {
			return nil, nil, err
		}
	}
	// The notes have no index.
	clauses := domain{"|", where("id", "=", id), "&", where("narration", "like", ref.Key)}
	if ref.IssueDate != "" {
		clauses = append(clauses, "|", where("invoice_date", "=", ref.IssueDate))
	}
	clauses = b.ownBills(append(clauses, where("ref", "=", oneLine(ref.Number)))...)
	found, err := searchTogether[bill](ctx, b, adapter.StepLookup, modelBill, clauses...)
	if err != nil {
		return nil, nil, err
	}
	found = slices.DeleteFunc(found, func(m bill) bool { return m.ID != id && !strings.Contains(string(m.Notes), ref.Key.String()) })
	list, err := b.withHandovers(ctx, found)
	for _, m := range list {
		if m.handover == ref.ID || m.ID == id {
			own = m
		} else if m.handover != uuid.Nil && m.status() != ledger.Cancelled {
			other = m
		}
	}
	if created && id == 0 {
		own = cmp.Or(own, &bill{State: "cancel"})
	}
	return own, other, err
}

// Lookup reads the bill of a hand-over. It also ends any earlier attempt, and completes a bill that the gateway sees for
// the first time.
func (o *odoo) Lookup(ctx context.Context, ref *adapter.Ref) (adapter.Result, error) {
	b, err := o.connect(ctx)
	if err != nil {
		return adapter.Result{}, err
	}
	own, other, err := b.locate(ctx, ref)
	switch {
	case err != nil:
		return adapter.Result{}, err
	case own == nil && other != nil:
		return adapter.Result{Presence: adapter.Other, Entry: other.entry()}, nil
	case own == nil:
		return adapter.Result{Presence: adapter.Absent}, nil
	case ref.EntryID == "":
		err = b.complete(ctx, own)
	default:
		err = b.findRivals(ctx, own)
	}
	result := adapter.Result{Presence: adapter.Found, Entry: own.entry()}
	if own.status() == ledger.Cancelled && other != nil {
		result.Other = new(other.entry())
	}
	return result, err
}

// Statuses implements adapter.StatusReader.
func (o *odoo) Statuses(ctx context.Context, refs []*adapter.Ref) (map[uuid.UUID]adapter.Result, error) {
	b, err := o.connect(ctx)
	if err != nil {
		return nil, err
	}
	ids := []int64{}
	wanted := map[uuid.UUID]bool{}
	for _, ref := range refs {
		if id, err := strconv.ParseInt(ref.EntryID, 10, 64); err == nil {
			ids = append(ids, id)
			wanted[ref.ID] = true
		}
	}
	list, err := b.bills(ctx, 0, 0, where("id", "in", ids))
	if err != nil {
		return nil, err
	}
	list = slices.DeleteFunc(list, func(m *bill) bool { return !wanted[m.handover] }) // a restored Odoo reuses IDs
	if err := b.findRivals(ctx, list...); err != nil {
		return nil, err
	}
	results := make(map[uuid.UUID]adapter.Result, len(list))
	for _, m := range list {
		results[m.handover] = adapter.Result{Presence: adapter.Found, Entry: m.entry()}
	}
	return results, nil
}

// Withdraw cancels the bill of a hand-over, unless it has been posted.
func (o *odoo) Withdraw(ctx context.Context, ref *adapter.Ref) error {
	b, err := o.connect(ctx)
	if err != nil {
		return err
	}
	m, _, err := b.locate(ctx, ref)
	switch {
	case err != nil || m == nil || m.status() == ledger.Cancelled:
		return err
	case m.State != "draft":
		return final("bill %s is already %s in Odoo; cancel or reverse it there", m.Name, m.status())
	case !m.Open.Equal(m.Total.Decimal):
		return final("a payment is already matched with the draft in Odoo; cancel the draft there")
	}
	change := cancellation()
	change["narration"] = m.Notes.marked(adapter.MarkWithdrawn)
	if err = b.writeUnlessPosted(ctx, change, m.ID); refused(err) {
		return final("the draft cannot be cancelled: %v", err)
	}
	return err
}

func cancellation() values { return values{"state": "cancel", "auto_post": "no"} }

// cancelDraft fails if the bill has been posted meanwhile. Odoo's own button would cancel even a paid bill.
func (b *books) cancelDraft(ctx context.Context, id int64) error {
	_, err := adapter.Gather(ctx, stepCancel, "", id, func(ctx context.Context, ids []int64) (struct{}, error) {
		return struct{}{}, b.writeUnlessPosted(ctx, cancellation(), ids...)
	})
	return err
}

// writeUnlessPosted changes all of the bills or none. Odoo refuses the first of the two writes for a posted bill.
func (b *books) writeUnlessPosted(ctx context.Context, change values, bills ...int64) error {
	var ids []int64
	var changes []values
	for _, id := range slices.Compact(slices.Sorted(slices.Values(bills))) {
		ids = append(ids, id, id)
		changes = append(changes, values{"line_ids": []any{}}, change)
	}
	return b.Call(ctx, nil, modelBill, "web_save_multi", values{"ids": ids, "specification": values{}, "vals_list": changes})
}

// Restore implements adapter.Restorer for a cancelled draft of an active vendor.
func (o *odoo) Restore(ctx context.Context, ref *adapter.Ref) (adapter.Entry, error) {
	b, err := o.connect(ctx)
	if err != nil {
		return adapter.Entry{}, err
	}
	m, _, err := b.locate(ctx, ref)
	if err != nil {
		return adapter.Entry{}, err
	} else if m == nil || m.ID == 0 {
		return adapter.Entry{}, final("the draft has been deleted in Odoo")
	}
	if m.status() == ledger.Cancelled {
		drafts, err := json2.Search[record](ctx, b.Client, modelBill, where("id", "=", m.ID), where("posted_before", "=", false),
			where("commercial_partner_id.active", "=", true))
		if err != nil {
			return adapter.Entry{}, err
		} else if len(drafts) == 0 {
			return adapter.Entry{}, final("the bill has been posted, or its vendor is archived")
		}
		m.Notes = m.Notes.marked(adapter.MarkRestored)
		if err := b.writeUnlessPosted(ctx, values{"state": "draft", "narration": m.Notes}, m.ID); refused(err) {
			return adapter.Entry{}, final("the draft cannot be restored: %v", err)
		} else if err != nil {
			return adapter.Entry{}, err
		}
		m.State = "draft"
	}
	err = b.complete(ctx, m)
	return m.entry(), err
}

// SetBlock implements adapter.Blocker for a posted bill. Odoo's block is only a label, which its payment wizard ignores. So
// setting it is inconclusive, a draft is left to Withdraw, and the adapter is no adapter.TransferWithholder.
func (o *odoo) SetBlock(ctx context.Context, ref *adapter.Ref, blocked bool) error {
	b, err := o.connect(ctx)
	if err != nil {
		return err
	}
	m, _, err := b.locate(ctx, ref)
	switch {
	case err != nil:
		return err
	case !blocked && (m == nil || m.PaymentState != "blocked" || ref.NoTransfer != ""):
		return nil
	case !blocked: // only the button calculates the payment state again
		err = b.Call(ctx, nil, modelBill, "action_toggle_block_payment", values{"ids": []int64{m.ID}})
	case m == nil || m.status() != ledger.Posted:
		return final("only a bill that is posted and unpaid can be blocked in Odoo")
	default: // the button would lift the block if the request arrived twice
		err = b.Write(ctx, modelBill, m.ID, values{"payment_state": "blocked"})
	}
	if refused(err) {
		return final("the payment block cannot be changed: %v", err)
	} else if err != nil || !blocked {
		return err
	}
	return fmt.Errorf("%w: Odoo shows bill %s as Blocked, but still lets it be paid", outbox.ErrInconclusive, m.Name)
}
