package tryton

import (
	"context"
	"fmt"
	"slices"

	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/payables/erp/tryton/rpc"
	"github.com/edigw/edigw/internal/store/outbox"
)

const modelMoveLine = "account.move.line"

// lineToPay is one instalment of a posted invoice.
type lineToPay struct {
	ID             int64
	Reconciliation int64    // not 0 once it is paid
	Blocked        rpc.Bool `json:"payment_blocked"`
	Due            *date    `json:"maturity_date"`
}

// readLinesToPay adds the lines to the posted invoices, provided that the module account_payment is active.
func (b *books) readLinesToPay(ctx context.Context, list []invoice) error {
	var ids []int64
	posted := map[int64]*invoice{}
	for n, i := range list {
		if i.State == "posted" {
			ids = append(ids, i.ID)
			posted[i.ID] = &list[n]
		}
	}
	if ids == nil {
		return nil
	}
	if active, err := b.hasField(ctx, modelMoveLine, "payment_blocked"); !active {
		return err
	}
	var rows []struct {
		ID    int64
		Lines []lineToPay `json:"lines_to_pay."`
	}
	err := b.Search(ctx, &rows, modelInvoice, rpc.Domain{rpc.Where("id", "in", ids)},
		"lines_to_pay.reconciliation", "lines_to_pay.payment_blocked", "lines_to_pay.maturity_date")
	for _, row := range rows {
		if i := posted[row.ID]; i != nil {
			i.toPay = row.Lines
		}
	}
	return err
}

func (i *invoice) payment() adapter.Payment {
	if len(i.toPay) == 0 || slices.ContainsFunc(i.toPay, func(l lineToPay) bool { return !bool(l.Blocked) && l.Reconciliation == 0 }) {
		return adapter.PaymentAllowed
	}
	return adapter.PaymentBlocked
}

// SetBlock implements adapter.Blocker for a posted invoice, with the buttons of its lines to pay. Blocking also deletes
// their draft payments.
func (t *tryton) SetBlock(ctx context.Context, ref *adapter.Ref, blocked bool) (err error) {
	defer func() { err = explain(err) }()
	b, err := t.connect(ctx)
	if err != nil {
		return err
	}
	var i *invoice
	done, err := b.locate(ctx, ref)
	if done != nil {
		i, err = b.invoiceOf(ctx, done)
	}
	switch {
	case err != nil:
		return err
	case !blocked && (i == nil || len(i.toPay) == 0):
		return nil
	case i == nil || i.State != "posted":
		return final("Tryton can block only an invoice that is posted and unpaid")
	case len(i.toPay) == 0:
		return final("invoice %s is posted, and blocking it needs Tryton's module account_payment", i.Number)
	}
	var lines, change []int64
	for _, l := range i.toPay {
		lines = append(lines, l.ID)
		if bool(l.Blocked) != blocked && l.Reconciliation == 0 { // Tryton refuses the button for any other line
			change = append(change, l.ID)
		}
	}
	button := "payment_unblock"
	if blocked {
		button = "payment_block"
	}
	if change != nil {
		err = b.Call(ctx, nil, "model."+modelMoveLine+"."+button, change)
	}
	if message := refusedFor(err); message != "" {
		return final("Tryton refused to change the payment block; check that the user is in the group Payment: %s", message)
	} else if err != nil {
		return err
	}
	// A button does nothing, without an error, if a rule requires several users to press it.
	switch after, err := b.invoiceOf(ctx, done); {
	case err != nil:
		return err
	case after == nil || (after.payment() == adapter.PaymentBlocked) != blocked:
		return fmt.Errorf("%w: Tryton has not changed the payment block of invoice %s", outbox.ErrInconclusive, i.Number)
	case !blocked:
		return nil
	}
	var payments []struct{ State string }
	started := rpc.Domain{rpc.Where("line", "in", lines), rpc.Where("state", "!=", "failed")}
	if err := b.Search(ctx, &payments, "account.payment", started, "state"); err != nil || len(payments) == 0 {
		return err
	}
	return fmt.Errorf("%w: invoice %s has a payment in the state %q in Tryton, which a block does not stop",
		outbox.ErrInconclusive, i.Number, payments[0].State)
}
