package documents

import (
	"cmp"
	"strconv"
	"time"

	"github.com/edigw/edigw/edi"
)

// termInstalment is the code of UNTDID 4279 for a partial payment, and amountToPay that of UNTDID 5025 for its amount.
const (
	termInstalment = "21"
	amountToPay    = "9"
)

// xmlTerm is one group of payment terms. Its date may be the due date, or the last day of its discount.
type xmlTerm struct {
	date      Date
	described bool
	discount  *PaymentTerm
	penalty   *PaymentTerm
	part      Amount
}

// ublTerms reads BT-20, and the coded terms that UBL has beyond EN 16931.
func (m *xmlMapping) ublTerms() {
	var terms []xmlTerm
	dated := m.doc.DueDate != ""
	for e := range m.root.All("PaymentTerms") {
		var t xmlTerm
		for note := range e.All("Note") {
			m.addText(&m.doc.Detail.Texts, "payment_terms", "AAB", note)
			t.described = true
		}
		if !dated {
			t.date, dated = m.day(e.Child("PaymentDueDate"), "due")
		}
		m.leniently(func() {
			if date, ok := m.day(cmp.Or(e.Child("PaymentDueDate"), e.Child("InstallmentDueDate")), "due"); ok {
				t.date, t.part = date, m.termAmount("", e.Child("Amount"))
			}
			period := e.Child("SettlementPeriod")
			t.discount = m.codedTerm(termDiscount, e.Child("SettlementDiscountPercent"), e.Child("SettlementDiscountAmount"),
				edi.Element{}, period.Child("DurationMeasure"), period.Child("StartDate"))
			if t.discount != nil {
				m.addDate(&t.discount.Dates, period.Child("EndDate"), "discount_until")
			}
			t.penalty = m.codedTerm(termPenalty, e.Child("PenaltySurchargePercent"), e.Child("PenaltyAmount"),
				edi.Element{}, edi.Element{}, e.Child("PenaltyPeriod", "StartDate"))
		})
		terms = append(terms, t)
	}
	m.addTerms(terms)
}

// ciiTerms reads BT-9 and BT-20, and the coded terms of Factur-X EXTENDED.
func (m *xmlMapping) ciiTerms(settlement edi.Element) {
	var terms []xmlTerm
	for e := range settlement.All("SpecifiedTradePaymentTerms") {
		var t xmlTerm
		for text := range e.All("Description") {
			m.addText(&m.doc.Detail.Texts, "payment_terms", "AAB", text)
			t.described = true
		}
		t.date, _ = m.day(e.Child("DueDateDateTime"), "due")
		coded := func(kind string, e edi.Element, amount string) *PaymentTerm {
			return m.codedTerm(kind, e.Child("CalculationPercent"), e.Child(amount), e.Child("BasisAmount"),
				e.Child("BasisPeriodMeasure"), e.Child("BasisDateTime"))
		}
		m.leniently(func() {
			t.discount = coded(termDiscount, e.Child("ApplicableTradePaymentDiscountTerms"), "ActualDiscountAmount")
			t.penalty = coded(termPenalty, e.Child("ApplicableTradePaymentPenaltyTerms"), "ActualPenaltyAmount")
			t.part = m.termAmount("", e.Child("PartialPaymentAmount"))
		})
		terms = append(terms, t)
	}
	m.addTerms(terms)
}

func (m *xmlMapping) termAmount(role string, e edi.Element) Amount {
	if n := m.decimal(e); n.Valid() {
		return Amount{Role: role, Amount: n, Currency: m.ownCurrency(e)}
	}
	return Amount{}
}

// termPeriods converts units of time from Recommendation 20 to UNTDID 2151.
var termPeriods = map[string]string{"DAY": "D", "WEE": "W", "MON": "M", "ANN": "Y"}

// codedTerm reads a discount or penalty whose period begins on the date in start. It returns nil if the term has
// neither a percentage nor an amount.
func (m *xmlMapping) codedTerm(kind string, percent, amount, basis, period, start edi.Element) *PaymentTerm {
	if percent.Text() == "" && amount.Text() == "" {
		return nil
	}
	t, role := &PaymentTerm{Type: kind, Percent: m.decimal(percent)}, "discount"
	if kind == termPenalty {
		role = "penalty"
	}
	for _, a := range [...]Amount{m.termAmount(role, amount), m.termAmount(role+"_basis", basis)} {
		if a.Amount.Valid() {
			t.Amounts = append(t.Amounts, a)
		}
	}
	if unit := termPeriods[period.Attr("unitCode")]; unit != "" {
		if n := m.decimal(period); n.Valid() {
			t.Period, t.Count = unit, n.Decimal().String()
			m.attr(period, "unitCode")
		}
	}
	switch day := m.addDate(&t.Dates, start, "reference"); day {
	case "":
	case m.doc.IssueDate:
		t.Event = "5" // UNTDID 2475: the date of the invoice
	default:
		t.Event = "ZZZ" // the date in Dates
	}
	return t
}

// discountEnd returns the last day of a discount, or "" if its terms do not determine it.
func (m *xmlMapping) discountEnd(t *PaymentTerm) string {
	start := m.doc.IssueDate
	for _, d := range t.Dates {
		if start = d.Day(); d.Role == "discount_until" {
			return start
		}
	}
	day, err := time.Parse(time.DateOnly, start)
	days, fault := strconv.ParseInt(t.Count, 10, 16)
	if err != nil || fault != nil || t.Period != "D" {
		return ""
	}
	return day.AddDate(0, 0, int(days)).Format(time.DateOnly)
}

// addTerms stores the terms and determines the due date. The date beside a discount is the last day of that discount
// if another term has a later date or if the discount's period ends on it. As in EDIFACT, such a date becomes the due
// date only if no other term says when to pay.
func (m *xmlMapping) addTerms(terms []xmlTerm) {
	d, list := m.doc, &m.invoice.Terms
	latest, stated, fallback := d.DueDate, d.DueDate != "", -1
	for _, t := range terms {
		latest = max(latest, t.date.Day())
		stated = stated || t.discount == nil && t.penalty == nil && t.described
	}
	for _, t := range terms {
		day := t.date.Day()
		switch {
		case day != "" && t.discount != nil && !t.part.Amount.Valid() && (day < latest || day == m.discountEnd(t.discount)):
			t.date.Role = "discount_until"
			if t.discount.Dates = append(t.discount.Dates, t.date); day == latest {
				fallback = len(*list)
			}
		case t.part.Amount.Valid():
			t.part.Qualifier = amountToPay
			part := PaymentTerm{Type: "1", Amounts: []Amount{t.part}}
			if len(terms) > 1 && t.discount == nil {
				part.Type = termInstalment
			}
			if day != "" {
				part.Dates, d.DueDate = []Date{t.date}, cmp.Or(d.DueDate, day)
			}
			*list = append(*list, part)
		case day != "" && day != d.DueDate:
			d.Detail.Dates, d.DueDate = append(d.Detail.Dates, t.date), cmp.Or(d.DueDate, day)
		}
		for _, coded := range [...]*PaymentTerm{t.discount, t.penalty} {
			if coded != nil {
				*list = append(*list, *coded)
			}
		}
	}
	if d.DueDate == "" && fallback >= 0 && !stated {
		t := &(*list)[fallback]
		due := t.Dates[len(t.Dates)-1]
		due.Role = "due"
		t.Dates, d.DueDate = append(t.Dates, due), latest
	}
}
