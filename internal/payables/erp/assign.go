package erp

// This file asks matching for the order lines of a hand-over, immediately before each attempt. The result is stored with the
// intent, and reserves its quantities for as long as the ERP has, or may get, the entry.

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/fnv"
	"maps"
	"slices"
	"sync"

	"github.com/google/uuid"
	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/doc/docnumber"
	"github.com/edigw/edigw/internal/doc/ledger"
	"github.com/edigw/edigw/internal/payables/books"
	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/payables/matching"
	"github.com/edigw/edigw/internal/payables/matching/chain"
	"github.com/edigw/edigw/internal/payables/payment"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/documents"
)

// orderLocks keeps two jobs of a lane from taking the same open quantity. The lane's lease excludes other gateways.
type orderLocks [64]sync.Mutex

func (l *orderLocks) lock(numbers []string) (unlock func()) {
	var stripes []int
	for _, number := range numbers {
		h := fnv.New32a()
		_, _ = h.Write([]byte(number)) // it never fails
		stripes = append(stripes, int(h.Sum32())%len(l))
	}
	slices.Sort(stripes)
	stripes = slices.Compact(stripes)
	for _, i := range stripes {
		l[i].Lock()
	}
	return sync.OnceFunc(func() {
		for _, i := range stripes {
			l[i].Unlock()
		}
	})
}

// assignment is the result of matching for one attempt.
type assignment struct {
	list       []ledger.Assignment
	unassigned string // see adapter.Ref.Unassigned
	unlock     func() // to call once it is stored; it can be called again
}

// receipt returns the entry for a despatch advice whose goods have all been received before it, or nil.
func (a *assignment) receipt() *adapter.Entry {
	if len(a.list) == 0 || slices.ContainsFunc(a.list, func(x ledger.Assignment) bool { return x.Receipt == "" }) {
		return nil
	}
	return &adapter.Entry{Number: a.list[0].Receipt, Status: documents.Posted, Note: "The goods were received before the advice arrived."}
}

// attach turns the ERP's answer about a late despatch advice into its receipt.
func (a *assignment) attach(answer adapter.Result) adapter.Result {
	e := a.receipt()
	if e != nil && (answer.Presence == adapter.Absent || answer.Presence == adapter.Other && answer.Entry.Number == e.Number) {
		return adapter.Result{Presence: adapter.Found, Entry: *e}
	}
	return answer
}

var errOrdersUnread = adapter.InvoiceOnly(errors.New("the orders of the ERP have not been read recently"))

// assign returns nil unless the adapter writes assignments, and the ERP's answer rules out an earlier attempt.
func (r *run) assign(ctx context.Context, in *adapter.Invoice, answer adapter.Result) (*assignment, error) {
	absent := answer.Presence == adapter.Absent || answer.Presence == adapter.Other
	if !absent || len(in.UBL) == 0 || !adapter.WritesAssignments(r.adapter) {
		return nil, nil
	}
	s, result := r.store, &assignment{unlock: func() {}}
	linked, err := matching.ReadLinked(ctx, s.Pool, documents.Ref{Partner: r.partner, ID: r.document})
	if err != nil {
		return nil, adapter.InvoiceOnly(err)
	}
	d, postings := postingsOf(in, r.document, linked.Document)
	citeOversized(d, postings, linked)
	cited := citedOrders(d, postings, linked)
	if len(cited) == 0 && (in.Advice || !d.Bills()) {
		return result, nil
	}
	destination, err := s.Destination(ctx, r.destination.Name) // the lane's copy has an earlier state of the books
	if err != nil {
		return nil, adapter.InvoiceOnly(err)
	}
	b := &destination.Books
	if len(cited) == 0 {
		chosen, concerned, err := r.chooseOrder(ctx, b, in, d, postings)
		if err != nil {
			return nil, adapter.InvoiceOnly(err)
		} else if chosen == "" {
			result.unassigned = describeUnlinked(nil, nil, concerned)
			return result, nil
		}
		cited = []string{chosen}
		d.Orders = cited
	}
	if !b.HasCurrentOrders(s.Now()) {
		return nil, errOrdersUnread
	}
	identifies := statedIdentifiers(in)
	find := func(cited []string) (own map[string]string, foreign []string, err error) {
		return b.CitedOrders(ctx, s.Pool, recordOf(&r.ref).Vendor, cited, func(o *ledger.Order) bool {
			return isMatched(o, b, linked) || identifies(o.Vendor)
		})
	}
	own, foreign, err := find(cited)
	mayBeList := err == nil && len(own)+len(foreign) == 0 && !in.Advice
	if mayBeList {
		own, err = citeListed(d, postings, find)
	}
	if err != nil {
		return nil, adapter.InvoiceOnly(err)
	}
	if len(own) == 0 && !in.Advice && d.Bills() {
		concerned, _, err := r.openOrders(ctx, b, in, d, postings)
		if err != nil {
			return nil, adapter.InvoiceOnly(err)
		}
		result.unassigned = describeUnlinked(cited, foreign, concerned)
		return result, nil
	}
	numbers := slices.Compact(slices.Sorted(maps.Values(own)))
	result.unlock = r.lane.orders.lock(numbers)
	complete := false
	defer func() {
		if !complete { // also after a panic
			result.unlock()
		}
	}()
	accounts, err := r.readAccounts(ctx, b, numbers, own, linked)
	if err != nil {
		return nil, adapter.InvoiceOnly(err)
	}
	if mayBeList {
		chain.CiteByItem(postings, accounts)
	}
	var unassigned []chain.Unassigned
	result.list, unassigned = chain.Assign(d, postings, accounts)
	result.unassigned = describeUnassigned(unassigned, foreign, in.Advice)
	complete = true
	return result, nil
}

