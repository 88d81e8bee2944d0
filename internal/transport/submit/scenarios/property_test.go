//go:build integration

package scenarios_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/outbound/channel"
	"github.com/edigw/edigw/partners"
)

// world is a partner, an ERP and an operator around one gateway. Every fourth order meets no fault of the partner.
type world struct {
	*backups
	channel.Repeatable
	rand *rand.Rand

	// The partner.
	inbox   []arrival
	seen    map[string]bool // control numbers
	answers []string        // written, but not delivered
	arrived map[uuid.UUID]bool
	valid   map[uuid.UUID]bool // accepted by the translator
	booked  map[string]uuid.UUID

	// The ERP.
	orders, keys int
	recent       [][2]string // key and number of the submissions since the backup
	corrected    map[uuid.UUID]bool

	restored            map[string]bool // numbers that a restore may have affected
	alarms, falseAlarms int
}

type arrival struct {
	id                     uuid.UUID
	control, group, number string
}

var orderParts = regexp.MustCompile(`(?s)\*00401\*(\d+)\*.*GS\*PO\*\w+\*\w+\*\d+\*\d+\*(\d+)\*.*BEG\*00\*SA\*([\w-]+)`)

func faultless(number string) bool { return number[0] == 'C' }

// chance reports true with the given percentage, unless the order is faultless.
func (w *world) chance(number string, percent int) bool {
	return !faultless(number) && w.rand.IntN(100) < percent
}

func (w *world) Send(_ context.Context, _ *partners.Partner, m *channel.Message) (channel.Receipt, error) {
	text, err := io.ReadAll(m.Open())
	w.check(err)
	parts := orderParts.FindStringSubmatch(string(text))
	a := arrival{m.ID, parts[1], parts[2], parts[3]}
	switch {
	case w.chance(a.number, 10):
		return channel.Receipt{}, errDown
	case w.chance(a.number, 10):
		return channel.Receipt{}, errTimeout
	case w.chance(a.number, 10):
		return channel.Receipt{}, errRejected
	}
	if w.inbox, w.arrived[m.ID] = append(w.inbox, a), true; w.chance(a.number, 40) {
		return channel.Receipt{}, errTimeout
	}
	return channel.Receipt{Confirmed: true}, nil
}

// process empties the partner's inbox. The partner recognises a copy only by its control number.
func (w *world) process() {
	for _, a := range w.inbox {
		ak1, advice := "AK1*PO*"+a.group+"~", "OTI*TR*PO*"+a.number+"~TED*848*Unknown store~"
		answers := []string{ak1 + "AK9*A*1*1*1~"}
		switch {
		case w.seen[a.control]:
			answers[0] = []string{"TA1*" + a.control + "*261128*0914*R*025~", ak1 + "AK9*R*1*1*0*19~", ak1 + "AK9*R*1*1*0~"}[w.rand.IntN(3)]
		case w.chance(a.number, 20):
			answers[0] = ak1 + []string{"AK9*R*1*1*0~", "AK2*850*0001~AK5*R*5~AK9*R*1*1*0~"}[w.rand.IntN(2)]
		case w.chance(a.number, 20):
			answers, w.valid[a.id] = append(answers, advice), true
		default:
			if first, twice := w.booked[a.number]; twice {
				w.t.Fatalf("%s was booked from %s and from %s", a.number, first, a.id)
			}
			w.booked[a.number], w.valid[a.id] = a.id, true
		}
		w.seen[a.control] = true
		for _, answer := range answers {
			if !w.chance(a.number, 20) {
				w.answers = append(w.answers, answer)
			}
			if w.chance(a.number, 20) {
				w.answers = append(w.answers, answer)
			}
		}
	}
	w.inbox = nil
}

func (w *world) deliverAnswer() {
	if n := len(w.answers); n > 0 {
		i := w.rand.IntN(n)
		w.x12Answer("P", w.answers[i])
		w.answers = slices.Delete(w.answers, i, i+1)
	}
}

func (w *world) order(number string) {
	w.keys++
	key := fmt.Sprint("k", w.keys)
	w.recent = append(w.recent, [2]string{key, number})
	_, err := w.try("acme", key, x850("0001", number))
	w.check(err)
}

