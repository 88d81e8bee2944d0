package matching

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/doc/billing"
	"github.com/edigw/edigw/internal/doc/docnumber"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/matching/chain"
	"github.com/edigw/edigw/internal/payables/suppliers"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/partners"
)

// Unlinked is an invoice that is compared without its order. For [Investigate], its verdict is chain.NoOrder or
// chain.OrderUnknown.
type Unlinked struct {
	Invoice  *documents.Stored // with its detail
	Supplier suppliers.Resolved
	Bill     *billing.Bill
	Verdict  Verdict
	Entity   string   // the legal entity that it is addressed to, or "" for the organisation itself
	Routes   []string // further partners through which the supplier may have sent despatch advices
	Released bool     // it is then compared only with despatch advices
	Blocked  bool     // by its orders or despatch advices
	Settled  bool     // an earlier release has released it, so only the sum of the live advices that it cites limits it
	Overlaps bool     // another invoice bills the same goods, so it matters whether they were despatched twice

	onRecord map[string]bool // for each delivery that it cites, whether a live despatch advice was found
	void     map[string]bool // those of them that have only cancelled or replaced advices
	byLading bool            // advices are those under its bills of lading, because it cites none
	names    []string        // the numbers, delivery notes and bills of lading of its advices
	sameDay  documents.Refs  // if it Overlaps and cites no advice: the others of its order and delivery date
	summary  *chain.Document
	advices  documents.Refs
	open     []*openTotals
}

// decided reports whether u is released. A purged advice takes no release back.
func (u *Unlinked) decided() bool { return u.Released && !u.Blocked }

func (u *Unlinked) doubt(order, format string, args ...any) {
	if !u.Released {
		u.setDoubt(order, format, args...)
	}
}

func (u *Unlinked) setDoubt(order, format string, args ...any) {
	if v := &u.Verdict; chain.NotCompared.Worse(v.Result) {
		v.Result, v.Order, v.Reason = chain.NotCompared, order, fmt.Sprintf(format, args...)
	}
}

// Investigate looks for other evidence about invoices whose order is not on record, and makes their verdicts worse if it
// finds any: the despatch advices that they cite, and orders that are similar, open, held or purged. comparisons is not
// nil if tx belongs to Transact.
func Investigate(ctx context.Context, tx pgx.Tx, comparisons *Comparisons, byID map[string]*partners.Partner, list []*Unlinked) error {
	x := newInvestigation(tx, comparisons, byID, list)
	err := x.run(ctx, x.readDeliveries, x.findAdvices, x.findLoads, x.findPurgedAdvices,
		x.findSimilar, x.findUnread, x.findAbsent, x.findOpen, x.findChoices, x.compare)
	if err != nil {
		return fmt.Errorf("check the invoices without an order: %w", err)
	}
	return nil
}

func newInvestigation(tx pgx.Tx, comparisons *Comparisons, byID map[string]*partners.Partner, list []*Unlinked) *investigation {
	return &investigation{tx: tx, comparisons: comparisons, byID: byID, dir: func(id string) *partners.Partner { return byID[id] }, list: list}
}

func (x *investigation) run(ctx context.Context, steps ...func(context.Context) error) error {
	if len(x.list) == 0 {
		return nil
	}
	for _, step := range steps {
		if err := step(ctx); err != nil {
			return err
		}
	}
	return nil
}

type investigation struct {
	tx          pgx.Tx
	comparisons *Comparisons
	byID        map[string]*partners.Partner
	dir         directory
	list        []*Unlinked
}

// WithinAYear reports whether a document can be about the same trade as an invoice, judging by their dates.
func WithinAYear(date, invoiceDate string) bool {
	a, errA := time.Parse(time.DateOnly, date)
	b, errB := time.Parse(time.DateOnly, invoiceDate)
	return errA != nil || errB != nil || a.Sub(b).Abs() < 366*24*time.Hour
}

// eachStem visits the numbers that the unknown orders of the invoices may stand for.
func (x *investigation) eachStem(visit func(u *Unlinked, cited string, stem orderNumber)) {
	for _, u := range x.list {
		for _, cited := range slices.Compact(slices.Sorted(slices.Values(u.Verdict.unknown))) {
			for _, stem := range chain.Stems(cited) {
				visit(u, cited, orderNumber{u.Invoice.Partner, storedNumber(stem)})
			}
		}
	}
}

