package archive

import (
	"context"
	"fmt"
	"time"

	"github.com/edigw/edigw/partners"
)

// Policy says what is archived of one partner, and for how long.
type Policy struct {
	Partner string
	Now     time.Time // database time
	Period  time.Duration
	Hold    bool // all of the partner's data is under legal hold

	// Archives is false if the partner's settings ask for originals to be deleted with their payloads.
	Archives bool

	// horizon is the age at which the purge may begin to delete a payload or the rows that describe it.
	horizon time.Duration
}

// PolicyOf applies the periods in force. hasArchive says that a bucket or folder is configured. Packs never expire with the
// payloads, even if no more are written.
func PolicyOf(all *partners.Retentions, partner string, hasArchive bool) Policy {
	p := Policy{Partner: partner, Now: all.Now, Period: partners.Retention{}.OriginalsPeriod(), Archives: true}
	r := all.Partners[partner]
	if r == nil {
		return p
	}
	in := r.InForce
	p.Period, p.Hold = max(in.OriginalsPeriod(), in.Payloads), in.LegalHold
	p.horizon = min(in.Payloads, in.Acknowledgements, in.Deliveries, in.DedupWindow)
	for _, documents := range []time.Duration{in.Invoices, in.Despatches, in.OtherDocuments} {
		if documents > 0 {
			p.horizon = min(p.horizon, documents)
		}
	}
	if !hasArchive {
		p.Archives = p.Period > in.Payloads
	}
	return p
}

// OriginalsPeriod returns how long an original is kept. A payload is an original, so it is never shorter
// than the period for payloads.
func OriginalsPeriod(s partners.RetentionSpec) partners.Days {
	s = s.Limited()
	return max(s.OriginalsDays(), s.Payloads)
}

// expired reports whether the period of an original of the given time has ended.
func (p Policy) expired(at time.Time) bool { return !p.Hold && at.Add(p.Period).Before(p.Now) }

// Deletion is an explicit setting under which a partner's only originals are deleted within ten years.
type Deletion struct {
	Partner string `json:"partner"`
	Setting string `json:"setting" enum:"payloads,originals,at_most"` // The retention period that causes the deletion
	Days    int    `json:"days"`                                      // The age at which originals are deleted
}

// String describes the deletion and how to prevent it.
func (d Deletion) String() string {
	return fmt.Sprintf("retention.%s deletes the only originals of partner %s after %d days; raise that period to keep them",
		d.Setting, d.Partner, d.Days)
}

// tenYears is the shortest period that causes no warning, in days.
const tenYears = 3650

// HasPacks reports whether any original of a partner is archived.
func (a *Archive) HasPacks(ctx context.Context, partner string) (has bool, err error) {
	err = a.Pool.QueryRow(ctx, `select exists (select from archive_pack where partner_id = $1)`, partner).Scan(&has)
	if err != nil {
		return false, fmt.Errorf("look for archived originals of %s: %w", partner, err)
	}
	return has, nil
}

// DeletionUnder returns the early deletion that a partner's configured periods cause, or nil.
func DeletionUnder(partner string, set partners.RetentionSpec) *Deletion {
	d := &Deletion{partner, "originals", int(OriginalsPeriod(set))}
	if d.Days >= tenYears {
		return nil
	}
	if d.Days == int(set.AtMost) {
		d.Setting = "at_most"
	}
	return d
}
