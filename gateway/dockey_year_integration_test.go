//go:build integration && long

package gateway_test

import (
	"errors"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/payables/matching"
	"github.com/edigw/edigw/internal/payables/payment"
	"github.com/edigw/edigw/internal/projection"
	"github.com/edigw/edigw/internal/testkit/wait"
	"github.com/edigw/edigw/partners"
)

// vendor is a supplier in the simulated year. Every invoice that it issues is a distinct one.
type vendor struct {
	partner           int
	party             string // its NAD segment and what follows it
	format            string // of its numbers; takes the counter
	resets            bool   // the counter restarts each January
	recurring         int    // if not 0, the amount in cents that it bills on day billingDay of each month, and nothing else
	billingDay        int
	period            bool // a recurring invoice states its month
	orders            bool // it cites orders
	perDay            float64
	start             time.Time
	invoices, credits int // counters
}

const (
	simulatedHubs     = 8
	simulatedPartners = simulatedHubs + 40
)

func simulatedGLN(kind, n int) string { return fmt.Sprintf("952%d%09d", kind, n) }

// newVendors returns 50 vendors for each hub, and one for each other partner. Each hub identifies its vendors in one of
// five ways. Half of the vendors number their invoices from 1 or 1001, so they share numbers with many others.
func newVendors(r *rand.Rand, firstDay time.Time) (list []*vendor) {
	for n := range simulatedHubs*50 + simulatedPartners - simulatedHubs {
		v := &vendor{partner: n / 50, orders: r.IntN(3) > 0, perDay: 0.1 + 1.55*r.Float64()*r.Float64()*2, start: firstDay}
		if v.partner >= simulatedHubs {
			v.partner = simulatedHubs + n - simulatedHubs*50
		}
		name := fmt.Sprintf("%c%c Supply Ltd", 'A'+n/26, 'a'+n%26)
		v.party = []string{
			fmt.Sprintf("NAD+SU+%s::9++%s'RFF+VA:DE%09d'", simulatedGLN(5, n), name, n+1),
			fmt.Sprintf("NAD+SU+%s::9'", simulatedGLN(5, n)),
			fmt.Sprintf("NAD+SU+V%d::92++%s'", n, name),
			fmt.Sprintf("NAD+SU+++%s'", name),
			fmt.Sprintf("NAD+SU+V%d::92'", n),
		}[v.partner%5]
		switch r.IntN(6) {
		case 0:
			v.format, v.resets = "%d", true
		case 1:
			v.format, v.resets = []string{"RE-%04d", "INV%05d"}[r.IntN(2)], true
		case 2:
			v.format, v.invoices = "%d", 1000
		default:
			v.format, v.invoices = "%d", r.IntN(9_000_000)
		}
		if r.IntN(8) == 0 { // several vendors charge each of these prices
			v.recurring, v.billingDay, v.period = []int{999, 4900, 9900, 25000, 120000}[r.IntN(5)], 1+r.IntN(3), r.IntN(2) == 0
		}
		if r.IntN(10) == 0 { // a new vendor, whose first counter reset may follow within weeks
			v.start = firstDay.AddDate(0, 0, r.IntN(730))
		}
		list = append(list, v)
	}
	return list
}

// issue returns the bodies of the vendor's messages of one day.
func (v *vendor) issue(r *rand.Rand, day time.Time, order *int) (bodies []string) {
	if v.resets && day.YearDay() == 1 {
		v.invoices, v.credits = 0, 0
	}
	write := func(kind string, number, cents, item int, header string) {
		amount := fmt.Sprintf("%d.%02d", cents/100, cents%100)
		bodies = append(bodies, fmt.Sprintf("BGM+%s+"+v.format+"+9'DTM+137:%s:102'%s%sCUX+2:EUR:4'LIN+1++%d:SA'QTY+47:1'MOA+203:%[7]s'PRI+AAA:%[7]s'UNS+S'MOA+77:%[7]s'",
			kind, number, day.Format("20060102"), header, v.party, item, amount))
	}
	switch {
	case day.Before(v.start):
	case v.recurring > 0 && day.Day() == v.billingDay:
		period := ""
		if v.period {
			period = fmt.Sprintf("DTM+263:%s%s:718'", day.Format("20060102"), day.AddDate(0, 1, -1).Format("20060102"))
		}
		v.invoices++
		write("380", v.invoices, v.recurring, 1, period)
	case v.recurring == 0:
		for range int(v.perDay + r.Float64()) {
			header, cents, item := "", 500+r.IntN(200_000), 1+r.IntN(50)
			if r.IntN(10) == 0 { // list prices recur
				cents = 1000 * (1 + r.IntN(50))
			}
			if *order++; v.orders {
				header = fmt.Sprintf("RFF+ON:PO%d'", *order)
			}
			v.invoices++
			write("380", v.invoices, cents, item, header)
			switch r.IntN(50) {
			case 0: // a credit note with the invoice's number
				write("381", v.invoices, cents, item, header)
			case 1: // one from its own range, which overlaps that of the invoices
				v.credits++
				write("381", v.credits+v.invoices/1000*1000+500, cents, item, header+fmt.Sprintf("RFF+IV:"+v.format+"'", v.invoices))
			}
		}
	}
	return bodies
}

