package web

import (
	"fmt"
	"html"
	"regexp"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/testkit/webtest"
)

var (
	changedRow = regexp.MustCompile(`(?s)<tr data-change>.*?</tr>`)
	anyTag     = regexp.MustCompile(`<[^>]*>`)
)

// changedRows returns the text of the rows that a page marks as different.
func changedRows(page string) string {
	rows := strings.Join(changedRow.FindAllString(page, -1), " | ")
	return strings.Join(strings.Fields(html.UnescapeString(anyTag.ReplaceAllString(rows, " "))), " ")
}

func TestAChangedCopyIsComparedOnThePageOfItsDocument(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	r.twoEyes()
	invoice := func(reference, total string, lines ...string) string {
		return strings.NewReplacer("UNS+", strings.Join(lines, "")+"UNS+", "UNT+14", "UNT+18").Replace(billed(reference, "RE-1", total))
	}
	const tea, milk = "LIN+2++TEA:SA'QTY+47:5:KGM'", "LIN+3++MILK:SA'QTY+47:7:LTR'"
	// The lines change places, and one quantity only gains zeros.
	drift := r.drift("", invoice("A", "119.00", tea, milk),
		invoice("B", "129.00", "LIN+2++MILK:SA'QTY+47:7.00:LTR'", "LIN+3++TEA:SA'QTY+47:6:KGM'"))
	document := at("documents", r.One(`select document_id::text from document`))

	for _, path := range []string{document, drift} {
		page := r.open(path)
		r.shows(page, `data-page="document"`, `id="decide"`, "!MOA+")
		rows := changedRows(page.Body)
		if !strings.HasPrefix(rows, "Total (differs) 119.00 EUR 129.00 EUR") || !strings.HasSuffix(rows, "Line 3 (differs) TEA 5 kg 6 kg") ||
			strings.Contains(rows, "MILK") {
			t.Errorf("%s marks %q", path, rows)
		}
	}
	viewed := changedRows(r.pageAs(accounts.Viewer, document))
	if !strings.Contains(viewed, "129.00 EUR") || !strings.HasSuffix(viewed, "Line 3 (differs) Withheld Withheld") {
		t.Errorf("a viewer sees %q", viewed)
	}
	r.MustExec(`update account set amounts_withheld = true where person = 'p. viewer'`)
	if viewed := changedRows(r.pageAs(accounts.Viewer, document)); !strings.HasPrefix(viewed, "Total (differs) Withheld Withheld") {
		t.Errorf("a user without amounts sees %q", viewed)
	}

	revised := r.send(r.open(document), drift+"/decide", "decision", "replace").Header.Get("Location")
	for _, path := range []string{document, revised} {
		if got := captured(`class="chip" href="([^"]+)"[^>]*>Version`, r.open(path).Body); got != document+" "+revised {
			t.Errorf("%s lists the versions %q", path, got)
		}
	}
}

// versionLabels returns the labels in the list of versions of a page.
func (r reviewer) versionLabels(path string) string {
	_, versions, _ := strings.Cut(r.open(path).Body, `id="versions"`)
	versions, _, _ = strings.Cut(versions, "</nav>")
	return captured(`class="chip"[^>]*>([^<]+) <`, versions)
}

// pageOf returns the page of the document that meets an SQL condition.
func (r reviewer) pageOf(condition string) string {
	return at("documents", r.One(`select document_id::text from document where `+condition))
}

func TestTheSuppliersOfAHubStayApart(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	from := func(supplier, account, reference, number, total string) string {
		return strings.NewReplacer("NAD+SU+9520001000010", "NAD+SU+"+supplier, "RE-"+reference, number).Replace(billedTo(account, reference, total))
	}
	const first, second = "9520001000034", "9520001000041"
	// The hub's history shows that these are different suppliers.
	r.Receive("acme", "", from(first, usualAccount, "A", "OLD-A", "70"))
	r.Receive("acme", "", from(second, newAccount, "B", "OLD-B", "80"))
	r.Receive("acme", "", from("9520001000058", "GB29NWBK60161331926819", "C", "OLD-C", "90"))
	r.drift("", from(first, usualAccount, "1", "H-1", "110"), from(second, newAccount, "2", "H-1", "220"),
		from(first, usualAccount, "1", "H-1", "115"))
	r.Assess()
	r.Receive("acme", "", from(first, newAccount, "3", "H-2", "330"))
	r.Assess()

	blocked := r.open(r.pageOf(`number = 'H-2'`)).Body
	if got := captured(`<strong>(DE\d+)</strong> \(<a`, blocked); got != usualAccount {
		t.Errorf("the previous accounts are %q, want only %s", got, usualAccount)
	}
	for condition, want := range map[string]string{
		`tax_inclusive = 110`: "Version 1 Copy Same number",
		`tax_inclusive = 220`: "Version 1 Same number Same number",
	} {
		if got := r.versionLabels(r.pageOf(condition)); got != want {
			t.Errorf("%s: the versions are %q, want %q", condition, got, want)
		}
	}
	var list api.Page[api.Invoice]
	r.Get(accounts.Viewer, "/invoices?grouped=true&status=held", &list)
	if len(list.Items) != 1 || list.Items[0].Page != r.pageOf(`tax_inclusive = 110`) {
		t.Errorf("the held change is grouped under %+v", list.Items)
	}
}

