//go:build integration && long

package scenarios_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/edigw/edigw/internal/doc/billing"
	"github.com/edigw/edigw/internal/store/accounts"
)

// expectOriginal checks which invoice a possible duplicate is shown beside.
func (r *rig) expectOriginal(number, want string) {
	r.T.Helper()
	if got := r.One(`select coalesce(string_agg(d.number, ' '), '') from payment p, document d
		where p.number = '` + number + `' and jsonb_path_query_array(p.reasons, '$[*].original') ? d.document_id::text`); got != want {
		r.T.Errorf("the original of %s is %q, want %q", number, got, want)
	}
}

func TestAnOpenDepositBlocksUntilItIsDeductedOrCredited(t *testing.T) {
	r := newRig(t)
	r.receive(invoice{number: "D1", typeCode: "386", total: 30, day: 1}, invoice{number: "R2", total: 90, day: 5})
	r.expectDuplicates("acme", "D1 R2!")
	r.receiveInvoice("96A:UN'BGM+380+F3+9'DTM+137:20261206:102'NAD+SU+" + gln + "::9'CUX+2:EUR:4'" +
		"LIN+1++4006381333931:EN'QTY+47:1'MOA+203:100'PRI+AAA:100'UNS+S'MOA+77:100'MOA+113:30'MOA+9:70'")
	r.receive(invoice{number: "D4", typeCode: "386", total: 20, day: 7}, invoice{number: "R5", total: 80, day: 8})
	r.expectDuplicates("acme", "D1 R2 F3 D4 R5!")
	r.expectOriginal("R5", "D4")
	r.receive(invoice{number: "G6", typeCode: "381", total: 20, day: 9, header: "RFF+IV:D4'"})
	r.expectDuplicates("acme", "D1 R2 F3 D4 R5 G6")
}

func TestAnInvoiceThatIsReaddressedToASisterWaitsForTheCredit(t *testing.T) {
	r := newRig(t)
	const sister = "4000001000005"
	r.receive(invoice{number: "R1", total: 10, day: 1})
	r.MustApply(north + `, legal_entities: [{id: south, name: South GmbH, identifiers: [{qualifier: "14", id: "` + sister + `"}]}]}`)
	r.receive(invoice{number: "R2", total: 10, day: 9, buyer: sister})
	r.expectDuplicates("acme", "R1 R2!")
	r.expectOriginal("R2", "R1")
	r.receive(invoice{number: "G3", typeCode: "381", total: 10, day: 9, header: "RFF+IV:R1'"})
	r.expectDuplicates("acme", "R1 R2 G3")
}

func TestADepositThatArrivesAfterItsFinalInvoiceIsBlocked(t *testing.T) {
	r := newRig(t)
	r.receive(invoice{number: "F2", total: 100, day: 5})
	r.receive(invoice{number: "D1", typeCode: "386", total: 30, day: 1}, invoice{number: "D3", typeCode: "386", total: 40, day: 9})
	r.expectDuplicates("acme", "F2 D1! D3")
	r.expectOriginal("D1", "F2")
}

func TestACrowdHidesNoOriginal(t *testing.T) {
	r := newRig(t)
	onOrder := func(number string, order, total int) invoice {
		return invoice{number: number, total: total, header: fmt.Sprintf("%sRFF+ON:%d'", firstDelivery, order)}
	}
	var list []invoice
	for i := 1; i <= billing.MaxCandidates+2; i++ {
		list = append(list, onOrder(fmt.Sprint("R", i), i, i))
	}
	r.receive(append(list, onOrder("AGAIN", 1, 50))...)
	r.MustExec(fmt.Sprintf(`
		insert into payment_bill_key select bill_key, gen_random_uuid()
		from (select bill_key from payment_bill_key group by 1 having count(*) > 16) as k, generate_series(1, %d)`, billing.MaxCrowd))
	r.receive(onOrder("BEYOND", 99, 60))
	if got := r.One(`select string_agg(number, ' ' order by number) from payment where status <> 'released'`); got != "AGAIN BEYOND" {
		t.Errorf("stopped: %s", got)
	}
}

func TestTheFindingAndThePaymentAgreeOnKnownAccounts(t *testing.T) {
	r := newRig(t)
	const third = "DE75512108001245126199"
	for i, account := range []string{firstAccount, secondAccount, secondAccount} {
		r.receive(invoice{number: fmt.Sprint("N", i+1), total: i + 1, account: account})
	}
	r.decide(accounts.Operator, "reject", "", http.StatusOK, "N2", "N3")
	r.registerAcme(firstAccount, third)
	r.receive(invoice{number: "N4", total: 4, account: third}, invoice{number: "N5", total: 5, account: secondAccount})
	for _, rows := range []string{
		`document where detail -> 'findings' @> '[{"code": "new-bank-account"}]'`,
		`payment where reasons @> '[{"code": "unconfirmed-account"}]'`,
	} {
		if got := r.One(`select string_agg(number, ' ' order by number) from ` + rows); got != "N2 N3 N5" {
			t.Errorf("%s: %s", rows, got)
		}
	}
}
