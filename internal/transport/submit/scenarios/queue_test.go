package scenarios_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/outbound/channel"
	"github.com/edigw/edigw/internal/platform/lease"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/partners"
)

// bareMessage returns a bare EDIFACT message with the given references, such as "ON:PO-1".
func bareMessage(kind, code, number string, references ...string) string {
	text := fmt.Sprintf("UNH+1+%s:D:96A:UN'BGM+%s+%s+9'DTM+137:20261127:102'", kind, code, number)
	for _, r := range references {
		text += "RFF+" + r + "'"
	}
	text += "NAD+SU+9520002000019::9'NAD+BY+9520001000010::9'" + map[string]string{
		"INVOIC": "CUX+2:EUR:4'LIN+1++9520000001018:EN'QTY+47:1:PCE'MOA+203:1.00'PRI+AAA:1.00'UNS+S'MOA+79:1.00'MOA+77:1.00'",
		"DESADV": "CPS+1'LIN+1++9520000001018:EN'QTY+12:1:PCE'",
		"ORDRSP": "LIN+1+5+9520000001018:EN'QTY+21:1:PCE'UNS+S'",
	}[kind]
	return text + fmt.Sprintf("UNT+%d+1'", strings.Count(text, "'")+1)
}

// queue submits a bare message under its number. The number's first letter selects the type.
func (r *rig) queue(number string, references ...string) *outbound.Message {
	r.t.Helper()
	kind := map[byte][2]string{'I': {"INVOIC", "380"}, 'C': {"INVOIC", "381"}, 'D': {"DESADV", "351"}, 'R': {"ORDRSP", "231"}}[number[0]]
	return r.submit(number, bareMessage(kind[0], kind[1], number, references...), outbound.Queued)
}

func numberIn(content string) string {
	_, rest, _ := strings.Cut(content, "BGM+")
	return strings.Split(rest, "+")[1]
}

// endpoint is a channel whose result depends on the document number.
type endpoint struct {
	channel.Repeatable
	answer  func(number string) error
	tried   []string
	arrived []string
}

func (e *endpoint) Send(_ context.Context, _ *partners.Partner, m *channel.Message) (channel.Receipt, error) {
	text, err := io.ReadAll(m.Open())
	if err != nil {
		return channel.Receipt{}, err
	}
	number := numberIn(string(text))
	if e.tried = append(e.tried, number); e.answer != nil {
		err = e.answer(number)
	}
	if err == nil {
		e.arrived = append(e.arrived, number)
	}
	return channel.Receipt{Confirmed: err == nil}, err
}

func (r *rig) sendTo(c channel.Channel) {
	r.relay.Target = r.Store.Target(map[string]channel.Channel{"folder": c})
}

func (r *rig) endpoint(answer func(number string) error) *endpoint {
	e := &endpoint{answer: answer}
	r.sendTo(e)
	return e
}

// take leases the next task of acme without ending any delay, as a process of its own would.
func (r *rig) take() lease.Piece {
	r.t.Helper()
	other := &outbox.Relay{Pool: r.pool, Target: r.relay.Target, NewID: r.relay.NewID, Log: r.relay.Log}
	task, err := other.Source().Take(r.t.Context(), "acme", 24*time.Hour)
	r.check(err)
	return task
}

// passFrom is like pass, but lets no time pass if a delay has ended since the given time.
func (r *rig) passFrom(since time.Time, limit time.Duration) (d time.Duration) {
	r.t.Helper()
	r.check(r.pool.QueryRow(r.t.Context(), `
		with next as (
			select greatest(least(min(due_at) - now(), $1), '0') as d from (
				select due_at from effect where state <> 3 and lease_id is null union all select due_at from effect_pause) as x
			where due_at > $2),
		tasks as (update effect set due_at = due_at - (select d from next) where state <> 3 and lease_id is null),
		pauses as (update effect_pause set due_at = due_at - (select d from next))
		select d from next`, limit, since).Scan(&d))
	return d
}

// runFor runs the queue of acme for a simulated time.
func (r *rig) runFor(d time.Duration) {
	r.t.Helper()
	for {
		polled := time.Now() // on a busy machine, a delay can end between take and passFrom
		if task := r.take(); task != nil {
			r.check(task.Do(r.t.Context()))
		} else if d <= 0 {
			return
		} else {
			d -= r.passFrom(polled, d)
		}
	}
}

func (r *rig) queueStatus() (q outbox.QueueStatus) {
	r.t.Helper()
	list, err := r.Store.Queues(r.t.Context(), false)
	if r.check(err); len(list) > 0 {
		q = list[0]
	}
	return q
}

func (r *rig) count(f outbound.Filter) int {
	r.t.Helper()
	f.Limit = 1000
	list, err := r.Store.List(r.t.Context(), f)
	r.check(err)
	return len(list)
}

func (r *rig) arrivedInOrder(e *endpoint, want string) {
	r.t.Helper()
	if got := strings.Join(e.arrived, " "); got != want {
		r.t.Errorf("arrived: %s\nwant:    %s", got, want)
	}
}

