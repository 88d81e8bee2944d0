package payment

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/doc/due"
	"github.com/edigw/edigw/internal/doc/ledger"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/books"
	"github.com/edigw/edigw/internal/payables/matching/chain"
)

// BooksEvidence holds the ERP's records that bear on the invoice.
type BooksEvidence struct {
	Entries     []books.Entry // that were keyed in the ERP and may be the same debt
	OwnEntry    *ledger.Invoice
	VendorBlock *ledger.Block
	HasOrders   bool // three-way matching is on, and the ERP has orders for the supplier

	Outdated     string // the destination whose books have to be read before a release
	Undecided    bool   // the invoice has been pending so far
	MayWait      bool   // for its goods: it has never been released, and its due date is not near
	ReceiptUntil time.Time
	Shortage     string // the goods that it lacks, if a worse result of matching hides them
}

const (
	// receiptLead is how long before its due date an invoice without its goods goes to a person.
	receiptLead = 5 * 24 * time.Hour
	// assumedDays is the payment term that limits the wait if no due date is known.
	assumedDays = 30
)

var booksChecks = []check{checkEntries, checkERPBlock, checkPurchase}

func checkEntries(e *Evidence) (reasons []Reason) {
	for _, entry := range e.Entries {
		reasons = append(reasons, reasonForEntry(entry))
	}
	return reasons
}

func reasonForEntry(e books.Entry) Reason {
	r := becauseOf(PossibleDuplicate, []any{"entry", e.Ref}, "The ERP already has "+books.Describe(e.Invoice)+". "+e.Why)[0]
	r.Rule = e.Rule
	return r
}

// ReleasedDespite reports whether an operator has seen an entry of the ERP, and has released the invoice all the same.
func (p *Payment) ReleasedDespite(e books.Entry) bool {
	facts := reasonForEntry(e).Facts
	return p.Decision != nil && slices.ContainsFunc(p.Decision.Accepted, func(r Reason) bool { return r.Facts == facts })
}

func checkERPBlock(e *Evidence) []Reason {
	b := e.VendorBlock
	if b == nil || e.isCredit() {
		return nil
	}
	vendor := cmp.Or(b.Vendor.Number, b.Vendor.Name, b.Vendor.TaxID)
	return becauseOf(SupplierBlocked, []any{vendor}, fmt.Sprintf("The ERP has blocked vendor %.60s. %.200s", vendor, sentence(b.Reason)))
}

func checkPurchase(e *Evidence) []Reason {
	switch {
	case e.isCredit():
	case e.Order == chain.OrderUnknown && e.HasOrders && !e.RequireOrder:
		return becauseOf(OrderMismatch, []any{"unknown order"}, "The ERP has orders for this supplier, but not the one that the invoice cites.")
	case e.lacksGoods() && !e.MayWait:
		return becauseOf(OrderMismatch, []any{"goods"}, sentence(e.OrderReason)+" The invoice cannot wait for the goods any longer.")
	case e.Shortage != "":
		return becauseOf(OrderMismatch, []any{"goods"}, sentence(e.Shortage)+" A release also pays for the missing goods.")
	}
	return nil
}

func (e *Evidence) lacksGoods() bool {
	return e.Order == chain.AwaitingGoods && !e.isCredit() && !e.waivesGoods()
}

// awaitBooks turns the result of the checks into Pending while evidence from the ERP is still to come.
func awaitBooks(e *Evidence, status Status, reasons []Reason) (Status, []Reason) {
	switch {
	case e.Outdated != "" && (status == Released || e.Undecided):
		waits := because(BooksOutdated, "It waits until the books of ERP destination %s have been read.", e.Outdated)
		return Pending, append(waits, e.LaterReasons...)
	case status == Released && e.lacksGoods() && e.MayWait:
		text := sentence(e.OrderReason) + " It waits for the goods until " + e.ReceiptUntil.Format(time.DateOnly) + "."
		return Pending, append(reasons, e.markShortage(becauseOf(AwaitingReceipt, nil, text))...)
	case status == Blocked && e.OwnEntry != nil && !reasons[0].fromLaterRelease():
		reasons[0].Text += " The ERP has this invoice from an earlier hand-over, as " + books.Describe(e.OwnEntry) + "."
	}
	return status, reasons
}

// wakeTime returns when to assess an invoice again if nothing else happens, or zero unless it is pending.
func (a *assessment) wakeTime(x *Payment, e *Evidence) time.Time {
	switch {
	case x.Status != Pending:
		return time.Time{}
	case e.Outdated == "":
		return e.ReceiptUntil
	case !slices.Contains(a.wantedBooks, e.Outdated):
		a.wantedBooks = append(a.wantedBooks, e.Outdated)
		books.QueueRead(&a.writes, e.Outdated, a.now)
	}
	return a.now.Add(books.MaxAge)
}

// booksState is the part of an assessment that gatherBooks reads.
type booksState struct {
	books       []books.Books
	records     map[uuid.UUID]books.Result
	wantedBooks []string
	orderDays   map[uuid.UUID]int // the shortest payment term among the orders of an invoice that lacks goods
}

// gatherBooks reads the evidence for a batch.
func (a *assessment) gatherBooks(ctx context.Context, list []*Payment) (err error) {
	if a.books, err = books.InUse(ctx, a.tx); err != nil {
		return err
	}
	var queries []books.Query
	for _, x := range list {
		d, organisation := a.invoices[x.Document], a.partners[x.Partner].Organisation
		if d != nil && slices.ContainsFunc(a.books, func(b books.Books) bool { return b.Organisation == organisation }) {
			queries = append(queries, books.Query{Document: d.ID, Organisation: organisation, Aliases: a.register[d.ID].All,
				Registered: a.register[d.ID].Entry(), Bill: a.bills[d.ID], Orders: a.verdicts[d.ID].Result == chain.OrderUnknown})
		}
	}
	if len(queries) > 0 {
		if err := a.loadRoutes(ctx); err != nil {
			return err
		}
	}
	if err := a.gatherOrderDays(ctx, queries); err != nil {
		return err
	}
	books.QueueWatch(&a.writes, queries)
	results, err := books.Search(ctx, a.tx, queries...)
	a.records = make(map[uuid.UUID]books.Result, len(results))
	for i, result := range results {
		a.records[queries[i].Document] = result
	}
	return err
}