// messages returns all messages, and requires that their statuses are true.
func (w *world) messages() []*outbound.Message {
	w.check(w.Store.Update(w.t.Context()))
	list, err := w.Store.List(w.t.Context(), outbound.Filter{Limit: 1000})
	w.check(err)
	for _, m := range list {
		holds := true
		switch m.Status {
		case outbound.Accepted:
			holds = w.valid[m.ID]
		case outbound.Delivered, outbound.Overdue:
			holds = w.arrived[m.ID]
		case outbound.Rejected:
			holds = w.booked[m.Number] != m.ID
		case outbound.Queued, outbound.Failed, outbound.Held, outbound.Cancelled:
			holds = !w.arrived[m.ID] || m.Hold != nil && m.Hold.Forgotten
		}
		if !holds {
			w.t.Fatalf("%s (%s) is falsely %s: %+v", m.ID, m.Number, m.Status, m.Progress)
		}
	}
	return list
}

// operate handles one message as the manual says. The ERP trusts a rejection; the operator asks the partner.
func (w *world) operate(m *outbound.Message, all []*outbound.Message) {
	if m.Status == outbound.Rejected && !w.corrected[m.ID] {
		w.corrected[m.ID] = true
		w.order(m.Number)
		return
	}
	if slices.ContainsFunc(all, func(o *outbound.Message) bool { return o.Number == m.Number && o.Sending }) {
		return
	}
	w.process()
	if w.alarms++; faultless(m.Number) && !w.restored[m.Number] {
		w.falseAlarms++
	}
	_, booked := w.booked[m.Number]
	action := []outbound.Action{outbound.Resend, outbound.Reissue}[w.rand.IntN(2)]
	switch {
	case booked && m.Status == outbound.Held:
		action = outbound.Cancel
	case m.Status == outbound.Held:
		action = outbound.Release
	case booked, !slices.Contains(m.Allowed(), action):
		action = outbound.Close
	}
	if _, err := w.act(m, action); err != nil {
		if _, refused := errors.AsType[*outbound.Refusal](err); !refused {
			w.t.Fatal(err)
		}
	}
}

func (w *world) step() {
	all := w.messages()
	switch n := w.rand.IntN(100); {
	case n < 14:
		w.orders++
		w.order(fmt.Sprintf("%c-%d", "CFFF"[w.orders%4], w.orders))
	case n < 46:
		w.attempt("acme")
	case n < 56:
		w.process()
	case n < 78:
		w.deliverAnswer()
	case n < 95:
		if open := slices.DeleteFunc(slices.Clone(all), func(m *outbound.Message) bool { return !m.NeedsAttention }); len(open) > 0 {
			w.operate(open[w.rand.IntN(len(open))], all)
		}
	case n < 96: // two days pass, after which the partner has forgotten the control numbers
		for w.process(); len(w.answers) > 0; {
			w.deliverAnswer()
		}
		clear(w.seen)
		w.ahead.Add(int64(48 * time.Hour))
	case n < 98:
		w.backUp()
		w.recent = nil
	default:
		w.rollBack()
		for _, m := range w.messages() {
			w.restored[m.Number] = w.restored[m.Number] || m.Status != outbound.Accepted
		}
		for _, s := range w.recent {
			w.restored[s[1]] = true
			_, err := w.try("acme", s[0], x850("0001", s[1]))
			w.check(err)
		}
	}
}

func TestPartnerNeverBooksTwiceAndNoStatusIsFalse(t *testing.T) {
	t.Parallel()
	for seed := range uint64(6) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			r := newRig(t, "")
			w := &world{backups: r.withBackups(), rand: rand.New(rand.NewPCG(seed, 48)), seen: map[string]bool{}, arrived: map[uuid.UUID]bool{},
				valid: map[uuid.UUID]bool{}, booked: map[string]uuid.UUID{}, corrected: map[uuid.UUID]bool{}, restored: map[string]bool{}}
			r.relay.Target = r.Store.Target(map[string]channel.Channel{"folder": w})
			w.backUp()
			for range 300 {
				w.step()
			}
			w.process()
			w.messages()
			t.Logf("%d orders, %d booked, %d reviews, %d of them false alarms", w.orders, len(w.booked), w.alarms, w.falseAlarms)
			if w.falseAlarms > 0 || len(w.booked) < w.orders/3 {
				t.Error("orders without a fault needed a review, or too few orders were booked")
			}
		})
	}
}
