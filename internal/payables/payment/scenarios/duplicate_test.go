//go:build integration && long

package scenarios_test

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/payables/payment"
	"github.com/edigw/edigw/internal/store/accounts"
)

// duplicates lists a partner's invoices, oldest first: released ones by number, and possible duplicates with a "!".
func (r *rig) duplicates(partner string) string {
	r.T.Helper()
	list, err := r.Services.Payments.List(r.T.Context(), payment.Filter{Partner: partner, Limit: 100})
	if err != nil {
		r.T.Fatal(err)
	}
	var words []string
	for _, p := range slices.Backward(list) {
		switch {
		case p.Status == payment.Released:
			words = append(words, p.Number)
		case p.Status == payment.Blocked && p.Has(payment.PossibleDuplicate):
			words = append(words, p.Number+"!")
		default:
			words = append(words, p.Number+":"+string(p.Status))
		}
	}
	return strings.Join(words, " ")
}

func (r *rig) expectDuplicates(partner, want string) {
	r.T.Helper()
	if got := r.duplicates(partner); got != want {
		r.T.Errorf("%s: got %q, want %q\n%s", partner, got, want,
			r.One(`select coalesce(string_agg(reasons::text, ' '), '') from payment where partner_id = '`+partner+`'`))
	}
}

// TestDuplicateSamples in package payment has the other samples.
func TestDuplicateCases(t *testing.T) {
	cases := map[string]string{"invoice-list": "R1 R2 L1:rejected", "suffix": "R-1 R-1A!", "energy-period-billed-again": "N1 N2!"}
	r := newRig(t)
	texts := map[string][]string{}
	envelope := regexp.MustCompile(`UNOC:3\+(\w+):(\w+)\+(\w+):`)
	var configuration strings.Builder
	for name := range cases {
		files, _ := filepath.Glob("../testdata/duplicates/" + name + "*") // the pattern is valid
		for _, file := range files {
			data, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			texts[name] = append(texts[name], strings.Replace(string(data), "+BUYER:", "+"+strings.ReplaceAll(name, "-", "")+":", 1))
		}
		address := envelope.FindStringSubmatch(texts[name][0])
		fmt.Fprintf(&configuration, "---\n{kind: Organisation, id: %s, name: Buyer, identifiers: [{qualifier: %q, id: %q}]}\n---\n"+
			"{kind: Partner, id: %[1]s, organisation: %[1]s, identifiers: [{qualifier: %[2]q, id: %[4]q}], documents: {opt_in: [order]}}\n",
			name, address[2], address[3], address[1])
	}
	r.MustApply(configuration.String())
	for step := range 3 {
		for name, list := range texts {
			if step < len(list) {
				r.Receive(name, "", list[step])
			}
		}
		r.Assess()
	}
	for name, want := range cases {
		r.expectDuplicates(name, want)
	}
}

const firstDelivery, secondDelivery = "RFF+DQ:LS-1'", "RFF+DQ:LS-2'"

func TestARebillFollowsTheCreditForItsOriginal(t *testing.T) {
	r := newRig(t)
	r.receive(invoice{number: "R1", total: 10, day: 1, header: firstDelivery}, invoice{number: "R2", total: 9, day: 2, header: firstDelivery})
	r.expectDuplicates("acme", "R1 R2!")
	r.receive(invoice{number: "G1", typeCode: "381", total: 10, day: 3, header: "RFF+IV:R1'"})
	r.receive(invoice{number: "R3", total: 9, day: 4, header: firstDelivery})
	r.expectDuplicates("acme", "R1 R2 G1 R3!")
	r.decide(accounts.Operator, "reject", "", http.StatusOK, "G1")
	r.expectDuplicates("acme", "R1 R2! G1:rejected R3!")
}

func TestAFinalInvoiceMustDeductEveryDepositThatItCites(t *testing.T) {
	r := newRig(t)
	r.receive(invoice{number: "D1", typeCode: "386", total: 30, day: 1}, invoice{number: "D2", typeCode: "386", total: 30, day: 2})
	body := "UNH+1+INVOIC:D:96A:UN'BGM+380+F1+9'DTM+137:20261221:102'RFF+IV:D1'RFF+IV:D2'NAD+SU+" + gln + "::9'CUX+2:EUR:4'" +
		"LIN+1++4006381333931:EN'QTY+47:1'MOA+203:100'PRI+AAA:100'UNS+S'MOA+77:100'MOA+113:30'MOA+9:70'UNT+16+1'"
	r.Receive("acme", "", "UNB+UNOC:3+"+gln+":14+9520002000019:14+261221:0930+99'"+body+"UNZ+1+99'")
	r.Assess()
	r.expectDuplicates("acme", "D1 D2 F1!")
}

func TestAResendIsNotPayableAfterAnEarlierReleasePurgedItsKey(t *testing.T) {
	r := newRig(t)
	all := []invoice{{number: "PAID", total: 10}, {number: "REFUSED", total: 11, account: secondAccount}, {number: "VOID", total: 12}}
	r.receive(all...)
	r.decide(accounts.Operator, "reject", "", http.StatusOK, "REFUSED")
	r.receive(invoice{number: "VOID", total: 12, function: "1"})
	r.MustExec(`delete from document_key`)
	r.MustExec(`update document set received_at = received_at - interval '1100 days'`)
	r.receive(all...)
	r.expectDuplicates("acme", "PAID REFUSED:rejected VOID:rejected")
}