// isMatched reports whether matching has linked a document to o, or to the order that o returns.
func isMatched(o *ledger.Order, b *books.Books, linked *matching.Linked) bool {
	return linked.HasPurchase(b.Organisation, b.Destination, cmp.Or(o.ReturnOf, o.Number))
}

// citeOversized makes d cite those of its orders whose documents have too many lines to be read. A credit note, for example,
// may belong to one only through the invoice that it cites.
func citeOversized(d *chain.Document, postings []chain.Posting, linked *matching.Linked) {
	stated := citedOrders(d, postings, &matching.Linked{})
	for _, number := range slices.Sorted(maps.Keys(linked.Orders)) {
		if linked.Orders[number] == nil && !slices.ContainsFunc(stated, func(cited string) bool { return docnumber.Same(cited, number) }) {
			d.Orders = append(d.Orders, number)
		}
	}
}

func citedOrders(d *chain.Document, postings []chain.Posting, linked *matching.Linked) []string {
	cited := slices.AppendSeq(slices.Clone(d.Orders), maps.Keys(linked.Orders))
	for _, p := range postings {
		if p.Order != "" {
			cited = append(cited, p.Order)
		}
	}
	slices.Sort(cited)
	return slices.Compact(cited)
}

// readAccounts claims orders, and reads their state with their documents. own maps the cited numbers to theirs.
func (r *run) readAccounts(ctx context.Context, b *books.Books, numbers []string, own map[string]string, linked *matching.Linked,
) ([]*chain.OrderAccount, error) {
	if len(numbers) == 0 {
		return nil, nil
	}
	s := r.store
	claimants, err := b.ClaimOrders(ctx, s.Pool, r.document, numbers)
	if err != nil {
		return nil, err
	}
	accounts, err := r.accountsOf(ctx, b, numbers, claimants)
	if err != nil {
		return nil, err
	}
	decisions, err := payment.Decisions(ctx, s.Pool, linked.Invoices)
	if err != nil {
		return nil, err
	}
	related := map[string][]*chain.Document{}
	for _, cited := range slices.Sorted(maps.Keys(linked.Orders)) {
		if number := own[cited]; docnumber.Same(cited, number) { // and not that of a return
			related[number] = linked.Orders[cited]
		}
	}
	for _, a := range accounts {
		a.Related, a.Rejected = related[a.Order.Number], decisions.Rejected
	}
	return accounts, nil
}

