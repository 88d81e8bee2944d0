//go:build integration

package trade_test

import (
	"cmp"
	"slices"
	"time"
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

func isSilentFailure(verdict string) bool {
	return slices.Contains([]string{lost, stale, doubled, wronglyLive}, verdict)
}

// oracle compares the consumer's records with the last version of each document that has arrived.
type oracle struct {
	documents []*document
	consumer  *consumer
	log       *histories

	arrived  map[*document][]*message // in order, without exact retries
	held     map[*message]bool        // it was in a drift at the end of a day
	inQueue  map[*document]bool       // now
	worst    map[*document]string     // the first silent failure, or else queued
	excuses  map[*document]string     // why no receiver could tell
	sameName map[[2]string][]*version // by class and number, once they have arrived

	booked     map[origin]map[*document]bool // the documents that the consumer has had
	newcomer   map[*message]bool             // when it arrived, its supplier or that of a namesake had no history
	knownParty map[*message]bool             // when it arrived, its partner had named its party in another document
	named      map[namedParty]*document      // the first document that did
}

// origin is a supplier at one partner.
type origin struct {
	supplier int
	channel  *channel
}

type namedParty struct {
	party   party
	channel *channel
}

func (m *message) origin() origin { return origin{m.document.supplier.index, m.sent.channel} }

func (v *version) name() [2]string { return [2]string{v.document.class, v.number()} }

func newOracle(documents []*document, c *consumer, log *histories) *oracle {
	return &oracle{documents: documents, consumer: c, log: log, arrived: map[*document][]*message{}, held: map[*message]bool{},
		worst: map[*document]string{}, excuses: map[*document]string{}, sameName: map[[2]string][]*version{},
		booked: map[origin]map[*document]bool{}, newcomer: map[*message]bool{}, knownParty: map[*message]bool{},
		named: map[namedParty]*document{}}
}

// sawArrival reports whether the transmission has arrived for the first time.
func (o *oracle) sawArrival(t *transmission) bool {
	if slices.Contains(o.arrived[t.messages[0].document], t.messages[0]) {
		return false
	}
	for _, m := range t.messages {
		if o.first(m.version) == nil {
			o.sameName[m.name()] = append(o.sameName[m.name()], m.version)
		}
		o.arrived[m.document] = append(o.arrived[m.document], m)
		o.newcomer[m] = o.sharesNumberWithoutHistory(m)
		named := namedParty{m.issuer(), t.channel}
		o.named[named] = cmp.Or(o.named[named], m.document)
		o.knownParty[m] = o.named[named] != m.document
	}
	return true
}

// sharesNumberWithoutHistory reports whether the partner has sent the number of m for another supplier, while the consumer
// had no other document of one of the two. Nothing then shows that they are two suppliers.
func (o *oracle) sharesNumberWithoutHistory(m *message) bool {
	hasHistory := func(m *message) bool {
		booked := o.booked[m.origin()]
		return len(booked) > 1 || len(booked) == 1 && !booked[m.document]
	}
	for _, v := range o.sameName[m.name()] {
		for _, other := range o.arrived[v.document] {
			isNamesake := other.sent.channel == m.sent.channel && other.origin() != m.origin()
			if isNamesake && (!hasHistory(m) || !hasHistory(other)) {
				return true
			}
		}
	}
	return false
}

// sawQueue records the messages that wait for a person.
func (o *oracle) sawQueue(waiting []*message) {
	o.inQueue = map[*document]bool{}
	for _, m := range waiting {
		o.inQueue[m.document] = true
		o.held[m] = true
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
	case o.excuse(d) != "":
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

// judge records the verdict on each document that is not right.
func (o *oracle) judge(now time.Time, waiting []*message) {
	o.sawQueue(waiting)
	for _, d := range o.documents {
		for _, m := range o.consumer.live[d] {
			if o.booked[m.origin()] == nil {
				o.booked[m.origin()] = map[*document]bool{}
			}
			o.booked[m.origin()][d] = true
		}
		verdict, before := o.verdict(d), o.worst[d]
		if verdict != right && verdict != before && (before == "" || before == queued || before == unknowable && verdict != queued) {
			o.worst[d] = verdict
			if verdict == unknowable {
				o.excuses[d] = o.excuse(d)
			}
			o.log.note(d, now, "ORACLE: %s (v%d is the last that has arrived)", verdict, o.latest(d).n)
		}
	}
}

// The groups in which holds are counted. Only the first two must need no person.
const (
	cleanDocuments    = "clean documents"
	orderlyCorrection = "marked corrections in order"
	equalDocuments    = "equal to another supplier's, without an own order"
	newcomers         = "clean, but a shared number without history"
	firstUnordered    = "in order, first held without a counter"
	convertedCopies   = "clean, but also sent in a second format"
	reusedReferences  = "clean, but under a reused control reference"
	otherCorrections  = "other marked corrections"
)

// groupOfClean returns the group of a document with one version.
func (o *oracle) groupOfClean(d *document) string {
	switch {
	case slices.ContainsFunc(o.arrived[d], func(m *message) bool { return m.converted }):
		return convertedCopies
	case slices.ContainsFunc(o.arrived[d], func(m *message) bool { return m.sent.sharesReference }):
		return reusedReferences
	case o.equalsAnother(d.versions[0]):
		return equalDocuments
	case o.newcomer[o.arrived[d][0]]:
		return newcomers
	}
	return cleanDocuments
}

// equalsAnother reports whether another supplier has the same number, date, lines and total, without orders of their own.
func (o *oracle) equalsAnother(v *version) bool {
	d := v.document
	for _, w := range o.sameName[v.name()] {
		other := w.document
		if other == d || d.hasOwnOrder() && other.hasOwnOrder() {
			continue
		}
		withoutLines := d.supplier.goods == noLines || other.supplier.goods == noLines
		equal := slices.Equal(v.lines(), w.lines()) || withoutLines && v.total() == w.total()
		if equal && v.dated.Truncate(day).Equal(w.dated.Truncate(day)) {
			return true
		}
	}
	return false
}

// groupOfCorrection returns the group of a marked correction. It is in order if all earlier versions, and no others,
// arrived before it in sequence, with sound envelopes, and needed no person.
func (o *oracle) groupOfCorrection(v *version) string {
	d, m := v.document, o.first(v)
	repeats := slices.ContainsFunc(d.versions[:v.n-1], v.means)
	correctsHeader := v.change == partyChanged || v.change == orderChanged
	mayAdd := !d.supplier.canMark(d.class)                // a corrected invoice does not say that it replaces its original
	mayCorrectOneLine := d.supplier.citing == citesOnLine // the reference does not say that the whole document is replaced
	if repeats || mayCorrectOneLine || v.withoutParties || correctsHeader || mayAdd || slices.ContainsFunc(d.versions[:v.n], o.equalsAnother) {
		return otherCorrections
	}
	upTo, n := o.arrived[d][:slices.Index(o.arrived[d], m)+1], 0
	for i, e := range upTo {
		sound := !e.converted && !e.sent.sharesReference && e.sent.stamped.Equal(e.sent.wrapped)
		inSequence := (e.n == n || e.n == n+1) && (i == 0 || e.visiblyFollows(upTo[i-1]))
		if !sound || !inSequence || o.newcomer[e] || e != m && o.held[e] {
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
	// A partner whose references do not count up may cost one decision.
	decided := map[*channel]bool{}
	for _, d := range o.documents {
		if len(d.versions) == 1 {
			count(o.groupOfClean(d), d, slices.ContainsFunc(o.arrived[d], func(m *message) bool { return o.held[m] }))
		}
		for _, v := range d.versions {
			if v.function == original {
				continue
			}
			group, held := o.groupOfCorrection(v), o.held[o.first(v)]
			if c := d.supplier.channel; group == orderlyCorrection && held && c.references != "" && !decided[c] {
				group, decided[c] = firstUnordered, true
			}
			count(group, d, held)
		}
	}
	return groups
}
