package scan

import (
	"cmp"
	"strings"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/billing"
	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/doc/ledger"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/doc/posting"
	"github.com/edigw/edigw/internal/format/ledgerfile"
	"github.com/edigw/edigw/internal/payables/books"
	"github.com/edigw/edigw/internal/payables/payment"
	"github.com/edigw/edigw/internal/store/documents"
)

// item is a document or a ledger entry.
type item struct {
	Member
	*message     // nil for an entry
	row      row // zero for a document

	at       position
	kind     Kind
	supplier *supplier
	bill     *billing.Bill // nil unless it changes what the buyer owes

	original    *item   // the item that it repeats
	overlaps    []*item // of a posted invoice: all earlier ones that bill the same thing
	booking     *item   // of a document: its own entry
	books       *item   // of an entry: the document that it is the booking of
	spent       bool    // of a credit note: it has been set against a repeat
	harmless    bool    // it adds nothing to the risk, like a copy that the ledger does not book
	partCredits []*item // the credit notes that cancel a part of it

	part    model.Number // the amount that it bills again, if the check states one
	counted []*item      // the credit notes for which part already allows
}

// row holds the values that only an entry has; see ledgerfile.Booking.
type row struct {
	voucher, company, typeName                string
	coding                                    uint64
	repeats                                   []ledgerfile.Repeat
	draft, cancelled, mayBePayment, mayBeLine bool
	mayBeReversed                             bool

	numbered bool // its invoice number is more than a word, such as N/A
	relisted bool // another export has an equal entry, which may be the same one
}

// message holds the values that the posting rules need.
type message struct {
	key, content      [32]byte
	summary           []byte  // the encoded identity.Facts, which take a fraction of the memory
	lookups           []int64 // digests of its numbers and shipment keys
	values            []int64 // see valuesOf
	fingerprint       int64
	stamp             string
	sent              string // CCYYMMDDHHMMSS
	marked            bool   // as a copy or a correction
	cancels           bool
	class             string
	sender, recipient string // from the envelope; only an order has the recipient

	facts   *identity.Facts   // set only while its cluster is decided
	posted  *posting.Document // likewise
	void    bool              // it has been replaced or cancelled
	live    bool              // it has been posted, and is not void
	matched bool              // it has been compared with an order
	exceeds bool              // it is a repeat because it exceeds an order
}

// orderKind is the kind of orders and their changes and responses, which are never in a group.
const orderKind Kind = "order"

func (s *scan) itemOfDocument(d *model.Document, ic *edi.Interchange, i int, at position) *item {
	facts := identity.Summarise(d)
	m := &message{key: d.GuardKey(), content: facts.Content, stamp: model.Stamp(ic, i),
		marked: facts.Corrects() || facts.Revision == model.RevisionCopy, cancels: facts.Revision == model.RevisionCancel,
		class: d.Class, sender: strings.Clone(ic.Sender.ID)}
	m.void, m.live = m.cancels, !m.cancels // unless the posting rules decide otherwise
	address := m.sender                    // of the supplier
	if d.Class == msgtype.Order || d.Class == msgtype.OrderChange {
		m.recipient = strings.Clone(ic.Recipient.ID)
		address = m.recipient
	}
	m.sent, _, _ = strings.Cut(m.stamp, "/")
	facts.Sender = ic.Sender.ID
	facts.Sent = m.sent[:4] + "-" + m.sent[4:6] + "-" + m.sent[6:8]
	if ic.Date == "" {
		m.sent = strings.ReplaceAll(d.IssueDate, "-", "") + "240000"
		facts.Sent = d.IssueDate
	}
	m.summary = facts.AppendSummary(make([]byte, 0, 512))
	m.lookups = lookupsOf(facts)
	m.values = valuesOf(d, facts)
	if d.OrderReference != "" { // see findTwin
		m.fingerprint = facts.Fingerprint(identity.Owner{}, d)
	}

	// The strings of a document may share the memory of its whole message.
	d.Number = strings.Clone(d.Number)
	d.Currency = strings.Clone(d.Currency)
	x := &item{message: m, at: at, kind: Invoice, supplier: s.suppliers.ofDocument(d, address), Member: Member{
		Format: string(facts.Format), Number: d.Number, Date: strings.Clone(d.IssueDate), Currency: d.Currency,
		Total: d.Totals.Due(), Order: strings.Clone(d.OrderReference), LineCount: facts.LineCount,
	}}
	switch {
	case d.Class == msgtype.Order, d.Class == msgtype.OrderChange, d.Class == msgtype.OrderResponse:
		x.kind = orderKind
	case d.Class == model.ClassDespatch:
		x.kind = DespatchAdvice
	case payment.Assessed(&documents.Stored{Document: *d, State: documents.StateLive}):
		x.setBill(billing.Of(d))
	}
	return x
}

