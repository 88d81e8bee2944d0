//go:build integration

package gateway_test

import (
	"encoding/hex"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/partners"
)

// A partner migrates, restarts its counter, corrects and resends while its endpoint for acknowledgements fails. Each
// invoice whose last acknowledgement is positive must be posted once or be in the queue, and none whose last one is
// negative may be posted without a decision. The oracle uses only what the partner sent and received, and what the
// operator decided.
func TestLastAcknowledgementIsTrue(t *testing.T) {
	t.Parallel()
	for seed := range uint64(12) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			s := newSupplier(t, seed)
			s.migrate()
			steps := []func(){s.sendNew, s.sendNew, s.sendNew, s.correct, s.correct, s.resend, s.resend, s.resetCounter,
				s.flakyAttempt, s.flakyAttempt, s.flakyAttempt, s.review, func() { s.work() }}
			for i := 1; i <= 60 && !t.Failed(); i++ {
				steps[s.IntN(len(steps))]()
				if i%20 == 0 {
					s.settle()
					s.check()
				}
			}
		})
	}
}

// dispatch is an interchange as its sender sees it: one set of invoices, in one or more versions.
type dispatch struct {
	reference, date string
	invoices        []message // of the latest version
	versions        []string
}

// standing is what the partner and the operator know about one invoice.
type standing struct {
	of              *dispatch
	booked          bool   // by the previous gateway
	decided         bool   // by an operator
	receipt, contrl string // the last transport receipt and CONTRL: "", "received", "accepted" or "rejected"
}

// supplier plays the partner and the operator.
type supplier struct {
	*mailbox
	*rand.Rand
	counter    int
	dispatches []*dispatch
	byDigest   map[[32]byte]*dispatch
	invoices   map[string]*standing
	read       int // acknowledgements in the mailbox that have been applied
}

func newSupplier(t *testing.T, seed uint64) *supplier {
	s := &supplier{mailbox: newMailbox(newRig(t)), Rand: rand.New(rand.NewPCG(seed, 0)),
		byDigest: map[[32]byte]*dispatch{}, invoices: map[string]*standing{}}
	s.policy(func(p *partners.Policy) {
		p.Acceptance, p.OnDrift = []string{"interchange", "message"}[seed%2], []string{"reject", "hold"}[seed/2%2]
		p.FourEyes, p.AcceptsUCI8 = "off", s.IntN(2) == 0
	})
	if seed%3 == 0 {
		s.deferring()
	}
	return s
}

// compose takes the next control reference for one to three new invoices, each invalid with the given chance.
func (s *supplier) compose(date time.Time, invalid float64) *dispatch {
	s.counter++
	d := &dispatch{reference: strconv.Itoa(s.counter), date: date.Format("060102:1504")}
	for range 1 + s.IntN(3) {
		n := len(s.invoices) + 1
		m := message{number: fmt.Sprint("R-", 1000+n), amount: fmt.Sprintf("%d.00", 100+n)}
		if s.Float64() < invalid {
			m.bad = "count"
		}
		d.invoices, s.invoices[m.number] = append(d.invoices, m), &standing{of: d}
	}
	s.dispatches = append(s.dispatches, d)
	s.addVersion(d)
	return d
}

func (s *supplier) addVersion(d *dispatch) {
	text := interchangeFrom("9520001000010:14", d.date, d.reference, d.invoices...)
	d.versions, s.byDigest[sha(text)] = append(d.versions, text), d
}

