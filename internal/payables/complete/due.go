package complete

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/edigw/edigw/internal/doc/due"
	"github.com/edigw/edigw/internal/doc/model"
)

// completeDueDate sets BT-9 or the instalments, and the cash discount.
func (c *completion) completeDueDate() {
	in := due.Input{Document: c.d, Format: c.format, Received: c.in.Received,
		Lines: c.in.Document.Lines} // the copy may have summary lines
	if s := c.in.Supplier; s != nil {
		in.DefaultDays = s.PaymentDays
	}
	c.r.Discount = due.DiscountOf(in)
	switch r := due.Of(in); {
	case c.d.DueDate != "":
	case r.Date != "":
		c.setDueDate(r)
	case r.Instalments != nil:
		for _, i := range r.Instalments {
			i.Amount = trimmed(model.Add(i.Amount, model.NewNumber(0, 2)).Decimal(), 2)
			c.r.Instalments = append(c.r.Instalments, i)
			c.derive("BT-20", FromInvoice, "instalment of %s, due on %s", i.Amount, i.DueDate)
		}
	case r.Unread:
		c.markUnread(r.UnreadTerms)
	case !c.d.IsCredit() && c.d.Totals.Payable.Sign() > 0:
		c.warn(Gap{Code: GapDueDate, Term: "BT-9", Text: "the invoice has no due date, so the ERP applies its own terms",
			Remedy: "set payment_days for the supplier in the register"})
	}
}

// setDueDate also lists the day among the document's dates, because the writer omits one that only a discount states.
func (c *completion) setDueDate(r due.Result) {
	c.d.DueDate = r.Date
	c.r.DefaultDueDate = r.IsDefault
	h := &c.d.Detail
	if !slices.ContainsFunc(h.Dates, func(d model.Date) bool { return d.Role == "due" && d.Day() != "" }) {
		h.Dates = append(slices.Clip(h.Dates), model.Date{Role: "due", Value: r.Date})
	}
	if r.Remaining != nil { // the writer omits a due date beside partial payments
		h.Invoice.Terms = r.Remaining
	}
	from := FromInvoice
	if r.IsDefault {
		from = FromRegister
	}
	c.derive("BT-9", from, "due date %s, %s", r.Date, r.How)
}

// markUnread records that the terms give no date, and quotes the codes that the writer cannot put into words.
func (c *completion) markUnread(terms []model.PaymentTerm) {
	c.r.UnreadTerms = true
	c.warn(Gap{Code: GapDueDate, Term: "BT-9", Text: "the payment terms give no certain due date", Remedy: "set the due date in the ERP"})
	text := "The due date could not be calculated; see the terms in the original."
	for _, t := range terms[:min(len(terms), maxGaps)] {
		if t.Type != "" {
			text += fmt.Sprintf(" Term %s.", strings.Join(strings.Fields(cmp.Or(t.Code, t.Type)+" "+t.Count+t.Period), ", "))
		}
	}
	c.d.Detail.Texts = append(slices.Clip(c.d.Detail.Texts), model.Text{Role: "payment_terms", Text: text})
}
