package chain

import (
	"cmp"
	"slices"

	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/model"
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
	replaced, previousDate := head.revision() == model.RevisionReplace, ""
	former := map[*orderLine][]decimal.Decimal{}
	for i, m := range others {
		reissued := m.Digest != "" && m.Digest == head.Digest
		if m.Class != msgtype.Order || m.Change != "" || m.state != Superseded || reissued {
			continue
		}
		replaced, previousDate = true, max(previousDate, m.IssueDate)
		until := head.IssueDate
		if next := slices.IndexFunc(others[i+1:], func(n *member) bool { return n.Self() == m.Self() && n.state == Superseded }); next >= 0 {
			until = others[i+1+next].IssueDate
		}
		for _, l := range m.lines {
			if found, _ := o.find(l, l.No); len(found) > 0 {
				if line, quantity, ok := o.measured(l, found); ok {
					line.past = append(line.past, pastPrice{l, cmp.Or(l.Currency, m.Currency), until})
					former[line] = append(former[line], quantity)
				}
			}
		}
	}
	if o.replaced = replaced; !replaced {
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

// continuesLineNumbers reports whether all lines of m have numbers that the advice has not used.
func (a *advice) continuesLineNumbers(m *member) bool {
	for _, earlier := range a.unread {
		for i := range earlier.Lines {
			a.lineNumbers[trimZeros(earlier.Lines[i].No)] = true
		}
	}
	a.unread = nil
	return !slices.ContainsFunc(m.Lines, func(l Line) bool { return l.No == "" || a.lineNumbers[trimZeros(l.No)] })
}

// addition is the function of a message that continues another (UNTDID 1225).
const addition = "2"

// discardEarlier deducts the quantities that m, whose own are given, states again under the number of an earlier
// despatch advice. A continuation page is an addition, continues the line numbers, or lists other items or other SSCCs.
func (a *advice) discardEarlier(m *member, quantities map[*pool]decimal.Decimal) {
	continues := m.Function == addition || len(a.quantities) == 0 || a.continuesLineNumbers(m)
	sameUnits := slices.ContainsFunc(m.SSCCs, func(sscc string) bool { return slices.Contains(a.ssccs, sscc) })
	otherUnits := !sameUnits && len(m.SSCCs) > 0 && len(a.ssccs) > 0
	repeats := false
	for p, quantity := range quantities {
		if earlier, listed := a.quantities[p]; listed && !continues {
			if repeats = true; !otherUnits {
				p.despatched, p.repeated, a.quantities[p] = p.despatched.Sub(earlier), m.Number, decimal.Zero
			}
		}
		a.quantities[p] = a.quantities[p].Add(quantity)
	}
	a.unread = append(a.unread, m)
	a.ssccs = append(a.ssccs, m.SSCCs...)
	const cause = "an earlier despatch advice has the same number and lists the same goods"
	switch {
	case !repeats:
	case otherUnits:
		m.note(nil, DespatchRepeated, cause+" under other SSCCs, so this one was added as a continuation page; if it is a "+
			"changed version, the despatched quantity is too high")
	case sameUnits:
		m.note(nil, DespatchRepeated, cause+" and SSCCs, so this one is a changed version, and only its quantities count for them")
	default:
		m.note(nil, DespatchRepeated, cause+", so this one was taken as a changed version, and only its quantities count for "+
			"them; if it is a continuation page, the despatched quantity is too low")
	}
}