func TestCopiesWithoutPaymentChecks(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	r.MustApply(`{kind: Organisation, id: south, name: Southern, payment_checks: "off", identifiers: [{qualifier: "14", id: "9520002000026"}]}
---
{kind: Partner, id: cork, organisation: south, four_eyes: "off", identifiers: [{qualifier: "14", id: "9520001000034"}]}
---
{kind: Partner, id: hub, organisation: south, four_eyes: "off", identifiers: [{qualifier: "14", id: "9520001000041"}]}`)
	receive := func(partner, reference, number, total string) string {
		text := webtest.Invoice{Reference: reference, Number: number, Total: total, Sender: "9520001000034"}.Text()
		if partner == "hub" {
			text = strings.Replace(text, "9520001000034", "9520001000041", 1)
		}
		r.Receive(partner, "", strings.ReplaceAll(text, "9520002000019", "9520002000026"))
		return at("drift", r.One(`select coalesce(max(alert_id::text), '') from drift_alert`))
	}
	receive("cork", "A", "RE-01", "119.00")
	r.decide(receive("cork", "B", "RE1", "119.00"), "keep_original")
	r.decide(receive("cork", "C", "RE-01", "129.00"), "replace")
	throughHub := receive("hub", "D", "RE-01", "139.00")
	original, revised := r.pageOf(`revision = 1`), r.pageOf(`revision = 2`)

	const want = "Version 1 Version 2 Possible copy RE1 Copy"
	for _, path := range []string{original, revised, throughHub} {
		if got := r.versionLabels(path); got != want {
			t.Errorf("%s: the versions are %q, want %q", path, got, want)
		}
	}
	if steps := captured(`data-step="(receipt|proposal|decision|revision)"`, r.open(revised).Body); !strings.HasPrefix(steps, "receipt ") {
		t.Errorf("the receipt was sent on arrival, but the timeline is %q", steps)
	}
	r.shows(r.open(throughHub), "Partner cork", "Partner hub")

	// Whatever has been purged of the original, the page opens and the copy can be refused.
	for _, purge := range []string{`delete from document where revision = 1`, `delete from drift_alert where state = 'resolved'`,
		`delete from payload where partner_id = 'cork'`} {
		r.MustExec(purge)
		r.shows(r.open(revised), `data-page="document"`)
		r.shows(r.open(throughHub), `value="keep_original"`)
	}
	r.MustExec(`delete from document`)
	r.decide(throughHub, "keep_original")
}

func TestTheComparisonHidesNoChange(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	invoice := func(reference, number string, replacements ...string) string {
		text := strings.NewReplacer(replacements...).Replace(billed(reference, number, "119.00"))
		return strings.Replace(text, "UNT+14", fmt.Sprint("UNT+", strings.Count(text, "'")-2), 1)
	}
	long := []string{"UNS+", strings.Repeat("LIN+2++TEA:SA'QTY+47:5'", 250) + "UNS+"}
	cancellation := r.drift("", invoice("A", "RE-1", long...), invoice("A", "RE-1", "RE-1+9", "RE-1+1"))
	taxed := func(category, discount string) string {
		return invoice("B", "RE-2", "UNS+", "TAX+7+VAT+++:::0+"+category+"'ALC+A++++DI'MOA+8:"+discount+"'UNS+",
			"UNT+", "TAX+7+VAT+++:::0+"+category+"'MOA+124:0'UNT+")
	}
	terms := r.drift("", taxed("E", "1"), taxed("AE", "2"))
	for path, want := range map[string]string{
		cancellation: "(differs) Original Cancellation",
		terms:        "Tax category AE · Discount 2.00 EUR | Tax 0 % (differs) Tax category E Tax category AE",
	} {
		if rows := changedRows(r.open(path).Body); !strings.Contains(rows, want) {
			t.Errorf("want %q in %.500q", want, rows)
		}
	}

	// The resend omits a message that only the segments can show.
	r.MustApply(strings.Replace(webtest.Configuration, "name: ACME", "name: ACME\ntypes: [INVOIC, REMADV]", 1))
	withAdvice := strings.Replace(billed("C", "RE-3", "1.00"), "UNZ+1",
		"UNH+2+REMADV:D:96A:UN'BGM+481+R1+9'DTM+137:20261127:102'UNS+S'MOA+12:1'UNT+6+2'UNZ+2", 1)
	r.shows(r.open(r.drift("", withAdvice, billed("C", "RE-3", "2.00"))), say("comparison.partial"), `data-page="drift_review"`)
}

func TestABlockedDuplicateWithAHeldCopyAsksOneQuestionAtATime(t *testing.T) {
	t.Parallel()
	r := newReviewer(t)
	r.Receive("acme", "", payable("INV-1", "119.00", usualAccount, "20270101"))
	r.Receive("acme", "", payable("INV-2", "119.00", usualAccount, "20270101"))
	r.Assess()
	drift := r.drift("", payable("INV-2", "129.00", usualAccount, "20270101"))

	r.shows(r.open(r.pageOf(`number = 'INV-2'`)), say("payments.means.copy"), drift, `!id="decide"`)
	if n := r.One(`select count(*)::text from audit_entry where action = 'payload.read' and detail ? 'alert_id'`); n != "0" {
		t.Errorf("%s looks at the held copy are audited, but it was not shown", n)
	}
	r.shows(r.open(drift), `id="decide"`, say("payments.means.reject"), "!"+say("payments.means.copy"))
}
