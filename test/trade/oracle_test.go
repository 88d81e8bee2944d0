//go:build integration

package trade_test

import (
	"slices"
	"time"

	"github.com/edigw/edigw/dedup"
)

// The verdicts on a document.
const (
	right       = "right"
	queued      = "wrong, but queued"
	lost        = "silently lost"
	stale       = "silently stale"
	doubled     = "silently doubled"
	wronglyLive = "silently live after its cancellation"
	unknowable  = "no receiver could tell"
)

// oracle compares the consumer's records with the last version of each document that has arrived.
type oracle struct {
	documents []*document
	consumer  *consumer
	log       *histories

	arrived  map[*document][]*message // in order, without exact retries
	held     map[*message]bool        // it was in a drift of its own at the end of a day
	inQueue  map[*document]bool       // now
	worst    map[*document]string     // the first silent failure, or else queued
	sameName map[[2]string][]*document
}

func newOracle(documents []*document, c *consumer, log *histories) *oracle {
	o := &oracle{documents: documents, consumer: c, log: log, arrived: map[*document][]*message{}, held: map[*message]bool{},
		worst: map[*document]string{}, sameName: map[[2]string][]*document{}}
	for _, d := range documents {
		name := [2]string{d.class, d.number}
		o.sameName[name] = append(o.sameName[name], d)
	}
	return o
}

// sawArrival reports whether the transmission has arrived for the first time.
func (o *oracle) sawArrival(t *transmission) bool {
	if slices.Contains(o.arrived[t.messages[0].document], t.messages[0]) {
		return false
	}
	for _, m := range t.messages {
		o.arrived[m.document] = append(o.arrived[m.document], m)
	}
	return true
}

func (o *oracle) sawQueue(open []drift) {
	o.inQueue = map[*document]bool{}
	for _, d := range open {
		for _, p := range d.payloads {
			for _, m := range p.messages {
				o.inQueue[m.document] = true
				o.held[m] = o.held[m] || d.Alert.Kind == dedup.KindDocument || !m.sent.sharesReference
			}
		}
	}
}

// first returns the first message with a version that arrived, or nil.
func (o *oracle) first(v *version) *message {
	for _, m := range o.arrived[v.document] {
		if m.version == v {
			return m
		}
	}
	return nil
}

// latest returns the last version that has arrived, or nil.
func (o *oracle) latest(d *document) (last *version) {
	for _, m := range o.arrived[d] {
		if last == nil || m.n > last.n {
			last = m.version
		}
	}
	return last
}

// hasGap reports whether a version has been overtaken and is still under way.
func (o *oracle) hasGap(d *document) bool {
	return slices.ContainsFunc(d.versions[:o.latest(d).n], func(v *version) bool { return o.first(v) == nil })
}

// has reports whether the consumer's records of a document are exactly those of version v.
func (o *oracle) has(v *version) bool {
	live := o.consumer.live[v.document]
	return v.cancelled && len(live) == 0 || len(live) == 1 && live[0].means(v)
}

func (o *oracle) verdict(d *document) string {
	last, live := o.latest(d), o.consumer.live[d]
	switch {
	case last == nil || o.has(last):
		return right
	case o.inQueue[d]:
		return queued
	case o.olderLooksNewest(last):
		return unknowable
	case last.cancelled:
		return wronglyLive
	case len(live) == 0:
		return lost
	case len(live) > 1:
		return doubled
	}
	return stale
}

// olderLooksNewest is the only excuse. The consumer has an older version that is marked as a correction, and that the
// receiver first saw with a later control reference than the last version, and with no earlier date or time.
func (o *oracle) olderLooksNewest(last *version) bool {
	newest := o.first(last)
	return !last.cancelled && slices.ContainsFunc(last.document.versions[:last.n-1], func(v *version) bool {
		m := o.first(v)
		return m != nil && o.has(v) && m.marked() != original && m.follows(newest) && !m.statedDate().Before(newest.statedDate())
	})
}

