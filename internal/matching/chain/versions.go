package chain

import (
	"slices"

	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/documents"
	"github.com/edigw/edigw/internal/docclass"
)

// revision describes the last change to an order line, so that responses to earlier versions can be recognised.
type revision struct {
	date   string            // the issue date of the replacement or amendment
	exact  bool              // date is the day of the change; some buyers repeat the date of the original order
	former []decimal.Decimal // the other quantities that earlier versions ordered
}

func (line *orderLine) revise(by *member, previousDate string, former ...decimal.Decimal) {
	if line.revision != nil {
		former = append(former, line.revision.former...)
	}
	former = slices.DeleteFunc(former, line.ordered.Equal)
	line.revision = &revision{date: by.IssueDate, exact: by.IssueDate > previousDate, former: former}
}

// replaces records the earlier versions of the order that are among others.
func (o *order) replaces(head *member, others []*member) {
	replaced, previousDate := head.revision() == documents.RevisionReplace, ""
	former := map[*orderLine][]decimal.Decimal{}
	for _, m := range others {
		reissued := m.Digest != "" && m.Digest == head.Digest
		if m.Class != docclass.Order || m.state != Superseded || reissued {
			continue
		}
		replaced, previousDate = true, max(previousDate, m.IssueDate)
		for _, l := range m.lines {
			if found, _ := o.find(l, l.No); len(found) > 0 {
				if line, quantity, ok := measured(l, found); ok {
					former[line] = append(former[line], quantity)
				}
			}
		}
	}
	if !replaced {
		return
	}
	for _, line := range o.lines {
		line.revise(head, previousDate, former[line]...)
	}
}

// discardOutdated restores the confirmed quantity that the line had before response m, if m answers an earlier version
// of the order. If the dates do not decide, m may lower the quantity, but neither raise it nor restore a former one.
func (line *orderLine) discardOutdated(m *member, before decimal.Decimal) {
	r, f := line.revision, Finding{Code: ResponseOutdated, OrderLine: line.label()}
	switch {
	case r == nil || line.confirmed.Equal(before):
	case m.IssueDate != "" && m.IssueDate < r.date:
		line.confirmed = before
		m.add(nil, f, "the answer to order line %s was not applied, because the order was changed later, on %s", f.OrderLine, r.date)
	case r.exact && m.IssueDate > r.date || len(r.former) == 0:
	case line.confirmed.GreaterThan(line.ordered) || slices.ContainsFunc(r.former, line.confirmed.Equal):
		line.confirmed = before
		m.add(nil, f, "the answer to order line %s was not applied, because its quantity fits an earlier version of the order; "+
			"the dates do not show which version it answers", f.OrderLine)
	}
}

// advice adds up the despatch advices that share a number.
type advice struct {
	lineNumbers map[string]bool
	quantities  map[*pool]decimal.Decimal
}

// discardEarlierAdvice deducts the quantities that m, whose own are given, states again under the number of an earlier
// despatch advice. A continuation page is an addition, continues the line numbers, or lists other items.
func (o *order) discardEarlierAdvice(m *member, quantities map[*pool]decimal.Decimal) {
	key := year(m.IssueDate) + " " + m.Number
	a := o.advices[key]
	if a == nil {
		a = &advice{map[string]bool{}, map[*pool]decimal.Decimal{}}
		o.advices[key] = a
	}
	continues := m.Function == "2" || // UNTDID 1225: addition
		!slices.ContainsFunc(m.Lines, func(l Line) bool { return l.No == "" || a.lineNumbers[trimZeros(l.No)] })
	repeated := 0
	for p, quantity := range quantities {
		if earlier, listed := a.quantities[p]; listed && !continues {
			p.despatched, p.repeated, a.quantities[p] = p.despatched.Sub(earlier), m.Number, decimal.Zero
			repeated++
		}
		a.quantities[p] = a.quantities[p].Add(quantity)
	}
	for i := range m.Lines {
		a.lineNumbers[trimZeros(m.Lines[i].No)] = true
	}
	if repeated > 0 {
		m.note(nil, DespatchRepeated, "an earlier despatch advice has the same number and %d of the same items, and this one is "+
			"marked neither as a replacement nor as an addition; it was taken as a changed version, so only its quantities "+
			"count for these items. If it is a continuation page, the despatched quantity is too low", repeated)
	}
}
