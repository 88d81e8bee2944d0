package gateway_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/partners"
)

// mailbox is acme's endpoint for acknowledgements, and the relay that sends to it.
type mailbox struct {
	*rig
	relay    *outbox.Relay
	received []string
	// respond, if set, decides whether an acknowledgement arrives and what the attempt returns.
	respond func() (arrives bool, err error)
}

func newMailbox(r *rig) *mailbox {
	m := &mailbox{rig: r}
	r.policy(func(p *partners.Policy) { p.Acknowledge = "webhook" })
	send := func(_ context.Context, s *outbox.Step) (err error) {
		var body outbox.AcknowledgementBody
		if err := json.Unmarshal(s.Body, &body); err != nil {
			return err
		}
		arrives := true
		if m.respond != nil {
			arrives, err = m.respond()
		}
		if arrives {
			m.received = append(m.received, body.Content)
		}
		return err
	}
	ask := func(context.Context, *outbox.Step) (outbox.Outcome, error) { return outbox.NotDone, nil }
	m.relay = &outbox.Relay{Pool: r.Pool, NewID: r.NewID, Log: r.Log,
		Target: outbox.Target{Name: outbox.AcknowledgementWebhook, Send: send, Ask: ask, Corrected: r.Corrected, Attempts: 3}}
	return m
}

// attempt makes one attempt, and reports whether a task was ready.
func (m *mailbox) attempt() bool {
	m.t.Helper()
	task, err := m.relay.Source().Take(m.t.Context(), "acme", time.Hour)
	if err == nil && task != nil {
		err = task.Do(m.t.Context())
	}
	if err != nil {
		m.t.Fatal(err)
	}
	return task != nil
}

// fail makes one attempt, which ends with err and delivers nothing.
func (m *mailbox) fail(err error) {
	m.t.Helper()
	m.respond = func() (bool, error) { return false, err }
	if !m.attempt() {
		m.t.Fatal("no acknowledgement is due")
	}
	m.respond = nil
}

// endDelays makes the idle tasks due, the newest first, as happens when an older one waits for its retry.
func (m *mailbox) endDelays() {
	m.exec(`with resumed as (delete from effect_pause)
		update effect e set due_at = now() - interval '1 second' * (select count(*) from effect where event_id <= e.event_id)
		where state in (1, 2) and lease_id is null`)
}

func (m *mailbox) drain() {
	m.t.Helper()
	for m.endDelays(); m.attempt(); m.endDelays() {
	}
}

// send delivers a payload, and applies the effects of a duplicate.
func (m *mailbox) send(payload string) *gateway.Receipt {
	m.t.Helper()
	receipt, err := m.deliver("acme", "", payload)
	if err != nil {
		m.t.Fatal(err)
	}
	m.Later.Flush(m.t.Context())
	return receipt
}

// listed returns the acknowledgements, oldest first.
func (m *mailbox) listed() []*outbox.Acknowledgement {
	m.t.Helper()
	list, err := outbox.Acknowledgements{Pool: m.Pool}.List(m.t.Context(), outbox.AcknowledgementFilter{Partner: "acme", Limit: 1000})
	if err != nil {
		m.t.Fatal(err)
	}
	slices.Reverse(list)
	return list
}

var overallResult = regexp.MustCompile(`(?:UCI\+[^+]+\+[^+]+\+[^+]+\+|AK9\*)(\w)`)

// want checks the results that the partner has received (UCI 0083 or AK901), and the state of every acknowledgement.
func (m *mailbox) want(results, states string) {
	m.t.Helper()
	var gotResults, gotStates []string
	for _, text := range m.received {
		gotResults = append(gotResults, overallResult.FindStringSubmatch(text)[1])
	}
	for _, a := range m.listed() {
		gotStates = append(gotStates, a.State.String())
	}
	if strings.Join(gotResults, " ") != results || strings.Join(gotStates, " ") != states {
		m.t.Errorf("received %v with states %v; want [%s] with [%s]", gotResults, gotStates, results, states)
	}
}

