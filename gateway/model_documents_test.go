package gateway_test

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/doc/posting"
)

// modelDocument is a row of the document table.
type modelDocument struct {
	document, says string
	amount         string
	message        [32]byte
	key            string
	from           *wanted
	epoch          int
	superseded     bool
	cancelled      bool
	cancels        bool // it is a cancellation, which never stands
	corrects       bool // it is a replacement or a cancellation
	stamp          string
	endedBy        string // stamp of the partner's replacement or cancellation
	voided         string // stamp of what an operator put in the place of its interchange
}

func (d *modelDocument) stands() bool { return !d.superseded && !d.cancelled && !d.cancels }

// modelGuard is what is known of one business document, whatever interchange
// brought it.
type modelGuard struct {
	rows   []*modelDocument
	latest *modelDocument // the revision or cancellation posted last
	stamp  string         // of the last interchange that stated its current version
}

// closest returns the document that a message with the amount is compared with: a live one before a void one, then
// one with the same amount, then the newest. tied reports whether only the age decided.
func (g *modelGuard) closest(amount string) (best *modelDocument, tied bool) {
	bestRank := -1
	for _, d := range g.rows {
		rank := 0
		if d.stands() {
			rank += 2
		}
		if d.amount == amount {
			rank++
		}
		if rank >= bestRank {
			best, tied, bestRank = d, rank == bestRank, rank
		}
	}
	return best, tied
}

// saying tells whether a document says this, and whether one of them holds: a
// cancellation does until something is posted after it.
func (g *modelGuard) saying(says string) (known, holds bool) {
	for _, d := range g.rows {
		if d.says == says {
			known = true
			holds = holds || d.stands() || d.cancels && !d.superseded && d == g.latest
		}
	}
	return known, holds
}

// lastSent is the stamp of the last interchange that stated or omitted the current version.
func (g *modelGuard) lastSent() string { return cmp.Or(g.latest.voided, g.stamp) }

// modelOrder has what the time, the reference and the position say: positive is newer.
type modelOrder struct {
	clock, counter, position int
	farApart                 bool // more than a wrong clock explains
}

func (o modelOrder) saysNewer() bool { return max(o.clock, o.counter, o.position) > 0 }

func (o modelOrder) saysOlder() bool { return min(o.clock, o.counter, o.position) < 0 }

func (w *world) order(stamp, other string) modelOrder {
	a, b := strings.Split(stamp, "/"), strings.Split(other, "/")
	o := modelOrder{clock: cmp.Compare(a[0], b[0]), counter: cmp.Compare(a[1], b[1])}
	if o.clock == 0 && o.counter == 0 {
		o.position = cmp.Compare(a[2], b[2])
	}
	at := func(stamp string) time.Time {
		t, _ := time.Parse("20060102150405", stamp) // the model writes only valid times
		return t
	}
	if o.farApart = at(a[0]).Sub(at(b[0])).Abs() > 13*time.Hour; o.farApart && w.unordered {
		o.counter = 0
	} else if w.unordered {
		o.counter = min(o.counter, 0)
	}
	if w.controlReference == "unreliable" || w.controlReference == "unique_per_day" && a[0][:8] != b[0][:8] {
		o.counter = max(o.counter, 0)
	}
	return o
}

// hasUnorderedReferences reports whether the earlier interchanges of r's sender show that its references do not count.
func (w *world) hasUnorderedReferences(r *wanted) bool {
	stamps := map[*wanted]string{}
	for _, g := range w.guards {
		for _, d := range g.rows {
			if d.from != r && dedup.SenderOf(d.key) == dedup.SenderOf(r.key.id) {
				stamps[d.from] = d.stamp
			}
		}
	}
	return posting.CountingOf(slices.Collect(maps.Values(stamps))) == posting.Unordered
}