// migrate imports the keys of interchanges that the previous gateway booked, with varying evidence.
func (s *supplier) migrate() {
	var rows []gateway.ImportRow
	withNumbers := s.IntN(2) == 0
	for range 4 {
		sent := s.now.AddDate(0, 0, -s.IntN(3)*10)
		d := s.compose(sent, 0)
		rows = append(rows, envelope(func(row *gateway.ImportRow) {
			row.Reference = d.reference
			if s.IntN(2) == 0 {
				row.ReceivedAt = sent.Format(time.RFC3339)
			}
			if digest := sha(d.versions[0]); s.IntN(4) == 0 {
				row.PayloadSHA256 = hex.EncodeToString(digest[:])
			}
		}))
		for _, m := range d.invoices {
			s.invoices[m.number].booked = true
			if withNumbers {
				rows = append(rows, gateway.ImportRow{Partner: "acme", Kind: "document", Class: "invoice", Type: "380", Number: m.number,
					Issuer: "9520001000010", IssuerScheme: "9", Date: "2026-11-27"})
			}
		}
	}
	if _, faults := s.importing()(rows...); len(faults) > 0 {
		s.t.Fatalf("import: %+v", faults)
	}
}

func (s *supplier) resetCounter() {
	s.now = s.now.AddDate(0, 0, s.IntN(3))
	if s.IntN(2) == 0 {
		s.counter = 0
		s.t.Log("counter reset")
	}
}

func (s *supplier) sendNew() {
	d := s.compose(s.now, 0.4)
	s.transmit(d, 0)
}

// correct repairs one or all invalid invoices of an interchange, and sends it under the same reference.
func (s *supplier) correct() {
	for _, d := range slices.Backward(s.dispatches) {
		first := slices.IndexFunc(d.invoices, func(m message) bool { return m.bad != "" })
		if first < 0 {
			continue
		}
		all := s.IntN(3) > 0
		for i := range d.invoices {
			if all || i == first {
				d.invoices[i].bad = ""
			}
		}
		s.addVersion(d)
		s.transmit(d, len(d.versions)-1)
		return
	}
}

func (s *supplier) resend() {
	d := s.dispatches[s.IntN(len(s.dispatches))]
	s.transmit(d, s.IntN(len(d.versions)))
}

// transmit sends a version of d and notes the receipt. The partner ignores the receipt for an outdated version.
func (s *supplier) transmit(d *dispatch, version int) {
	r := s.send(d.versions[version])
	s.t.Logf("sent %s version %d of %v: %v, %s", d.reference, version, d.invoices, r.Rules, r.Answer.Told().Word)
	if version < len(d.versions)-1 {
		return
	}
	for _, m := range d.invoices {
		switch invoice := s.invoices[m.number]; {
		case r.Answer == gateway.ToldDeferred:
			invoice.receipt = "received"
		case r.Answer == gateway.ToldDrift && invoice.receipt != "": // an earlier version remains valid
		case r.Rendered.Status >= 300, r.Answer == gateway.ToldPartly && m.bad != "":
			invoice.receipt = "rejected"
		default:
			invoice.receipt = "accepted"
		}
	}
}

// flakyAttempt makes an attempt that may fail or lose its response, and during which the partner may send a correction.
func (s *supplier) flakyAttempt() {
	s.endDelays()
	s.respond = func() (bool, error) {
		s.respond = nil
		if s.IntN(4) == 0 {
			s.correct()
			s.work()
			s.attempt() // a second worker
		}
		timeout := errors.New("timeout")
		i := s.IntN(6)
		return i < 2, []error{nil, timeout, timeout, outbox.ErrNotDone, outbox.ErrNotDone, outbox.ErrFinal}[i]
	}
	s.attempt()
	s.respond = nil
}

type queuedPayload struct {
	Alert  uuid.UUID
	Digest []byte
}

func (s *supplier) queue() []queuedPayload {
	rows, _ := s.Pool.Query(s.t.Context(), `select alert_id, unnest(digests) from drift_alert where state = 'open' order by 1`) // CollectRows returns the error
	list, err := pgx.CollectRows(rows, pgx.RowToStructByPos[queuedPayload])
	if err != nil {
		s.t.Fatal(err)
	}
	return list
}