func TestDespatchAdviceOvertakesInvoicesUnlessOrderIsStrict(t *testing.T) {
	for settings, want := range map[string]string{"": "D1 I1 I2 I3", "order: strict": "I1 I2 D1 I3"} {
		t.Run(settings, func(t *testing.T) {
			r := newRig(t, settings)
			e := r.endpoint(nil)
			for _, number := range []string{"I1", "I2", "D1", "I3"} {
				r.queue(number)
			}
			first := r.take()
			if r.take() != nil {
				t.Error("two messages are in flight by default")
			}
			r.check(first.Do(t.Context()))
			r.runFor(0)
			r.arrivedInOrder(e, want)
		})
	}
}

func TestMessageOfAnEarlierReleaseKeepsItsPlace(t *testing.T) {
	r := newRig(t, "in_flight: 4")
	e := r.endpoint(nil)
	r.queue("I1")
	r.queue("I2")
	r.exec(`update effect set lane = default, provides = default, needs = default where position = 2`)
	r.queue("D1")
	for range 3 {
		task := r.take()
		if r.take() != nil {
			t.Fatal("a message runs beside one whose dependencies are unknown")
		}
		r.check(task.Do(t.Context()))
	}
	r.arrivedInOrder(e, "I1 I2 D1")
}

func TestBadMessageIsSetAside(t *testing.T) {
	r := newRig(t, "")
	broken := true
	e := r.endpoint(func(number string) error {
		if number == "D1" && broken {
			return errTimeout
		}
		return nil
	})
	bad := r.queue("D1")
	r.queue("I1", "AAK:D1")
	r.queue("I2")
	r.queue("I3")
	r.runFor(15 * time.Second)
	r.arrivedInOrder(e, "I2 I3")
	if bad, q := r.is(bad, outbound.Unknown), r.queueStatus(); !bad.NeedsAttention || !bad.Sending || q.SetAside != 1 || q.Failures != 0 {
		t.Errorf("the message is %+v in the queue %+v", bad.Progress, q)
	}
	r.runFor(time.Minute)
	r.queue("I4")
	r.runFor(0)
	r.arrivedInOrder(e, "I2 I3 I4")

	broken = false
	r.must(bad, outbound.Resend)
	r.runFor(0)
	if r.arrivedInOrder(e, "I2 I3 I4 D1 I1"); r.is(bad, outbound.Delivered).NeedsAttention {
		t.Error("the delivered message needs attention")
	}
}

func TestLoneBadMessageDoesNotDelayTheNext(t *testing.T) {
	r := newRig(t, "")
	e := r.endpoint(func(number string) error { return map[string]error{"I1": errDown}[number] })
	bad := r.queue("I1")
	if r.runFor(2 * time.Hour); !r.queueStatus().Paused {
		t.Error("nothing shows that the only message keeps failing")
	}
	r.queue("I2")
	r.runFor(10 * time.Second)
	if r.arrivedInOrder(e, "I2"); r.queueStatus().Paused || !r.is(bad, outbound.Queued).NeedsAttention {
		t.Errorf("the queue is %+v", r.queueStatus())
	}
}

func TestResultsThatEndAMessageDoNotEndTheQueue(t *testing.T) {
	for status, failure := range map[outbound.Status]error{
		outbound.Unknown:  channel.Inconclusive(errors.New("the MDN is signed with an unknown key")),
		outbound.Rejected: fmt.Errorf("%w: decryption failed", outbox.ErrFinal),
	} {
		t.Run(string(status), func(t *testing.T) {
			r := newRig(t, "")
			e := r.endpoint(func(string) error { return failure })
			for i := range 20 {
				r.queue(fmt.Sprint("I", i+1))
			}
			if r.runFor(45 * time.Second); r.count(outbound.Filter{Status: status}) != 3 || !r.queueStatus().Paused {
				t.Errorf("%v were tried, and the queue is %+v", e.tried, r.queueStatus())
			}
			if r.runFor(time.Hour); r.count(outbound.Filter{Status: outbound.Queued}) != 14 {
				t.Errorf("%v were tried within an hour", e.tried)
			}
			e.answer = nil
			r.check(r.Store.Resume(t.Context(), "acme"))
			if r.runFor(0); len(e.arrived) != 14 {
				t.Errorf("after the fix, %v have arrived", e.arrived)
			}
		})
	}
}

func TestClosingTheFailingMessageEndsTheDelay(t *testing.T) {
	r := newRig(t, "order: strict")
	e := r.endpoint(func(number string) error { return map[string]error{"I1": errTimeout}[number] })
	bad := r.queue("I1")
	r.queue("I2")
	if r.runFor(2 * time.Minute); len(e.arrived) > 0 || !r.queueStatus().Paused {
		t.Errorf("%v have arrived, and the queue is %+v", e.arrived, r.queueStatus())
	}
	r.exec(`update effect_pause set due_at = now() + interval '1 hour'`)
	r.must(bad, outbound.Close)
	r.runFor(0)
	r.arrivedInOrder(e, "I2")
}
