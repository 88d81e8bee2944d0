//go:build integration && long && linux

package erp_test

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/outbound/targets"
	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/testkit/erptest"
)

// TestAdapterContract checks the promises of package adapter against each ERP's own tables. Its parts share one ERP, which
// takes long to start.
func TestAdapterContract(t *testing.T) {
	forEachERP(t, func(t *testing.T, p product) {
		c := &contract{system: p.start(t, vendors[:2])}
		c.fullAdapter = c.open(t, nil)
		t.Run("register", c.testRegister)
		t.Run("life cycle", c.testLifeCycle)
		t.Run("credit note", c.testCreditNote)
		t.Run("instalments", c.testInstalments)
		t.Run("no transfer", c.testNoTransfer)
		t.Run("refusals", c.testRefusals)
		t.Run("replacement", c.testReplacement)
		t.Run("marks", c.testMarks)
		t.Run("lost response", c.testLostResponse)
		t.Run("deleted draft", c.testDeletedDraft)
		t.Run("late request", c.testLateRequest)
		t.Run("concurrent attempts", c.testConcurrentAttempts)
		t.Run("keyed invoice", c.testKeyedInvoice)
		t.Run("purchase", c.testPurchase)
		t.Run("edited draft", c.testEditedDraft)
		t.Run("advices", c.testAdvices)
		if p.specifics != nil {
			p.specifics(c, t)
		}
		t.Run("payment", c.testPayment)
	})
}

func (c *contract) open(t *testing.T, changes adapter.Settings) fullAdapter {
	t.Helper()
	settings, secrets := c.destination()
	maps.Copy(settings, changes)
	guard, err := targets.NewGuard([]string{"127.0.0.1"})
	must(t, err)
	env := adapter.Env{Guard: guard, Secret: func(field string) (string, error) { return secrets[settings[field]], nil }}
	settings, err = c.kind.Complete(settings, env)
	must(t, err)
	a, err := c.kind.Open(settings, env)
	must(t, err)
	return a.(fullAdapter)
}

// handover returns the bill as an adapter gets it. replacements are pairs of old and new text in its UBL file.
func (b bill) handover(replacements ...string) *adapter.Invoice {
	key := uuid.New()
	in := &adapter.Invoice{
		UBL:      []byte(strings.NewReplacer(replacements...).Replace(b.ubl())),
		Original: adapter.File{Name: "original.edi", Content: []byte(b.edifact(1))},
		Ref: adapter.Ref{Key: key, ID: key, Supplier: b.Name, VendorNumber: b.Code, Number: b.number, Credit: b.credit,
			IssueDate: b.issued.Format(time.DateOnly), Currency: b.Currency,
			Total: model.NumberOf(b.total().decimal()), Tax: model.NumberOf(b.vat().decimal())},
	}
	if b.days != 0 {
		in.DueDate = b.due().Format(time.DateOnly)
	}
	return in
}

// marked returns the replacement that adds completion's marks to a UBL file.
func marked(name string, values ...string) []string {
	const next = "<a:AccountingSupplierParty>"
	var t text
	for _, value := range values {
		t.add("<a:AdditionalDocumentReference><b:ID>%s</b:ID><b:DocumentDescription>%s</b:DocumentDescription>"+
			"</a:AdditionalDocumentReference>", value, name)
	}
	return []string{next, t.String() + next}
}

func (c *contract) deliver(t *testing.T, in *adapter.Invoice) adapter.Entry {
	t.Helper()
	entry, err := c.Deliver(t.Context(), in)
	must(t, err)
	in.EntryID, in.Attempted = entry.ID, time.Now()
	return entry
}

func (c *contract) lookup(t *testing.T, in *adapter.Invoice, presence adapter.Presence, status documents.Reported) adapter.Entry {
	t.Helper()
	ask := c.Lookup
	if in.Advice {
		ask = c.LookupAdvice
	}
	result, err := ask(t.Context(), &in.Ref)
	if err != nil || result.Presence != presence || result.Entry.Status != status {
		t.Fatalf("the lookup of %s gives %+v, %v; want presence %d and status %q", in.Number, result, err, presence, status)
	}
	return result.Entry
}

