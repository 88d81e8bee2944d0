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

// operator knows the truth and what has been booked, and repairs only by deciding drifts.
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
		o.oracle.sawQueue(open)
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

// choose returns the decision that leads to the truth, and a description of the page. If there is no such decision,
// its choice is empty.
func (o *operator) choose(d drift, p heldPayload, m *message) (decision gateway.Decision, page string) {
	shown, live := o.shown(d, p, m), o.consumer.live[m.document]
	decision.Alert = d.Alert.ID
	page = fmt.Sprintf("#%d v%d beside %s", m.document.id, m.n, describe(shown, m.document))
	showsOwn := shown != nil && shown.document == m.document
	switch {
	case !o.needs(m):
		decision.Choice = gateway.KeepOriginal
	case showsOwn && (len(live) == 0 || slices.Contains(live, shown)):
		decision.Choice = gateway.Replace
	case len(live) == 0:
		decision.Choice = gateway.ProcessAsNew
	case hasField("Original"): // the form offers the other live documents with the number
		decision.Choice = gateway.Replace
		setField(&decision, "Original", o.consumer.ids[live[0]])
		page += fmt.Sprintf(", naming its v%d", live[0].n)
	case showsOwn:
		decision.Choice = gateway.Replace
	default: // one decision would end another document, and the other would leave the earlier version live
		o.fail([]*message{m}, "the page does not show the live version", "%s", page)
	}
	return decision, page
}

// decideMessages decides each held message separately, in the order of the interchange.
func (o *operator) decideMessages(d drift, p heldPayload) {
	if !hasField("Messages") {
		o.decideTogether(d, p)
		return
	}
	for i, m := range p.messages {
		if i > 0 && !o.rig.reread(d).holds(m) || o.awaitsEarlierVersion(m) {
			continue
		}
		if decision, page := o.choose(d, p, m); decision.Choice != "" {
			setField(&decision, "Messages", []int{m.index})
			o.decide(decision, []*message{m}, page)
		}
	}
}

func (o *operator) decideTogether(d drift, p heldPayload) {
	if slices.ContainsFunc(p.messages, o.awaitsEarlierVersion) {
		return
	}
	var decision gateway.Decision
	var choices []gateway.Choice
	var pages text
	for _, m := range p.messages {
		var page string
		decision, page = o.choose(d, p, m)
		choices, pages = append(choices, decision.Choice), append(pages, page)
	}
	if len(slices.Compact(slices.Clone(choices))) > 1 {
		o.fail(p.messages, "the messages of a drift need different decisions", "%v need %q", pages, choices)
	} else if decision.Choice != "" {
		o.decide(decision, p.messages, fmt.Sprint(pages))
	}
}

func (o *operator) decideInterchange(d drift, p heldPayload) {
	t := p.messages[0].sent
	needed := slices.ContainsFunc(p.messages, o.needs)
	decide := func(choice gateway.Choice) bool {
		return o.decide(gateway.Decision{Alert: d.Alert.ID, Choice: choice, Digest: p.digest[:]}, p.messages,
			fmt.Sprintf("interchange %d (%s)", t.reference, d.Alert.Class))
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
	if refusal, ok := errors.AsType[*gateway.Refusal](err); ok {
		o.fail(messages, fmt.Sprintf("%s is refused", d.Choice), "%s: %s: %v", page, refusal.Code, refusal)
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

func (o *operator) fail(messages []*message, obstacle, format string, args ...any) {
	for _, m := range messages {
		o.obstacles[m.document] = obstacle
		o.log.note(m.document, o.rig.Now(), "operator: %s: %s", obstacle, fmt.Sprintf(format, args...))
	}
}
