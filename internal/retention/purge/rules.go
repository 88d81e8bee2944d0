package purge

import (
	"time"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/partners"
)

// Reasons for keeping expired data, in addition to those of dedup.HeldFor and outbox.Needed.
const (
	LegalHold   = "legal_hold"
	InForce     = "window_in_force" // the retention period was extended, or a reduction is still in its grace period
	OpenDrift   = "open_drift"
	Undelivered = "undelivered_acknowledgement"
	KeyStands   = "key_stands" // a stored key is never purged before its deduplication key

	UndeliveredOriginal = "undelivered_original" // a subscription has yet to deliver the interchange
)

// rules decide whether a row that is due may be deleted, by the retention periods in force. Each keep method returns an
// empty reason if it may. Otherwise it returns the reason for the report, and the day on which to examine the row
// again.
type rules struct {
	*partners.Retentions
}

// today returns the current date of the database, in UTC.
func (r rules) today() time.Time { return day(r.Now) }

func day(t time.Time) time.Time {
	y, m, d := t.UTC().Date()
	return time.Date(y, m, d, 0, 0, 0, 0, time.UTC)
}

// recheck returns the purge date of a kept row, which is examined again as soon as possible. A partner's legal hold can keep
// millions of rows, so those wait until a release could take effect. A key is due two days after its date.
func (r rules) recheck(partner string) time.Time {
	if p := r.Partners[partner]; p != nil && p.Set.LegalHold {
		return day(r.today().Add(max(0, p.Grace-2*24*time.Hour)))
	}
	return r.today()
}

// legalHold reports whether all of a partner's data is under legal hold.
func (r rules) legalHold(partner string) bool {
	p := r.Partners[partner]
	return p != nil && p.InForce.LegalHold
}

// keyExpiry returns the day on which a deduplication key expires, counted from its last delivery. A transport key
// expires with the first of its interchange keys; if one is already gone, the result is the zero time. For an unknown
// partner, the stored date applies.
func (r rules) keyExpiry(d *dedup.Due) time.Time {
	on := d.PurgeOn
	if p := r.Partners[d.Partner]; p != nil {
		on = day(d.LastAt.Add(p.InForce.DedupWindow))
	}
	if d.Kind != dedup.Transport {
		return on
	}
	for _, c := range d.Carried {
		if p := r.Partners[c.Partner]; p != nil {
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

// keepKey applies the rules to a deduplication key.
func (r rules) keepKey(d *dedup.Due) (reason string, recheck time.Time) {
	if d.Hold != 0 {
		return dedup.HeldFor(d.Hold), d.PurgeOn
	}
	if r.legalHold(d.Partner) || d.Legal {
		return LegalHold, r.recheck(d.Partner)
	}
	if d.Alert {
		return OpenDrift, r.recheck(d.Partner)
	}
	if on := r.keyExpiry(d); !r.keyExpired(on) {
		return InForce, on
	}
	return "", time.Time{}
}

// keyExpired reports whether a key with the given expiry may be deleted. It allows one more day, because a key records
// at most one duplicate a day, so its last delivery may be a day later than recorded.
func (r rules) keyExpired(on time.Time) bool { return on.AddDate(0, 0, 1).Before(r.today()) }

// storedKeyPeriod returns the period for which a stored key is kept even without its documents.
func storedKeyPeriod(p *partners.Retained) time.Duration {
	if limit := p.InForce.AtMost; limit > 0 {
		return min(2*p.InForce.DedupWindow, limit)
	}
	return 2 * p.InForce.DedupWindow
}

// lastVersion returns the time at which the period of a stored key starts, as expiry.LastVersionOf does.
func lastVersion(g *dedup.DueGuard) time.Time {
	last := g.First
	for _, id := range g.IDs {
		if posted := journal.TimeOf(id); len(g.IDs) > 1 && id.Version() == 7 && posted.After(last) {
			last = posted
		}
	}
	return last
}

// keeping is the result of a keep method. The zero value means that the row may be deleted.
type keeping struct {
	reason  string
	recheck time.Time
}

// keepStoredKey applies the rules to a stored key, which is kept as long as any of its documents or its deduplication key,
// and for twice the deduplication window after its last version. The reviewed parameter says that an open drift concerns
// one of its documents, and byDocuments comes from keptByDocuments. If the deduplication key still exists, keyDeleted
// reports whether this run deletes it.
func (r rules) keepStoredKey(g *dedup.DueGuard, reviewed bool, byDocuments keeping,
	keyDeleted func(*dedup.Due) bool) (reason string, recheck time.Time) {
	today := r.today()
	if r.legalHold(g.Partner) || g.Legal {
		return LegalHold, r.recheck(g.Partner)
	}
	if reviewed {
		return OpenDrift, r.recheck(g.Partner)
	}
	if p := r.Partners[g.Partner]; p != nil {
		if on := day(lastVersion(g).Add(storedKeyPeriod(p))); !on.Before(today) {
			return InForce, on
		}
	}
	if byDocuments.reason != "" {
		return byDocuments.reason, byDocuments.recheck
	}
	if g.Key != nil && !keyDeleted(g.Key) {
		recheck = r.recheck(g.Partner)
		if on := r.keyExpiry(g.Key); on.After(recheck) {
			recheck = on
		}
		return KeyStands, recheck
	}
	return "", time.Time{}
}

// keepDocument applies the rules to a document. The kept parameter describes the holds on its deduplication key, and
// reviewed says that an open drift concerns it. A reason with a zero day means that the document is kept indefinitely.
func (r rules) keepDocument(partner, class string, received time.Time, kept dedup.Kept, reviewed bool) (reason string, recheck time.Time) {
	today := r.today()
	p := r.Partners[partner]
	switch {
	case r.legalHold(partner) || kept.Legal:
		return LegalHold, r.recheck(partner)
	case kept.Hold != 0:
		return dedup.HeldFor(kept.Hold), r.recheck(partner)
	case reviewed:
		return OpenDrift, r.recheck(partner)
	case p == nil:
		return "", time.Time{}
	}
	period := p.InForce.Document(class)
	if period == 0 {
		return InForce, time.Time{}
	}
	if on := day(received.Add(period)); !on.Before(today) {
		return InForce, on
	}
	return "", time.Time{}
}