// posted posts an invoice unchanged, and compares it with the expected entry.
func (c *contract) posted(t *testing.T, want entry) erptest.Invoice {
	t.Helper()
	must(t, c.Post(t.Context(), c.only(t, want.Number).ID))
	got := c.only(t, want.Number)
	if !want.matches(got) || got.Due != want.Due || got.Attachments != 3 {
		t.Errorf("the ERP has %+v, want %+v", got, want)
	}
	return got
}

// setBlock expects a block that the ERP does not enforce to be inconclusive.
func (c *contract) setBlock(t *testing.T, in *adapter.Invoice, blocked bool) {
	t.Helper()
	var want error
	if blocked && !c.enforcesBlocks {
		want = outbox.ErrInconclusive
	}
	if err := c.SetBlock(t.Context(), &in.Ref, blocked); !errors.Is(err, want) {
		t.Fatalf("SetBlock(%t) gives %v, want %v", blocked, err, want)
	}
}

func wantFinal(t *testing.T, what string, err error) {
	t.Helper()
	if !errors.Is(err, adapter.ErrFinal) {
		t.Errorf("%s gives %v, want a refusal", what, err)
	}
}

// interrupt makes an attempt whose connection fails for good at the first call that matches, and returns that call, which has
// not reached the ERP.
func (c *contract) interrupt(t *testing.T, in *adapter.Invoice, match func(*erptest.Call) bool) *erptest.Call {
	t.Helper()
	var caught atomic.Pointer[erptest.Call]
	c.link.Intercept(func(call *erptest.Call) bool {
		if match(call) {
			caught.CompareAndSwap(nil, call)
		}
		return caught.Load() == nil
	})
	defer c.link.Intercept(nil)
	send := c.Deliver
	if in.Advice {
		send = c.DeliverAdvice
	}
	if _, err := send(t.Context(), in); err == nil || caught.Load() == nil || errors.Is(err, adapter.ErrFinal) {
		t.Fatalf("the interrupted attempt gives %v", err)
	} else if c.creates(caught.Load()) && errors.Is(err, adapter.ErrNotDone) {
		t.Fatalf("an attempt that may have arrived counts as not done: %v", err)
	}
	in.Attempted = time.Now()
	return caught.Load()
}

func (c *contract) creates(call *erptest.Call) bool { return call.Method == c.writes[0] }

// testMarks checks that the ERP shows whether the gateway or a user has cancelled a draft.
func (c *contract) testMarks(t *testing.T) {
	in := plainBill("MARKED", 1, 4350).handover()
	c.deliver(t, in)
	expect := func(status documents.Reported, mark adapter.Mark) {
		t.Helper()
		if e := c.lookup(t, in, adapter.Found, status); e.Mark != mark {
			t.Errorf("the entry has the mark %q, want %q", e.Mark, mark)
		}
	}
	must(t, c.Withdraw(t.Context(), &in.Ref))
	expect(documents.Refused, adapter.MarkWithdrawn)
	_, err := c.fullAdapter.(adapter.Restorer).Restore(t.Context(), &in.Ref)
	must(t, err)
	expect(documents.Taken, adapter.MarkRestored)
	must(t, c.Withdraw(t.Context(), &in.Ref))
	expect(documents.Refused, adapter.MarkWithdrawn)
	_, err = c.tables.Exec(t.Context(), `update `+c.invoiceTable+` set write_uid = 1 where id::text = $1`, in.EntryID)
	must(t, err)
	expect(documents.Refused, "")
}

func (c *contract) testRegister(t *testing.T) {
	if text, err := c.Test(t.Context()); err != nil || !strings.Contains(text, "Example Retail") {
		t.Errorf("the connection test gives %q, %v", text, err)
	}
	all, err := c.Suppliers(t.Context())
	if err != nil || len(all) != 2 {
		t.Fatalf("the register is %+v, %v", all, err)
	}
	for i, s := range all {
		got := erptest.Supplier{Code: s.VendorNumber, Name: s.Name, Identifiers: slices.Sorted(slices.Values(s.Identifiers)),
			Accounts: s.Accounts, Currency: s.Currency}
		if s.PaymentDays != nil {
			got.PaymentDays = *s.PaymentDays
		}
		if fmt.Sprint(got) != fmt.Sprint(vendors[i].Supplier) {
			t.Errorf("the register has %+v, want %+v", got, vendors[i].Supplier)
		}
	}
}

