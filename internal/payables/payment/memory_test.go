package payment

import (
	"encoding/binary"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/uuid"
	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/doc/billing"
	"github.com/edigw/edigw/internal/doc/debt"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/codec"
	"github.com/edigw/edigw/internal/format/formats"
	"github.com/edigw/edigw/internal/format/readers"
	"github.com/edigw/edigw/internal/payables/matching/chain"
	"github.com/edigw/edigw/internal/store/documents"
)

// memory decides the invoices of one supplier without a database. Every document is evidence for every other, and each
// change decides all invoices again. The supplier's accounts and buyers are trusted.
//
// It has none of the evidence that only a query yields, such as that of matching.Investigate. Package scenarios tests
// that evidence, and that the right documents are loaded and woken.
type memory struct {
	t        *testing.T
	options  chain.Options
	orders   []string
	trade    []*chain.Document
	invoices []*remembered
	states   assessment // converts the statuses as the projection does
}

type remembered struct {
	*Payment
	stored *documents.Stored
	bill   *billing.Bill
}

// newMemory returns a supplier with the default tolerances.
func newMemory(t *testing.T) *memory {
	m := &memory{t: t, options: chain.Options{Tolerance: decimal.NewFromInt(2), AmountTolerance: decimal.NewFromInt(50)}}
	m.states.others = map[uuid.UUID]*Payment{}
	m.states.headers = map[uuid.UUID]*documents.Stored{}
	return m
}

var allFormats = formats.All(nil)

// receive adds the documents of each payload in turn.
func (m *memory) receive(payloads ...string) {
	m.t.Helper()
	for _, text := range payloads {
		p, reading := edi.Bytes([]byte(text)), codec.Reading{}
		err := gateway.Walk(p, allFormats, reading, func(f *codec.Format, ic *edi.Interchange, fault *edi.Error) error {
			if fault != nil {
				return fault
			}
			return f.Scan(p, ic, reading, func(i int, b *edi.Body) error {
				d, findings := readers.Map(ic, i, b, nil)
				if d == nil {
					return findings[0]
				}
				m.add(d)
				return nil
			})
		})
		if err != nil {
			m.t.Fatalf("%s: %v", text, err)
		}
		m.settle()
	}
}

// receiveFiles receives the files in testdata that match a pattern, in the order of their names.
func (m *memory) receiveFiles(pattern string) {
	m.t.Helper()
	files, err := filepath.Glob(filepath.Join("testdata", pattern))
	if err != nil || files == nil {
		m.t.Fatalf("no file matches %s: %v", pattern, err)
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			m.t.Fatal(err)
		}
		m.receive(string(text))
	}
}

func (m *memory) add(d *model.Document) {
	binary.BigEndian.PutUint64(d.ID[8:], uint64(len(m.trade)+1)) // IDs sort by arrival
	m.trade = append(m.trade, chain.Summarise(d))
	switch d.Class {
	case model.ClassOrder:
		if !slices.Contains(m.orders, d.Number) {
			m.orders = append(m.orders, d.Number)
		}
	case model.ClassInvoice:
		x := &remembered{Payment: &Payment{Document: d.ID, Number: d.Number, Amount: d.Totals.Due(), Status: Pending},
			stored: &documents.Stored{Live: true, Revision: 1, Document: *d}, bill: billing.Of(d)}
		m.invoices = append(m.invoices, x)
		m.states.others[d.ID] = x.Payment
		m.states.headers[d.ID] = x.stored
	}
}

// decideOn applies an operator's decision. A release accepts the invoice's present reasons.
func (m *memory) decideOn(number string, action Action) {
	m.t.Helper()
	x := m.invoice(number)
	x.Decision = &Decision{Action: action}
	if action == Release {
		x.Decision.Accepted = x.Reasons
	}
	m.settle()
}

func (m *memory) invoice(number string) *remembered {
	m.t.Helper()
	i := slices.IndexFunc(m.invoices, func(x *remembered) bool { return x.Number == number })
	if i < 0 {
		m.t.Fatalf("there is no invoice %s", number)
	}
	return m.invoices[i]
}

// settle decides the invoices, oldest first, and starts again whenever a status changes.
func (m *memory) settle() {
	m.t.Helper()
	for range 10 * (len(m.invoices) + 1) {
		links := m.compare()
		changes := func(x *remembered) bool {
			before := x.Status
			x.Status, x.Reasons = Decide(m.evidenceOf(x, links[x.Document]))
			x.WasReleased = x.WasReleased || x.Status == Released
			return x.Status != before
		}
		if !slices.ContainsFunc(m.invoices, changes) {
			return
		}
	}
	m.t.Fatalf("the statuses keep changing: %s", m.statuses())
}

