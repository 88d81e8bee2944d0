package due

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/edigw/edigw/internal/doc/model"
)

// Types of payment term (UNTDID 4279).
const (
	termOffer      = "8" // basic discount offered
	termInstant    = "10"
	termPenalty    = "20"
	termInstalment = "21"
	termDiscount   = "22"
)

// Time relations (UNTDID 2009).
const (
	endOfMonth     = "6"
	endOfNextMonth = "7"
)

// maxTerms allows a discount and a penalty for each instalment. It bounds the comparison of the terms with each other.
const maxTerms = 3 * maxInstalments

// isCoded reports whether a term says when to pay, other than in words.
func (c *calculation) isCoded(t *model.PaymentTerm) bool {
	return t.Count != "" || t.Day != "" || len(t.Dates) > 0 || t.Type == termInstalment || c.isInstant(t) ||
		t.Relation != "" && t.Relation != "3" || c.kindOf(t) != plainTerm
}

func (c *calculation) isInstant(t *model.PaymentTerm) bool {
	return t.Type == termInstant || c.format == model.FormatX12 && (t.Code == "10" || t.Code == "23")
}

// termKind says how a type of term moves the due date.
type termKind int

const (
	unknownTerm termKind = iota
	plainTerm
	monthEndTerm
	tenDaysAfterMonthEnd
	proximoTerm // a day of the next month
)

// kindOf classifies a term. UNTDID 4279 and X12 element 336 agree on these codes, except for a leading zero.
func (c *calculation) kindOf(t *model.PaymentTerm) termKind {
	code := t.Type
	if c.format == model.FormatX12 {
		code = strings.TrimPrefix(t.Code, "0")
		if code == "4" || code == "14" || code == "22" || code == "23" {
			return plainTerm
		}
	}
	switch code {
	case "", "1", "3", "5", "7", "8", termInstant, "18", termInstalment, "ZZ", "ZZZ":
		return plainTerm
	case "2":
		return monthEndTerm
	case "12":
		return tenDaysAfterMonthEnd
	case "9":
		return proximoTerm
	}
	return unknownTerm
}

var periodNames = map[string]string{"D": "days", "CD": "days", "W": "weeks", "M": "months", "Y": "years"}

// dueByTerm returns the day on which a term falls due, or "" if that is not certain.
func (c *calculation) dueByTerm(t *model.PaymentTerm) (day, how string) {
	if stated := dayOf(t.Dates, "due"); stated != "" {
		return stated, "as in the payment terms"
	}
	kind, relation := c.kindOf(t), t.Relation
	start, event := c.startOf(t)
	count, err := strconv.ParseUint(cmp.Or(t.Count, "0"), 10, 10)
	period := t.Period
	if count == 0 {
		period = "D"
	}
	if relation == "1" || relation == "3" { // on or after the reference date
		relation = ""
	}
	switch {
	case c.wordsDisagree(t, start):
		return "", ""
	case t.Count == "" && c.isInstant(t) && relation == "":
		if t.Event == invoiceReceived {
			start = c.d.IssueDate
		}
		return start, "because payment is due at once"
	case err != nil || periodNames[period] == "":
		return "", ""
	case t.Day != "" && count == 0 && (kind == proximoTerm || kind == monthEndTerm):
		n, err := strconv.ParseUint(t.Day, 10, 5)
		if err != nil || n == 0 {
			return "", ""
		}
		return min(after(monthEnd(start, 0), int(n), "D"), monthEnd(start, 1)), fmt.Sprintf("day %d of the month after %s", n, event)
	case strings.Trim(t.Day, "0") != "", kind == unknownTerm, kind == proximoTerm, kind != plainTerm && t.Count == "" && t.Text != "":
		return "", ""
	case kind == tenDaysAfterMonthEnd:
		if count != 0 && count != 10 {
			return "", ""
		}
		count = 10
		relation = endOfMonth
	case relation != "":
	case kind == monthEndTerm:
		// In UNTDID 4279 the payment is due at the end of a month, so 30 days are a month. Senders differ on other periods.
		if c.format != model.FormatX12 && period != "M" {
			if periodNames[period] != "days" || count%30 != 0 {
				return "", ""
			}
			count, period = count/30, "M"
		}
		relation = endOfMonth
	case t.Count == "":
		return "", ""
	case t.Text != "": // the words may add the end of the month
		words, _ := termInText(t.Text)
		if relation = words.Relation; relation == "" && monthText.MatchString(t.Text) {
			return "", ""
		}
	}
	months := 0
	switch relation {
	case "":
		return after(start, int(count), period), fmt.Sprintf("%d %s after %s", count, periodNames[period], event)
	case endOfMonth:
		event = "of " + event
	case endOfNextMonth:
		months = 1
		event = "after " + event
	default:
		return "", ""
	}
	how = fmt.Sprintf("%d %s after the end of the month %s", count, periodNames[period], event)
	if period == "M" {
		return monthEnd(start, months+int(count)), how
	}
	return after(monthEnd(start, months), int(count), period), how
}

// monthEnd returns the last day of the month that is a number of months after day, or "" if day is no date.
func monthEnd(day string, months int) string {
	if len(day) != len(time.DateOnly) {
		return ""
	}
	return after(after(day[:len("2006-01-")]+"01", months+1, "M"), -1, "D")
}

const invoiceReceived = "9" // UNTDID 2475

// startOf returns the day from which a term is counted, or "", and its name.
func (c *calculation) startOf(t *model.PaymentTerm) (start, event string) {
	value := c.valueDate()
	switch t.Event { // UNTDID 2475
	case "", "5", "6", "7":
		start, event = c.d.IssueDate, "the invoice date"
		if value != "" {
			start, event = value, "the value date"
		}
		// Outside a group of its own, a value date may be the start or the end of the term.
		if other := cmp.Or(dayOf(t.Dates, "value"), dayOf(c.d.Detail.Dates, "value")); other != "" && other != start {
			start = ""
		}
	case "66":
		start, event = cmp.Or(dayOf(t.Dates, "value"), value), "the value date"
	case invoiceReceived, "11", "12": // in X12, the last two are codes of ITD02 that have no equivalent
		if !c.received.IsZero() && (t.Event == invoiceReceived || c.format != model.FormatX12) {
			start, event = c.received.UTC().Format(time.DateOnly), "receipt"
		}
	case "21", "29":
		start, event = dayOf(c.d.Detail.Dates, "delivery"), "delivery"
	case "24", "81":
		start, event = dayOf(c.d.Detail.Dates, "despatch"), "despatch"
	}
	if stated := dayOf(t.Dates, "reference"); stated != "" { // as in FatturaPA and the 880
		start, event = stated, stated
	}
	return start, event
}

func dayOf(dates []model.Date, role string) string {
	for _, d := range dates {
		if d.Role == role && d.Day() != "" {
			return d.Day()
		}
	}
	return ""
}

// after returns the day that is n periods (UNTDID 2151) after start, or "" if start is no date. A month after
// 31 January is the last day of February.
func after(start string, n int, period string) string {
	day, err := time.Parse(time.DateOnly, start)
	if err != nil {
		return ""
	}
	switch period {
	case "W":
		day = day.AddDate(0, 0, 7*n)
	case "Y", "M":
		if period == "Y" {
			n *= 12
		}
		later := day.AddDate(0, n, 0)
		if later.Day() != day.Day() {
			later = later.AddDate(0, 0, -later.Day())
		}
		day = later
	default:
		day = day.AddDate(0, 0, n)
	}
	if day.Year() > 9999 {
		return ""
	}
	return day.Format(time.DateOnly)
}