func (c *contract) testLifeCycle(t *testing.T) {
	b := plainBill("LIFE", 3, 3333)
	b.items = append(b.items, item{quantity: 7, price: 199, rate: 7})
	b.freight, b.discount = 495, 250
	in := b.handover()
	c.lookup(t, in, adapter.Absent, "")
	if e := c.deliver(t, in); e.Status != documents.Taken || e.VendorNumber != b.Code || e.DueDate != in.DueDate || e.Unresolved != "" ||
		!e.Total.Decimal().Equal(b.total().decimal()) || !e.Tax.Decimal().Equal(b.vat().decimal()) {
		t.Errorf("the entry is %+v, want %+v", e, b.entry())
	}
	id := c.posted(t, b.entry()).ID
	wantFinal(t, "withdrawing a posted invoice", c.Withdraw(t.Context(), &in.Ref))
	for _, blocked := range []bool{true, true, false, false, true} {
		c.setBlock(t, in, blocked)
		e := c.lookup(t, in, adapter.Found, documents.Posted)
		if row := c.only(t, b.number); row.Withheld != blocked || (e.Payment == adapter.PaymentBlocked) != blocked {
			t.Errorf("after SetBlock(%t), the ERP has %+v and the entry is %+v", blocked, row, e)
		}
	}
	must(t, c.Pay(t.Context(), id)) // in spite of the block
	results, err := c.Statuses(t.Context(), []*adapter.Ref{&in.Ref})
	if e := results[in.ID].Entry; err != nil || e.Status != documents.Paid || e.Number == "" {
		t.Errorf("the statuses are %+v, %v", results, err)
	}
	if results, err := c.Statuses(t.Context(), []*adapter.Ref{{ID: uuid.New(), EntryID: in.EntryID}}); err != nil || len(results) > 0 {
		t.Errorf("another hand-over with the same entry ID has the statuses %+v, %v", results, err)
	}
}

func (c *contract) testCreditNote(t *testing.T) {
	b := plainBill("CREDIT", 2, 1250)
	b.credit = true
	b.days = 0 // the vendor's term applies
	c.deliver(t, b.handover())
	c.posted(t, b.entry())
}

func (c *contract) testInstalments(t *testing.T) {
	b := plainBill("PARTS", 1, 10000)
	b.vendor, b.days = vendors[1], 0 // in a foreign currency
	first, second := b.issued.AddDate(0, 1, 0).Format(time.DateOnly), b.issued.AddDate(0, 2, 0).Format(time.DateOnly)
	if e := c.deliver(t, b.handover(marked("instalment", first+" 40.01", second+" 78.99")...)); e.Unresolved != "" {
		t.Error(e.Unresolved)
	}
	want := b.entry()
	want.Due = first + " " + second
	c.posted(t, want)
	var amount float64
	column := map[string]string{"tryton": "amount_second_currency", "odoo": "amount_currency"}[c.kind.Name]
	must(t, c.tables.QueryRow(t.Context(), `select sum(`+column+`) from account_move_line where `+column+` in (-40.01, -78.99)`).Scan(&amount))
	if amount != -119 {
		t.Errorf("the instalments with the stated amounts add up to %v", amount)
	}
}

func (c *contract) testNoTransfer(t *testing.T) {
	b := plainBill("CARD", 1, 4200)
	in := b.handover()
	in.NoTransfer = "card"
	c.deliver(t, in)
	if !c.posted(t, b.entry()).Withheld || adapter.Can(c.fullAdapter, adapter.WithholdTransfer) != c.enforcesBlocks {
		t.Error("an invoice that was paid by card would be transferred")
	}
	must(t, c.SetBlock(t.Context(), &in.Ref, false))
	if !c.only(t, b.number).Withheld {
		t.Error("a release has made it transferable")
	}
}

