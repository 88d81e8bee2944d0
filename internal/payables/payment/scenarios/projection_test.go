package scenarios_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/apiserver"
	"github.com/edigw/edigw/internal/payables/payment"
	"github.com/edigw/edigw/internal/projection"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/wait"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

// The tests are not parallel: an open transaction in any database of the server delays the event feed.

const (
	firstAccount  = "DE89370400440532013000"
	secondAccount = "GB82WEST12345698765432"
	noAccount     = "none"
	gln           = "9520001000010"
)

type rig struct {
	*webtest.Rig
	reference int
}

func newRig(t *testing.T) *rig {
	r := &rig{Rig: webtest.New(t)}
	r.Handler = apiserver.New(r.Services).Router(nil)
	return r
}

// invoice describes an INVOIC from the partner acme.
type invoice struct {
	number, account string
	total           int
	function        string // 9 unless set
	typeCode        string // 380 unless set
	means           string // UNTDID 4461
	buyerSegments   string // follow NAD+BY
	header          string // segments before the parties
	day             int    // in December; the 21st unless set
	supplier, buyer string // GLNs, unless those of the envelope
}

func (r *rig) receive(list ...invoice) {
	r.T.Helper()
	for _, x := range list {
		or := func(value, otherwise string) string {
			if value == "" {
				return otherwise
			}
			return value
		}
		r.reference++
		body := fmt.Sprintf("UNH+1+INVOIC:D:96A:UN'BGM+380+%s+%s'DTM+137:20261221:102'NAD+SU+%s::9'FII+RB+%s'NAD+BY+%s::9'CUX+2:EUR:4'"+
			"LIN+1++4006381333931:EN'QTY+47:1'MOA+203:%[6]d'PRI+AAA:%[6]d'UNS+S'MOA+86:%[6]d'",
			x.number, or(x.function, "9"), or(x.supplier, gln), or(x.account, firstAccount), or(x.buyer, "9520002000019"), x.total)
		body = strings.Replace(body, "CUX+", x.buyerSegments+"CUX+", 1)
		body = strings.Replace(body, "NAD+SU", x.header+"NAD+SU", 1)
		body = strings.Replace(body, "FII+RB+"+noAccount+"'", "", 1)
		if x.day != 0 {
			body = strings.Replace(body, "20261221", fmt.Sprintf("202612%02d", x.day), 1)
		}
		body = strings.Replace(body, "BGM+380", "BGM+"+or(x.typeCode, "380"), 1)
		if x.means != "" {
			body = strings.Replace(body, "NAD+SU", "PAI+::"+x.means+"'NAD+SU", 1)
		}
		text := fmt.Sprintf("UNB+UNOC:3+%s:14+9520002000019:14+261221:09%02d+%d'%sUNT+%d+1'UNZ+1+%[3]d'", gln, r.reference, r.reference, body, strings.Count(body, "'")+1)
		r.Receive("acme", "", text)
	}
	r.Assess()
}

// expect compares every invoice's number, status and reasons, oldest first. An exclamation mark means that it is in the
// work queue.
func (r *rig) expect(want ...string) {
	r.T.Helper()
	list, err := r.Services.Payments.List(r.T.Context(), payment.Filter{Limit: 100})
	if err != nil {
		r.T.Fatal(err)
	}
	var got []string
	for _, p := range list {
		line := p.Number + " " + string(p.Status)
		if p.Attention {
			line += "!"
		}
		for _, reason := range p.Reasons {
			line += " " + reason.Code
		}
		got = append([]string{line}, got...)
	}
	if fmt.Sprintf("%q", got) != fmt.Sprintf("%q", want) {
		r.T.Fatalf("got  %q\nwant %q", got, want)
	}
}

// decide sends a decision on the latest invoices with the given numbers, and checks the status of the response.
func (r *rig) decide(role accounts.Role, action, confirmation string, want int, numbers ...string) {
	r.T.Helper()
	var targets []map[string]string
	for _, number := range numbers {
		targets = append(targets, map[string]string{"document_id": r.One(`select document_id::text from document where number = '` + number + `' order by 1 desc limit 1`)})
	}
	body, _ := json.Marshal(map[string]any{"action": action, "invoices": targets, "note": "checked", "confirmation": confirmation})
	if a := r.Ask(r.Tokens[role], "POST", "/payments/decisions", string(body), "Content-Type", "application/json"); a.Status != want {
		r.T.Fatalf("%s %s %v: status %d, want %d: %s", role, action, numbers, a.Status, want, a.Body)
	}
	r.Assess()
}

