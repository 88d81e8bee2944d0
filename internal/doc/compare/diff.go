package compare

import (
	"fmt"
	"hash/maphash"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/notation"
)

const (
	// maxChanges bounds the changes that a Result lists; the others are counted.
	maxChanges = 10_000
	// maxContent bounds the segments listed of one added or removed line.
	maxContent = 200
)

// Diff compares the original interchange a with the later interchange b. a is nil if its payload has been purged, and b
// is nil if it could not be parsed. Diff never fails; the Result reports anything that could not be compared.
func Diff(a, b *Interchange, names Names) *Result {
	r := &Result{}
	if !r.comparable(a, b) {
		return r
	}
	d := newDiffer(r, a, b, names)
	r.Identical = a.Envelope.PayloadSHA256 == b.Envelope.PayloadSHA256 && a.Envelope.PayloadSHA256 != [32]byte{}
	r.Formatting = writing(a.Envelope, b.Envelope)
	d.envelope(a, b)

	pairs := pairMessages(a, b)
	related := len(a.Messages) == 0 || len(b.Messages) == 0
	for _, p := range pairs {
		switch {
		case p.b < 0:
			d.lone(Removed, &a.Messages[p.a])
		case p.a < 0:
			d.lone(Added, &b.Messages[p.b])
		default:
			x, y := &a.Messages[p.a], &b.Messages[p.b]
			related = related || x.Type.Type == y.Type.Type && x.Number == y.Number
			if p.moved {
				d.moved(y)
			}
			d.message(x, y)
		}
	}
	if n := max(a.Withheld, b.Withheld); n > 0 {
		r.Partial = fmt.Sprintf("%d of %d messages compared by digest only", n, max(len(a.Messages), len(b.Messages)))
	}
	if d.respelled > 0 {
		r.Formatting = append(r.Formatting, plural(d.respelled, "number", "numbers")+" written differently")
	}
	var before, after *Message
	if !related {
		before, after = renumbered(a.Messages, b.Messages)
	}
	r.classify(!related && after == nil || foreign(a.Envelope, b.Envelope))
	r.Headline = r.words(a, b, d.respelled > 0)
	if r.Class == Business && after != nil {
		r.Headline = fmt.Sprintf("may be a resend: %s equals %s apart from its number", quoteNone(short(after.Number)),
			quoteNone(short(before.Number)))
	}
	return r
}

// EachMessage calls visit for each message that differs between a and b, with its index on each side, or -1. Unlike Diff, it
// bounds the listed changes of each message by itself, so that no message can hide the changes of a later one. The
// result has one message, and no severity or headline. EachMessage does nothing if a side cannot be read.
func EachMessage(a, b *Interchange, visit func(before, after int, r *Result)) {
	if !new(Result).comparable(a, b) {
		return
	}
	for _, p := range pairMessages(a, b) {
		d := newDiffer(&Result{Class: Business}, a, b, Names{})
		switch {
		case p.b < 0:
			d.lone(Removed, &a.Messages[p.a])
		case p.a < 0:
			d.lone(Added, &b.Messages[p.b])
		default:
			d.message(&a.Messages[p.a], &b.Messages[p.b])
		}
		if len(d.r.Messages) > 0 {
			visit(p.a, p.b, d.r)
		}
	}
}

func newDiffer(r *Result, a, b *Interchange, names Names) *differ {
	d := &differ{r: r, names: names, syntax: b.Envelope.Syntax, d: dialectOf(b.Envelope.Syntax)}
	d.o = outliner{d: d.d, seed: maphash.MakeSeed()}
	d.sameWriting = sameWriting(a.Envelope, b.Envelope)
	r.syntax, r.names = d.syntax, names
	return d
}

// comparable settles what needs no comparison.
func (r *Result) comparable(a, b *Interchange) bool {
	switch {
	case b == nil || b.Fault != "":
		r.Class, r.Severity, r.Fault = Unparseable, Medium, "no payload"
		if b != nil {
			r.Fault = b.Fault
		}
		r.Headline = "cannot be read: " + Clean(r.Fault)
	case a == nil:
		r.Class, r.Severity = OriginalPurged, Medium
		r.Headline = "the original has been purged; only its digests remain"
	case a.Fault != "":
		r.Class, r.Severity, r.Fault = Unparseable, Medium, a.Fault
		r.Headline = "the original cannot be read: " + Clean(a.Fault)
	case a.Envelope == nil || b.Envelope == nil:
		r.Class, r.Severity, r.Fault = Unparseable, Medium, "no envelope"
		r.Headline = "cannot be read: no envelope"
	default:
		return true
	}
	return false
}

// differ walks two interchanges and fills a Result.
type differ struct {
	r      *Result
	d      *dialect
	o      outliner
	names  Names
	syntax string
	listed int // changes kept so far

	respelled int // numbers with the same value in another notation

	sameWriting bool // equal bytes are equal segments

	m       *MessageResult // the message at hand
	t       *tally
	invoice bool
	payee   bool // a payee is named in it

	before, after notation.Header // of its two versions
}