// prepaid is the replacement that makes 19.00 of an invoice of 119.00 prepaid.
var prepaid = []string{`<b:PayableAmount currencyID="EUR">119.00`, `<b:PrepaidAmount>19.00</b:PrepaidAmount><b:PayableAmount>100.00`}

func (c *contract) testRefusals(t *testing.T) {
	b := plainBill("REFUSED", 1, 10000)
	cases := map[string]*adapter.Invoice{
		"an unknown supplier":     b.handover(b.gln(), "9529999000017"),
		"another vendor's number": b.handover(),
		"an unknown currency":     b.handover(),
		"an unknown tax":          b.handover("<b:Percent>19<", "<b:Percent>18<"),
		"a prepayment":            b.handover(prepaid...),
	}
	cases["an unknown supplier"].VendorNumber = ""
	cases["another vendor's number"].VendorNumber = vendors[1].Code
	cases["an unknown currency"].Currency = "MXN"
	for name, in := range cases {
		_, err := c.Deliver(t.Context(), in)
		wantFinal(t, name, err)
	}
	if rows := c.live(t, b.number); len(rows) > 0 {
		t.Errorf("the ERP has %+v", rows)
	}
}

func (c *contract) testReplacement(t *testing.T) {
	first, second := plainBill("AGAIN", 1, 700).handover(), plainBill("AGAIN", 2, 700).handover()
	second.Key = first.Key
	c.deliver(t, first)
	c.lookup(t, second, adapter.Other, documents.Taken)
	must(t, c.Withdraw(t.Context(), &first.Ref))
	c.lookup(t, first, adapter.Found, documents.Refused)
	c.lookup(t, second, adapter.Absent, "")
	c.deliver(t, second)
	must(t, c.Withdraw(t.Context(), &first.Ref))
	if row := c.only(t, "AGAIN"); !row.Total.Equal(second.Total.Decimal()) {
		t.Errorf("the ERP has %+v", row)
	}
}

func (c *contract) testLostResponse(t *testing.T) {
	b := plainBill("LOST", 4, 815)
	in := b.handover()
	call := c.interrupt(t, in, c.creates)
	call.Forward()
	c.lookup(t, in, adapter.Found, documents.Taken)
	call.Forward() // as a proxy might
	c.posted(t, b.entry())
}

// After a restore or a lost response, the gateway has no record of the entry.
func (c *contract) testDeletedDraft(t *testing.T) {
	in := plainBill("DELETED", 4, 818).handover()
	c.interrupt(t, in, c.creates).Forward()
	must(t, c.Delete(t.Context(), c.only(t, in.Number).ID))
	for range 2 {
		c.lookup(t, in, adapter.Found, documents.Refused)
		must(t, c.Withdraw(t.Context(), &in.Ref))
	}
}

func (c *contract) testLateRequest(t *testing.T) {
	in := plainBill("LATE", 5, 816).handover()
	call := c.interrupt(t, in, c.creates)
	c.lookup(t, in, adapter.Absent, "")
	call.Forward()
	if rows := c.live(t, in.Number); len(rows) > 0 {
		t.Fatalf("after the invoice was reported absent, a late request has created %+v", rows)
	}
	c.lookup(t, in, adapter.Absent, "")
	c.deliver(t, in)
	call.Forward()
	c.only(t, in.Number)
}

func (c *contract) testConcurrentAttempts(t *testing.T) {
	b := plainBill("RACE", 6, 817)
	in := b.handover()
	var attempts sync.WaitGroup
	for range 3 {
		attempts.Go(func() {
			if _, err := c.Deliver(t.Context(), new(*in)); errors.Is(err, adapter.ErrFinal) {
				t.Errorf("an attempt is refused: %v", err)
			}
		})
	}
	attempts.Wait()
	in.Attempted = time.Now()
	result, err := c.Lookup(t.Context(), &in.Ref)
	if must(t, err); result.Presence == adapter.Absent { // the attempts may have ended each other
		c.deliver(t, in)
	}
	c.posted(t, b.entry())
}