func (r *rig) loadRegister(rows string) {
	r.T.Helper()
	a := r.Ask(r.Tokens[accounts.Admin], "POST", "/organisations/north/suppliers/import", "vendor_number,name,gln,partner,iban\n"+rows, "Content-Type", "text/csv")
	if a.Status != http.StatusOK {
		r.T.Fatal(a.Body)
	}
	r.Assess()
}

func (r *rig) events() string {
	return r.One(`select coalesce(string_agg(substr(type, 9) || ' ' || (body->>'number'), ', ' order by xid, event_id), '') from outbox where type like 'payment.%'`)
}

func TestANewAccountBlocksEveryInvoiceUntilTwoPeopleConfirmIt(t *testing.T) {
	r := newRig(t)
	r.receive(invoice{number: "A", total: 10}, invoice{number: "B", total: 11, account: secondAccount},
		invoice{number: "C", total: 12, account: secondAccount}, invoice{number: "D", total: 13})
	blocked := []string{"A released", "B blocked! unconfirmed-account", "C blocked! unconfirmed-account", "D released"}
	r.expect(blocked...)

	r.decide(accounts.Operator, "release", "", http.StatusUnprocessableEntity, "B")
	r.decide(accounts.Operator, "release", "by phone", http.StatusConflict, "B", "C")
	r.decide(accounts.Approver, "release", "by phone", http.StatusOK, "B")
	r.decide(accounts.Approver, "release", "", http.StatusConflict, "B")
	r.decide(accounts.Operator, "release", "", http.StatusConflict, "B")
	r.expect(blocked...)

	r.decide(accounts.Admin, "release", "", http.StatusOK, "B")
	r.expect("A released", "B released", "C released", "D released")
	if got, want := r.events(), "released A, blocked B, blocked C, released D, released B, released C"; got != want {
		t.Errorf("events: %s, want %s", got, want)
	}
	if got := r.One(`select string_agg(action || ':' || (detail->>'confirmation'), ' ' order by entry_id) from audit_entry where action like 'payment.%'`); got != "payment.proposed:by phone payment.released:" {
		t.Errorf("audit log: %s", got)
	}
}

func TestRejectingAFirstInvoiceWithdrawsTrustInItsAccount(t *testing.T) {
	r := newRig(t)
	r.receive(invoice{number: "A", total: 10}, invoice{number: "B", total: 11})
	r.decide(accounts.Operator, "reject", "", http.StatusOK, "A")
	r.receive(invoice{number: "C", total: 12})
	r.expect("A rejected unconfirmed-account", "B blocked! unconfirmed-account", "C blocked! unconfirmed-account")
}

func TestAnAccountThatWasFlaggedBeforeAnUpgradeIsNotTrusted(t *testing.T) {
	r := newRig(t)
	r.receive(invoice{number: "A", total: 10}, invoice{number: "B", total: 11, account: secondAccount})
	r.MustExec(`truncate payment, payment_trust`) // an earlier release stored neither
	r.receive(invoice{number: "C", total: 12, account: secondAccount})
	r.expect("C blocked! unconfirmed-account")
}

func TestTheRegisterDecidesSuppliersAndAccounts(t *testing.T) {
	r := newRig(t)
	r.loadRegister("1,Acme," + gln + ",acme," + secondAccount + "\n2,Bolt,9520001000027,bolt," + firstAccount + "\n")
	r.receive(invoice{number: "FIRST", total: 10}, invoice{number: "KNOWN", total: 11, account: secondAccount},
		invoice{number: "BOLT", total: 12, supplier: "9520001000027"})
	r.expect("FIRST blocked! unconfirmed-account", "KNOWN released", "BOLT blocked! unconfirmed-account unexpected-supplier")

	r.loadRegister("1,Acme," + gln + ",acme," + firstAccount + ";" + secondAccount + "\n")
	r.expect("FIRST released", "KNOWN released", "BOLT blocked! unconfirmed-account unexpected-supplier")
}

func TestOnlyOneOfTwoTwinsIsReleased(t *testing.T) {
	r := newRig(t)
	r.receive(invoice{number: "0", total: 1}, invoice{number: "A", total: 10, buyer: "4000001000005"}, invoice{number: "B", total: 10, buyer: "4000001000005"})
	r.expect("0 released", "A blocked! unexpected-buyer", "B blocked! possible-duplicate unexpected-buyer")
	r.decide(accounts.Operator, "reject", "", http.StatusOK, "A")
	r.expect("0 released", "A rejected unexpected-buyer", "B blocked! unexpected-buyer")
	r.decide(accounts.Operator, "release", "", http.StatusOK, "B")
	// The operator did not see this reason when rejecting A.
	r.decide(accounts.Operator, "release", "", http.StatusOK, "A")
	r.expect("0 released", "A blocked! possible-duplicate", "B released")
}

