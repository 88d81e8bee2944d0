//go:build integration && long && linux

package drill_test

import (
	"archive/tar"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"math"
	"net/http"
	"slices"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/edigw/edigw/bench/site"
	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/internal/testkit/dovecot"
	"github.com/edigw/edigw/internal/transport/client"
)

// run plays a history against one installation. Only the senders and the ERP work concurrently with its steps.
type run struct {
	*oracle
	t       *testing.T
	program string // the build under test

	site          *site.Site
	gateways      []*gateway
	env           []string
	logs          []byte
	behind        time.Duration // of the database's clock
	buyer, seller identity
	erp           *mockERP
	mail          *dovecot.Server
	mailed        int
	web           *http.Client
	senders       errgroup.Group
	sending       context.Context // ends when a sender fails
	stopSending   context.CancelCauseFunc
	clients       map[string][]*client.Client // of each person, for each gateway
	calls         int

	plain       *plainOracle
	subscribers *subscribers // nil until the plain organisation exists

	moved         map[*supplier]bool // to its successor
	restoreBackup func() error
	unsaved       []change        // since the last backup
	unhindered    map[string]bool // the numbers of today's invoices that no restore may block

	originals map[[sha256.Size]byte]*file // the first file of each invoice
	held      map[*file]bool
	counts    map[string]int
	released  map[release]int   // the most documents that were released at one time
	emails    map[*file][]byte  // the email is the original, so a resend has the same bytes
	queued    map[string]string // the numbers that have been in the queue, with the first cause
}

// release identifies a released document in a way that two runs of a history share.
type release struct {
	number, amount string
	received       int // the working day
}

const concurrentSenders = 16

// play runs a history until it ends, or until the end of the first day with a violation.
func play(t *testing.T, h *history, program string, disturbed bool) *run {
	r := &run{
		oracle: newOracle(h), t: t, program: program,
		web:     &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: concurrentSenders}},
		clients: map[string][]*client.Client{}, moved: map[*supplier]bool{}, originals: map[[sha256.Size]byte]*file{},
		held: map[*file]bool{}, counts: map[string]int{}, released: map[release]int{}, queued: map[string]string{},
		emails: map[*file][]byte{}, plain: &plainOracle{byNumber: map[string]*plainInvoice{}}, unhindered: map[string]bool{},
	}
	r.erp = &mockERP{oracle: r.oracle, byKey: map[string]*entry{}}
	r.sending, r.stopSending = context.WithCancelCause(t.Context())
	r.senders.SetLimit(concurrentSenders)
	var days, evenings [][]func()
	for day, w := range h.workdays {
		var plain [3][]func()
		if disturbed && day > h.upgradeDay { // the comparison of two runs does not concern the plain organisation
			plain = r.plainSteps(day)
		}
		days = append(days, r.steps(w, plain))
		evenings = append(evenings, append(plain[evening], r.transmissions(w.shifts[evening])...))
	}
	if disturbed {
		r.disturb(days, evenings)
		program = testkit.PreviousBinary(t)
	}
	began := time.Now()
	r.install(program)
	defer r.kill(r.gateways...)
	for day, steps := range days {
		if day > 0 {
			r.beginDay(day)
		}
		for _, step := range slices.Concat(steps, evenings[day]) {
			step()
		}
		r.endDay()
		violated := false
		r.locked(func() {
			t.Logf("%4.0f s: day %d, %s: %d invoices, %d bookings", time.Since(began).Seconds(), day,
				r.now().Format(time.DateOnly), len(r.sent), r.bookings)
			violated = len(r.violations) > 0
		})
		if violated {
			return r
		}
	}
	if disturbed {
		r.purge()
	}
	r.readOriginals()
	return r
}

func (r *run) transmissions(list [][]*file) (steps []func()) {
	for _, files := range list {
		steps = append(steps, func() {
			r.send(files)
			r.unsaved = append(r.unsaved, change{files: files})
		})
	}
	return steps
}

