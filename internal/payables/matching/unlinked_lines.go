package matching

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/matching/chain"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/documents"
)

// This file compares the lines of invoices without an order with despatch advices and open orders.

// openTotals holds the totals of an open order.
type openTotals struct {
	number  string
	encoded []byte
	inBooks bool // it is an order of the ERP

	digest digest           // of both, once it is needed
	order  *chain.OpenOrder // likewise
}

func (t *openTotals) decode() (chain.OpenOrder, error) {
	if t.order == nil {
		var totals []chain.Total
		if err := json.Unmarshal(t.encoded, &totals); err != nil {
			return chain.OpenOrder{}, fmt.Errorf("read the totals of order %s: %w", t.number, err)
		}
		t.order = new(chain.NewOpenOrder(t.number, totals))
	}
	return *t.order, nil
}

// lineCase holds the inputs of the comparison of one invoice.
type lineCase struct {
	*Unlinked
	headers []*documents.Stored // of its despatch advices; nil for one that has been purged
	options chain.Options
}

type lineCaseKey digest

func (c lineCase) key() lineCaseKey {
	text := fmt.Appendf(nil, "%s %v %#v %#v %q %v", c.Invoice.ID, c.advices.Distinct(), c.onRecord, c.void, c.Verdict.delivery, c.options)
	var orders []string
	for _, t := range c.open {
		if t.digest == (digest{}) {
			t.digest = sha256.Sum256(fmt.Appendf(nil, "%q%s%t", t.number, t.encoded, t.inBooks))
		}
		orders = append(orders, string(t.digest[:]))
	}
	slices.Sort(orders) // the query does not fix their order
	return sha256.Sum256(append(text, strings.Join(orders, "")...))
}

// lines counts the invoice's lines once more for each open order, because each is searched for them.
func (c lineCase) lines() int {
	n := c.Invoice.LineCount * (1 + len(c.open))
	for _, h := range c.headers {
		if h != nil {
			n += h.LineCount
		}
	}
	return n
}

// lineEvidence is the result for a lineCase.
type lineEvidence struct {
	tooLarge           bool
	advised            string // the date of the earliest despatch advice
	warnings           []chain.Finding
	mayBillOpen        bool     // lines without a despatch advice may be for an open order
	undercutBy         string   // see chain.Undercuts
	fitting, concerned []string // see Candidates
}

// compare compares the invoices that have despatch advices or open orders with those.
func (x *investigation) compare(ctx context.Context) error {
	list := slices.DeleteFunc(slices.Clone(x.list), func(u *Unlinked) bool { return u.advices == nil && u.open == nil })
	work := LineWork[lineCase, lineCaseKey, lineEvidence]{Key: lineCase.key, Lines: lineCase.lines, Do: compareLines}
	for chunk := range slices.Chunk(list, headersAtOnce) {
		cases, err := x.casesOf(ctx, chunk)
		if err != nil {
			return err
		}
		evidence, err := work.Run(ctx, x.comparisons, x.tx, cases)
		if err != nil {
			return err
		}
		for i, u := range chunk {
			u.judge(evidence[i])
		}
	}
	return nil
}

func (x *investigation) casesOf(ctx context.Context, list []*Unlinked) (cases []lineCase, err error) {
	var advices documents.Refs
	for _, u := range list {
		advices = append(advices, u.advices...)
	}
	headers, err := advices.Load(ctx, x.tx, documents.WithDetail)
	byID := map[uuid.UUID]*documents.Stored{}
	for i := range headers {
		byID[headers[i].ID] = &headers[i]
	}
	for _, u := range list {
		c := lineCase{Unlinked: u, options: x.dir.optionsOf(u.Invoice.Partner, nil)}
		if u.Settled {
			c.options.Released = map[uuid.UUID]bool{u.Invoice.ID: true}
		}
		for _, r := range u.advices.Distinct() {
			c.headers = append(c.headers, byID[r.ID])
		}
		cases = append(cases, c)
	}
	return cases, err
}

