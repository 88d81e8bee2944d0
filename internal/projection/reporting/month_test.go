//go:build integration

package reporting_test

import (
	"cmp"
	"encoding/csv"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	diff "github.com/google/go-cmp/cmp"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/accounts"
)

// tally is the script's own account. It shares nothing with the product's classification.
type tally struct {
	site   *site
	rows   map[string]figures
	posted map[string]int64 // cents of first versions of invoices, by day and currency
}

func (t *tally) add(partner, currency string, change func(*figures)) {
	key := t.site.now().Format(time.DateOnly) + " " + partner + " " + currency
	f := t.rows[key]
	change(&f)
	t.rows[key] = f
}

func (t *tally) retry(i invoice) { t.add(i.partner, "", func(f *figures) { f.Retries++ }) }

func (t *tally) duplicate(i invoice) {
	t.add(i.partner, i.currency, func(f *figures) {
		if i.credit {
			f.Credits, f.CreditCents = f.Credits+1, f.CreditCents+i.cents
		} else {
			f.Invoices, f.InvoiceCents = f.Invoices+1, f.InvoiceCents+i.cents
		}
	})
}

func (t *tally) change(i invoice, increase, accounts int64) {
	t.add(i.partner, i.currency, func(f *figures) {
		f.Changes, f.IncreaseCents, f.BankAccounts = f.Changes+1, f.IncreaseCents+increase, f.BankAccounts+accounts
	})
}

// story is something that a partner does after it has sent invoice i in an interchange with the given reference.
type story func(s *site, want *tally, i invoice, reference string)

var stories = []story{
	func(*site, *tally, invoice, string) {},
	func(s *site, want *tally, i invoice, reference string) { // three retries
		for range 3 {
			s.send(i.partner, s.edifact(reference, i))
			want.retry(i)
		}
	},
	func(s *site, want *tally, i invoice, _ string) { // resent now, as UBL, and on a later day
		again := s.edifact(s.reference(), i)
		s.send(i.partner, again)
		s.send(i.partner, again)
		s.send(i.partner, i.ubl())
		want.duplicate(i)
		want.retry(i)
		s.tomorrow(func() { s.send(i.partner, s.edifact(s.reference(), i)) })
	},
	func(s *site, want *tally, i invoice, _ string) { // only as UBL
		s.send(i.partner, i.ubl())
		want.duplicate(i)
	},
	func(s *site, want *tally, i invoice, reference string) { // the same file over another transport, twice
		s.sendOver("as4", i.partner, s.edifact(reference, i))
		s.sendOver("as4", i.partner, s.edifact(reference, i))
		want.duplicate(i)
		want.retry(i)
	},
	func(s *site, want *tally, i invoice, reference string) { // three increases are refused; the largest counts
		s.decide(s.hold(i.partner, s.edifact(reference, i.plus(1000))), gateway.KeepOriginal)
		s.decide(s.hold(i.partner, s.edifact(s.reference(), i.plus(2550))), gateway.RejectAndNotify)
		want.change(i, 2550, 0)
		s.tomorrow(func() { s.decide(s.hold(i.partner, s.edifact(s.reference(), i.plus(300))), gateway.KeepOriginal) })
	},
	func(s *site, want *tally, i invoice, _ string) { // a decrease is refused on the next day
		alert := s.hold(i.partner, s.edifact(s.reference(), i.plus(-700)))
		s.tomorrow(func() {
			s.decide(alert, gateway.KeepOriginal)
			want.change(i, 0, 0)
		})
	},
	func(s *site, _ *tally, i invoice, reference string) { // an increase is accepted
		s.decide(s.hold(i.partner, s.edifact(reference, i.plus(900))), gateway.Replace)
	},
	func(s *site, _ *tally, i invoice, reference string) { // nobody decides
		s.hold(i.partner, s.edifact(reference, i.plus(5000)))
		i.number = strings.ToLower(i.number)
		s.hold(i.partner, s.edifact(s.reference(), i))
	},
	func(s *site, want *tally, i invoice, _ string) { // a suspected duplicate is confirmed
		i.number = strings.ToLower(i.number)
		s.decide(s.hold(i.partner, s.edifact(s.reference(), i)), gateway.KeepOriginal)
		want.duplicate(i)
	},
	func(s *site, want *tally, i invoice, _ string) { // another bank account
		i.account = "DE02120300000000202051"
		s.decide(s.hold(i.partner, s.edifact(s.reference(), i)), gateway.RejectAndNotify)
		want.change(i, 0, 1)
	},
	func(s *site, want *tally, i invoice, _ string) { // a payee is added
		text := strings.NewReplacer("NAD+BY", "NAD+PE+++Omega Inkasso'NAD+BY", "UNT+15", "UNT+16").Replace(s.edifact(s.reference(), i))
		s.decide(s.hold(i.partner, text), gateway.KeepOriginal)
		want.change(i, 0, 1)
	},
	func(s *site, want *tally, i invoice, _ string) { // another currency, whose amount cannot be compared
		changed := i.plus(9900)
		changed.currency = "SEK"
		s.decide(s.hold(i.partner, s.edifact(s.reference(), changed)), gateway.KeepOriginal)
		want.change(i, 0, 0)
	},
	func(s *site, want *tally, i invoice, _ string) { // a credit note is resent, and its reduction refused
		i.number, i.credit = "G"+i.number, true
		s.send(i.partner, s.edifact(s.reference(), i))
		s.send(i.partner, s.edifact(s.reference(), i))
		want.duplicate(i)
		s.decide(s.hold(i.partner, s.edifact(s.reference(), i.plus(-400))), gateway.KeepOriginal)
		want.change(i, 400, 0)
	},
	func(s *site, _ *tally, i invoice, reference string) { // a refused drift adds a new invoice to an unchanged one
		other := i.plus(1)
		other.number = "X" + i.number
		s.decide(s.hold(i.partner, s.edifact(reference, other, i)), gateway.KeepOriginal)
	},
	func(s *site, want *tally, i invoice, _ string) { // a replacement is accepted, and a further increase refused
		s.decide(s.hold(i.partner, s.edifact(s.reference(), i.plus(1000))), gateway.Replace)
		s.decide(s.hold(i.partner, s.edifact(s.reference(), i.plus(1250))), gateway.KeepOriginal)
		want.change(i, 250, 0)
	},
	func(s *site, want *tally, i invoice, _ string) { // a batch repeats it beside a new invoice
		other := i.plus(77)
		other.number = "Y" + i.number
		s.send(i.partner, s.edifact(s.reference(), other, i))
		want.posted[s.now().Format(time.DateOnly)+" "+i.currency] += other.cents
		want.duplicate(i)
	},
	func(s *site, _ *tally, i invoice, _ string) { // tests are not money
		i.number = "T" + i.number
		for range 2 {
			reference := s.reference()
			s.send(i.partner, strings.Replace(s.edifact(reference, i), reference+"'UNH", reference+"++++++1'UNH", 1))
		}
	},
}

