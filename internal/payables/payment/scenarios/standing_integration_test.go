//go:build integration && long

package scenarios_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/payables/payment"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

const directDebit, card = "49", "48"

// releaseForGood sends a release that also applies to later invoices.
func (r *rig) releaseForGood(role accounts.Role, number string, want int) {
	r.T.Helper()
	id := r.One(`select document_id::text from document where number = '` + number + `'`)
	r.ask(role, "POST", "/payments/decisions", `{"action": "release", "standing": true, "note": "agreed", "invoices": [{"document_id": "`+id+`"}]}`, want)
	r.Assess()
}

func (r *rig) standing() []api.StandingRelease {
	r.T.Helper()
	var page api.Page[api.StandingRelease]
	if err := json.Unmarshal([]byte(r.ask(accounts.Viewer, "GET", "/standing-releases", "", http.StatusOK)), &page); err != nil {
		r.T.Fatal(err)
	}
	return page.Items
}

func TestAStandingReleaseCoversTheSameFactsUntilItIsRevoked(t *testing.T) {
	r := newRig(t)
	r.receive(invoice{number: "A", total: 10, means: directDebit}, invoice{number: "QUEUED", total: 11, means: directDebit, day: 2, header: firstDelivery})
	r.releaseForGood(accounts.Operator, "A", http.StatusOK)
	r.receive(invoice{number: "LATER", total: 12, means: directDebit}, invoice{number: "CARD", total: 13, means: card},
		invoice{number: "OTHER", total: 14, means: directDebit, supplier: "9520001000027"},
		invoice{number: "COPY", total: 11, means: directDebit, day: 3, header: firstDelivery})
	r.expect("A released supplier-collects", "QUEUED released supplier-collects", "LATER released supplier-collects",
		"CARD blocked! supplier-collects", "OTHER blocked! unconfirmed-account supplier-collects", "COPY blocked! possible-duplicate supplier-collects")

	list := r.standing()
	if len(list) != 1 || list[0].Number != "A" || list[0].Reason.Code != "supplier-collects" || list[0].UsedAt == nil || list[0].Suspended {
		t.Fatalf("the list is %+v", list)
	}
	revoke := "/standing-releases/" + list[0].ID.String() + "/revoke"
	r.ask(accounts.Viewer, "POST", revoke, `{"note": "ended"}`, http.StatusForbidden)
	r.ask(accounts.Operator, "POST", revoke, `{"note": " "}`, http.StatusUnprocessableEntity)
	r.ask(accounts.Operator, "POST", revoke, `{"note": "ended"}`, http.StatusOK)
	r.ask(accounts.Operator, "POST", revoke, `{"note": "ended"}`, http.StatusNotFound)
	r.MustExec(`update payment set due = true`)
	r.receive(invoice{number: "LAST", total: 15, means: directDebit})
	r.is("released", r.One(`select string_agg(number, ' ' order by document_id) from payment where status = 'released'`), "A QUEUED LATER")
	r.is("the next invoice", r.One(`select status from payment where number = 'LAST'`), "blocked")
}

func TestADuplicateCannotBeReleasedForGood(t *testing.T) {
	r := newRig(t)
	r.receive(invoice{number: "A", total: 10, day: 1, header: firstDelivery}, invoice{number: "B", total: 10, day: 2, header: firstDelivery})
	r.releaseForGood(accounts.Operator, "B", http.StatusUnprocessableEntity)
	r.is("proposals", r.One(`select count(proposal)::text from payment`), "0")
}