// precedesEnd reports whether a message was sent before the one that ended the last document with its content.
func (w *world) precedesEnd(g *modelGuard, says, stamp string) bool {
	var end string
	for _, d := range g.rows {
		if d.says == says {
			end = cmp.Or(d.voided, d.endedBy)
		}
	}
	if end == "" {
		return false
	}
	o := w.order(stamp, end)
	if w.unordered {
		o.counter = 0
	}
	return !o.saysNewer() && (o.position < 0 || o.counter < 0 || o.clock < 0 && o.farApart)
}

// resendsBatch reports whether r repeats the documents of the interchange that brought the last void version with some content.
func (w *world) resendsBatch(r *wanted, g *modelGuard, says string) bool {
	var key string
	for _, d := range g.rows {
		if d.says == says {
			key = d.key
		}
	}
	documents, changed := map[string]bool{}, false
	for i, m := range r.sent.messages {
		documents[m.document()] = true
		fromKey := func(d *modelDocument) bool { return d.key == key && d.from != r }
		if other := w.guards[m.document()]; other == nil || !slices.ContainsFunc(other.rows, fromKey) || !slices.Contains(r.checked, i) {
			return false
		}
		postedBefore := func(d *modelDocument) bool { return d.says == m.says() && d.from != r }
		changed = changed || !slices.ContainsFunc(w.guards[m.document()].rows, postedBefore)
	}
	return changed && len(documents) > 1
}

// stamp orders revisions: the interchange's date, time and reference, then the
// place in it.
func (s *sending) stamp(i int) string {
	return fmt.Sprintf("20%s%s00/%14s/%06d", s.date, s.clock, s.ref, i)
}

// post passes message i of r by the document guard.
func (w *world) post(r *wanted, i int) {
	m, d := &r.variant.messages[i], r.sent.messages[i]
	if d.document() == formerInvoice.document() {
		m.fate = absorbed
		return
	}
	row := &modelDocument{document: d.document(), says: d.says(), amount: d.amount, message: m.sha, key: r.key.id, from: r, epoch: r.variant.epoch, cancels: d.function == "1"}
	stamp := r.sent.stamp(i)
	holdsKnown := d.class() == "invoice" && w.onInvoice == "hold" || d.class() == "despatch" && w.onDespatch == "hold"
	revision := d.function == "5" || d.function == "1"
	row.stamp, row.corrects = stamp, revision
	g := w.guards[d.document()]
	if g == nil {
		w.guards[d.document()] = &modelGuard{rows: []*modelDocument{row}, latest: row, stamp: stamp}
		w.created(r, i)
		return
	}
	known, holds := g.saying(d.says())
	old, tied := g.closest(d.amount)
	last := g.latest
	if old.stands() {
		last = old
	}
	w.unordered = !holds && w.hasUnorderedReferences(r)
	late := w.precedesEnd(g, d.says(), stamp) || d.function == "7"
	if row.cancels {
		late = !old.stands()
	}
	o := w.order(stamp, last.stamp)
	precedesRepeat := g.lastSent() != last.stamp && w.order(stamp, g.lastSent()).saysOlder()
	firstCorrection := revision && len(g.rows) == 1 && !last.corrects
	if firstCorrection && o.clock > 0 && (!row.cancels || o.farApart) {
		o.counter = max(o.counter, 0)
	}
	saysNewer := o.saysNewer() || firstCorrection
	newer := saysNewer && !o.saysOlder() && !precedesRepeat
	older := !saysNewer && (o.clock < 0 && o.counter < 0 || o.position < 0) &&
		slices.ContainsFunc(g.rows, func(d *modelDocument) bool { return w.order(stamp, d.stamp).counter > 0 })
	cancelled := !old.stands() && g.latest.cancels
	switch {
	case holds, known && (late || !revision && old.stands() && old.corrects && w.resendsBatch(r, g, d.says())):
		m.fate = absorbed
		if holds && w.order(stamp, g.stamp).saysNewer() {
			g.stamp = stamp
		}
		if !holds && !row.cancels {
			r.void++
		}
		return
	case known,
		row.cancels && d.class() == "invoice" && old.amount != d.amount, // it may be about another invoice
		revision && tied && old.stands(),                                // either of two documents may be the original
		revision && !newer && (row.cancels && old.stands() || !row.cancels && !older),
		revision && newer && !row.cancels && cancelled && o.position <= 0:
		m.fate = held
		r.held = append(r.held, i)
		return
	case revision && !newer: // it came after a newer one
		row.superseded, row.endedBy = true, g.latest.stamp
		g.rows = append(g.rows, row)
		w.created(r, i)
		return
	case revision:
		if old.stands() {
			old.superseded, old.cancelled = !row.cancels, row.cancels
			old.endedBy = stamp
			w.events["document.superseded"]++
		}
		row.cancelled = row.cancels
		g.stamp = stamp
	case holdsKnown, old.amount == d.amount, !w.canReread(old):
		hadOriginal := slices.ContainsFunc(g.rows, func(d *modelDocument) bool { return !d.corrects })
		if d.class() == "despatch" && newer && cancelled && hadOriginal {
			g.stamp = stamp
			break // the sender cancelled the advice in order to correct it
		}
		m.fate = held
		r.held = append(r.held, i)
		return
	default:
		r.further = append(r.further, i)
	}
	g.rows, g.latest, g.stamp = append(g.rows, row), row, max(g.stamp, stamp)
	w.created(r, i)
}