func TestInvoicesOfEarlierReleasesCount(t *testing.T) {
	r := newRig(t)
	r.receive(invoice{number: "OLDEST", total: 10, day: 1, header: firstDelivery}, invoice{number: "VOID", total: 11},
		invoice{number: "OLD", total: 12, day: 1, header: secondDelivery}, invoice{number: "MISSED", total: 13, day: 2, header: secondDelivery})
	r.MustExec(`
		truncate payment_bill, payment_bill_key, payment_bill_alias;
		delete from payment where number in ('OLDEST', 'VOID');
		update payment set has_bill = null, depends_on = null, status = 'released', was_released = true, attention = false, reasons = '[]', due = true;
		insert into payment_start values (true, now(), '1', pg_current_xact_id()::xid);
		insert into payment_bill_backlog values ('acme')`)
	r.receive(invoice{number: "A", total: 10, day: 5, header: firstDelivery}, invoice{number: "B", total: 12, day: 5, header: secondDelivery},
		invoice{number: "VOID", total: 11, function: "1"})
	r.expect("VOID rejected! ended", "OLD released", "MISSED released", "A blocked! possible-duplicate", "B blocked! possible-duplicate")
}

// throughHub receives an invoice for 10 through a service provider.
func (r *rig) throughHub(number, supplier, header string) {
	r.T.Helper()
	r.MustApply(`{kind: Partner, id: hub, organisation: north, identifiers: [{qualifier: ZZ, id: HUB}]}`)
	r.reference++
	body := fmt.Sprintf("UNH+1+INVOIC:D:96A:UN'BGM+380+%s+9'DTM+137:202612%02d:102'%sNAD+SU+%s::9'NAD+BY+9520002000019::9'CUX+2:EUR:4'"+
		"LIN+1++4006381333931:EN'QTY+47:1'MOA+203:10'PRI+AAA:10'UNS+S'MOA+86:10'", number, r.reference, header, supplier)
	r.Receive("hub", "", fmt.Sprintf("UNB+UNOC:3+HUB:ZZ+9520002000019:14+261221:0900+%d'%sUNT+%d+1'UNZ+1+%[1]d'",
		r.reference, body, strings.Count(body, "'")+1))
	r.Assess()
}

func TestDuplicatesAreSoughtAcrossPartnersAndAliases(t *testing.T) {
	r := newRig(t)
	const stranger, branch = "9520001000058", "9520001000041"
	r.receive(invoice{number: "A", total: 10, header: firstDelivery}, invoice{number: "B", total: 10, header: secondDelivery})
	r.throughHub("AGAIN", gln, firstDelivery)
	r.throughHub("STRANGER", stranger, firstDelivery)
	r.loadRegister("1,Acme," + gln + ";" + branch + ",acme;hub," + firstAccount + "\n")
	r.throughHub("BRANCH", branch, secondDelivery)
	r.expectDuplicates("hub", "AGAIN! STRANGER:blocked BRANCH!") // STRANGER is blocked as an unregistered supplier, not as a duplicate
}

func TestImportedNumbersCountOnEveryRouteAndDoNotExpire(t *testing.T) {
	r := newRig(t)
	var rows []gateway.ImportRow
	for number, issuer := range map[string]string{"RE-1": gln, "RE-2": "", "4712": gln, "4713": ""} {
		rows = append(rows, gateway.ImportRow{Partner: "acme", Kind: "document", Class: "invoice", Type: "380", Number: number,
			Date: "2026-12-01", Issuer: issuer, ReceivedAt: "2016-12-01"})
	}
	err := pgx.BeginFunc(t.Context(), r.Pool, func(tx pgx.Tx) error {
		run, _, err := dedup.BeginImportTx(t.Context(), tx, dedup.Import{ID: uuid.New(), Started: time.Now()}, false)
		if err != nil {
			return err
		}
		importer := gateway.Importer{Partner: r.Directory.Partner, Now: time.Now}
		if _, _, err = importer.ImportTx(t.Context(), tx, run.ID, gateway.ImportRows{First: 1, Rows: rows, Last: true}); err != nil {
			return err
		}
		due, err := dedup.TakeGuards(t.Context(), tx, time.Now().AddDate(10, 0, 0), 10)
		if len(due) > 0 {
			t.Errorf("%d imported keys would be purged", len(due))
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	r.throughHub("RE-1", gln, "") // held on arrival, so it has no payment
	r.throughHub("RE-4712", gln, "")
	r.throughHub("RE002", gln, "")
	r.throughHub("RE-3", gln, "")
	r.throughHub("4713", "9520001000058", "")
	r.receive(invoice{number: "RE-004713", total: 20})
	r.expectDuplicates("hub", "RE-4712! RE002! RE-3 4713")
	r.expectDuplicates("acme", "RE-004713!")
}

func TestLaterInvoicesDoNotDisplaceAnOriginal(t *testing.T) {
	r := newRig(t)
	list := []invoice{{number: "A", total: 10, header: "RFF+CT:99'"}, {number: "COPY", total: 10}}
	for i := range 20 {
		list = append(list, invoice{number: fmt.Sprint("R", i+1), total: 10, header: fmt.Sprintf("RFF+CT:%d'", i+1)})
	}
	r.receive(list...)
	r.MustExec(`update payment set due = true where number = 'COPY'`)
	r.Assess()
	if got := r.One(`select reasons::text from payment where number = 'COPY' and status = 'blocked'`); !strings.Contains(got, "invoice A.") {
		t.Errorf("reasons: %s", got)
	}
}