// steps returns what happens before the evening of an undisturbed day. plain has the plain organisation's steps of each shift.
func (r *run) steps(w *workday, plain [3][]func()) []func() {
	steps := []func(){r.closeAccount}
	for shift, list := range w.shifts[:evening] {
		steps = slices.Concat(steps, plain[shift], r.transmissions(list))
		steps = append(steps, func() {
			r.unsaved = append(r.unsaved, change{})
			r.settle()
			r.dismissCopies()
			if shift == morning {
				r.readReleases()
				r.decideInvoices()
				r.placeHolds()
			}
		})
	}
	return steps
}

// beginDay restarts the gateways, because a running one reads the database's clock only once a minute.
func (r *run) beginDay(day int) {
	r.stop(r.gateways...)
	if *keep == "" { // a failed run keeps only its last day's logs
		r.logs = nil
	}
	r.locked(func() { r.today = day })
	clear(r.unhindered)
	r.erp.tidy()
	r.behind = time.Since(r.workdays[day].date)
	r.exec(clockSQL(r.behind))
	r.start(r.gateways...)
	r.confirm("/retention/confirm-clock")
}

// idleChecks is how often the gateways must have nothing to do before outstanding work counts as lost.
const idleChecks = 10

func (r *run) endDay() {
	var problems []string
	for idle, fewest := 0, math.MaxInt; idle < idleChecks; idle++ {
		r.awaitProjections("payment", "erp")
		r.settle()
		r.awaitDeliveries()
		problems = slices.Concat(r.outstanding(r.readQueue()), r.blockedByRestore(), r.plainProblems(), r.missingEvents())
		if len(problems) == 0 {
			break
		}
		if len(problems) < fewest {
			idle, fewest = 0, len(problems)
		}
	}
	r.report(problems...)
	r.readReleases()
	r.erp.pay()
}

func (r *run) readQueue() map[string]bool {
	numbers := map[string]bool{}
	for _, item := range r.queue() {
		numbers[item.Number] = true
		r.noteQueued(item.Number, item.Kind+" "+item.Cause)
	}
	if r.gateways[0].program != r.program { // an older release's queue may show only 500 blocked invoices at a time
		for _, p := range r.list("/payments?status=blocked") {
			numbers[p.Number] = true
		}
	}
	return numbers
}

func (r *run) noteQueued(number, cause string) {
	if r.byNumber[number] != nil && r.queued[number] == "" {
		r.queued[number] = cause
	}
}

// readReleases is needed only to compare two runs, which are short.
func (r *run) readReleases() {
	if r.size == full {
		return
	}
	current := map[release]int{}
	for _, p := range r.list("/payments?status=released") {
		key := release{p.Number, p.Amount, r.dayOf(p.ReceivedAt)}
		current[key]++
		r.released[key] = max(r.released[key], current[key])
	}
}

// readOriginals checks that the export has the exact bytes of each invoice, unless its period has ended without a legal hold.
func (r *run) readOriginals() {
	for _, problem := range r.pages(http.MethodPost, "/archive/verify?").Problems {
		r.report(fmt.Sprint("the archive is damaged: ", problem))
	}
	response, err := r.clients[operator][0].Do(r.t.Context(), http.MethodGet, "/archive/export", nil, "", nil)
	must(r.t, err)
	defer response.Body.Close()
	exported := map[[sha256.Size]byte]bool{}
	for files := tar.NewReader(response.Body); ; {
		_, err := files.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		must(r.t, err)
		content, err := io.ReadAll(files)
		must(r.t, err)
		exported[sha256.Sum256(content)] = true
	}
	holds := r.list("/retention/holds?")
	for digest, f := range r.originals {
		switch {
		case r.held[f] && !slices.ContainsFunc(holds, func(h record) bool { return h.Message == f.messageID() }):
			r.report(r.describe(f.invoice, "has lost its legal hold"))
		case exported[digest]:
			r.counts["originals read"]++
		case f.from.expires && !r.held[f] && f.date.AddDate(0, 0, shortOriginals).Before(r.now()):
			r.counts["originals expired"]++
		default:
			r.report(r.describe(f.invoice, "has lost its original"))
		}
	}
}