func TestABeneficiaryAccountIsCheckedUnderAnyParty(t *testing.T) {
	r := newRig(t)
	r.receive(invoice{number: "A", total: 10}, invoice{number: "B", total: 11, buyerSegments: "FII+RB+" + secondAccount + "'"})
	r.expect("A released", "B blocked! unconfirmed-account")
}

func TestStoresOfTheOrganisationAreExpectedBuyers(t *testing.T) {
	r := newRig(t)
	r.receive(invoice{number: "STORE", total: 10, buyer: "9520002000026"})
	r.expect("STORE released")
}

func TestCancellingAReleasedInvoiceNeedsAttention(t *testing.T) {
	r := newRig(t)
	r.receive(invoice{number: "A", total: 10})
	r.receive(invoice{number: "A", total: 12, function: "5"})
	r.expect("A rejected ended", "A released")
	r.receive(invoice{number: "A", total: 12, function: "1"})
	r.expect("A rejected ended", "A rejected! ended")
}

func TestInvoicesWaitForMatchingAndFollowLaterEvidence(t *testing.T) {
	r := newRig(t)
	const s, order = webtest.Supplier(0), "RFF+ON:PO-1'"
	r.MustApply(s.Configuration())
	receive := func(d webtest.Trade) { r.Receive(s.ID(), "", d.Text(s)) }
	receive(webtest.Trade{Type: "ORDERS", Number: "PO-1", Quantity: 10})
	receive(webtest.Trade{Type: "INVOIC", Number: "LATE", Day: 5, Header: order, Quantity: 10})

	stopped := &payment.Projection{Store: new(*r.Services.Payments), Matcher: r.Matcher()}
	stopped.Now = func() time.Time { return time.Now().Add(time.Hour) }
	wait.Until(t, "the invoice is recorded", func() bool {
		if _, err := stopped.Pass(t.Context()); err != nil && !errors.Is(err, projection.ErrWaiting) {
			t.Fatal(err)
		}
		return r.One(`select count(*)::text from payment`) != "0"
	})
	if _, err := stopped.Pass(t.Context()); !errors.Is(err, projection.ErrWaiting) {
		t.Errorf("without matching, the pass returns %v", err)
	}
	r.expect("LATE pending")
	r.Assess()
	r.expect("LATE released")

	// An earlier date does not move the excess to the invoice that has been released.
	receive(webtest.Trade{Type: "INVOIC", Number: "EARLY", Day: 3, Header: order, Quantity: 10})
	r.Assess()
	r.expect("LATE released", "EARLY blocked! order-mismatch")
}

func TestARequiredOrderReleasesTheInvoiceWhenItArrives(t *testing.T) {
	r := newRig(t)
	const s = webtest.Supplier(0)
	r.MustApply(strings.Replace(s.Configuration(), "opt_in:", "require_order: true, opt_in:", 1))
	r.Receive(s.ID(), "", webtest.Trade{Type: "INVOIC", Number: "A", Day: 5, Header: "RFF+ON:PO-1'", Quantity: 10}.Text(s))
	r.Assess()
	r.expect("A blocked! order-required")
	r.Receive(s.ID(), "", webtest.Trade{Type: "ORDERS", Number: "PO-1", Quantity: 10}.Text(s))
	r.Assess()
	r.expect("A released")
}

func TestReadingTheFeedAgainChangesNothing(t *testing.T) {
	r := newRig(t)
	r.receive(invoice{number: "A", total: 10}, invoice{number: "B", total: 11, account: secondAccount})
	before := r.events()
	r.MustExec(`update payment_cursor set marker_id = null`) // as after a restore from a dump, neither xmin nor the marker fits
	r.Assess()
	if r.expect("A released", "B blocked! unconfirmed-account"); r.events() != before {
		t.Errorf("events: %s, want %s", r.events(), before)
	}
}

