package documents

import (
	"fmt"
	"strings"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/en16931"
)

// checkInvoice runs the consistency checks on a mapped UBL or CII invoice: the business rules of EN 16931, and those
// checks of the other formats that no rule covers.
func (m *xmlMapping) checkInvoice() {
	en16931.Check(m.root, func(rule string, at edi.Element, format string, args ...any) {
		if code := codeOfRule(rule); m.listed(code) {
			m.report(edi.SeverityWarning, code, rule, at.Location(), rule+": "+fmt.Sprintf(format, args...))
		}
	})
	m.whole = m.doc.inWholeUnits()
	m.checkInvoiceDates()
	m.checkLineAmounts()
	m.checkRepeatedLines()
	m.checkSign()
	m.checkCurrencies()
}

// ruleCodes gives the finding code of the rules that other formats have a check for, so that a partner's policy for
// that code applies to every format.
var ruleCodes = map[string]string{
	"BR-03": "issue-date-missing", "BR-04": "type-missing", "BR-05": "currency-missing", "BR-15": "total-missing",
	"BR-27": "negative-price", "BR-28": "negative-price", "BR-29": "period-reversed", "BR-30": "period-reversed",
	"BR-CO-10": "line-total", "BR-CO-11": "allowance-total", "BR-CO-12": "charge-total", "BR-CO-13": "tax-exclusive-total",
	"BR-CO-14": "tax-total", "BR-CO-15": "tax-inclusive-total", "BR-CO-16": "payable-total", "BR-CO-17": "tax-amount",
}

func codeOfRule(rule string) string {
	if code, ok := ruleCodes[rule]; ok {
		return code
	}
	if family := rule[:len(rule)-len("-08")]; family != "BR" && family != "BR-CO" && family != "BR-DEC" { // a VAT category
		switch {
		case strings.HasSuffix(rule, "-08"):
			return "tax-basis"
		case strings.HasSuffix(rule, "-09"):
			return "tax-amount"
		}
	}
	return "en16931-rule"
}
