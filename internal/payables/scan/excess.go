package scan

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/google/uuid"
	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/matching/chain"
	"github.com/edigw/edigw/partners"
)

// findExcesses marks the invoices that exceed their order or its despatches together with earlier invoices.
func (s *scan) findExcesses(purchases []purchase) {
	defaults := partners.Defaults()
	options := chain.Options{
		Tolerance:         decimal.New(int64(defaults.PriceTolerance), -2),
		QuantityTolerance: decimal.New(int64(defaults.QuantityTolerance), -2),
		Decisions:         chain.Decisions{Rejected: map[uuid.UUID]bool{}},
	}
	var items []*item
	summaries, itemOf := map[*item]*chain.Document{}, map[*chain.Document]*item{}
	for _, p := range purchases {
		for _, x := range p.members {
			if summaries[x] == nil {
				items = append(items, x)
				summaries[x] = &chain.Document{}
				itemOf[summaries[x]] = x
			}
		}
	}
	s.readAgain(items, func(x *item, d *model.Document) { *summaries[x] = *x.orderSummary(d) })
	for _, x := range items {
		// A known repeat must not make the order's next invoice an excess.
		whole := x.original != nil && !x.exceeds && compareAmounts(x.repeatedAmount(), x.Total) == 0
		if whole && (x.overlaps == nil || s.creditNotes().cancellingRebill(x) == nil) {
			options.Rejected[summaries[x].ID] = true
		}
	}

	results := make([]comparison, len(purchases))
	s.each(len(purchases), func(i int) {
		p, c, options := purchases[i], &results[i], options
		options.Others = p.others
		compare := func(members []*item) []chain.Link {
			docs := make([]*chain.Document, len(members))
			for n, x := range members {
				docs[n] = summaries[x]
			}
			return chain.Compare(p.number, docs, options)
		}
		c.links = compare(p.members)
		c.net = excessesIn(c.links)
		c.gross = c.net
		if c.credits = where(p.members, func(x *item) bool { return x.kind == CreditNote }); c.credits != nil {
			c.gross = excessesIn(compare(where(p.members, func(x *item) bool { return x.kind != CreditNote })))
		}
	})
	for _, c := range results { // in turn, because an invoice may have several orders
		s.markExcesses(c, itemOf)
	}
}

// comparison is the result for one order.
type comparison struct {
	links      []chain.Link
	credits    []*item
	net, gross map[*chain.Document]excess // with and without the credits
}

// orderSummary returns the form of a document that package chain compares. Orders count as sent by the buyer.
func (x *item) orderSummary(d *model.Document) *chain.Document {
	summary := chain.Summarise(d)
	summary.ID = uuid.NewSHA1(uuid.Nil, []byte(x.at))
	summary.Stamp = x.sent + x.stamp
	if summary.Class == msgtype.Order {
		summary.Message = summary.ID
	}
	for _, p := range d.Packages {
		if p.SSCC != "" {
			summary.SSCCs = append(summary.SSCCs, p.SSCC)
		}
	}
	slices.Sort(summary.SSCCs)
	summary.SSCCs = summary.SSCCs[:min(len(summary.SSCCs), chain.MaxSSCCs)]
	return summary
}

func (s *scan) markExcesses(c comparison, itemOf map[*chain.Document]*item) {
	var earlier []*chain.Document
	repeated := map[*item]bool{} // by an invoice of an earlier date, which is already reported
	for _, l := range c.links {
		d, x := l.Document, itemOf[l.Document]
		if x.kind != Invoice || x.bill == nil {
			continue
		}
		x.matched = true
		credited := c.credits != nil && s.isCredited(x)
		e, found := c.net[d]
		if credited { // applyCredits will mark it
			e, found = c.gross[d]
		}
		if found && len(earlier) > 0 && x.original == nil && !repeated[x] {
			x.exceeds = true
			x.repeats(itemOf[closestInvoice(earlier, d, e.first)], false,
				Reason{e.first.Code, "The invoices exceed what was ordered or despatched (" + e.first.Message + ")."})
			x.Rule = e.first.Code
		}
		if found && x.exceeds {
			x.part = model.Add(x.part, e.amount)
			if compareAmounts(e.amount, c.gross[d].amount) < 0 {
				x.counted = c.credits
			}
		}
		if !credited {
			earlier = append(earlier, d)
			repeated[x.original] = true
		}
	}
}

// lineOf returns the line that a finding is about, or nil.
func lineOf(d *chain.Document, f chain.Finding) *chain.Line {
	for i := range d.Lines {
		if l := &d.Lines[i]; cmp.Or(l.No, strconv.Itoa(l.Position)) == f.Line {
			return l
		}
	}
	return nil
}

// closestInvoice chooses the invoice to show beside d: the latest that has the item of the finding, and if possible its total.
func closestInvoice(earlier []*chain.Document, d *chain.Document, f chain.Finding) *chain.Document {
	const maxSearched = 50
	earlier = earlier[max(0, len(earlier)-maxSearched):]
	line := lineOf(d, f)
	hasItem := func(o *chain.Document) bool {
		return line != nil && slices.ContainsFunc(o.Lines, func(l chain.Line) bool { return l.Item == line.Item })
	}
	hasTotal := func(o *chain.Document) bool { return compareAmounts(o.GrossTotal, d.GrossTotal) == 0 }
	return slices.MinFunc(earlier, func(a, b *chain.Document) int {
		return cmp.Or(trueFirst(hasItem(a), hasItem(b)), trueFirst(hasTotal(a), hasTotal(b)), chain.Sequence(b, a))
	})
}