// compare returns each document's links to its orders.
func (m *memory) compare() map[uuid.UUID][]chain.Link {
	o := m.options
	o.Decisions = chain.Decisions{Released: map[uuid.UUID]bool{}, Rejected: map[uuid.UUID]bool{}, Accepted: map[uuid.UUID]bool{},
		Delivered: map[uuid.UUID]bool{}}
	aboutDespatch := func(r Reason) bool { return slices.Contains(chain.DespatchCodes, r.Rule) }
	for _, x := range m.invoices {
		o.Released[x.Document] = x.WasReleased
		o.Rejected[x.Document] = x.Status == Rejected && !x.WasReleased
		o.Accepted[x.Document] = x.WasReleased && x.Decision != nil && slices.Contains(codesOf(x.Decision.Accepted), OrderMismatch)
		o.Delivered[x.Document] = o.Accepted[x.Document] && slices.ContainsFunc(x.Decision.Accepted, aboutDespatch)
	}
	links := map[uuid.UUID][]chain.Link{}
	for _, number := range m.orders {
		for _, l := range chain.Compare(number, m.trade, o) {
			links[l.Document.ID] = append(links[l.Document.ID], l)
		}
	}
	return links
}

func (m *memory) evidenceOf(x *remembered, links []chain.Link) *Evidence {
	e := clean()
	e.Invoice = x.stored
	e.Decision = x.Decision
	for _, l := range links {
		if l.Result.Worse(e.Order) {
			e.Order, e.OrderReason = l.Result, l.Reason
		}
		e.OrderWarnings = append(e.OrderWarnings, chain.Warnings(l.Findings)...)
	}
	e.Debt = debt.Invoice{Bill: x.bill, FirstVersion: true, Passed: x.passed(), OrderCompared: links != nil,
		SeparateLoad: len(links) == 1 && chain.HasSeparateLoad(links[0].Findings)}
	ids := map[*billing.Bill]uuid.UUID{}
	for _, k := range m.invoices {
		if k == x {
			continue
		}
		ids[k.bill] = k.Document
		o := m.states.other(x.Payment, k.Document, "")
		e.Known = append(e.Known, debt.Known{Bill: k.bill, Number: k.Number, State: m.states.stateOf(o), Key: debt.KeptApart,
			Earlier: o.Earlier, MayBePaid: o.MayBePaid, Dismissed: o.Rejected})
		if k.rejectedByOperator() && slices.Contains(citedNumbers(x.stored), normalNumber(k.Number)) {
			e.Credited = append(e.Credited, k.Payment)
		}
	}
	balance := m.balance(x, e, ids)
	for i := range e.Known {
		e.Known[i].Despatched = slices.Contains(balance.Beside, ids[e.Known[i].Bill])
	}
	if links == nil {
		e.SharedExcess = balance.Warnings
		e.Debt.SeparateLoad = balance.SeparateLoad
	}
	return e
}

// balance adds x to the invoices that count before it, against all despatch advices. ids has the documents of e.Known.
func (m *memory) balance(x *remembered, e *Evidence, ids map[*billing.Bill]uuid.UUID) chain.Balance {
	summaryOf := func(id uuid.UUID) *chain.Document { return m.trade[binary.BigEndian.Uint64(id[8:])-1] }
	advices := slices.DeleteFunc(slices.Clone(m.trade), func(d *chain.Document) bool { return d.Class != model.ClassDespatch })
	if len(advices) == 0 {
		return chain.Balance{}
	}
	o := m.options
	o.Released = map[uuid.UUID]bool{x.Document: x.WasReleased}
	var others []*chain.Document
	onlyDuplicates := true
	for _, k := range debt.CountedBefore(debt.Invoice{Bill: x.bill}, e.Known) {
		others = append(others, summaryOf(ids[k.Bill]))
		o.Released[ids[k.Bill]] = k.MayBePaid
		onlyDuplicates = onlyDuplicates && (k.Bill.IsCredit() || billing.Compare(k.Bill, x.bill, billing.SameSupplier).Duplicate())
	}
	balance := chain.BalanceShipments(summaryOf(x.Document), others, advices, o)
	if onlyDuplicates { // the duplicate check reports them
		balance.Warnings = nil
	}
	return balance
}

// statuses lists the invoices, oldest first: released ones by number, possible duplicates with a "!", and the others
// with their status and the codes of their reasons.
func (m *memory) statuses() string {
	var words []string
	for _, x := range m.invoices {
		switch {
		case x.Status == Released:
			words = append(words, x.Number)
		case x.Status == Blocked && slices.Equal(codesOf(x.Reasons), []string{PossibleDuplicate}):
			words = append(words, x.Number+"!")
		default:
			words = append(words, x.Number+":"+string(x.Status)+"("+strings.Join(codesOf(x.Reasons), ",")+")")
		}
	}
	return strings.Join(words, " ")
}

func (m *memory) expect(want string) {
	m.t.Helper()
	if got := m.statuses(); got != want {
		m.t.Errorf("got  %s\nwant %s", got, want)
	}
}

// expectDue checks the sum of the released invoices, less the released credit notes.
func (m *memory) expectDue(want string) {
	m.t.Helper()
	var sum decimal.Decimal
	for _, x := range m.invoices {
		switch {
		case x.Status != Released:
		case x.bill.IsCredit():
			sum = sum.Sub(x.Amount.Decimal().Abs())
		default:
			sum = sum.Add(x.Amount.Decimal())
		}
	}
	if got := sum.StringFixed(2); got != want {
		m.t.Errorf("%s is due, want %s: %s", got, want, m.statuses())
	}
}