// gatherOrderDays sets a.orderDays. It reads nothing unless an invoice lacks goods.
func (a *assessment) gatherOrderDays(ctx context.Context, invoices []books.Query) error {
	a.orderDays = map[uuid.UUID]int{}
	for _, b := range a.books {
		waiting := map[string][]uuid.UUID{} // by order number
		for _, q := range invoices {
			if v := a.verdicts[q.Document]; b.ThreeWay && b.Organisation == q.Organisation && v.Result == chain.AwaitingGoods {
				for _, number := range v.Orders {
					waiting[number] = append(waiting[number], q.Document)
				}
			}
		}
		if len(waiting) == 0 {
			continue
		}
		orders, err := b.Orders(ctx, a.tx, slices.Collect(maps.Keys(waiting)))
		if err != nil {
			return err
		}
		for number, o := range orders {
			for _, id := range waiting[number] {
				if days, found := a.orderDays[id]; o.PaymentDays != nil && (!found || *o.PaymentDays < days) {
					a.orderDays[id] = *o.PaymentDays
				}
			}
		}
	}
	return nil
}

func (a *assessment) addBooksEvidence(x *Payment, e *Evidence) {
	records := a.records[x.Document]
	for _, b := range a.books {
		if a.route == nil || b.Destination != a.route(a.partners[x.Partner], x.LegalEntity).Destination {
			continue
		}
		e.VendorBlock = records.Blocks[b.Destination]
		if !x.WasReleased {
			e.HasOrders = b.ThreeWay && records.OrdersIn == b.Destination
			if b.Outdated(x.ReceivedAt, a.now) {
				e.Outdated = b.Destination
			}
		}
	}
	if x.WasReleased { // its hand-over compares it with the entries, and knows which is its own
		return
	}
	e.Undecided = x.Status == Pending
	if e.Order == chain.AwaitingGoods {
		e.ReceiptUntil = receiptDeadline(e, a.agreedDays(x, e))
		e.MayWait = a.now.Before(e.ReceiptUntil)
	} else {
		e.Shortage = a.verdicts[x.Document].Shortage
	}
	for _, entry := range records.Entries {
		switch {
		case entry.Foreign():
			e.Entries = append(e.Entries, entry)
		case e.Invoice.Supersedes == nil && (entry.Key == x.Key || entry.Handover == x.Key): // a restore has removed the release
			e.OwnEntry = entry.Invoice
		}
	}
}

// agreedDays returns the payment term of an invoice that states none. As in its hand-over, the order outranks the vendor.
func (a *assessment) agreedDays(x *Payment, e *Evidence) int {
	if days, found := a.orderDays[x.Document]; found {
		return days
	}
	if s := e.Register.Entry(); s != nil && s.PaymentDays != nil {
		return *s.PaymentDays
	}
	return assumedDays
}

// receiptDeadline returns the end of an invoice's wait for its goods. days applies unless its own terms give a date.
func receiptDeadline(e *Evidence, days int) time.Time {
	d := &e.Invoice.Document
	terms := due.Of(due.Input{Document: d, Lines: d.Lines, Format: model.FormatOf(d.MessageType), Received: e.Invoice.ReceivedAt})
	if day, err := time.Parse(time.DateOnly, terms.First()); err == nil {
		return day.Add(-receiptLead)
	}
	start, err := time.Parse(time.DateOnly, d.IssueDate)
	if err != nil {
		start = e.Invoice.ReceivedAt
	}
	return start.AddDate(0, 0, days).Add(-receiptLead)
}

// BooksChanged marks the invoices that an update of the books concerns, and returns those that a changed entry concerns.
// It waits for a running assessment, which cannot have seen the update.
func BooksChanged(ctx context.Context, tx pgx.Tx, u *books.Update, partners []string, now time.Time) ([]uuid.UUID, error) {
	if _, err := tx.Exec(ctx, `select pg_advisory_xact_lock(`+lockKey+`)`, u.Organisation); err != nil {
		return nil, fmt.Errorf("lock payment statuses: %w", err)
	}
	entries, err := u.Watchers(ctx, ledger.Invoices)
	if err != nil {
		return nil, err
	}
	blocks, err := u.Watchers(ctx, ledger.Blocks)
	if err != nil {
		return nil, err
	}
	var b pgx.Batch
	b.Queue(`update payment set due = true where document_id = any ($1) and not due and status in ('pending', 'blocked')`,
		slices.Concat(entries, blocks))
	if len(blocks) > 0 {
		if err := queueUnpaid(ctx, tx, &b, now.Add(-blockGrace), `document_id = any ($1)`, blocks); err != nil {
			return nil, err
		}
	}
	if !u.Outdated(time.Time{}, now) {
		b.Queue(`
			update payment set due = true
			where status = 'pending' and not due and partner_id || '' = any ($1) and received_at <= $2 and reasons @> $3`,
			partners, cmp.Or(u.ReadAt, now), `[{"code": "`+BooksOutdated+`"}]`)
	}
	if err := tx.SendBatch(ctx, &b).Close(); err != nil {
		return nil, fmt.Errorf("mark the invoices that ERP records concern: %w", err)
	}
	return entries, nil
}