func TestCorrectionSupersedesRejection(t *testing.T) {
	t.Parallel()
	rejected, corrected := interchange("1", message{number: "R-1", bad: "count"}), interchange("1", message{number: "R-1"})
	for name, failure := range map[string]error{
		"before the first attempt": nil, "after a 503": outbox.ErrNotDone, "after a timeout": errors.New("timeout"),
		"after it was given up": outbox.ErrFinal, "after an unknown result": outbox.ErrInconclusive,
	} {
		t.Run(name, func(t *testing.T) {
			m := newMailbox(newRig(t))
			m.send(rejected)
			if failure != nil {
				m.fail(failure)
			}
			m.send(corrected)
			m.want("", "withdrawn pending")
			m.drain()
			m.send(rejected)
			m.drain()
			m.want("7", "withdrawn done")
		})
	}
	t.Run("a 997 after a 503", func(t *testing.T) {
		m := newMailbox(newRig(t))
		m.inX12()
		m.send(rejected)
		m.fail(outbox.ErrNotDone)
		m.send(corrected)
		m.drain()
		m.want("A", "withdrawn done")
		first := m.listed()[0]
		progress, err := outbox.ReadProgress(t.Context(), m.Pool, []string{"acme"}, []string{first.MessageID}, [][]byte{first.SHA256[:]})
		if want := (outbox.Progress{Functional: outbox.Withdrawn, Type: "997"}); err != nil || progress[0] != want {
			t.Errorf("progress %v, %v", progress, err)
		}
	})
	t.Run("in the same delivery", func(t *testing.T) {
		m := newMailbox(newRig(t))
		m.send(rejected + corrected)
		m.drain()
		m.want("7", "withdrawn done")
	})
	t.Run("with the acceptance in the response", func(t *testing.T) {
		m := newMailbox(newRig(t))
		m.send(rejected)
		m.policy(func(p *partners.Policy) { p.Acknowledge = "response" })
		m.send(corrected)
		m.drain()
		m.want("", "withdrawn")
	})
	for name, c := range map[string]struct {
		err             error
		results, states string
	}{
		"during an attempt that succeeds":      {nil, "4 7", "done done"},
		"during an attempt that fails":         {outbox.ErrNotDone, "7", "withdrawn done"},
		"during an attempt that fails finally": {outbox.ErrFinal, "7", "withdrawn done"},
	} {
		t.Run(name, func(t *testing.T) {
			m := newMailbox(newRig(t))
			m.send(rejected)
			m.respond = func() (bool, error) {
				m.respond = nil
				m.send(corrected)
				if m.attempt() {
					t.Error("the acceptance overtook the rejection")
				}
				return c.err == nil, c.err
			}
			m.drain()
			m.want(c.results, c.states)
		})
	}
	t.Run("during an attempt whose process dies", func(t *testing.T) {
		m := newMailbox(newRig(t))
		m.send(rejected)
		if task, err := m.relay.Source().Take(t.Context(), "acme", time.Hour); task == nil || err != nil {
			t.Fatal(task, err)
		}
		m.send(corrected)
		m.exec(`update effect set due_at = now()`)
		m.drain()
		m.want("7", "withdrawn done")
	})
	t.Run("while its MDN is awaited", func(t *testing.T) {
		m := newMailbox(newRig(t))
		m.send(rejected)
		m.respond = func() (bool, error) { return true, &outbox.Later{In: time.Hour, Why: errors.New("awaiting the MDN")} }
		m.attempt()
		m.respond = nil
		m.send(corrected)
		m.drain()
		m.want("4 7", "withdrawn done")
		step := &outbox.Step{Effect: outbox.Effect{Partner: "acme", Event: m.listed()[0].Event, Target: outbox.AcknowledgementWebhook}}
		if err := (outbox.Awaited{Pool: m.Pool}).Settle(t.Context(), step, nil, nil); err != nil {
			t.Fatal(err)
		}
		m.want("4 7", "done done")
	})
	t.Run("an operator cannot repeat it", func(t *testing.T) {
		m := newMailbox(newRig(t))
		m.send(rejected)
		m.drain()
		m.send(corrected)
		m.drain()
		for i, want := range []error{outbox.ErrNotStuck, nil} {
			if err := m.ResolveEffect(t.Context(), outbox.EffectRef{Partner: "acme", Event: m.listed()[i].Event}, true, "requested", anna); !errors.Is(err, want) {
				t.Errorf("acknowledgement %d: got %v, want %v", i, err, want)
			}
		}
		m.drain()
		m.want("4 7 7", "done done")
	})
	t.Run("an operator cannot send the stored one", func(t *testing.T) {
		r := newRig(t)
		inResponse := &mailbox{rig: r}
		inResponse.send(rejected)
		inResponse.send(corrected)
		newMailbox(r)
		digest := sha(rejected)
		_, err := r.SendAcknowledgement(t.Context(), gateway.Letter{Partner: "acme", MessageID: r.onlyKey(), Digest: digest[:]}, anna)
		if refusal, ok := errors.AsType[*gateway.Refusal](err); !ok || refusal.Code != gateway.NothingToSend {
			t.Errorf("got %v", err)
		}
	})
}

