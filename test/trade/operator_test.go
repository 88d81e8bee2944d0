//go:build integration

package trade_test

import (
	"errors"
	"fmt"
	"slices"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/gateway"
)

// operator knows the truth and what has been booked, and repairs only by deciding drifts. A colleague approves each proposal.
type operator struct {
	rig      *rig
	consumer *consumer
	oracle   *oracle
	log      *histories

	decisions int
	obstacles map[*document]string // why the last attempt to decide one of its messages failed
}

// work decides the queue from the top, and tries the refused decisions again until none succeeds.
func (o *operator) work() {
	for {
		before, open := o.decisions, o.rig.drifts()
		o.oracle.sawQueue(waitingIn(open))
		for _, d := range open {
			for _, p := range o.rig.reread(d).payloads {
				if d.Alert.Kind == dedup.KindDocument {
					o.decideMessages(d, p)
				} else if !slices.ContainsFunc(p.messages, o.awaitsEarlierVersion) {
					o.decideInterchange(d, p)
				}
			}
		}
		if o.decisions == before {
			return
		}
	}
}

func (o *operator) awaitsEarlierVersion(m *message) bool { return o.oracle.hasGap(m.document) }

// needs reports whether a message has the last version that has arrived, and the consumer lacks that version.
func (o *operator) needs(m *message) bool {
	live := o.consumer.live[m.document]
	switch {
	case !m.means(o.oracle.latest(m.document)):
		return false
	case m.cancelled:
		return len(live) > 0
	}
	return !slices.ContainsFunc(live, func(has *message) bool { return has.means(m.version) })
}

// shown returns the message of the document that the page shows beside a held one, or nil.
func (o *operator) shown(d drift, p heldPayload, m *message) *message {
	id := o.rig.matched(d.Alert, p.digest, m)
	for o.consumer.replacedBy[id] != uuid.Nil {
		id = o.consumer.replacedBy[id]
	}
	return o.consumer.sources[id]
}

// choose returns the decision that leads to the truth, and a description of the page.
func (o *operator) choose(d drift, p heldPayload, m *message) (decision gateway.Decision, page string) {
	shown, live := o.shown(d, p, m), o.consumer.live[m.document]
	decision = gateway.Decision{Alert: d.Alert.ID, Messages: []int{m.index}}
	page = fmt.Sprintf("#%d v%d beside %s", m.document.id, m.n, describe(shown, m.document))
	showsOwn := shown != nil && shown.document == m.document
	switch {
	case !o.needs(m):
		decision.Choice = gateway.KeepOriginal
	case showsOwn && (len(live) == 0 || slices.Contains(live, shown)):
		decision.Choice = gateway.Replace
	case len(live) == 0:
		decision.Choice = gateway.ProcessAsNew
	default: // the form offers the other live documents with the number
		decision.Choice, decision.Original = gateway.Replace, o.consumer.ids[live[0]]
		page += fmt.Sprintf(", naming its v%d", live[0].n)
	}
	return decision, page
}

// trustsPage reports whether the operator accepts a change because it is newer than the version for which it was held,
// and overlooks that an even newer one has been posted since. The envelopes of the two must show their true order.
func (o *operator) trustsPage(d drift, p heldPayload, m *message) bool {
	shown, live := o.consumer.sources[o.rig.matched(d.Alert, p.digest, m)], o.consumer.live[m.document]
	return shown != nil && shown.document == m.document && shown.n < m.n && len(live) == 1 && live[0].n > m.n &&
		live[0].visiblyFollows(m)
}

// decideMessages decides each held message separately, in the order of the interchange.
func (o *operator) decideMessages(d drift, p heldPayload) {
	for i, m := range p.messages {
		if i > 0 && !o.rig.reread(d).holds(m) || o.awaitsEarlierVersion(m) {
			continue
		}
		decision, page := o.choose(d, p, m)
		if decision.Choice == gateway.KeepOriginal && o.trustsPage(d, p, m) {
			trial := decision
			trial.Choice = gateway.Replace
			if o.decide(trial, []*message{m}, page+", although it is out of date") {
				continue
			}
		}
		// A refusal names the version that was posted in the meantime, and asks to compare the message with that.
		if !o.decide(decision, []*message{m}, page) && decision.Choice != gateway.KeepOriginal && o.consumer.last[m.document] != uuid.Nil {
			decision.Choice, decision.Original = gateway.Replace, o.consumer.last[m.document]
			o.decide(decision, []*message{m}, page+", naming its last version")
		}
	}
}

func (o *operator) decideInterchange(d drift, p heldPayload) {
	t := p.messages[0].sent
	needed := slices.ContainsFunc(p.messages, o.needs)
	decide := func(choice gateway.Choice) bool {
		return o.decide(gateway.Decision{Alert: d.Alert.ID, Choice: choice, Digest: p.digest[:]}, p.messages,
			fmt.Sprintf("interchange %s (%s)", t.controlReference(), d.Alert.Class))
	}
	switch isResend := t.sameReferenceAs == d.accepted || d.accepted.sameReferenceAs == t; {
	case isResend && needed:
		decide(gateway.Replace)
	case isResend:
		decide(gateway.KeepOriginal)
	case !decide(gateway.ProcessAsNew) && !needed: // the counter was reset
		decide(gateway.KeepOriginal)
	}
}

func (o *operator) decide(d gateway.Decision, messages []*message, page string) bool {
	d.By, d.Reason = gateway.Person{Name: "operator", Role: "operator"}, "confirmed_with_partner"
	o.rig.advance(o.rig.Now())
	ruling, err := o.rig.Decide(o.rig.t.Context(), d)
	if err == nil && ruling.State == "awaiting_approval" {
		ruling = must(o.rig.Approve(o.rig.t.Context(), d.Alert, gateway.Person{Name: "approver", Role: "approver"}))(o.rig.t)
	}
	if refusal, ok := errors.AsType[*gateway.Refusal](err); ok {
		for _, m := range messages {
			o.obstacles[m.document] = fmt.Sprintf("%s is refused as %s", d.Choice, refusal.Code)
			o.log.note(m.document, o.rig.Now(), "operator: %s on %s is REFUSED: %v", d.Choice, page, refusal)
		}
		return false
	}
	check(o.rig.t, err)
	o.decisions++
	for _, m := range messages {
		delete(o.obstacles, m.document)
		o.log.note(m.document, o.rig.Now(), "operator: %s on %s: posted %d, superseded %d, cancelled %d, absorbed %d, held %d",
			d.Choice, page, ruling.Posted, ruling.Replaced, ruling.Cancelled, ruling.Absorbed, ruling.Held)
	}
	o.rig.settle()
	o.consumer.read()
	return true
}
