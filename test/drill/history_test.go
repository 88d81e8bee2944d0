//go:build integration && long && linux

package drill_test

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"time"

	"github.com/edigw/edigw/internal/testkit/orderchain"
)

// size is the extent of a history and of its disturbances.
type size struct {
	invoices, suppliers, days int
	unusual                   int // the percentage of purchases that have a story
	faults, restores          int
}

// history is what suppliers send and what people intend, on some working days that span three years. It depends only on
// its seed and size, and a run does not change it.
type history struct {
	size
	seed       uint64
	vendors    []*supplier // those with a partner come first
	workdays   []*workday
	byNumber   map[string]*invoice
	upgradeDay int // the last on which the previous release may run

	random *rand.Rand
	serial int
}

// workday has three shifts. In the first two, files arrive and the clerks then work through the queue. In the evening, only a
// few ordinary invoices arrive.
type workday struct {
	date   time.Time
	shifts [3][][]*file // the files of an innermost slice are sent in order
	closes *supplier    // in the morning, the operator removes this supplier's spare account of the day from the register
	holds  []*file      // the operator places legal holds on these at noon
}

// invoice is everything that a supplier sends under one number.
type invoice struct {
	number  string
	debt    *orderchain.Debt
	day     int
	owed    bool // otherwise it bills nothing, or something that another invoice bills
	cents   int  // of its last valid version
	netted  bool // credit notes may offset its debt's invoices, and reach the ERP after them
	verdict verdict
}

// verdict is what happens to an invoice on the day of its arrival.
type verdict int

const (
	undecided verdict = iota
	toReject          // by a clerk, even if it has been released
	toRelease         // by a clerk; it is not payable before that
	toCancel          // by the supplier
)

// A history has fixed dates, so that a seed gives the same run on any day. It ends in the past, because the receipt log
// skips files that are older than the database's time.
var historyStart = time.Date(2023, time.December, 24, 8, 0, 0, 0, time.UTC)

const (
	historyDays     = 1100
	backupAge       = 5 // in days, if a backup is restored on the next working day
	eveningInvoices = 4
)

// followsClosely reports whether a working day is only backupAge days after the previous one.
func (h *history) followsClosely(day int) bool { return day%3 == 2 && day < h.days-1 }

func newHistory(seed uint64, z size) *history {
	h := &history{size: z, seed: seed, vendors: newSuppliers(z.suppliers), byNumber: map[string]*invoice{},
		random: rand.New(rand.NewPCG(seed, 1))}
	h.upgradeDay = h.random.IntN(max(1, z.days/4))
	for day := range z.days {
		date := historyStart.AddDate(0, 0, historyDays*day/(z.days-1))
		if h.followsClosely(day) {
			date = h.workdays[day-1].date.AddDate(0, 0, backupAge)
		}
		h.workdays = append(h.workdays, &workday{date: date, closes: h.anySupplier()})
	}
	told := 0
	for day, w := range h.workdays {
		if day > h.upgradeDay {
			for range 1 + z.invoices/4000 {
				h.addAccount(day)
			}
			for range eveningInvoices {
				p := h.purchase(day, h.anySupplier(), "ordinary")
				p.shift = evening
				p.ordinary()
			}
		}
		h.purchase(day, w.closes, "closed account").toClosedAccount()
		h.purchase(day, h.vendors[0], "legal hold").held()
		// The copies of earlier invoices count towards the day on which they were planned.
		for len(h.byNumber) < min(h.invoicesUntil(day), z.invoices-1) { // the last one is dormant's
			if h.random.IntN(100) >= z.unusual {
				h.purchase(day, h.anySupplier(), "ordinary").ordinary()
				continue
			}
			s := stories[told%len(stories)]
			s.tell(h.purchase(day, h.anySupplier(), s.name))
			told++
		}
		for _, shift := range w.shifts {
			h.random.Shuffle(len(shift), func(i, j int) { shift[i], shift[j] = shift[j], shift[i] })
		}
	}
	h.purchase(z.days-1, dormant, "dormant supplier").toStranger(undecided)
	return h
}