func compareLines(ctx context.Context, q pgrows.Querier, cases []lineCase) ([]lineEvidence, error) {
	var all documents.Refs
	summaries := map[uuid.UUID]*chain.Document{}
	for _, c := range cases {
		all = append(all, documents.Ref{Partner: c.Invoice.Partner, ID: c.Invoice.ID})
		all = append(all, c.advices...)
		summaries[c.Invoice.ID] = c.summary
		for _, h := range c.headers {
			if h != nil {
				summaries[h.ID] = summariseHeader(h)
			}
		}
	}
	err := addLines(ctx, q, all, summaries)
	evidence := make([]lineEvidence, len(cases))
	for i := 0; i < len(cases) && err == nil; i++ {
		evidence[i], err = cases[i].compare(summaries)
	}
	return evidence, err
}

// addLines adds the lines of the documents to their summaries, and removes the summaries for which there is no room.
func addLines(ctx context.Context, q pgrows.Querier, all documents.Refs, summaries map[uuid.UUID]*chain.Document) error {
	lines := 0
	return all.EachLine(ctx, q, func(id uuid.UUID, l *model.Line) {
		if lines++; lines > maxLines {
			delete(summaries, id)
		} else if d := summaries[id]; d != nil {
			d.Add([]model.Line{*l})
		}
	})
}

func (c lineCase) compare(summaries map[uuid.UUID]*chain.Document) (e lineEvidence, err error) {
	var advices []*chain.Document
	for _, r := range c.advices.Distinct() {
		advices = append(advices, summaries[r.ID])
	}
	if summaries[c.Invoice.ID] == nil || slices.Contains(advices, nil) {
		return lineEvidence{tooLarge: true}, nil
	}
	for _, d := range advices {
		e.advised = earlierDate(e.advised, d.IssueDate)
	}
	open := make([]chain.OpenOrder, len(c.open))
	for i, t := range c.open {
		if open[i], err = t.decode(); err != nil {
			return e, err
		}
	}
	advised := c.advised(c.summary)
	e.warnings = chain.BalanceWithoutOrder(advised, advices, c.options)
	if c.Verdict.delivery != "" && (advices == nil || len(advised.Lines) < len(c.summary.Lines)) {
		e.mayBillOpen = slices.ContainsFunc(open, func(o chain.OpenOrder) bool { return o.MayBeBilledBy(c.summary) })
	}
	e.undercutBy = chain.Undercuts(open, c.summary, c.options.Tolerance)
	for i, o := range open {
		if !c.open[i].inBooks {
			continue
		}
		some, all := o.Covers(c.summary)
		if some {
			e.concerned = append(e.concerned, o.Number)
		}
		if all {
			e.fitting = append(e.fitting, o.Number)
		}
	}
	return e, nil
}

// earlierDate ignores an empty date.
func earlierDate(a, b string) string {
	if a == "" || b == "" {
		return a + b
	}
	return min(a, b)
}

func (u *Unlinked) judge(e lineEvidence) {
	if e.tooLarge {
		u.doubt("", "there are too many lines to compare the invoice with despatch advices and open orders")
		return
	}
	v := &u.Verdict
	v.Advised = earlierDate(v.Advised, e.advised)
	// Two destinations can share an ERP.
	v.Candidates.Fitting = slices.Compact(slices.Sorted(slices.Values(e.fitting)))
	v.Candidates.Concerned = slices.Compact(slices.Sorted(slices.Values(e.concerned)))
	if e.warnings != nil {
		v.Result, v.Reason, v.Warnings, v.Codes = chain.Mismatch, e.warnings[0].Message, slices.Clone(e.warnings), codesOf(e.warnings)
	}
	if e.mayBillOpen {
		u.doubt("", "it cites only despatch advice %s, whose order is not on record", v.delivery)
	}
	if e.undercutBy != "" {
		u.doubt(e.undercutBy, "it cites no order, but bills an item of the open order %s at a higher price", e.undercutBy)
	}
}
