package odoo

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/edigw/edigw/internal/doc/due"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/payables/erp/odoo/json2"
)

const modelTerm = "account.payment.term"

type paymentTerm struct {
	ID              int64
	Name            string
	Active          bool
	Company         int64         `json:"company_id"`
	HasDiscount     bool          `json:"early_discount"`
	DiscountPercent json2.Decimal `json:"discount_percentage"`
	DiscountDays    int           `json:"discount_days"`
	Lines           []termLine    `json:"line_ids"`
}

type termLine struct {
	Days       int    `json:"nb_days"`
	From       string `json:"delay_type"`
	DayOfMonth string `json:"days_next_month"`
}

// monthEnd returns the last day of the month that is a number of months after day.
func monthEnd(day time.Time, months int) time.Time {
	return time.Date(day.Year(), day.Month()+time.Month(months)+1, 0, 0, 0, 0, 0, time.UTC)
}

// due returns the day that Odoo calculates for an invoice date, or "" for an unknown kind of line.
func (l termLine) due(issued time.Time) string {
	day := issued.AddDate(0, 0, l.Days)
	switch l.From {
	case "days_after":
	case "days_after_end_of_month":
		day = monthEnd(issued, 0).AddDate(0, 0, l.Days)
	case "days_after_end_of_next_month":
		day = monthEnd(issued, 1).AddDate(0, 0, l.Days)
	case "days_end_of_month_on_the":
		n, err := strconv.Atoi(l.DayOfMonth)
		if err != nil {
			return ""
		}
		day = monthEnd(day, 0).AddDate(0, 0, min(n, monthEnd(day, 1).Day()))
	default:
		return ""
	}
	return day.Format(time.DateOnly)
}

// on applies the term to an invoice date.
func (t paymentTerm) on(issueDate string) adapter.Term {
	term := adapter.Term{ID: t.ID, Name: t.Name}
	issued, err := time.Parse(time.DateOnly, issueDate)
	if err != nil || len(t.Lines) != 1 {
		return term
	}
	term.Due = t.Lines[0].due(issued)
	if t.HasDiscount {
		term.Discount = due.Discount{Percent: model.NumberOf(t.DiscountPercent.Decimal),
			Until: issued.AddDate(0, 0, t.DiscountDays).Format(time.DateOnly)}
	}
	return term
}

// termsFor returns the payment terms that a draft can get. An order may have one that has been archived since.
func (b *books) termsFor(ctx context.Context, d *draft, ref *adapter.Ref) (adapter.Terms, error) {
	terms := adapter.Terms{Vendor: d.vendor.Term.on(ref.IssueDate)}
	var ofOrders []int64
	for _, o := range d.orders {
		if o.Term == terms.Vendor.ID && o.Term != 0 {
			terms.Orders = append(terms.Orders, terms.Vendor)
		} else if o.Term != 0 {
			ofOrders = append(ofOrders, o.Term)
		}
	}
	if ofOrders == nil && !ref.Discount.Offered() {
		return terms, nil
	}
	all, err := json2.Search[paymentTerm](ctx, b.Client, modelTerm, alsoArchived)
	for _, t := range all {
		if slices.Contains(ofOrders, t.ID) {
			terms.Orders = append(terms.Orders, t.on(ref.IssueDate))
		} else if t.Active && (t.Company == 0 || t.Company == b.company.ID) {
			terms.Others = append(terms.Others, t.on(ref.IssueDate))
		}
	}
	return terms, err
}

// setTerms sets the payment term, or else the due date.
func (b *books) setTerms(ctx context.Context, d *draft, ref *adapter.Ref) error {
	day := ref.DueDate
	var terms adapter.Terms
	instalments := d.source.Marks("instalment")
	for _, instalment := range instalments {
		d.notes.add(noteInstalment, instalment)
		day, _, _ = strings.Cut(instalment, " ")
	}
	for _, text := range d.source.Terms {
		d.notes.add("Payment terms", text)
	}
	if instalments == nil {
		var err error
		if terms, err = b.termsFor(ctx, d, ref); err != nil {
			return err
		}
	}
	term, lost := terms.Choose(ref, time.Now().UTC().Format(time.DateOnly))
	if lost != "" {
		d.notes.add(noteCheck, lost)
	}
	d.head["invoice_payment_term_id/.id"] = idList(term.ID)
	if term.ID == 0 && day != "" {
		d.head["invoice_date_due"] = day
	}
	return nil
}