func TestAStandingReleaseNeedsTheApprovalsOfEachInvoice(t *testing.T) {
	r := newRig(t)
	r.MustApply(north + ", approval_limits: [100 EUR]}")
	r.receive(invoice{number: "SMALL", total: 10, means: card}, invoice{number: "LARGE", total: 101, means: card},
		invoice{number: "LARGER", total: 102, means: card}, invoice{number: "LARGEST", total: 103, means: card})
	r.releaseForGood(accounts.Operator, "SMALL", http.StatusOK)
	r.decide(accounts.Operator, "release", "", http.StatusOK, "LARGE")
	r.releaseForGood(accounts.Admin, "LARGE", http.StatusUnprocessableEntity) // only one person would have extended it
	r.decide(accounts.Admin, "release", "", http.StatusOK, "LARGE")
	r.releaseForGood(accounts.Operator, "LARGER", http.StatusOK)
	r.expect("SMALL released supplier-collects", "LARGE released supplier-collects", "LARGER blocked! supplier-collects",
		"LARGEST blocked! supplier-collects")
	r.decide(accounts.Admin, "release", "", http.StatusUnprocessableEntity, "LARGER") // the approver may not have seen its scope
	r.releaseForGood(accounts.Admin, "LARGER", http.StatusOK)
	r.is("released", r.One(`select count(*)::text from payment where status = 'released'`), "4")
	if list := r.standing(); len(list) != 1 || list[0].ApprovedBy == "" {
		t.Errorf("the list is %+v", list)
	}
}

func TestApprovalsForAnotherReasonDoNotLiftTheLimit(t *testing.T) {
	r := newRig(t)
	r.MustApply(north + ", approval_limits: [100 EUR]}")
	r.receive(invoice{number: "SMALL", total: 10, means: card})
	r.releaseForGood(accounts.Operator, "SMALL", http.StatusOK)
	r.MustExec(`update payment_standing_release set approved_by = 'admin'`) // as for a new account
	r.receive(invoice{number: "LARGE", total: 101, means: card})
	r.expect("SMALL released supplier-collects", "LARGE blocked! supplier-collects")
}

func TestAStandingReleaseDoesNotOverruleAnApprover(t *testing.T) {
	r := newRig(t)
	r.MustApply(north + ", approval_limits: [100 EUR]}")
	r.receive(invoice{number: "A", total: 101, means: card}, invoice{number: "DECLINED", total: 102, means: card})
	r.decide(accounts.Operator, "release", "", http.StatusOK, "DECLINED")
	proposed, err := payment.Read(t.Context(), r.Pool, uuid.MustParse(r.One(`select document_id::text from payment where number = 'DECLINED'`)))
	if err == nil {
		err = pgx.BeginFunc(t.Context(), r.Pool, func(tx pgx.Tx) error { return payment.Decline("north", proposed[0])(t.Context(), tx) })
	}
	if err != nil {
		t.Fatal(err)
	}
	r.releaseForGood(accounts.Operator, "A", http.StatusOK)
	r.releaseForGood(accounts.Admin, "A", http.StatusOK)
	r.receive(invoice{number: "LATER", total: 103, means: card})
	r.expect("A released supplier-collects", "DECLINED blocked! supplier-collects", "LATER released supplier-collects")
}

func TestAStandingReleaseEndsWithTheRejectionOfItsInvoice(t *testing.T) {
	for name, reject := range map[string]func(*rig){
		"by this release": func(r *rig) { r.decide(accounts.Operator, "reject", "", http.StatusOK, "A") },
		"during a rollback": func(r *rig) {
			r.MustExec(`update payment set status = 'rejected', decision = decision || '{"action": "reject"}' where number = 'A'`)
		},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t)
			r.receive(invoice{number: "0", total: 1}, invoice{number: "A", total: 10, function: "55"})
			r.releaseForGood(accounts.Operator, "A", http.StatusOK)
			r.receive(invoice{number: "B", total: 11, function: "55"})
			reject(r)
			r.receive(invoice{number: "C", total: 12, function: "55"})
			r.expect("0 released", "A rejected unknown-effect", "B released unknown-effect", "C blocked! unknown-effect")
			r.is("standing releases", fmt.Sprint(len(r.standing())), "0")
		})
	}
}

func TestAStandingReleaseStaysWithItsOrganisation(t *testing.T) {
	r := newRig(t)
	const s = webtest.Supplier(0)
	r.MustApply(s.Configuration())
	receive := func(number string, quantity int, buyer string) {
		text := webtest.Trade{Type: "INVOIC", Number: number, Day: quantity, Header: "PAI+::49'", Quantity: quantity}.Text(s)
		r.Receive(s.ID(), "", strings.Replace(text, "BUYER0", buyer, 1))
		r.Assess()
	}
	receive("A", 1, "BUYER0")
	r.releaseForGood(accounts.Operator, "A", http.StatusOK)
	receive("B", 2, "BUYER0")
	r.MustApply(strings.NewReplacer("buyer-0", "buyer-1", "BUYER0", "BUYER1").Replace(s.Configuration()))
	receive("C", 3, "BUYER1")
	r.expect("A released supplier-collects", "B released supplier-collects", "C blocked! supplier-collects")
	if list := r.standing(); len(list) != 1 || !list[0].Suspended {
		t.Errorf("the list is %+v", list)
	}
}