func TestOnlyAReleasedCreditNoteMakesRoomForAnotherInvoice(t *testing.T) {
	r := newRig(t)
	const s, order = webtest.Supplier(0), "RFF+ON:PO-1'"
	r.MustApply(s.Configuration())
	for _, d := range []webtest.Trade{
		{Type: "ORDERS", Number: "PO-1", Quantity: 10},
		{Type: "INVOIC", Number: "A", Day: 2, Header: order, Quantity: 6},
		{Type: "CREDIT", Number: "CREDIT", Day: 3, Header: order + "RFF+IV:A'", Quantity: 3},
		{Type: "INVOIC", Number: "FITS", Day: 4, Header: order, Quantity: 4},
		{Type: "INVOIC", Number: "AGAIN", Day: 5, Header: order, Quantity: 3},
	} {
		r.Receive(s.ID(), "", d.Text(s))
	}
	r.Assess()
	released := []string{"A released", "CREDIT released", "FITS released", "AGAIN released"}
	r.expect(released...)

	r.decide(accounts.Operator, "reject", "", http.StatusOK, "CREDIT")
	r.expect("A released", "CREDIT rejected", "FITS released", "AGAIN blocked! order-mismatch")
	r.decide(accounts.Operator, "release", "", http.StatusOK, "CREDIT")
	r.expect(released...)
}

func TestAKnownAccountNumberAtAnotherBankNeedsAConfirmation(t *testing.T) {
	const number, here, elsewhere = "0532013000", "0532013000+:::37040044", "0532013000+:::10010010"
	for name, c := range map[string]struct{ register, want string }{
		"without a register":         {"", "C blocked! unconfirmed-account"},
		"registered without a bank":  {number, "C blocked! unconfirmed-account"},
		"registered with its bank":   {"37040044 " + number, "C blocked! unconfirmed-account"},
		"registered as an IBAN":      {firstAccount, "C blocked! unconfirmed-account"},
		"registered with both banks": {firstAccount + ";532013000/10010010", "C released"},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t)
			if c.register != "" {
				r.loadRegister("1,Acme," + gln + ",acme," + c.register + "\n")
			}
			r.receive(invoice{number: "A", total: 10, account: here}, invoice{number: "B", total: 11, account: here},
				invoice{number: "C", total: 12, account: elsewhere})
			r.expect("A released", "B released", c.want)
		})
	}
}

func TestAnIBANInANoteIsCheckedIfTheInvoiceStatesNoAccount(t *testing.T) {
	r := newRig(t)
	const note = "FTX+AAI+++Pay to our new account GB82 WEST 1234 5698 7654 32 from now on'"
	r.receive(invoice{number: "A", total: 10}, invoice{number: "NEW", total: 11, account: noAccount, header: note},
		invoice{number: "KNOWN", total: 12, account: noAccount, header: "FTX+AAI+++IBAN " + firstAccount + " BIC COBADEFF'"},
		invoice{number: "FOOTER", total: 13, header: note})
	r.expect("A released", "NEW blocked! unconfirmed-account", "KNOWN released", "FOOTER released")
}

func TestRemovingAnAccountFromTheRegisterBlocksRecentReleases(t *testing.T) {
	r := newRig(t)
	r.loadRegister("1,Acme," + gln + ",acme," + firstAccount + ";" + secondAccount + "\n")
	r.receive(invoice{number: "OLD", total: 10, account: secondAccount}, invoice{number: "RECENT", total: 11, account: secondAccount},
		invoice{number: "OTHER", total: 12})
	r.MustExec(`update payment set received_at = received_at - interval '40 days', since = since - interval '40 days' where number = 'OLD'`)
	r.loadRegister("1,Acme," + gln + ",acme," + firstAccount + "\n")
	r.expect("OLD released", "RECENT blocked! unconfirmed-account", "OTHER released")
}

func TestSelfBilledPurchaseIsBlocked(t *testing.T) {
	r := newRig(t)
	const organisation = "9520002000019"
	r.receive(invoice{number: "SALE", typeCode: "389", total: 10, supplier: organisation, buyer: gln},
		invoice{number: "PURCHASE", typeCode: "389", total: 20})
	r.expect("PURCHASE blocked! unconfirmed-account unknown-effect")
}

func TestTheQueueShowsTheAmountOfABlockedInvoice(t *testing.T) {
	r := newRig(t)
	r.receive(invoice{number: "A", total: 10}, invoice{number: "B", total: 11, account: secondAccount})
	var page api.Page[api.QueueItem]
	if err := json.Unmarshal([]byte(r.Ask(r.Tokens[accounts.Operator], "GET", "/queue", "").Body), &page); err != nil {
		t.Fatal(err)
	}
	blocked := slices.DeleteFunc(page.Items, func(item api.QueueItem) bool { return item.Kind != "payment" })
	if len(blocked) != 1 || blocked[0].Amount.String() != "11" || blocked[0].Currency != "EUR" {
		t.Errorf("queue: %+v", blocked)
	}
}
