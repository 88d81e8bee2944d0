package chain

import (
	"cmp"
	"slices"
	"strings"

	"github.com/google/uuid"
	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/model"
)

// Options configure a comparison.
type Options struct {
	// Tolerance is the accepted excess of a price or amount, as a percentage of the ordered one.
	Tolerance decimal.Decimal
	// QuantityTolerance is the accepted excess, as a percentage of the ordered or despatched quantity.
	QuantityTolerance decimal.Decimal
	// AmountTolerance is what an invoice may ask for beyond that, in its currency.
	AmountTolerance decimal.Decimal
	Decisions
	// Others lists the numbers of the other orders on record that a respelled order number could mean.
	Others []string
	// Purged says that the order has lost a document to the purge, so that its quantities no longer add up.
	Purged bool
	// TooLarge says that the documents were passed without their lines. They are linked but not compared.
	TooLarge bool
	// Reviews adds what the documents do not show about the supplier's despatch advices.
	Reviews Reviews

	late latecomers
}

// Decisions are the payment decisions about received invoices.
type Decisions struct {
	Accepted  map[uuid.UUID]bool // an operator has released it despite a mismatch
	Delivered map[uuid.UUID]bool // a person has accepted that despatch advices do not list its goods
	Released  map[uuid.UUID]bool // at some time, so it may have been paid
	Rejected  map[uuid.UUID]bool // and never released

	// AcceptedEarlier has those of Accepted that an earlier release decided. It let any mismatch settle the first advice.
	AcceptedEarlier map[uuid.UUID]bool
}

// Link ties a document to an order. The order has a link to itself.
type Link struct {
	Document *Document
	Order    uuid.UUID
	State    State
	Findings []Finding
	Result   Result  // only in the link of an invoice
	Reason   string  // for Result, unless it is Matched
	Totals   []Total // only in the order's own link
}

// Compare links the documents of the order with the given number, and compares its invoices. docs must hold the orders
// with that number, the documents that cite them, and the documents that cite those in turn; others are ignored. The
// result is empty if there is no such order.
func Compare(number string, docs []*Document, o Options) []Link {
	return new(Comparer).Compare(number, docs, o)
}

// Comparer compares orders that may share documents. It indexes a shared document once, so that the work for a collective
// invoice grows linearly with its orders. The documents must not change while it is in use. The zero value is ready to use.
// It is not safe for concurrent use.
type Comparer struct {
	indexes       map[*Document]*lineIndex
	citesDelivery map[[2]*Document]bool
}

func (c *Comparer) index(d *Document) *lineIndex {
	if c.indexes == nil {
		c.indexes = map[*Document]*lineIndex{}
	}
	if c.indexes[d] == nil {
		c.indexes[d] = indexLines(d)
	}
	return c.indexes[d]
}

// Size returns an upper limit for the documents and lines that Compare reads for the order, once they are indexed.
func (c *Comparer) Size(number string, docs []*Document) int {
	size := len(docs)
	for _, d := range docs {
		x := c.index(d)
		size += len(x.orderless.all)
		for _, spelling := range x.spellingsOf(number) {
			size += len(x.orders[spelling].lines)
		}
	}
	return size
}

// Compare is like the function [Compare].
func (c *Comparer) Compare(number string, docs []*Document, o Options) []Link {
	links := c.compareOnce(number, docs, o)
	if o.late = findLatecomers(links, o.Decisions); o.late.invoices != nil {
		if again := c.compareOnce(number, docs, o); slices.ContainsFunc(again, o.late.exceeds) {
			return again
		}
	}
	return links
}

func (c *Comparer) compareOnce(number string, docs []*Document, o Options) []Link {
	all := make([]*member, len(docs))
	for i, d := range docs {
		all[i] = &member{Document: d, index: c.index(d), state: d.State}
	}
	slices.SortFunc(all, func(a, b *member) int { return Sequence(a.Document, b.Document) })
	applySentRevisions(all)
	members := selectMembers(number, o.Others, all)
	setReleases(members)
	groups := groupByOrder(members)
	for _, family := range families(groups) {
		compareFamily(family, o)
	}
	var links []Link
	for _, g := range groups {
		for _, m := range g {
			link := Link{Document: m.Document, Order: g[0].ID, State: m.state, Findings: m.sortedFindings(), Totals: m.totals}
			if m.Class == msgtype.Invoice {
				link.Result, link.Reason = m.result()
				markLevel(link.Findings, m, g[0])
			}
			links = append(links, link)
		}
	}
	return links
}

