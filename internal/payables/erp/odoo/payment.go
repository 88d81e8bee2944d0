package odoo

import (
	"context"
	"strings"

	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/payables/erp/adapter"
)

// addPayment sets the values that decide when and how the bill is paid.
func (b *books) addPayment(ctx context.Context, d *draft, ref *adapter.Ref) error {
	if err := b.setTerms(ctx, d, ref); err != nil {
		return err
	}
	d.setPayment(ref)
	return nil
}

// setPayment chooses among the vendor's accounts. It never adds one.
func (d *draft) setPayment(ref *adapter.Ref) {
	s := d.source
	if len(s.PaymentIDs) > 0 {
		d.head["payment_reference"] = oneLine(s.PaymentIDs[0])
	}
	if ref.NoTransfer != "" {
		d.head["payment_state"] = "blocked"
		d.head["partner_bank_id/.id"] = ""
		d.notes.add("Do not transfer", "paid by "+strings.ReplaceAll(ref.NoTransfer, "_", " "))
	}
	if ref.NoTransfer != "" || d.refund {
		return
	}
	if name := s.Payee.Name; name != "" && !sameName(name, d.vendor.Name) && !d.vendor.has(s.Payee.Identifiers()) {
		d.head["partner_bank_id/.id"] = ""
		d.notes.add(noteCheck, "The invoice names another payee: "+name+". Set it before you pay.")
	}
	for _, stated := range s.Accounts {
		for _, a := range d.vendor.Accounts {
			if a.Number == identity.NormalAccount(stated) {
				d.head["partner_bank_id/.id"] = idList(a.ID)
				return
			}
		}
	}
	if len(s.Accounts) > 0 {
		d.head["partner_bank_id/.id"] = ""
		d.notes.add("Account that Odoo does not have", strings.Join(s.Accounts, ", "))
	}
}