// review decides one held payload: it is processed if none of its invoices has been posted, and otherwise rejected.
func (s *supplier) review() {
	list := s.queue()
	if len(list) == 0 {
		return
	}
	held := list[s.IntN(len(list))]
	d, choice := s.byDigest[[32]byte(held.Digest)], gateway.ProcessAsNew
	if d == nil {
		return // an alert about one document
	}
	if slices.ContainsFunc(d.invoices, func(m message) bool { return s.postings(m.number) > 0 }) {
		choice = gateway.RejectAndNotify
	}
	_, err := s.Decide(s.t.Context(), gateway.Decision{Alert: held.Alert, Digest: held.Digest, Choice: choice, Reason: "number_reused", By: anna})
	s.t.Logf("decided %s on %s of %v: %v", choice, d.reference, d.invoices, err)
	if _, refused := errors.AsType[*gateway.Refusal](err); refused {
		return // the payload is invalid, or has been decided
	} else if err != nil {
		s.t.Fatal(err)
	}
	for _, m := range d.invoices {
		s.invoices[m.number].decided = true
	}
}

// settle finishes the deferred work and ends the outage. The operator repeats every acknowledgement that has failed.
func (s *supplier) settle() {
	s.work()
	s.drain()
	listed := s.listed()
	for _, a := range listed {
		if a.State == outbox.GivenUp || a.State == outbox.Unknown {
			if err := s.ResolveEffect(s.t.Context(), outbox.EffectRef{Partner: "acme", Event: a.Event}, true, "outage", anna); err != nil {
				s.t.Fatal(err)
			}
		}
	}
	s.drain()
	// A reference is ambiguous after a counter reset, so the record tells which interchange a CONTRL answers.
	for _, text := range s.received[s.read:] {
		i := slices.IndexFunc(listed, func(a *outbox.Acknowledgement) bool { return strings.HasSuffix(text, "UNZ+1+"+a.Reference+"'") })
		s.t.Logf("received %s", text[strings.Index(text, "UCI"):])
		s.apply(s.byDigest[listed[i].SHA256], text)
	}
	s.read = len(s.received)
}

// apply notes a CONTRL as ISO 9735-4 defines it: a message has the action of its UCM, or else that of UCI.
func (s *supplier) apply(d *dispatch, contrl string) {
	results := map[string]string{"4": "rejected", "7": "accepted", "8": "received"}
	for segment := range strings.SplitSeq(contrl, "'") {
		e := strings.Split(segment, "+")
		for i, m := range d.invoices {
			if e[0] == "UCI" {
				s.invoices[m.number].contrl = results[e[4]]
			} else if e[0] == "UCM" && e[1] == strconv.Itoa(i+1) {
				s.invoices[m.number].contrl = results[e[3]]
			}
		}
	}
}

// postings counts how often an invoice has taken effect, in this gateway and the previous one.
func (s *supplier) postings(number string) int {
	n := s.count(`select count(*) from document where number = $1 and state = 'live'`, number)
	if s.invoices[number].booked {
		n++
	}
	return n
}

func (s *supplier) check() {
	queued := map[*dispatch]bool{}
	for _, held := range s.queue() {
		queued[s.byDigest[[32]byte(held.Digest)]] = true
	}
	for number, invoice := range s.invoices {
		postings := s.postings(number)
		positive := invoice.contrl == "accepted" || invoice.receipt == "accepted" || invoice.receipt == "received" && invoice.contrl != "rejected"
		negative := invoice.contrl == "rejected" || invoice.receipt == "rejected"
		switch {
		case postings > 1:
			s.t.Errorf("%s is posted %d times: %+v", number, postings, *invoice)
		case invoice.decided:
		case positive && postings == 0 && !queued[invoice.of]:
			s.t.Errorf("%s is acknowledged, but neither posted nor in the queue: %+v", number, *invoice)
		case negative && postings == 1 && !invoice.booked:
			s.t.Errorf("%s is rejected, but posted without a decision: %+v", number, *invoice)
		}
	}
}