// invoicesUntil returns the number of invoices up to the end of a day. Few of them precede the upgrade, because the previous
// release is slow.
func (h *history) invoicesUntil(day int) int {
	early := min(h.upgradeDay, day) + 1
	before := early * min(h.invoices/h.days, 250)
	return before + (h.invoices-before)*(day+1-early)/(h.days-early)
}

func (h *history) anySupplier() *supplier { return h.vendors[h.random.IntN(h.suppliers)] }

func (h *history) next() int {
	h.serial++
	return 100_000 + h.serial
}

func (h *history) oneIn(n int) bool { return h.random.IntN(n) == 0 }

// laterDay returns a random day from the given one on. It is after the upgrade, because an older release may have known faults.
func (h *history) laterDay(day int) int {
	first := max(day, h.upgradeDay+1)
	return first + h.random.IntN(h.days-first)
}

// dayOf returns the working day of a time.
func (h *history) dayOf(at time.Time) (day int) {
	for day+1 < h.days && !at.Before(h.workdays[day+1].date) {
		day++
	}
	return day
}

func (h *history) newFile(day int, from *supplier, segments string, i *invoice) *file {
	id := h.next()
	return &file{id: id, from: from, reference: id, date: h.workdays[day].date, segments: segments, invoice: i}
}

const (
	morning = iota
	afternoon
	evening
)

func (h *history) send(day, shift int, files ...*file) {
	w := h.workdays[day]
	w.shifts[shift] = append(w.shifts[shift], files)
}

var accountDate = regexp.MustCompile(`:2026\d{4}:102`)

// addAccount adds a vendor that sends the rent, utilities, carriage, deposits and credits of [orderchain.GenerateAccount]
// through the portal. What it bills wrongly arrives up to years later.
func (h *history) addAccount(day int) {
	vendor := &supplier{n: 100 + len(h.vendors)}
	h.vendors = append(h.vendors, vendor)
	shift := h.workdays[day].date.Sub(time.Date(2026, time.December, 20, 0, 0, 0, 0, time.UTC))
	var files []*file
	for _, m := range orderchain.GenerateAccount(h.seed*1000 + uint64(vendor.n)) {
		if m.Debt != nil && m.Debt.Kind == "rejection" { // it needs a decision between two files
			continue
		}
		text := m.Text("", "")
		text = text[strings.Index(text, "UNH+"):strings.Index(text, "UNT+")]
		text = strings.Replace(text, "NAD+SU+9520001000034::9'", vendor.party()+"RFF+VA:"+vendor.vatID()+"'", 1)
		text = accountDate.ReplaceAllStringFunc(text, func(value string) string {
			date, _ := time.Parse("20060102", value[1:9]) // the generator writes valid dates
			return ":" + date.Add(shift).Format("20060102") + ":102"
		})
		if m.Debt == nil {
			files = append(files, h.newFile(day, portal, text, nil))
			continue
		}
		text = strings.Replace(text, "UNS+S'", "TAX+7+VAT+++:::0+Z'UNS+S'", 1)
		i := &invoice{number: m.Number, debt: m.Debt, day: day, owed: m.Honest, cents: m.Cents, netted: m.Debt.Kind == "credit"}
		h.byNumber[i.number] = i
		if m.Honest {
			files = append(files, h.newFile(day, portal, text, i))
			continue
		}
		i.day = h.laterDay(day)
		h.send(i.day, afternoon, h.newFile(i.day, portal, text, i))
	}
	h.send(day, morning, files...)
}

// purchase is one debt, whose story is being added to a history.
type purchase struct {
	*history
	content content
	debt    *orderchain.Debt
	day     int
	shift   int     // of its first invoice
	order   []*file // empty if the gateway has no order
}

func (h *history) purchase(day int, s *supplier, story string) *purchase {
	n := h.next()
	c := content{supplier: s, number: fmt.Sprint("RE-", n), deliveryNote: fmt.Sprint("LS-", 400_000+n), iban: s.account(0),
		date: h.workdays[day].date.AddDate(0, 0, -h.random.IntN(20)), function: original,
		item: h.random.IntN(5000), quantity: 20 + h.random.IntN(200), price: 900 + h.random.IntN(5000)}
	return &purchase{history: h, content: c, day: day, debt: &orderchain.Debt{Kind: story, Owed: c.total()}}
}
