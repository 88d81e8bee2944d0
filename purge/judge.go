package purge

import (
	"time"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/partners"
)

// Reasons for keeping expired data, in addition to those of dedup.HeldFor and outbox.Needed.
const (
	LegalHold   = "legal_hold"
	InForce     = "window_in_force" // the retention period was extended, or a reduction is still in its grace period
	OpenDrift   = "open_drift"
	Undelivered = "undelivered_acknowledgement"
	KeyStands   = "key_stands" // a document key is never purged before its inbox key
)

// When what stays is looked at again, in days.
const (
	againLegal = 30
	againOpen  = 7
	againSoon  = 1
)

// windows are what a run judges by.
type windows struct {
	*partners.Retentions
}

// today is the day of the database, in UTC.
func (w windows) today() time.Time { return day(w.Now) }

func day(t time.Time) time.Time {
	y, m, d := t.UTC().Date()
	return time.Date(y, m, d, 0, 0, 0, 0, time.UTC)
}

func (w windows) held(partner string) bool {
	p := w.Partners[partner]
	return p != nil && p.InForce.LegalHold
}

// keyDay is the day after which a key may go: its window counts from its last delivery. A
// transport key goes with the first of the interchanges that it carried. Of a partner that
// was never known the day in the row holds.
func (w windows) keyDay(d *dedup.Due) time.Time {
	on := d.PurgeOn
	if p := w.Partners[d.Partner]; p != nil {
		on = day(d.LastAt.Add(p.InForce.DedupWindow))
	}
	if d.Kind != dedup.Transport {
		return on
	}
	for _, c := range d.Carried {
		if p := w.Partners[c.Partner]; p != nil {
			if end := day(c.At.Add(p.InForce.DedupWindow)); end.Before(on) {
				on = end
			}
		}
	}
	if d.Lost {
		return time.Time{}
	}
	return on
}

// key judges a key: "" means that it goes, else why it stays, and the day on which it is
// looked at again.
func (w windows) key(d *dedup.Due) (reason string, again time.Time) {
	today := w.today()
	if d.Hold != 0 {
		return dedup.HeldFor(d.Hold), d.PurgeOn
	}
	if w.held(d.Partner) || d.Legal {
		return LegalHold, today.AddDate(0, 0, againLegal)
	}
	if d.Alert {
		return OpenDrift, today.AddDate(0, 0, againOpen)
	}
	if on := w.keyDay(d); !w.passed(on) {
		return InForce, on
	}
	return "", time.Time{}
}

// passed reports whether a key's day has: a row is told of a repeat once in a day, so that
// its last delivery may have been a day later than it says .
func (w windows) passed(on time.Time) bool { return on.AddDate(0, 0, 1).Before(w.today()) }

// guard judges a guard, which never goes before its key and stands for a window more; keyGoes
// says of a key that is still here that it goes in this run, reviewed that a drift is open
// which is about a document of it.
func (w windows) guard(g *dedup.DueGuard, reviewed bool, keyGoes func(*dedup.Due) bool) (reason string, again time.Time) {
	today := w.today()
	if w.held(g.Partner) || g.Legal {
		return LegalHold, today.AddDate(0, 0, againLegal)
	}
	if reviewed {
		return OpenDrift, today.AddDate(0, 0, againOpen)
	}
	if p := w.Partners[g.Partner]; p != nil {
		if on := day(g.First.Add(2 * p.InForce.DedupWindow)); !on.Before(today) {
			return InForce, on
		}
	}
	if g.Key != nil && !keyGoes(g.Key) {
		again = today.AddDate(0, 0, againSoon)
		if on := w.keyDay(g.Key); on.After(again) {
			again = on
		}
		return KeyStands, again
	}
	return "", time.Time{}
}

// document judges a document; kept says what is held under its key, reviewed that a drift is
// open which is about it. A zero day is none: it is kept.
func (w windows) document(partner, class string, received time.Time, kept dedup.Kept, reviewed bool) (reason string, again time.Time) {
	today := w.today()
	p := w.Partners[partner]
	switch {
	case w.held(partner) || kept.Legal:
		return LegalHold, today.AddDate(0, 0, againLegal)
	case kept.Hold != 0:
		return dedup.HeldFor(kept.Hold), today.AddDate(0, 0, againOpen)
	case reviewed:
		return OpenDrift, today.AddDate(0, 0, againOpen)
	case p == nil:
		return "", time.Time{}
	}
	keep := p.InForce.Document(class)
	if keep == 0 {
		return InForce, time.Time{}
	}
	if on := day(received.Add(keep)); !on.Before(today) {
		return InForce, on
	}
	return "", time.Time{}
}
