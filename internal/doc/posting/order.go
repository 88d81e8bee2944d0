package posting

import (
	"bytes"
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/edigw/edigw/internal/doc/lineage"
)

// This file puts a message in order with another version of its document. No single value can do that: a translator puts
// an old message into a new envelope, a clock is set back, and a counter is reset.

// References says when a lower control reference shows that a partner's interchange is older.
type References uint8

// The scopes of a counter.
const (
	CountAlways References = iota
	CountDaily
	CountNever
)

// order is the evidence of when a message was issued, relative to another version. Each field is positive if it says that
// the message is newer, negative if it says that the message is older, and zero if it says nothing.
type order struct {
	clock    int // the date and time of the interchange
	issued   int // the document's own date and time, which come from the same clock
	counter  int // the control reference
	position int // within one interchange
	function int // a correction follows the first original
	arrival  int // only of a held message; it decides only if the sender's evidence does not

	// crossed is set if the message also came in an earlier envelope, or the other version in a later one, and the order of
	// those envelopes is another.
	crossed bool
}

func (o order) saysNewer() bool { return max(o.clock, o.issued, o.counter, o.position, o.function) > 0 }

func (o order) saysOlder() bool { return min(o.clock, o.issued, o.counter, o.position) < 0 }

// newer reports whether the evidence agrees that the message is newer.
func (o order) newer() bool { return o.saysNewer() && !o.saysOlder() && !o.crossed }

// seemsOlder reports whether the message is older if the sender's clock and counter are right.
func (o order) seemsOlder() bool { return !o.saysNewer() && (o.saysOlder() || o.arrival < 0) }

// older reports whether the evidence agrees that the message is older, even if the sender's clock or counter is wrong.
func (o order) older() bool {
	sources := 0
	for _, says := range [...]int{min(o.clock, o.issued), o.counter, o.arrival} {
		if says < 0 {
			sources++
		}
	}
	return o.seemsOlder() && (sources > 1 || o.position < 0)
}

// envelopeOrder compares the envelope of the message with another, given its model.Stamp or the stamp of a lineage.
func (m *Message) envelopeOrder(stamp string) (o order) {
	own, other := parseStamp(m.Stamp), parseStamp(stamp)
	if own.time == other.time && own.reference == other.reference {
		o.position = cmp.Compare(own.position, other.position)
	}
	if own.dated() && other.dated() {
		o.clock = cmp.Compare(own.time, other.time)
	}
	o.issued = m.Facts.CompareIssued(other.issued)
	o.counter = compareReferences(own.reference, other.reference)
	restarts := m.References == CountNever || m.References == CountDaily && own.day() != other.day()
	if restarts {
		o.counter = max(o.counter, 0)
	}
	return o
}

// orderWith compares the message with a posted document. The envelopes of two formats or senders cannot be compared.
func (s *situation) orderWith(c *Candidate) (o order) {
	if c.Facts.Format == s.Facts.Format && c.Partner == s.Partner {
		o = s.envelopeOrder(c.Stamp)
	}
	if c.Facts.Sender != s.Facts.Sender && c.Facts.Sender != "" && s.Facts.Sender != "" {
		o.counter = 0
	}
	if s.Operator.acceptsDrift() && !c.Uncommitted { // two payloads have the same envelope
		o.position = 0
	}
	issued := c.Facts.Issued()
	if c.Facts.Format != s.Facts.Format { // a converter may change the time zone
		issued = issued[:min(len(issued), len(time.DateOnly))]
	}
	o.issued = s.Facts.CompareIssued(issued)
	isFirstOriginal := c.Lineage != nil && len(c.Lineage.Documents) == 1 && !c.Facts.Corrects()
	if s.revises() && isFirstOriginal {
		o.function = 1
	}
	if !s.Arrived.IsZero() && !c.Arrived.IsZero() {
		o.arrival = s.Arrived.Compare(c.Arrived)
	}
	return o
}

// lastVersion returns the document of the matched lineage that the message would follow, or nil if that is no candidate.
func (s *situation) lastVersion() *Candidate {
	if target, live := s.target(); live {
		return s.candidate(target)
	}
	return s.candidate(s.lineage.Latest())
}

