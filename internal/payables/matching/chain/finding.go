package chain

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/doc/model"
)

// The codes of warnings, which report that an invoice differs from its order.
const (
	ExceedsOrder    = "quantity-exceeds-order"
	ExceedsDespatch = "quantity-exceeds-despatch"
	NotOrdered      = "item-not-ordered"
	PriceDiffers    = "price-differs"

	ValueExceedsOrder    = "value-exceeds-order"
	ValueExceedsDespatch = "value-exceeds-despatch"
	AmountExceedsOrder   = "amount-exceeds-order"
	ChangeNotApplied     = "order-change-not-applied"
)

// WarningCodes lists the codes of warnings.
var WarningCodes = []string{
	ExceedsOrder, ExceedsDespatch, NotOrdered, PriceDiffers,
	ValueExceedsOrder, ValueExceedsDespatch, AmountExceedsOrder, ChangeNotApplied,
}

// The codes of notes, which say what could not be compared.
const (
	OrderNotCompared    = "order-not-compared"
	LineNotCompared     = "line-not-compared"
	QuantityNotCompared = "quantity-not-compared"
	DespatchNotCompared = "despatch-not-compared"
	PriceNotCompared    = "price-not-compared"
	ValueNotCompared    = "value-not-compared"
	NotCounted          = "not-counted"
	NotReceived         = "goods-not-received"
	QuantityRaised      = "quantity-raised"
	ChainIncomplete     = "chain-incomplete"
	ResponseOutdated    = "response-outdated"
	DespatchRepeated    = "despatch-repeated"
	SeparateLoad        = "separate-load"
	GoodsConfirmed      = "goods-confirmed"
)

// The severities.
const (
	Warning = "warning"
	Note    = "note"
)

// Finding is a difference between a document and its order, or something that could not be compared.
type Finding struct {
	Severity  string       `json:"severity"`
	Code      string       `json:"code"`
	Line      string       `json:"line,omitempty"`       // the line's number, or its position if it has none
	OrderLine string       `json:"order_line,omitempty"` // likewise
	Expected  model.Number `json:"expected,omitzero"`    // the ordered or despatched quantity, or the order's price
	Actual    model.Number `json:"actual,omitzero"`      // the quantity invoiced so far, or the invoiced price
	Message   string       `json:"message"`
	Shared    bool         `json:"shared,omitempty"` // Actual includes other invoices
	Booked    bool         `json:"booked,omitempty"` // it exceeds the order together with invoices that only the ERP has
	Level     int          `json:"level,omitempty"`  // the rollback.Level of the first release that makes this finding

	// OnlyPrices is set on a price difference if the invoice's price differences explain all that it asks for beyond the order.
	OnlyPrices bool `json:"only_prices,omitempty"`
}

// Warnings returns the warnings among findings.
func Warnings(findings []Finding) []Finding {
	return slices.DeleteFunc(slices.Clone(findings), func(f Finding) bool { return f.Severity != Warning })
}

// News reports whether after has a kind of warning that before lacks. The kinds are price and quantity, so that the
// same excess is not reported again when a despatch advice confirms it.
func News(before, after []Finding) bool {
	for _, price := range []bool{true, false} {
		ofKind := func(f Finding) bool {
			return f.Severity == Warning && (f.Code == PriceDiffers || f.Code == AmountExceedsOrder) == price
		}
		if slices.ContainsFunc(after, ofKind) && !slices.ContainsFunc(before, ofKind) {
			return true
		}
	}
	return false
}

// maxPerCode limits the findings of one document that have the same code.
const maxPerCode = 50

// member is a document while it is being compared.
type member struct {
	*Document
	index    *lineIndex // see lineIndex
	state    State
	lines    []*Line // those that belong to the order
	findings []Finding
	counts   map[string]int // findings by code
	doubtful bool           // its header may mean another order
	release  string
	totals   []Total  // of an order
	copies   []*Books // of an ERP's order, from the other destinations that share the ERP

	// The remaining fields are for invoices.
	unverified string // why a part of it could not be compared, not even by value
	debits     []*billed
	citation   *citation       // of its header; see citationOf
	settled    bool            // it has been credited in full, or is such a credit
	refunds    []*member       // the credits that cite only this invoice
	refunded   decimal.Decimal // their total
	restates   []*member
	negative   decimal.Decimal // the value of its negative lines that have no order line
	deducted   decimal.Decimal // the value that it deducts, beyond the invoices that it restates
	offset     decimal.Decimal // the part of its value that has been credited or invoiced before

	precedesAdvices bool            // see order.precedesAdvices
	predatesAdvices bool            // see order.predatesAdvices
	loads           []*advice       // see order.loadsOf
	countedUntil    string          // the latest issue date of it and the invoices that are counted before it
	overweight      decimal.Decimal // the value of its weights and volumes beyond the order
	bound           bound
	unordered       []*billed       // its lines for items that the order does not have
	rebate          decimal.Decimal // the credits for it that take no goods back
	valueCredit     decimal.Decimal // those that do not say whether they do
}

func (m *member) lineIndex() *lineIndex {
	if m.index == nil {
		m.index = indexLines(m.Document)
	}
	return m.index
}

// add records a finding about l, or about the whole document if l is nil.
func (m *member) add(l *Line, f Finding, format string, args ...any) {
	if m.counts == nil {
		m.counts = map[string]int{}
	}
	if m.counts[f.Code]++; m.counts[f.Code] > maxPerCode {
		return
	}
	f.Severity, f.Message = Note, fmt.Sprintf(format, args...)
	if slices.Contains(WarningCodes, f.Code) {
		f.Severity = Warning
	}
	if l != nil && l.Position > 0 {
		f.Line = l.label()
		f.Message = "line " + f.Line + ": " + f.Message
	}
	m.findings = append(m.findings, f)
}

func (m *member) note(l *Line, code, format string, args ...any) {
	m.add(l, Finding{Code: code}, format, args...)
}

// fail adds a note about something that no other comparison makes up for.
func (m *member) fail(l *Line, code, format string, args ...any) {
	before := len(m.findings)
	if m.note(l, code, format, args...); m.unverified == "" {
		m.unverified = fmt.Sprintf(format, args...)
		if len(m.findings) > before {
			m.unverified = m.findings[before].Message
		}
	}
}

// sortedFindings returns the warnings and then the notes.
func (m *member) sortedFindings() []Finding {
	slices.SortStableFunc(m.findings, func(a, b Finding) int { return cmp.Compare(b.Severity, a.Severity) })
	return m.findings
}

func (l *Line) label() string { return cmp.Or(l.No, strconv.Itoa(l.Position)) }