// asEarlierRelease removes from the latest n acknowledgements what earlier releases do not record, and undoes their effect on
// the others. The acknowledgements get distinct times, because the clock of the test stands still.
func (m *mailbox) asEarlierRelease(n int) {
	m.exec(fmt.Sprintf(`
		with numbered as (select event_id, row_number() over (order by event_id desc) as age from functional_acknowledgement),
		task as (
			update effect e set follows = null, state = case when a.withdrawn then 1 else state end,
				ended_at = case when not a.withdrawn then ended_at end
			from functional_acknowledgement a where a.event_id = e.event_id)
		update functional_acknowledgement a set superseded = false, withdrawn = false, created_at = created_at - age * interval '1 second',
			subjects = case when age > %d then subjects end
		from numbered where numbered.event_id = a.event_id`, n))
}

func TestAcknowledgementsOfAnEarlierReleaseAreSuperseded(t *testing.T) {
	t.Parallel()
	rejected, corrected := interchange("1", message{number: "R-1", bad: "count"}), interchange("1", message{number: "R-1"})
	for name, earlier := range map[string]int{"both": 2, "only the acceptance": 1} {
		t.Run(name, func(t *testing.T) {
			m := newMailbox(newRig(t))
			m.send(rejected)
			m.send(corrected)
			m.asEarlierRelease(earlier)
			m.want("", "pending pending")
			m.drain()
			m.want("7", "withdrawn done")
		})
	}
	t.Run("an operator repeats the rejection", func(t *testing.T) {
		m := newMailbox(newRig(t))
		m.send(rejected)
		m.drain()
		m.send(corrected)
		m.drain()
		m.asEarlierRelease(2)
		if err := m.ResolveEffect(t.Context(), outbox.EffectRef{Partner: "acme", Event: m.listed()[0].Event}, true, "requested", anna); err != nil {
			t.Fatal(err)
		}
		m.drain()
		m.want("4 7", "withdrawn done")
	})
	t.Run("but not by another group", func(t *testing.T) {
		m := newMailbox(newRig(t))
		m.inX12With856()
		m.send(oneGroup(7, "IN", 1, false))
		m.send(oneGroup(7, "SH", 1, true))
		m.asEarlierRelease(2)
		m.drain()
		m.want("A R", "done done")
	})
	t.Run("or by a drift", func(t *testing.T) {
		m := newMailbox(newRig(t))
		m.policy(func(p *partners.Policy) { p.DriftAcknowledgement = "reject" })
		m.send(corrected)
		m.send(interchange("1", message{number: "R-2"}))
		m.asEarlierRelease(2)
		m.drain()
		m.want("4 7", "done done")
	})
}

// inX12With856 makes acme send X12, including despatch advices.
func (r *rig) inX12With856() {
	r.inX12()
	r.set("acme", noAddress, func(p *partners.Partner) { p.Types = []string{"810", "856"} })
}

// oneGroup returns an X12 interchange with the given ISA13, GS01 and GS06, whose only set is an 810 or an 856.
func oneGroup(isa13 int, functionalID string, gs06 int, valid bool) string {
	set := fmt.Sprintf("ST*810*0001~BIG*20261127*R-%d~N1*SU*ACME*UL*9520001000010~IT1*1*10*EA*10.00~TDS*10000~CTT*1~", gs06)
	if functionalID == "SH" {
		set = "ST*856*0001~BSN*00*S-1*20261127*0900~HL*1**S~N1*SU*ACME*UL*9520001000010~HL*2*1*I~LIN**VN*A~SN1**5*EA~"
	}
	count := 99
	if valid {
		count = strings.Count(set, "~") + 1
	}
	return fmt.Sprintf("ISA*00*          *00*          *14*9520001000010  *14*9520002000019  *261129*1015*U*00401*%09d*0*P*>~"+
		"GS*%s*A*B*20261129*1015*%d*X*004010~%sSE*%d*0001~GE*1*%[3]d~IEA*1*%09[1]d~", isa13, functionalID, gs06, set, count)
}

func TestAcknowledgementsFollowTheRejectionOfTheirGroup(t *testing.T) {
	t.Parallel()
	rejected := oneGroup(3002, "SH", 3002, false)
	for name, c := range map[string]struct{ next, results string }{
		"a correction with a new ISA13 waits": {oneGroup(3003, "SH", 3002, true), "R A"},
		"another group number does not":       {oneGroup(3003, "SH", 3003, true), "A R"},
		"another kind of group does not":      {oneGroup(3003, "IN", 3002, true), "A R"},
	} {
		t.Run(name, func(t *testing.T) {
			m := newMailbox(newRig(t))
			m.inX12With856()
			m.send(rejected)
			m.fail(outbox.ErrNotDone)
			m.send(c.next)
			m.drain()
			m.want(c.results, "done done")
		})
	}
	t.Run("in the same delivery", func(t *testing.T) {
		m := newMailbox(newRig(t))
		m.inX12With856()
		m.send(rejected + oneGroup(3003, "SH", 3002, true))
		m.drain()
		m.want("R A", "done done")
	})
}