// canReread reports whether the message that brought a document is still stored.
func (w *world) canReread(d *modelDocument) bool {
	k := w.keys[d.key]
	return k != nil && slices.ContainsFunc(k.variants, func(v *modelVariant) bool {
		return v.content != "" && slices.ContainsFunc(v.messages, func(m modelMessage) bool { return m.sha == d.message })
	})
}

func (w *world) created(r *wanted, i int) {
	r.posts = append(r.posts, i)
	w.events["document.created"]++
}

// openHeld opens one alert for an interchange and class of documents held now.
func (w *world) openHeld(r *wanted) {
	n := map[string]int{}
	for _, i := range r.held {
		n[r.sent.messages[i].class()]++
	}
	for _, documents := range n {
		w.open(&modelAlert{kind: "document", key: r.key.id, state: "open", digests: [][32]byte{r.variant.sha}, documents: documents})
	}
}

// open notes a new alert.
func (w *world) open(a *modelAlert) *modelAlert {
	a.receptions = 1
	w.alerts = append(w.alerts, a)
	if a.state == "open" {
		w.events["drift.opened"]++
		w.events["alert.opened"]++
	}
	return a
}

// join counts one more reception of what an alert is about.
func (w *world) join(a *modelAlert) {
	a.receptions++
	w.events["alert.joined"]++
}

// drift opens an alert for a digest, or adds it to the one that waits for a
// decision.
func (w *world) drift(kind, key string, d [32]byte, purged bool) *modelAlert {
	for _, a := range w.alerts {
		if a.kind == kind && a.key == key && a.state == "open" {
			a.digests = append(a.digests, d)
			w.join(a)
			a.purged = purged
			return a
		}
	}
	return w.open(&modelAlert{kind: kind, key: key, state: "open", digests: [][32]byte{d}, purged: purged})
}

// keepDrifted notes what the sound documents of a drift say.
func (w *world) keepDrifted(s *sending, a *modelAlert) {
	c := *s
	c.miscounted = false // of each message alone
	found, _ := w.judge(&c)
	for i, f := range found {
		d := driftedDocument{s.messages[i].saysUnnumbered(), a}
		if f == posted && !slices.Contains(w.drifted, d) {
			w.drifted = append(w.drifted, d)
		}
	}
}

// possibleCopies finds documents posted now that say, but for their number, what
// a drift under another key said before: the finding stands on both.
func (w *world) possibleCopies(items []*wanted, before []driftedDocument) {
	for _, d := range before {
		found := false
		for _, r := range items {
			for _, i := range r.posts {
				if r.sent.messages[i].saysUnnumbered() == d.says && r.key.id != d.alert.key {
					r.copies++
					found = true
				}
			}
		}
		if found {
			d.alert.copies++
		}
	}
}
