// Package due calculates when an invoice has to be paid, and which cash discount it offers, from its payment terms.
package due

import (
	"fmt"
	"slices"
	"time"

	"github.com/edigw/edigw/internal/doc/model"
)

// Input is everything that the calculation depends on.
type Input struct {
	Document    *model.Document // with its detail
	Lines       []model.Line    // as received; they may have terms of their own
	Format      model.Format
	Received    time.Time // for terms that start on receipt
	DefaultDays *int      // applies only if the invoice states no term, so it never replaces one that cannot be read
}

// Result has at most one of Date, Instalments and Unread.
type Result struct {
	Date      string // CCYY-MM-DD
	How       string // Date was calculated, such as "30 days after the invoice date"; empty for a stated date
	IsDefault bool   // Date comes from Input.DefaultDays, and is no statement of the invoice

	Instalments []Instalment // by date; none, or at least two that add up to the amount due

	Unread      bool // the invoice states terms that give no certain date
	UnreadTerms []model.PaymentTerm

	// Remaining lists the header's terms without the partial payments, if these are all due on Date. Otherwise it is nil.
	Remaining []model.PaymentTerm
}

// First returns the day on which the first payment is due, or "" if it is unknown.
func (r Result) First() string {
	if len(r.Instalments) > 0 {
		return r.Instalments[0].DueDate
	}
	return r.Date
}

type calculation struct {
	d        *model.Document
	terms    []model.PaymentTerm // of the header
	lines    []model.Line
	payable  model.Number
	format   model.Format
	received time.Time
}

func newCalculation(in Input) *calculation {
	c := &calculation{d: in.Document, lines: in.Lines, payable: in.Document.Totals.Due(), format: in.Format, received: in.Received}
	if v := in.Document.Detail.Invoice; v != nil {
		c.terms = v.Terms
	}
	return c
}

// Of returns the due date (BT-9) or the instalments of an invoice. It does not change the document.
func Of(in Input) Result {
	if in.Document.DueDate != "" {
		return Result{Date: in.Document.DueDate}
	}
	c := newCalculation(in)
	if len(c.terms) > maxTerms {
		return Result{Unread: true}
	}
	var r Result
	terms := c.netTerms()
	switch {
	case len(terms) > 0:
		r = c.byTerms(terms)
	case in.DefaultDays != nil && !c.d.IsCredit():
		if day := after(c.d.IssueDate, *in.DefaultDays, "D"); c.allowsDefault(day) {
			return Result{Date: day, How: fmt.Sprintf("%d days after the invoice date", *in.DefaultDays), IsDefault: true}
		}
	default:
		return Result{}
	}
	if r.First() == "" && c.isOwed() {
		return Result{Unread: true, UnreadTerms: terms}
	}
	return r
}

func (c *calculation) isOwed() bool { return !c.d.IsCredit() && c.payable.Sign() > 0 }

// byTerms returns the zero value unless the terms determine the due date or the instalments.
func (c *calculation) byTerms(terms []model.PaymentTerm) Result {
	if slices.ContainsFunc(terms, c.isPartial) {
		return c.byPartialTerms(terms)
	}
	day, how := c.dueByTerm(&terms[0])
	for i := range terms { // an 810 repeats its net term for each discount
		if other, _ := c.dueByTerm(&terms[i]); other == "" || other != day {
			return Result{}
		}
	}
	return Result{Date: day, How: how}
}

func (c *calculation) byPartialTerms(terms []model.PaymentTerm) Result {
	byPercent := func(t model.PaymentTerm) bool { return t.Percent.Sign() > 0 && len(t.Amounts) == 0 }
	if c.d.Totals.Prepaid.Sign() != 0 && len(terms) > 1 && slices.ContainsFunc(terms, byPercent) {
		return Result{} // the prepayment may be one of the instalments
	}
	list := c.instalmentsOf(terms)
	if len(list) != 1 {
		return Result{Instalments: list}
	}
	remaining := slices.DeleteFunc(append([]model.PaymentTerm{}, c.terms...), c.isPartial)
	return Result{Date: list[0].DueDate, How: "on which all payments are due", Remaining: remaining}
}