// follows reports whether the envelopes agree that m was sent after other.
func (m *message) follows(other *message) bool {
	a, b := m.sent, other.sent
	if a == b {
		return m.index > other.index
	}
	return a.channel == b.channel && a.format == b.format && !a.stamped.Before(b.stamped) && a.reference > b.reference
}

// judge records the verdict on each document that is not right.
func (o *oracle) judge(now time.Time, open []drift) {
	o.sawQueue(open)
	for _, d := range o.documents {
		verdict, before := o.verdict(d), o.worst[d]
		if verdict != right && verdict != before && (before == "" || before == queued || before == unknowable && verdict != queued) {
			o.worst[d] = verdict
			o.log.note(d, now, "ORACLE: %s (v%d is the last that has arrived)", verdict, o.latest(d).n)
		}
	}
}

// The groups in which holds are counted. Only the first two must need no person.
const (
	cleanDocuments    = "clean documents"
	orderlyCorrection = "marked corrections in order"
	equalDocuments    = "equal to another supplier's, without an own order"
	convertedCopies   = "clean, but also sent in a second format"
	reusedReferences  = "clean, but under a reused control reference"
	otherCorrections  = "other marked corrections"
)

// groupOfClean returns the group of a document with one version.
func (o *oracle) groupOfClean(d *document) string {
	switch {
	case slices.ContainsFunc(o.arrived[d], func(m *message) bool { return m.converted }):
		return convertedCopies
	case o.arrived[d][0].sent.sharesReference:
		return reusedReferences
	case o.equalsAnother(d.versions[0]):
		return equalDocuments
	}
	return cleanDocuments
}

// equalsAnother reports whether another supplier has the same number, date, lines and total, without orders of their own.
func (o *oracle) equalsAnother(v *version) bool {
	d := v.document
	for _, other := range o.sameName[[2]string{d.class, d.number}] {
		if other == d || d.hasOwnOrder() && other.hasOwnOrder() {
			continue
		}
		for _, w := range other.versions {
			withoutLines := d.supplier.goods == noLines || other.supplier.goods == noLines
			equal := v.line == w.line || withoutLines && v.line.quantity*v.line.price == w.line.quantity*w.line.price
			if equal && v.dated.Truncate(day).Equal(w.dated.Truncate(day)) {
				return true
			}
		}
	}
	return false
}

// groupOfCorrection returns the group of a marked correction. It is in order if all earlier versions, and no others,
// arrived before it in sequence, with sound envelopes, and needed no person.
func (o *oracle) groupOfCorrection(v *version) string {
	d, m := v.document, o.first(v)
	repeats := slices.ContainsFunc(d.versions[:v.n-1], v.means)
	if repeats || v.withoutParties || v.change == partyChanged || slices.ContainsFunc(d.versions[:v.n], o.equalsAnother) {
		return otherCorrections
	}
	upTo, n := o.arrived[d][:slices.Index(o.arrived[d], m)+1], 0
	for i, e := range upTo {
		sound := !e.converted && !e.sent.sharesReference && e.sent.stamped.Equal(e.sent.wrapped)
		inSequence := (e.n == n || e.n == n+1) && (i == 0 || e.follows(upTo[i-1]))
		if !sound || !inSequence || e != m && o.held[e] {
			return otherCorrections
		}
		n = e.n
	}
	return orderlyCorrection
}

// tally counts the members of a group, and lists those that needed a person.
type tally struct {
	total int
	held  []*document
}

func (o *oracle) holds() map[string]tally {
	groups := map[string]tally{}
	count := func(group string, d *document, held bool) {
		t := groups[group]
		t.total++
		if held {
			t.held = append(t.held, d)
		}
		groups[group] = t
	}
	for _, d := range o.documents {
		if len(d.versions) == 1 {
			count(o.groupOfClean(d), d, slices.ContainsFunc(o.arrived[d], func(m *message) bool { return o.held[m] }))
		}
		for _, v := range d.versions {
			if v.function != original {
				count(o.groupOfCorrection(v), d, o.held[o.first(v)])
			}
		}
	}
	return groups
}