func TestUnrelatedRejectionIsNotWithdrawn(t *testing.T) {
	t.Parallel()
	invoice, despatch := oneGroup(7, "IN", 1, false), oneGroup(7, "SH", 1, true)
	for name, c := range map[string]struct{ rejected, next, results string }{
		"an 856 after an 810":  {invoice, despatch, "R A"},
		"another group number": {invoice, oneGroup(7, "IN", 2, true), "R A"},
		"a DESADV after an INVOIC": {interchange("1", message{number: "R-1", bad: "count"}),
			"UNB+UNOC:3+9520001000010:14+9520002000019:14+261129:1015+1'UNH+1+DESADV:D:96A:UN'BGM+351+S-1+9'DTM+137:20261127:102'" +
				"NAD+SU+9520001000010::9'NAD+BY+9520002000019::9'CPS+1'LIN+1++A:SA'QTY+12:5'UNT+9+1'UNZ+1+1'", "4 7"},
	} {
		t.Run(name, func(t *testing.T) {
			m := newMailbox(newRig(t))
			if strings.HasPrefix(c.rejected, "ISA") {
				m.inX12With856()
			}
			m.send(c.rejected)
			m.fail(outbox.ErrNotDone)
			m.send(c.next)
			m.drain()
			m.want(c.results, "done done")
		})
	}
	for name, c := range map[string]struct {
		next     string
		sendable bool
	}{
		"a stored 997 can be sent after another group": {despatch, true},
		"but not after its correction":                 {oneGroup(7, "IN", 1, true), false},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t)
			r.inX12With856()
			inResponse := &mailbox{rig: r}
			inResponse.send(invoice)
			inResponse.send(c.next)
			newMailbox(r)
			digest := sha(invoice)
			_, err := r.SendAcknowledgement(t.Context(), gateway.Letter{Partner: "acme", MessageID: r.onlyKey(), Digest: digest[:]}, anna)
			if refusal, ok := errors.AsType[*gateway.Refusal](err); c.sendable && err != nil || !c.sendable && (!ok || refusal.Code != gateway.NothingToSend) {
				t.Errorf("got %v", err)
			}
		})
	}
}

func TestDriftRejectionFollowsAcceptance(t *testing.T) {
	t.Parallel()
	m := newMailbox(newRig(t))
	m.policy(func(p *partners.Policy) { p.DriftAcknowledgement = "reject" })
	m.send(interchange("1", message{number: "R-1"}))
	m.fail(outbox.ErrNotDone)
	m.send(interchange("1", message{number: "R-2"}))
	m.send(interchange("2", message{number: "R-3", bad: "count"})) // another interchange does not wait
	m.drain()
	m.want("4 7 4", "done done done")
	if !strings.Contains(m.received[0], "UCI+2+") {
		t.Errorf("first: %s", m.received[0])
	}
}

func TestAdvicesLeaveInOrder(t *testing.T) {
	t.Parallel()
	m := newMailbox(newRig(t))
	m.policy(func(p *partners.Policy) { p.Acknowledge, p.Advise, p.FourEyes = "none", "webhook", "off" })
	m.send(interchange("1", message{number: "R-1"}))
	m.send(interchange("2", message{number: "R-1", amount: "7.00"})) // held
	m.fail(outbox.ErrNotDone)
	m.decide(gateway.RejectAndNotify)
	m.drain()
	if len(m.received) != 2 || !strings.HasSuffix(m.received[0], "+"+m.listed()[0].Reference+"'") {
		t.Errorf("received %q", m.received)
	}
}

func TestDeferredInterchangeGetsAction8(t *testing.T) {
	t.Parallel()
	payload := interchange("701", message{number: "R-1"})
	deferring := func(t *testing.T) *rig {
		r := newRig(t)
		r.deferring()
		r.policy(func(p *partners.Policy) { p.AcceptsUCI8 = true })
		return r
	}
	t.Run("in the response", func(t *testing.T) {
		m := &mailbox{rig: deferring(t)}
		m.received = append(m.received, string(m.send(payload).Items[0].JSON))
		m.works(1)
		m.received = append(m.received, string(m.send(payload).Items[0].JSON))
		m.want("8 7", "")
	})
	t.Run("before the result", func(t *testing.T) {
		m := newMailbox(deferring(t))
		m.send(payload)
		m.drain()
		m.works(1)
		m.drain()
		m.want("8 7", "done done")
	})
	t.Run("never after the result", func(t *testing.T) {
		m := newMailbox(deferring(t))
		m.send(payload)
		m.fail(outbox.ErrNotDone)
		m.works(1)
		m.drain()
		m.want("7", "withdrawn done")
	})
}