// releasePayments decides the payment status of every invoice, and returns the number that are released.
func releasePayments(r *rig) int {
	all := slices.Collect(maps.Values(r.by))
	store := &payment.Store{Pool: r.Pool, Partners: func() []*partners.Partner { return all }, Now: r.Now, NewID: r.NewID,
		Organisation: func(string) *partners.OrganisationSpec {
			return &partners.OrganisationSpec{Identifiers: []partners.Identifier{{Qualifier: "14", ID: "9520002000019"}}}
		}}
	p := &payment.Projection{Store: store, Matcher: &matching.Matcher{Pool: r.Pool, Outbound: &outbound.Store{Pool: r.Pool},
		Partner: func(id string) *partners.Partner { return r.by[id] }, Partners: store.Partners}}
	// An open transaction of another test can delay the event feed.
	const undecided = `select (select count(*) from document) - (select count(*) from payment where status <> 'pending')`
	wait.Progress(r.t, "every invoice has a payment status", func() (string, bool) {
		for more := true; more; {
			var err error
			if more, err = p.Pass(r.t.Context()); err != nil && !errors.Is(err, projection.ErrWaiting) {
				r.t.Fatal(err)
			}
		}
		n := r.count(undecided)
		return fmt.Sprint(n, " have none"), n <= 0
	})
	return r.count(`select count(*) from payment where status = 'released'`)
}

var allVendors = flag.Bool("all-vendors", false, "send the invoices of every simulated vendor, not of every third")

// TestDistinctInvoicesOfAYearAreNotHeld sends the invoices of 2026, which are over 100,000 with -all-vendors. The
// vendors that reset their counters have also sent those of 2025, so that their numbers recur.
func TestDistinctInvoicesOfAYearAreNotHeld(t *testing.T) {
	t.Parallel()
	wanted, every := 30_000, 3
	if *allVendors {
		wanted, every = 100_000, 1
	}
	r := newBulkRig(t)
	random := rand.New(rand.NewPCG(36, 2026))
	firstDay := time.Date(2025, 1, 1, 12, 0, 0, 0, time.UTC)
	r.now = firstDay
	for n := range simulatedPartners {
		r.set(fmt.Sprint("p", n), edi.Party{ID: simulatedGLN(4, n), Qualifier: "14"}, func(p *partners.Partner) {
			p.Retention.DedupWindow = 800 * 24 * time.Hour
		})
	}
	vendors := newVendors(random, firstDay)
	pending := make([][]string, simulatedPartners)
	sent, history, order, reference := 0, 0, 0, 0
	for day := firstDay; day.Year() < 2027; day = day.AddDate(0, 0, 1) {
		for i, v := range vendors {
			if bodies := v.issue(random, day, &order); i%every == 0 && (day.Year() == 2026 || v.resets) {
				pending[v.partner] = append(pending[v.partner], bodies...)
			}
		}
		if r.now = day; day.Weekday() != time.Friday && day.YearDay() != 365 { // each partner sends weekly
			continue
		}
		for n, bodies := range pending {
			if pending[n] = nil; len(bodies) == 0 {
				continue
			}
			reference++
			var b strings.Builder
			fmt.Fprintf(&b, "UNB+UNOC:3+%s:14+9520002000019:14+%s:1200+%d'", simulatedGLN(4, n), day.Format("060102"), reference)
			for i, body := range bodies {
				fmt.Fprintf(&b, "UNH+%d+INVOIC:D:96A:UN'%sUNT+%d+%[1]d'", i+1, body, strings.Count(body, "'")+2)
			}
			fmt.Fprintf(&b, "UNZ+%d+%d'", len(bodies), reference)
			if rec, err := r.deliver(fmt.Sprint("p", n), "", b.String()); err != nil || rec.Answer != gateway.ToldAccepted {
				t.Fatalf("%+v, %v", rec, err)
			}
			if day.Year() == 2026 {
				sent += len(bodies)
			} else {
				history += len(bodies)
			}
		}
	}
	posted := r.count(`select count(*) from document`)
	const suspicions = `from drift_alert, jsonb_array_elements(detail->'suspicions') as s`
	held := r.count(`select count(*) ` + suspicions)
	t.Logf("%d invoices after %d of the year before: %d held (%.3f%%), %d flagged as possible duplicates", sent, history, held,
		100*float64(held)/float64(sent), r.count(`select count(*) from document where detail->'findings' @> '[{"code": "possible-duplicate"}]'`))
	if sent < wanted || r.posted() != posted || posted+held != sent+history {
		t.Errorf("of %d invoices, %d are posted, %d live and %d held; the rest were absorbed", sent+history, posted, r.posted(), held)
	}
	if n := r.count(`select count(distinct erp_key) from document`); n != posted {
		t.Errorf("%d documents have %d keys", posted, n)
	}
	if released := releasePayments(r); released*100 < (sent+history)*99 {
		t.Errorf("%d of %d invoices are released for payment without a person, want 99%%", released, sent+history)
	} else {
		t.Logf("%d of %d invoices are released for payment without a person", released, sent+history)
	}
	// Vendors that charge one fee on one day under one number, and are identified in different ways, look like one vendor that
	// sends through two partners.
	lookalikes := r.count(`select count(*) ` + suspicions + ` where jsonb_path_query_array(s, '$.reasons[*].code')
		@> '["same-number", "same-date", "same-total", "same-lines", "supplier-unknown"]'`)
	t.Logf("%d of the held invoices equal that of a supplier that cannot be compared", lookalikes)
	if (held-lookalikes)*1000 >= sent || held*100 >= sent {
		var reasons string
		err := r.Pool.QueryRow(t.Context(), `select string_agg(n || ' ' || codes, E'\n' order by n desc) from (
			select count(*) as n, jsonb_path_query_array(s, '$.reasons[*].code')::text as codes `+suspicions+` group by 2) c`).Scan(&reasons)
		t.Errorf("%d of %d invoices are held (%v):\n%s", held, sent, err, reasons)
	}
}