// Sequence orders documents by class, issue date and number. It decides which invoices are the earlier ones. The time
// of arrival plays no part, so that every order of arrival gives the same findings until an invoice is released.
func Sequence(a, b *Document) int {
	if c := cmp.Or(
		cmp.Compare(slices.Index(Classes, a.Class), slices.Index(Classes, b.Class)),
		cmp.Compare(a.IssueDate, b.IssueDate),
		compareNumbers(a.Serial, b.Serial),
	); c != 0 {
		return c
	}
	byNumber := 0
	if a.Class != msgtype.OrderResponse { // the response that was sent last prevails
		byNumber = compareNumbers(a.Number, b.Number)
	}
	return cmp.Or(byNumber, cmp.Compare(a.Stamp, b.Stamp), slices.Compare(a.ID[:], b.ID[:]))
}

// compareNumbers compares document numbers, with runs of digits by value: RE-9 precedes RE-10.
func compareNumbers(a, b string) int {
	for x, y := a, b; x != "" && y != ""; {
		restX, restY := strings.TrimLeft(x, "0123456789"), strings.TrimLeft(y, "0123456789")
		if restX == x || restY == y {
			if x[0] != y[0] {
				return cmp.Compare(x[0], y[0])
			}
			restX, restY = x[1:], y[1:]
		} else {
			m, n := strings.TrimLeft(x[:len(x)-len(restX)], "0"), strings.TrimLeft(y[:len(y)-len(restY)], "0")
			if c := cmp.Or(cmp.Compare(len(m), len(n)), cmp.Compare(m, n)); c != 0 {
				return c
			}
		}
		if x, y = restX, restY; (x == "") != (y == "") {
			return cmp.Compare(len(x), len(y))
		}
	}
	return cmp.Compare(a, b)
}

// applySentRevisions ends the sent documents that a later one repeats, replaces or cancels. The receive path has
// already done this for received documents.
func applySentRevisions(all []*member) {
	var sent []*member
	for _, m := range all {
		if m.Sent() && m.state == Live {
			sent = append(sent, m)
		}
	}
	slices.SortStableFunc(sent, func(a, b *member) int { return cmp.Compare(a.Stamp, b.Stamp) })
	earlier := map[Reference][]*member{}
	for _, m := range sent {
		revision, ended := m.revision(), Superseded
		if revision == model.RevisionCancel {
			m.state, ended = Cancelled, Cancelled
		}
		// Responses accumulate, and often share the order's number.
		repeats := m.Class != msgtype.OrderResponse && revision != model.RevisionPartial
		for _, e := range earlier[m.Self()] {
			sameDocument := e.Effect == m.Effect && e.Buyer == m.Buyer && year(e.IssueDate) == year(m.IssueDate)
			if e.state == Live && (m.Class != msgtype.Order || e.Release == m.Release) &&
				(m.corrects() || repeats && sameDocument || m.Digest != "" && m.Digest == e.Digest) {
				e.state = ended
			}
		}
		for _, r := range m.Cites {
			for _, e := range earlier[r] {
				if e.state == Live && r.Class == m.Class && m.corrects() {
					e.state = ended
				}
			}
		}
		earlier[m.Self()] = append(earlier[m.Self()], m)
	}
}

func year(date string) string { return date[:min(len(date), 4)] }

// groupByOrder divides the members among the orders, of which there are several if the number was used again, by
// both parties or for releases. Each group begins with its order.
func groupByOrder(members []*member) (groups [][]*member) {
	// An order heads a group unless it is an earlier version or an amendment of one that does.
	ranks := []func(*member) bool{
		func(m *member) bool { return m.state == Live && m.revision() != model.RevisionPartial },
		func(m *member) bool { return m.state == Live },
		func(m *member) bool { return m.state == Cancelled && len(m.Lines) > 0 },
		func(m *member) bool { return m.state == Cancelled },
		func(*member) bool { return true },
	}
	heads := map[*member]bool{}
	// The ERP has the current terms. Its order replaces the copies that passed through the gateway.
	inBooks := slices.ContainsFunc(members, func(m *member) bool { return m.Books != nil })
	for rank, qualifies := range ranks {
		for _, m := range members {
			if m.Class != msgtype.Order {
				break
			}
			if m.Books != nil {
				if i := slices.IndexFunc(groups, func(g []*member) bool { return g[0].Books.Terms == m.Books.Terms }); i >= 0 {
					groups[i][0].copies = append(groups[i][0].copies, m.Books)
					continue
				}
			}
			hasHead := slices.ContainsFunc(groups, func(g []*member) bool { return g[0].Sent() == m.Sent() && g[0].release == m.release })
			if qualifies(m) && inBooks == (m.Books != nil) && m.Change == "" && !heads[m] && (rank == 0 || !hasHead) {
				groups, heads[m] = append(groups, []*member{m}), true
			}
		}
	}
	for _, m := range members {
		if heads[m] {
			continue
		}
		best, bestScore, tied := -1, 0, false
		for i, g := range groups {
			switch score := affinity(m, g[0]); {
			case score > bestScore:
				best, bestScore, tied = i, score, false
			case score == bestScore && score > 0 && inBooks: // the ERPs of two companies have used the number
				best, tied = i, true
			case score == bestScore && score > 0:
				best, tied = i, g[0].IssueDate == groups[best][0].IssueDate && // otherwise the later order is meant
					g[0].release == groups[best][0].release
			}
		}
		if tied && m.Class == msgtype.Invoice {
			m.fail(nil, OrderNotCompared, "several orders have the number %s; the invoice was compared with the last", groups[best][0].Number)
		}
		if best >= 0 && m.Bills() && !groups[best][0].isOrderOf(m.Entity) {
			m.fail(nil, OrderNotCompared, "order %s belongs to another legal entity than the invoice's buyer", groups[best][0].Number)
		}
		if best >= 0 {
			groups[best] = append(groups[best], m)
		}
	}
	return groups
}