func TestAStandingReleaseIsSuspendedWhilePaymentChecksAreOff(t *testing.T) {
	r := newRig(t)
	r.receive(invoice{number: "A", total: 10, means: card})
	r.releaseForGood(accounts.Operator, "A", http.StatusOK)
	r.MustApply(northWith("off"))
	list := r.standing()
	if len(list) != 1 || !list[0].Suspended {
		t.Fatalf("the list is %+v", list)
	}
	r.ask(accounts.Operator, "POST", "/standing-releases/"+list[0].ID.String()+"/revoke", `{"note": "ended"}`, http.StatusOK)
}

func TestAStandingReleaseOutlastsItsInvoiceUntilItsPeriodEnds(t *testing.T) {
	r := newRig(t)
	r.receive(invoice{number: "A", total: 10, means: card})
	r.releaseForGood(accounts.Operator, "A", http.StatusOK)
	r.purge("A")
	r.receive(invoice{number: "B", total: 11, means: card})
	r.expect("B released supplier-collects")
	r.MustExec(`update payment_standing_release set created_at = now() - interval '30 years', used_at = now() - interval '20 years';
		update configuration set changed_at = now();
		update partner_revision set spec = jsonb_set(spec, '{retention,records}', '"4000d"')`)
	if _, err := r.Services.Purger.Run(t.Context(), ""); err != nil {
		t.Fatal(err)
	}
	r.is("standing releases", fmt.Sprint(len(r.standing())), "0")
}

func TestAnAcceptedPriceCoversNoOtherExcess(t *testing.T) {
	r := newRig(t)
	const s = webtest.Supplier(0)
	r.MustApply(s.Configuration())
	for _, order := range []string{"PO-1", "PO-2"} {
		r.Receive(s.ID(), "", webtest.Trade{Type: "ORDERS", Number: order, Quantity: 1000, Price: 20}.Text(s))
	}
	day := 1
	bill := func(number, order string, quantity, price int, edits ...string) {
		day++
		header := fmt.Sprintf("RFF+ON:%s'RFF+DQ:LS-%d'", order, day)
		d := webtest.Trade{Type: "INVOIC", Number: number, Day: day, Header: header, Quantity: quantity, Price: price}
		if edits != nil {
			d.Line = "ALC+C++++FC'MOA+8:500'"
		}
		r.Receive(s.ID(), "", strings.NewReplacer(edits...).Replace(d.Text(s)))
		r.Assess()
	}
	bill("A", "PO-1", 40, 25)
	r.releaseForGood(accounts.Operator, "A", http.StatusOK)
	bill("SAME", "PO-1", 30, 25)
	bill("DEARER", "PO-1", 20, 26)
	bill("ORDER", "PO-2", 21, 25)
	bill("CHARGE", "PO-1", 10, 25, ":250'", ":750'")
	bill("EXCESS", "PO-1", 990, 25)
	r.is("released", r.One(`select string_agg(number, ' ' order by document_id) from payment where was_released`), "A SAME")
}

func TestAnAcceptedLayoutCoversNoTotalAboveItsParts(t *testing.T) {
	r := newRig(t)
	const s = webtest.Supplier(0)
	r.MustApply(s.Configuration())
	bill := func(number string, quantity, total int) {
		text := webtest.Trade{Type: "INVOIC", Number: number, Day: quantity, Quantity: quantity}.Text(s)
		r.Receive(s.ID(), "", strings.Replace(text, fmt.Sprint("MOA+77:", 10*quantity), fmt.Sprint("MOA+77:", total), 1))
		r.Assess()
	}
	bill("A", 10, 90)
	r.releaseForGood(accounts.Operator, "A", http.StatusOK)
	bill("BELOW", 11, 95)
	bill("ABOVE", 12, 130)
	r.expect("A released totals-differ", "BELOW released totals-differ", "ABOVE blocked! totals-differ")
}