// orderInLineage compares the message with the last version of the matched lineage. Either may have been sent several
// times. A repeat cannot be told from a return to the same content, so the message is newer only if all its envelopes are.
func (s *situation) orderInLineage() order {
	sent := lastSent(s.lineage)
	o := s.envelopeOrder(sent)
	if last := s.lastVersion(); last != nil {
		precedesRepeat := !strings.HasPrefix(sent, last.Stamp) && o.saysOlder()
		o = s.orderWith(last)
		o.crossed = precedesRepeat
	}
	if !s.Operator.acceptsDrift() { // or it would find its own drift
		o.crossed = o.crossed || slices.ContainsFunc(s.HeldCopies, func(c HeldCopy) bool { return s.mayPrecede(c, sent) })
	}
	return o
}

// mayPrecede reports whether a held copy of the message may be older than the last version, which was sent under a stamp.
// The envelope of a drifted interchange is not recorded, so it counts unless its drift is open and nothing has changed since.
func (s *situation) mayPrecede(c HeldCopy, sent string) bool {
	if c.Stamp == "" {
		last := s.lineage.Latest()
		return c.Closed || bytes.Compare(last[:], c.Drift[:]) > 0
	}
	earlier := s.Message
	earlier.Stamp = c.Stamp
	return earlier.envelopeOrder(sent).saysOlder()
}

// liesBetweenVersions reports whether the message is older than the last version, and was sent after an earlier one. A
// control reference below those of all versions suggests a counter that was reset.
func (s *situation) liesBetweenVersions() bool {
	return s.orderInLineage().older() && slices.ContainsFunc(s.Candidates, func(c Candidate) bool {
		return c.Lineage == s.lineage && s.orderWith(&c).counter > 0
	})
}

// repeatsLater reports whether a repeat of the current version may be the last that the sender has stated.
func (m *Message) repeatsLater(l *lineage.Lineage) bool {
	o := m.envelopeOrder(l.Stamp)
	return o.issued > 0 || o.issued == 0 && o.saysNewer()
}

// lastSent returns the stamp of the last interchange that stated the current version of a lineage, or omitted it.
func lastSent(l *lineage.Lineage) string {
	if len(l.Documents) > 0 && l.Ends[l.Latest()].Decided {
		return cmp.Or(l.Ends[l.Latest()].Stamp, l.Stamp)
	}
	return l.Stamp
}

// cancelledByPartner reports whether the last version of the matched lineage is a cancellation.
func (s *situation) cancelledByPartner() bool {
	return !s.hasTarget() && s.lineage.Ends[s.lineage.Latest()].Cancellation
}

// lineageStamp returns the stamp that a lineage gets from the message. The time of issue follows its model.Stamp, because
// no document records that of a repeat, and a lineage can outlast its documents.
func (m *Message) lineageStamp() string { return m.Stamp + " " + m.Facts.Issued() }

// stamp is a parsed model.Stamp or lineageStamp.
type stamp struct{ time, reference, position, issued string }

func parseStamp(text string) (s stamp) {
	s.time, s.reference, _ = strings.Cut(text, "/")
	if i := strings.LastIndexByte(s.reference, '/'); i >= 0 {
		s.reference, s.position = s.reference[:i], s.reference[i+1:]
	}
	s.position, s.issued, _ = strings.Cut(s.position, " ")
	s.reference = strings.TrimLeft(s.reference, " ")
	return s
}

func (s stamp) day() string { return s.time[:min(len(s.time), len("CCYYMMDD"))] }

func (s stamp) dated() bool { return strings.Trim(s.day(), "0") != "" }

// compareReferences compares two control references that differ only in a final number. Others, such as UUIDs, have no order.
func compareReferences(a, b string) int {
	const digits = "0123456789"
	prefix := strings.TrimRight(a, digits)
	if a == "" || b == "" || prefix != strings.TrimRight(b, digits) {
		return 0
	}
	x, y := strings.TrimLeft(a[len(prefix):], "0"), strings.TrimLeft(b[len(prefix):], "0")
	return cmp.Or(cmp.Compare(len(x), len(y)), cmp.Compare(x, y))
}