// affinity rates how well a document fits an order that has the number it cites. It is 0 if the document belongs to
// the opposite trade, in which the buyer and the supplier have changed places.
func affinity(m, order *member) int {
	same := func(a, b string) bool { return a != "" && a == b }
	expectedDirection := (m.Sent() == (order.Sent() || order.Books != nil)) == (m.Class == msgtype.Order)
	if !expectedDirection && m.Buyer != m.Supplier && (same(m.Buyer, order.Supplier) || same(m.Supplier, order.Buyer)) {
		return 0
	}
	if order.Books != nil && m.Sent() && m.Class != msgtype.Order {
		return 0
	}
	score := 1
	for _, fits := range []bool{
		order.isOrderOf(m.Entity),
		expectedDirection, m.release != "" && m.release == order.release, same(m.Buyer, order.Buyer), same(m.Supplier, order.Supplier),
		m.release == order.release, order.IssueDate <= m.IssueDate,
	} {
		if score *= 2; fits {
			score++
		}
	}
	return score
}

// live returns the members of a class that are in effect.
func live(members []*member, class string) []*member {
	return slices.DeleteFunc(slices.Clone(members), func(m *member) bool { return m.Class != class || m.state != Live })
}

// prepare returns the order that heads a group, with its changes and responses applied. If the invoices cannot be
// compared with it, prepare notes why and returns nil.
func prepare(group []*member, options Options) *order {
	head, others := group[0], group[1:]
	if options.TooLarge && head.state != Cancelled || head.state != Live && head.state != Cancelled {
		for _, m := range live(others, msgtype.Invoice) {
			if head.state != Live {
				m.fail(nil, OrderNotCompared, "order %s is not in effect (%s)", head.Number, head.state)
			} else {
				m.fail(nil, ChainIncomplete, "the documents of order %s have too many lines to be compared", head.Number)
			}
		}
		return nil
	}
	o := newOrder(head, options)
	o.cancelled = head.state == Cancelled
	o.replaces(head, others)
	for _, m := range others {
		if head.Books != nil && m.Class == msgtype.Order {
			o.learnItems(m)
			continue
		}
		// The receive path stores a cancellation as cancelled.
		if m.Class == msgtype.Order && (m.state == Live || m.Change != "" && m.state == Cancelled && m.Status == model.StatusRejected) {
			o.amend(m)
		}
	}
	o.learnPackSizes(others)
	for _, m := range live(others, msgtype.OrderResponse) {
		o.respond(m)
	}
	for _, line := range o.lines {
		if o.cancelled {
			line.ordered, line.confirmed = decimal.Zero, decimal.Zero
		}
	}
	return o
}

// compare adds findings to the despatch advices and invoices among members, and returns the order's totals.
func (o *order) compare(members []*member) []Total {
	o.poolLines()
	o.appraise()
	invoices := o.rejectedLast(o.late.move(live(members, msgtype.Invoice)))
	advices := slices.DeleteFunc(live(members, msgtype.Despatch), func(m *member) bool { return !m.despatches() })
	o.versions = versionsOf(members)
	restated := o.restatements(advices)
	for _, m := range advices {
		o.despatch(m, invoices, restated[m])
	}
	for _, m := range advices {
		o.linkRestated(m, restated)
	}
	o.books = o.books.withoutEnded(members)
	o.countEntries(invoices)
	if o.bill(invoices); o.cancelled {
		return nil
	}
	return o.totals()
}

// rejectedLast moves the rejected invoices to the end. There they use nothing that another invoice needs, and their
// findings show what a release would mean. Rejected credit notes do not count.
func (o *order) rejectedLast(invoices []*member) []*member {
	var rejected []*member
	invoices = slices.DeleteFunc(invoices, func(m *member) bool {
		if o.Rejected[m.ID] && m.Bills() {
			rejected = append(rejected, m)
		}
		return o.Rejected[m.ID]
	})
	return append(invoices, rejected...)
}