// accountsOf reads the quantities of orders, including those that the claimants' hand-overs reserve.
func (r *run) accountsOf(ctx context.Context, b *books.Books, numbers []string, claimants []uuid.UUID) ([]*chain.OrderAccount, error) {
	s := r.store
	purchases, err := b.Purchases(ctx, s.Pool, numbers)
	if err != nil {
		return nil, err
	}
	var keys []uuid.UUID // of the entries whose hand-overs an earlier release made
	for _, p := range purchases {
		for _, entry := range p.Invoices {
			keys = append(keys, entry.Key, entry.Handover)
		}
	}
	handovers, err := pgrows.All(ctx, s.Pool, scanHandover, `
		select `+handoverColumns+` from `+s.table()+` where (document_id = any ($1) or document_key = any ($2)) and destination = $3`,
		claimants, keys, b.Destination)
	if err != nil {
		return nil, fmt.Errorf("read the hand-overs for the orders: %w", err)
	}
	var accounts []*chain.OrderAccount
	for _, p := range purchases {
		if !p.Removed {
			accounts = append(accounts, accountOf(p, handovers, r.document))
		}
	}
	return accounts, nil
}

// holdsQuantities reports whether the ERP has, or may still get, a live entry from the hand-over.
func (h *Handover) holdsQuantities() bool {
	arrived := h.State == Delivered || h.State == Withdrawing
	return h.Restoring || arrived && !h.removed() || !arrived && h.State != Manual && h.State != Withdrawn && h.doubtful()
}

// accountOf adds up what is billed and announced on an order, without the hand-over of one document. An entry of the gateway
// counts once: with its lines in the books or, until those have been read, with its assignments.
func accountOf(p chain.Purchase, handovers []*Handover, document uuid.UUID) *chain.OrderAccount {
	a := &chain.OrderAccount{Purchase: p, Billed: map[string]decimal.Decimal{}, Announced: map[string]decimal.Decimal{},
		Booked: map[uuid.UUID]bool{}, Attached: map[string]bool{}}
	byID := map[uuid.UUID]*Handover{}
	for _, h := range handovers {
		for _, id := range append(slices.Clip(h.Retired), h.Ref.ID) {
			byID[id] = h
		}
	}
	delete(byID, uuid.Nil) // a version that has not been planned yet
	priceCredits := p.PriceCredits()
	a.Invoices = nil
	for _, entry := range p.Invoices {
		h := byID[entry.Handover]
		withdrawn := h != nil && (entry.Handover != h.Ref.ID || h.Document == document || h.State == Withdrawn || h.removed())
		if entry.Expected || withdrawn { // the books may not show a withdrawal yet
			continue
		}
		a.Invoices = append(a.Invoices, entry)
		if h != nil {
			a.Booked[h.Document] = true
		}
		for i, l := range entry.Lines {
			if !priceCredits[&entry.Lines[i]] {
				a.Billed[l.OrderLine] = a.Billed[l.OrderLine].Add(l.Quantity.Decimal())
			}
		}
	}
	var received chain.NumberSet
	for _, receipt := range p.Receipts {
		received.Add(receipt.Delivery)
	}
	for _, h := range handovers {
		if h.Document == document || a.Booked[h.Document] {
			continue
		}
		arrived := h.Entry.Status == documents.Posted || received.Has(h.Ref.Number)
		for _, x := range h.Assignments {
			switch {
			case x.Receipt != "":
				a.Attached[x.Receipt] = a.Attached[x.Receipt] || h.State == Delivered
			case !h.holdsQuantities():
			case !h.Ref.Advice:
				a.Billed[x.OrderLine] = a.Billed[x.OrderLine].Add(x.Quantity)
				a.Booked[h.Document] = true
			case !arrived:
				a.Announced[x.OrderLine] = a.Announced[x.OrderLine].Add(x.Quantity)
			}
		}
	}
	return a
}

// awaitsOrders reports whether a despatch advice has to wait for a read of the books, and asks for that read. An invoice has
// waited before its release.
func (c *change) awaitsOrders(ctx context.Context) (bool, error) {
	b := &c.destination.Books
	if !c.Ref.Advice || b.Source == "" || b.Failure != "" || b.ReadAt.After(c.invoice.PostedAt()) {
		return false, nil
	}
	if a, err := c.store.open(c.destination); err != nil || !adapter.WritesAssignments(a) {
		return false, nil // the job reports the error
	}
	if b.WantedAt.After(c.invoice.PostedAt()) {
		return true, nil
	}
	b.WantedAt = c.now
	return true, books.WantRead(ctx, c.tx, c.destination.Name, c.now)
}
