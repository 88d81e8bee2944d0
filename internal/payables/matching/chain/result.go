package chain

import (
	"slices"

	"github.com/edigw/edigw/edi/msgtype"
)

// Result is the outcome of matching for an invoice.
type Result string

// The results. [Compare] gives the last four; the first two describe invoices without a link.
const (
	NoOrder       Result = "no_order"       // the invoice cites no order
	OrderUnknown  Result = "order_unknown"  // an order that it cites is not on record
	Matched       Result = "matched"        // it was compared, and is within the tolerances
	AwaitingGoods Result = "awaiting_goods" // it matches, but the ERP has not received all of its goods
	NotCompared   Result = "not_compared"   // neither its lines nor its value could be compared
	Mismatch      Result = "mismatch"       // it differs from its order
)

// Worse reports whether r takes precedence over other for an invoice that has both, for different orders.
func (r Result) Worse(other Result) bool {
	order := []Result{NoOrder, Matched, OrderUnknown, AwaitingGoods, NotCompared, Mismatch}
	return slices.Index(order, r) > slices.Index(order, other)
}

// ExcessCodes lists the findings that say that more is invoiced than the buyer ordered or the supplier despatched.
var ExcessCodes = []string{ExceedsOrder, ExceedsDespatch, ValueExceedsOrder, ValueExceedsDespatch, QuantityRaised}

// DespatchCodes lists the findings that say that more is invoiced than the supplier despatched.
var DespatchCodes = []string{ExceedsDespatch, ValueExceedsDespatch}

// Exceeds reports whether a finding has one of the ExcessCodes.
func Exceeds(findings []Finding) bool {
	return slices.ContainsFunc(findings, func(f Finding) bool { return slices.Contains(ExcessCodes, f.Code) })
}

// mismatch returns the first finding that makes an invoice a Mismatch, or nil.
func mismatch(findings []Finding) *Finding {
	for i, f := range findings {
		if f.Severity == Warning || f.Code == QuantityRaised {
			return &findings[i]
		}
	}
	return nil
}

// result returns the result of an invoice, whose findings are sorted, and the reason for it.
func (m *member) result() (Result, string) {
	onlyCredits := m.Effect == msgtype.Credit && !m.lineIndex().hasDebit
	switch f := mismatch(m.findings); {
	case f != nil:
		return Mismatch, f.Message
	case m.state != Live:
		return NotCompared, "the invoice is " + string(m.state)
	case m.unverified != "" && !m.settled && !onlyCredits:
		return NotCompared, m.unverified
	}
	for _, f := range m.findings {
		if f.Code == NotReceived {
			return AwaitingGoods, f.Message
		}
	}
	return Matched, ""
}

// ResultOf returns the result and reason of a stored link. An earlier release stores only findings, and leaves the
// result empty or outdated. It compares no values, so whatever it noted as not compared counts against the invoice.
func ResultOf(stored Result, reason string, findings []Finding) (Result, string) {
	if f := mismatch(findings); f != nil {
		return Mismatch, f.Message
	}
	if stored == Matched || stored == AwaitingGoods || stored == NotCompared {
		return stored, reason
	}
	for _, f := range findings {
		switch f.Code {
		case OrderNotCompared, LineNotCompared, QuantityNotCompared, PriceNotCompared, NotCounted, ChainIncomplete:
			return NotCompared, f.Message
		}
	}
	return Matched, ""
}

// isRecount reports whether f follows from the quantities that the ERP has received or billed, and not only from the terms
// of the order.
func (f Finding) isRecount() bool { return f.Code == NotReceived || f.Booked }

// MatchesTerms reports whether the result of an invoice would be Matched without the ERP's receipts and other invoices.
func MatchesTerms(stored Result, findings []Finding) bool {
	terms := slices.DeleteFunc(slices.Clone(findings), Finding.isRecount)
	if stored == AwaitingGoods || stored == Mismatch && slices.ContainsFunc(findings, func(f Finding) bool { return f.Booked }) {
		stored = Matched
	}
	result, _ := ResultOf(stored, "", terms)
	return result == Matched
}

// KeepTerms replaces the findings of an invoice about the order's terms with earlier ones, for which MatchesTerms holds.
func (l *Link) KeepTerms(earlier []Finding) {
	recounted := slices.DeleteFunc(l.Findings, func(f Finding) bool { return !f.isRecount() })
	l.Findings = append(recounted, slices.DeleteFunc(slices.Clone(earlier), Finding.isRecount)...)
	if len(recounted) == 0 {
		l.Result, l.Reason = Matched, ""
	} else {
		l.Result, l.Reason = ResultOf(AwaitingGoods, recounted[0].Message, l.Findings)
	}
}
