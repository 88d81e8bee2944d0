package ubl

import (
	"io"

	"github.com/edigw/edigw/internal/doc/model"
)

// Resolve returns a copy of d that states the amounts which WriteWith would derive, and the remarks on deriving them. In
// the copy, every line has a number and an amount and counts towards the totals, and every allowance, charge and tax has
// an amount. The seller and the buyer are parties with the roles "supplier" and "buyer", the accounts to pay to belong
// to the payee or else to the seller, and DueDate is the day on which the whole amount is due.
//
// The copy has its own parties, lines, line details, Invoice and lists of allowances, charges and taxes, and shares
// other lists with d. The error is an *Unfit.
func Resolve(d *model.Document) (*model.Document, []Remark, error) {
	o := newOut(io.Discard, d)
	if err := o.fit(); err != nil {
		return nil, nil, err
	}
	r := o.calc.Resolved()
	r.Detail.Parties = o.resolvedParties()
	r.DueDate = o.dueDate()
	next := 0
	for i := range d.Lines {
		if !o.calc.Tree.Detail(i) {
			r.Lines[next].No = o.lineNo(i)
			next++
		}
	}
	return r, o.list, nil
}

// resolvedParties returns the parties that are written, one for each role.
func (o *out) resolvedParties() (list []model.Party) {
	paid, _ := o.accounts()
	add := func(p *model.Party, role string, accounts []model.Account) {
		if p != nil {
			list = append(list, *p)
			list[len(list)-1].Role, list[len(list)-1].Accounts = role, accounts
		}
	}
	seller, buyer, payee := o.seller(), o.buyer(), o.payee()
	if seller == nil {
		seller = &model.Party{}
	}
	if buyer == nil {
		buyer = &model.Party{}
	}
	if payee == nil {
		add(seller, "supplier", paid)
	} else {
		add(seller, "supplier", nil)
	}
	add(buyer, "buyer", buyer.Accounts)
	add(payee, "payee", paid)
	add(o.party("tax_representative"), "tax_representative", nil)
	add(o.party(deliveryRoles...), "delivery", nil)
	return list
}