func (s *scan) itemOfEntry(e *ledgerfile.Booking, source Source, at position) *item {
	source.Row = e.Row
	id := cmp.Or(e.Vendor.Number, e.Vendor.TaxID)
	x := &item{at: at, kind: Invoice, supplier: s.suppliers.ofVendor(e.Vendor), Member: Member{
		Source: source, Format: "ledger", Supplier: cmp.Or(e.Vendor.Name, id), SupplierID: id, Number: e.Number, Date: e.Date,
		Currency: e.Currency, Total: e.Total, Order: e.Order, Delivery: e.Delivery, Entry: cmp.Or(e.Entry, e.ID),
		Rows: e.Rows(), Cells: e.Cells,
	}}
	if e.Deliveries != nil {
		x.Delivery += ", " + strings.Join(e.Deliveries, ", ")
	}
	x.setBill(books.BillOf(e.Invoice))
	x.row = row{voucher: e.Voucher, company: e.Company, typeName: e.Type, coding: e.Coding, repeats: e.Repeats,
		mayBePayment: e.MayBePayment, mayBeLine: e.MayBeLine, mayBeReversed: e.MayBeReversed,
		draft: e.Status == ledger.Draft, cancelled: e.Status == ledger.Cancelled,
		numbered: strings.ContainsAny(x.bill.Number, "123456789")}
	return x
}

func (x *item) setBill(b *billing.Bill) {
	x.bill = b
	if b.IsCredit() {
		x.kind = CreditNote
	}
}

// addDetails adds the values that only the members of a group need.
func (x *item) addDetails(d *model.Document) {
	x.SupplierID = strings.Clone(cmp.Or(d.Supplier.ID, d.Issuer.Value))
	x.Supplier = cmp.Or(strings.Clone(d.Supplier.Name), x.SupplierID)
	for _, r := range d.Detail.References {
		if x.Delivery == "" && (r.Role == "delivery_note" || r.Role == "despatch_advice") {
			x.Delivery = strings.Clone(r.Number)
		}
	}
	x.Lines = make([]Line, min(len(d.Lines), MaxLines))
	for i := range x.Lines {
		l := &d.Lines[i]
		code := cmp.Or(l.GTIN, l.SupplierItem, l.BuyerItem)
		x.Lines[i] = Line{strings.Clone(code), strings.Clone(l.Description), l.Quantity, l.NetAmount}
	}
}

func (m *message) summaryFacts() *identity.Facts {
	facts, _, _ := identity.ParseSummary(m.summary) // this process has encoded it
	return facts
}

func (x *item) repeats(original *item, certain bool, why Reason) {
	x.original = original
	x.Certain = certain
	x.Reason = why
	x.Rule = ""
}

// remark adds a sentence, if there is one, to the reason.
func (x *item) remark(sentence string) {
	if sentence != "" {
		x.Reason.Text += " " + sentence
	}
}

func where(items []*item, wanted func(*item) bool) (list []*item) {
	for _, x := range items {
		if wanted(x) {
			list = append(list, x)
		}
	}
	return list
}

func unsigned(n model.Number) model.Number {
	if n.Sign() < 0 {
		return model.Neg(n)
	}
	return n
}

func compareAmounts(a, b model.Number) int { return model.Sub(unsigned(a), unsigned(b)).Sign() }

// trueFirst orders two conditions.
func trueFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return -1
	}
	return 1
}