// lone is a message that only one side has.
func (d *differ) lone(kind Kind, m *Message) {
	d.start(kind, m)
	d.m.Note = fmt.Sprintf("the whole message was %s", kind)
	if kind == Added {
		d.r.Counts.MessagesAdded++
		d.r.Counts.SegmentsAdded += len(m.Segments)
	} else {
		d.r.Counts.MessagesRemoved++
		d.r.Counts.SegmentsRemoved += len(m.Segments)
	}
	d.r.critical = d.r.critical || d.invoice
	for i := range m.Segments {
		d.row(kind, &m.Segments[i])
	}
	d.m.Headline = string(kind)
	d.r.Messages = append(d.r.Messages, *d.m)
}

// moved notes a message that stands in another order.
func (d *differ) moved(m *Message) {
	d.r.Envelope = append(d.r.Envelope, Change{
		Kind: Moved, Facet: Control, Tag: m.Location.Tag, Name: "order of messages",
		After: m.Reference, AfterSegment: &SegmentText{Location: m.Location},
	})
}

func (d *differ) start(kind Kind, m *Message) {
	d.m = &MessageResult{Kind: kind, Type: m.Type.Type, Reference: m.Reference, Number: m.Number}
	d.t = &tally{counts: map[Facet]int{}, dialect: d.d}
	d.invoice = msgtype.IsPayable(m.Type.Type)
	d.d.use(m.Type.Type)
}

// message compares two messages that belong together.
func (d *differ) message(a, b *Message) {
	if a.Same || b.Same || a.Withheld || b.Withheld {
		d.digests(a, b)
		return
	}
	d.start(Changed, b)
	d.m.differsFrom(a)
	d.invoice = d.invoice || msgtype.IsPayable(a.Type.Type)
	before := d.r.Counts
	x, y := d.o.outline(a.Segments), d.o.outline(b.Segments)
	d.payee = x.payee || y.payee
	d.before, d.after = a.header, b.header
	d.t.currencies(d.d, a, b)
	d.nodes(x.head, y.head, place{})
	d.blocks(x.blocks, y.blocks, place{})
	d.nodes(x.tail, y.tail, place{})
	d.finish(before)
}

// differsFrom keeps what names a differently than b.
func (m *MessageResult) differsFrom(a *Message) {
	if a.Type.Type != m.Type {
		m.BeforeType = a.Type.Type
	}
	if a.Reference != m.Reference {
		m.BeforeReference = a.Reference
	}
	if a.Number != m.Number {
		m.BeforeNumber = a.Number
	}
}

// finish files the message as changed, or, where only UNH, UNT, ST and SE
// differ, its changes as the envelope's.
func (d *differ) finish(before Counts) {
	if d.t.content {
		if d.t.counts[Account] > 0 {
			_, d.t.account = d.m.payment()
		}
		d.m.Headline = d.t.words()
		d.m.onlySegments = d.t.onlySegments()
		d.r.Counts.MessagesChanged++
		for f, n := range d.t.counts {
			if d.r.Counts.Facets == nil {
				d.r.Counts.Facets = map[Facet]int{}
			}
			d.r.Counts.Facets[f] += n
		}
		d.r.Messages = append(d.r.Messages, *d.m)
		return
	}
	d.r.Counts.MessagesEqual++
	d.r.Envelope = append(d.r.Envelope, d.m.Changes...)
	n := &d.r.Counts // control segments are the envelope's
	n.SegmentsChanged, n.SegmentsAdded, n.SegmentsRemoved = before.SegmentsChanged, before.SegmentsAdded, before.SegmentsRemoved
}

// digests compares messages of which one side's segments are not at hand.
func (d *differ) digests(a, b *Message) {
	if d.sameWriting && a.SHA256 == b.SHA256 && a.SHA256 != [32]byte{} {
		d.r.Counts.MessagesEqual++
		d.r.Counts.SegmentsEqual += max(len(a.Segments), len(b.Segments))
		return
	}
	d.start(Changed, b)
	d.m.differsFrom(a)
	d.m.Note = "compared by digest only"
	d.m.Headline = "different content, compared by digest only"
	d.invoice = d.invoice || msgtype.IsPayable(a.Type.Type)
	d.r.critical = d.r.critical || d.invoice // nothing speaks against it
	d.r.Counts.MessagesChanged++
	d.r.Messages = append(d.r.Messages, *d.m)
}

// list keeps a change, up to the bound.
func (d *differ) list(c Change) {
	if d.listed >= maxChanges {
		d.r.Counts.ChangesLeftOut++
		return
	}
	d.listed++
	d.m.Changes = append(d.m.Changes, c)
}

func (d *differ) row(kind Kind, s *Segment) {
	if kind == Removed {
		d.m.Rows = append(d.m.Rows, Row{Kind: kind, A: s})
	} else {
		d.m.Rows = append(d.m.Rows, Row{Kind: kind, B: s})
	}
}
