package erp

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/google/uuid"
	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/doc/ledger"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/payables/erp/content"
	"github.com/edigw/edigw/internal/payables/matching/chain"
	"github.com/edigw/edigw/internal/platform/display"
)

// postingsOf returns the arguments of chain.Assign for the content of a hand-over. stored is the summary of the received
// document, or nil if matching has not linked it.
func postingsOf(in *adapter.Invoice, id uuid.UUID, stored *chain.Document) (*chain.Document, []chain.Posting) {
	d := cmp.Or(stored, &chain.Document{ID: id, State: chain.Live, Class: msgtype.Invoice, Number: in.Number, IssueDate: in.IssueDate,
		Currency: in.Currency, Effect: msgtype.Debit})
	var postings []chain.Posting
	if in.Shipment != nil {
		d.Class = msgtype.Despatch
		for i, l := range in.Shipment.Lines {
			postings = append(postings, chain.Posting{Part: ledger.Line, Index: i, No: l.No, Order: l.Order, OrderLine: l.OrderLine,
				Item: l.Item, Quantity: l.Quantity.Decimal(), Unit: l.Unit})
		}
		return d, postings
	}
	s, err := content.Read(in.UBL)
	if err != nil { // the adapter refuses it
		return d, nil
	}
	sign := decimal.NewFromInt(1)
	if s.Credit {
		sign = sign.Neg()
	}
	if len(d.Orders) == 0 && s.Order != "" {
		d.Orders = []string{s.Order}
	}
	if stored == nil {
		d.TypeCode = s.TypeCode
		d.GrossTotal, d.NetTotal = in.Total, model.NumberOf(in.Total.Decimal().Sub(in.Tax.Decimal()))
		if s.Credit {
			d.Effect = msgtype.Credit
		}
	}
	for i, l := range s.Lines {
		q := l.Quantity()
		postings = append(postings, chain.Posting{Part: ledger.Line, Index: i, No: l.ID, Order: l.Order, OrderLine: l.OrderLine,
			Item: l.Item(), Quantity: q.Value.Mul(sign), Unit: q.Unit, Amount: l.Amount.Mul(sign)})
	}
	for i, a := range s.Adjustments {
		const freight = "FC" // UNTDID 7161
		postings = append(postings, chain.Posting{Part: ledger.Adjustment, Index: i, Item: ledger.Item{Description: a.Name()},
			Amount: a.Value().Mul(sign), Freight: a.Charge && a.Code == freight})
	}
	if !s.Prepaid.IsZero() {
		postings = append(postings, chain.Posting{Part: ledger.Prepayment, Amount: s.Prepaid.Mul(sign).Neg()})
	}
	return d, postings
}

func sellerIdentifiers(in *adapter.Invoice) []string {
	s, err := content.Read(in.UBL)
	if err != nil { // the adapter refuses it
		return nil
	}
	return s.Seller.Identifiers()
}

// statedIdentifiers returns a function that reports whether an invoice states the tax ID of a vendor for its supplier. An ERP
// that is not the source of the register can have the supplier under another number and name.
func statedIdentifiers(in *adapter.Invoice) func(ledger.Vendor) bool {
	stated := sync.OnceValue(func() (keys []string) {
		for _, id := range sellerIdentifiers(in) {
			keys = append(keys, identity.IdentifierKeys(id)...)
		}
		return keys
	})
	return func(v ledger.Vendor) bool {
		return slices.ContainsFunc(identity.IdentifierKeys(v.TaxID), func(key string) bool { return slices.Contains(stated(), key) })
	}
}

// maxUnassigned is the number of parts without an assignment that are named.
const maxUnassigned = 3

// describeUnassigned returns the value of adapter.Ref.Unassigned. foreign lists the cited orders of other vendors.
func describeUnassigned(list []chain.Unassigned, foreign []string, advice bool) string {
	var texts []string
	for _, number := range foreign[:min(len(foreign), maxUnassigned)] {
		texts = append(texts, fmt.Sprintf("Order %s belongs to another vendor in the ERP.", number))
	}
	for _, u := range list[:min(len(list), maxUnassigned)] {
		texts = append(texts, partName(u.Posting)+" "+causeText(u)+".")
	}
	if more := len(list) - maxUnassigned; more > 0 {
		texts = append(texts, fmt.Sprintf("Further lines: %d.", more))
	}
	switch {
	case texts == nil:
		return ""
	case advice:
		texts = append(texts, "The ERP does not expect those goods; correct the order or ask the supplier.")
	case len(foreign) > 0 || slices.ContainsFunc(list, func(u chain.Unassigned) bool { return !isKept(u) }):
		texts = append(texts, linkByHand)
	}
	if slices.ContainsFunc(list, isKept) {
		texts = append(texts, keepUnlinked)
	}
	return display.Printable(sentences(texts...))
}

func isKept(u chain.Unassigned) bool { return u.Cause == chain.NotReturned }

const linkByHand = "Link it to the order in the ERP, or make sure that the ERP does not draft it again."

// keepUnlinked is the advice for a credit without a return, such as one for damaged goods.
const keepUnlinked = "Link the credit only if the goods went back, after booking their return; " +
	"otherwise the ERP offers them for billing again."

// describeUnlinked is like describeUnassigned, for an invoice that cites none of the vendor's orders, but may be for the open ones.
func describeUnlinked(cited, foreign, open []string) string {
	if len(open) == 0 {
		return describeUnassigned(nil, foreign, false)
	}
	subject := "no order"
	if len(cited) > 0 {
		subject = display.Shorten(nameOrders(cited), 100) + ", which is no order of this vendor in the ERP"
	}
	return display.Printable(sentences("The invoice cites "+subject+", but bills goods that are open on "+nameOrders(open)+".", linkByHand))
}

func nameOrders(numbers []string) string {
	names := strings.Join(numbers[:min(len(numbers), maxUnassigned)], ", ")
	if more := len(numbers) - maxUnassigned; more > 0 {
		names += fmt.Sprintf(" and %d more", more)
	}
	return names
}

func partName(p chain.Posting) string {
	switch p.Part {
	case ledger.Adjustment:
		return fmt.Sprintf("The amount for %.40q", p.Description)
	case ledger.Prepayment:
		return "The prepaid amount"
	}
	return "Line " + display.Shorten(cmp.Or(p.No, strconv.Itoa(p.Index+1)), 20)
}

func causeText(u chain.Unassigned) string {
	order := "order " + display.Shorten(u.Order, 60)
	switch {
	case u.Order == "":
		return "cites no order"
	case u.Cause == chain.NoUnit:
		return "has a unit that does not convert to that of " + order
	case u.Cause == chain.NotOpen:
		return "exceeds the open quantity of " + order
	case u.Cause == chain.NotReturned:
		return "credits goods that have not been returned under " + order
	}
	return "fits no open line of " + order
}