// findSimilar doubts the invoices that cite a purged order, a variant of an order's number, or an order whose supplier may
// be theirs.
func (x *investigation) findSimilar(ctx context.Context) error {
	var stems []orderNumber
	x.eachStem(func(_ *Unlinked, _ string, stem orderNumber) { stems = append(stems, stem) })
	orders, err := x.dir.findOrders(ctx, x.tx, stems, true)
	var parties []*party
	for _, list := range orders {
		for _, o := range list {
			parties = append(parties, &o.party)
		}
	}
	if err != nil || parties == nil {
		return err
	}
	if err := x.dir.resolve(ctx, x.tx, parties); err != nil {
		return err
	}
	x.eachStem(func(u *Unlinked, cited string, stem orderNumber) {
		for _, o := range orders[x.dir.keyOf(stem)] {
			switch exact := docnumber.Same(cited, o.number); {
			case !docnumber.MayBeSame(stem.Number, storedNumber(o.number)) || otherSupplier(&u.Supplier, o.Resolved):
			case exact && o.purged && u.Released && u.Blocked: // the removal of an order lifts no block
				u.setDoubt(o.number, noLongerOnRecord, o.number)
			case exact && o.purged:
				u.doubt(o.number, noLongerOnRecord, o.number)
			case exact:
				u.doubt(o.number, "order %s is on record, but the invoice could not be linked to it; check that it is this supplier's", o.number)
			case related(&u.Supplier, o.Resolved):
				u.doubt(o.number, "order %s is not on record, but its number resembles that of order %s", cited, o.number)
			}
		}
	})
	return nil
}

// findUnread doubts the invoices whose order has arrived through another partner, but has not been read by matching yet.
func (x *investigation) findUnread(ctx context.Context) error {
	var citing []*Unlinked
	var numbers, forms []string
	for _, u := range x.list {
		for _, number := range u.Verdict.unknown {
			for _, form := range docnumber.IndexForms(number) {
				citing = append(citing, u)
				numbers = append(numbers, number)
				forms = append(forms, form)
			}
		}
	}
	if citing == nil {
		return nil
	}
	var reads pgx.Batch
	documents.QueueCandidates(&reads, forms, func(i int, c *documents.Candidate) {
		if u := citing[i]; c.Class == model.ClassOrder && !isLookalike(c, numbers[i], forms[i]) && x.concerns(u, c) {
			u.doubt(c.Number, "it has not been compared with order %s yet", c.Number)
		}
	})
	return x.tx.SendBatch(ctx, &reads).Close()
}

// isLookalike reports whether c was found under a form of a cited number only because its own, unequal number has that
// form too. Otherwise it has the cited number, or corrects a document that has the form.
func isLookalike(c *documents.Candidate, cited, form string) bool {
	return !docnumber.Same(cited, c.Number) && slices.Contains(docnumber.IndexForms(c.Number), form)
}

// concerns reports whether c is a live document of the invoice's supplier.
func (x *investigation) concerns(u *Unlinked, c *documents.Candidate) bool {
	return c.Live && x.isFromSupplier(u, c)
}

func (x *investigation) isFromSupplier(u *Unlinked, c *documents.Candidate) bool {
	if c.Test || x.byID[c.Partner] == nil || x.dir.organisation(c.Partner) != u.Supplier.Organisation {
		return false
	}
	return related(&u.Supplier, new(suppliers.QueryFor(x.byID[c.Partner], &c.Document).With(suppliers.Match{})))
}

const noLongerOnRecord = "order %s is no longer on record, so it may have been billed already"

// findAbsent doubts the invoices whose order is held for review, or was purged by a release that kept only its links.
func (x *investigation) findAbsent(ctx context.Context) error {
	var cited []orderNumber
	for _, u := range x.list {
		for _, number := range u.Verdict.unknown {
			cited = append(cited, orderNumber{u.Invoice.Partner, number})
		}
	}
	if cited == nil {
		return nil
	}
	type absentOrder struct{ number, reason string }
	absent := map[orderKey][]absentOrder{}
	add := func(o orderNumber, reason string) {
		k := x.dir.keyOf(o)
		absent[k] = append(absent[k], absentOrder{o.Number, reason})
	}
	held := func(partner, number string) {
		add(orderNumber{partner, number}, "order %s was held for review, and has not been posted")
	}
	decisions, err := dedup.HeldOrders(ctx, x.tx, slices.Collect(maps.Keys(x.byID)))
	if err != nil {
		return err
	}
	for _, d := range decisions {
		held(d.Key.Partner, d.Number)
	}
	owners, numbers := numberArrays(cited)
	if err := journal.EachHeldNumber(ctx, x.tx, numbers, held); err != nil {
		return err
	}
	var o orderNumber
	err = pgrows.Each(ctx, x.tx, []any{&o.Partner, &o.Number}, func() { add(o, noLongerOnRecord) }, `
		select partner, number from unnest($1::text[], $2::text[]) as o (partner, number)
		where exists (select from match_link where `+linkHome+` = partner and closed and `+pgrows.Seek("order_number", "number")+`)`,
		owners, numbers)
	for _, u := range x.list {
		for _, number := range u.Verdict.unknown {
			for _, a := range absent[x.dir.keyOf(orderNumber{u.Invoice.Partner, number})] {
				if docnumber.MayBeSame(number, a.number) && !strings.EqualFold(number, u.Invoice.Number) {
					u.doubt(number, a.reason, a.number)
				}
			}
		}
	}
	return err
}