func TestReportEqualsTheScriptedMonth(t *testing.T) {
	t.Parallel()
	const days = 30
	s := newSite(t, (days+1)*24*time.Hour) // the script ends yesterday
	want := &tally{site: s, rows: map[string]figures{}, posted: map[string]int64{}}
	senders := []invoice{{partner: "acme", currency: "EUR"}, {partner: "bolt", currency: "USD"}, {partner: "bolt", currency: "EUR"},
		{partner: "cove", currency: "CHF"}}
	first := s.now().Format(time.DateOnly)
	for day, n := 0, 0; day < days; day++ {
		for range 2 {
			i, reference := senders[n%len(senders)], s.reference()
			i.number, i.cents, i.date = fmt.Sprintf("RE-%d", 1000+n), int64(10_000+n*1337), s.now()
			s.send(i.partner, s.edifact(reference, i))
			want.posted[s.now().Format(time.DateOnly)+" "+i.currency] += i.cents
			stories[n%len(stories)](s, want, i, reference)
			n++
		}
		if day == days-3 { // the earlier days are history, as after an upgrade
			s.Aggregate()
		}
		s.nextDay()
	}
	s.Aggregate()

	var report api.PreventedReport
	query := "?by=day&from=" + first
	s.Get(accounts.Viewer, "/reports/prevented"+query, &report)
	got, totals := map[string]figures{}, map[string]figures{}
	for _, r := range report.Rows {
		got[r.Period+" "+r.Partner+" "+r.Currency] = figuresOf(r.PreventedCurrency)
	}
	if d := diff.Diff(want.rows, got); d != "" || !report.Complete {
		t.Fatalf("complete: %v; rows (-script +report):\n%s", report.Complete, d)
	}
	t.Logf("%d rows; total %+v", len(got), report.Total)

	t.Run("totals stay within their currency", func(t *testing.T) {
		for key, f := range want.rows {
			currency := strings.Split(key, " ")[2]
			x := totals[currency]
			totals[currency] = figures{x.Retries + f.Retries, x.Invoices + f.Invoices, x.InvoiceCents + f.InvoiceCents, x.Credits + f.Credits,
				x.CreditCents + f.CreditCents, x.Changes + f.Changes, x.IncreaseCents + f.IncreaseCents, x.BankAccounts + f.BankAccounts}
		}
		got := map[string]figures{}
		for _, c := range report.Currencies {
			got[c.Currency] = figuresOf(c)
		}
		if d := diff.Diff(totals, got); d != "" {
			t.Error(d)
		}
	})
	t.Run("filters select a day, partner and currency", func(t *testing.T) {
		for key, f := range want.rows {
			part := strings.Split(key, " ")
			var one api.PreventedReport
			s.Get(accounts.Viewer, api.WithQuery("/reports/prevented", "from", part[0], "to", part[0], "partner", part[1], "currency", part[2]), &one)
			i := slices.IndexFunc(one.Rows, func(r api.PreventedRow) bool { return r.Currency == part[2] })
			if i < 0 || figuresOf(one.Rows[i].PreventedCurrency) != f || part[2] != "" && i != len(one.Rows)-1 {
				t.Errorf("%s: %+v, want %+v", key, one.Rows, f)
			}
		}
	})
	t.Run("the pages of invoices add up to the report", func(t *testing.T) {
		var listed, sum, wantSum int64
		for cursor := ""; ; {
			var page api.Page[api.PreventedInvoice]
			s.Get(accounts.Viewer, api.WithQuery("/reports/prevented/invoices", "from", first, "limit", 7, "cursor", cursor), &page)
			for _, i := range page.Items {
				if listed++; i.Document == nil {
					t.Errorf("no original: %+v", i)
				} else if i.Currency == "EUR" {
					sum += cents(i.Amount)
				}
			}
			if cursor = page.Next; cursor == "" {
				break
			}
		}
		wantSum = totals["EUR"].InvoiceCents + totals["EUR"].CreditCents + totals["EUR"].IncreaseCents
		if n := report.Total; listed != n.Invoices+n.CreditNotes+n.Changes || sum != wantSum {
			t.Errorf("%d invoices for %d cents, want %+v for %d", listed, sum, n, wantSum)
		}
	})
	t.Run("the volumes equal the posted invoices", func(t *testing.T) {
		var activity api.Activity
		s.Get(accounts.Viewer, "/reports/activity?period=90d", &activity)
		got := map[string]int64{}
		for _, b := range activity.Buckets {
			for _, c := range b.Currencies {
				got[b.From.Format(time.DateOnly)+" "+c.Currency] = cents(c.InvoiceAmount)
			}
		}
		if d := diff.Diff(want.posted, got); d != "" {
			t.Error(d)
		}
	})
	exported := func(t *testing.T, query string) (rows []map[string]string) {
		a := s.Ask(s.Tokens[accounts.Viewer], http.MethodGet, "/reports/prevented/export"+query, "")
		records, err := csv.NewReader(strings.NewReader(a.Body)).ReadAll()
		if a.Status != http.StatusOK || err != nil {
			t.Fatalf("%d, %v: %s", a.Status, err, a.Body)
		}
		for _, record := range records[1:] {
			row := map[string]string{}
			for i, name := range records[0] {
				row[name] = record[i]
			}
			rows = append(rows, row)
		}
		return rows
	}
	t.Run("the CSV has the same figures and no formulas", func(t *testing.T) {
		rows := exported(t, query)
		if len(rows) != len(report.Rows) {
			t.Fatalf("%d rows, want %d", len(rows), len(report.Rows))
		}
		for i, r := range report.Rows {
			row, name := rows[i], cmp.Or(map[string]string{"cove": "'=Cove"}[r.Partner], r.PartnerName)
			if row["duplicate_invoice_amount"] != r.InvoiceAmount.String() || row["refused_increase_amount"] != r.IncreaseAmount.String() ||
				row["transport_retries"] != fmt.Sprint(r.Retries) || row["partner_name"] != name {
				t.Errorf("%v, want %+v", row, r)
			}
		}
	})
	t.Run("withheld amounts leave only the counts", func(t *testing.T) {
		s.MustExec(`update account set amounts_withheld = true where role = 'viewer'`)
		var counts api.PreventedReport
		if s.Get(accounts.Viewer, "/reports/prevented"+query, &counts); counts.Total != report.Total || len(counts.Rows) != len(report.Rows) {
			t.Errorf("%+v, want %+v", counts.Total, report.Total)
		}
		for _, path := range []string{"prevented" + query, "prevented/invoices?period=90d", "activity?period=90d"} {
			if a := s.Ask(s.Tokens[accounts.Viewer], http.MethodGet, "/reports/"+path, ""); a.Status != http.StatusOK || strings.Contains(a.Body, `amount"`) {
				t.Errorf("%s: %d %s", path, a.Status, a.Body)
			}
		}
		rows := slices.Concat(exported(t, query), exported(t, "?rows=invoices&from="+first))
		if n := report.Total; int64(len(rows)-len(report.Rows)) != n.Invoices+n.CreditNotes+n.Changes {
			t.Errorf("%d rows", len(rows))
		}
		for _, row := range rows {
			for name, value := range row {
				if strings.HasSuffix(name, "amount") && value != "" {
					t.Errorf("%s is %s", name, value)
				}
			}
		}
	})
}
