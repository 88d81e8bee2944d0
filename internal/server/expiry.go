package server

import (
	"context"
	"crypto/sha256"
	"log/slog"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/periodic"
	"github.com/edigw/edigw/journal"
	"github.com/edigw/edigw/outbox"
	"github.com/edigw/edigw/partners"
	"github.com/edigw/edigw/partners/keys"
)

// expiryMonitor tells, as events, of the certificates of partners and of our keys that end
// and that none follows.
type expiryMonitor struct {
	pool     *pgxpool.Pool
	partners func() []*partners.Partner
	keys     func(context.Context) ([]*keys.Key, error)
	now      func() time.Time
	newID    func() uuid.UUID
	log      *slog.Logger
}

// expiryCheckInterval is how often it is looked; the days before an end are counted in days.
const expiryCheckInterval = time.Hour

// run looks at once, then again and again.
func (w expiryMonitor) run(ctx context.Context) {
	periodic.Run(ctx, expiryCheckInterval, func() {
		if _, err := w.publish(ctx); err != nil && ctx.Err() == nil {
			w.log.Error("it is not told which certificates end", "err", err)
		}
	})
}

// publish tells what is due now, and gives how much.
func (w expiryMonitor) publish(ctx context.Context) (int, error) {
	now := w.now()
	list := partnerExpiries(w.partners(), now)
	all, err := w.keys(ctx)
	if err != nil {
		return 0, err
	}
	return outbox.TellExpiring(ctx, w.pool, append(list, keyExpiries(all, now)...), now, w.newID)
}

// expiries gives the API the ends that expiryWatch looks at.
func expiries(all func() []*partners.Partner, store *keys.Store) func(context.Context, time.Time) ([]outbox.Expiry, error) {
	return func(ctx context.Context, now time.Time) ([]outbox.Expiry, error) {
		ours, err := store.List(ctx)
		return append(partnerExpiries(all(), now), keyExpiries(ours, now)...), err
	}
}

// partnerExpiries gives the ends of active partners' certificates.
func partnerExpiries(list []*partners.Partner, now time.Time) (ends []outbox.Expiry) {
	for _, p := range list {
		if !p.Active {
			continue
		}
		for _, end := range p.Ends(now) {
			for _, c := range p.Certificates {
				if c.Label == end.Label && c.X509 != nil {
					ends = addExpiry(ends, outbox.Expiry{Whose: p.ID, Label: c.Label, Fingerprint: sha256.Sum256(c.X509.Raw), At: end.At,
						Month: journal.Month(now, p.Retention.Payloads)}, end.Purpose)
				}
			}
		}
	}
	return ends
}

// keyEventRetention is how long an event of a key of ours is kept.
const keyEventRetention = 90 * 24 * time.Hour

// keyExpiries gives the ends of our keys' certificates.
func keyExpiries(list []*keys.Key, now time.Time) (ends []outbox.Expiry) {
	list = slices.DeleteFunc(slices.Clone(list), func(k *keys.Key) bool { return k.Retired != nil })
	for _, end := range keys.Ends(list, now) {
		for _, k := range list {
			if k.Organisation != end.Organisation || k.Label != end.Label {
				continue
			}
			last := k.Present(end.At.Add(-time.Second)).Leaf()
			ends = addExpiry(ends, outbox.Expiry{Whose: k.Organisation, Ours: true, Label: k.Label, Fingerprint: sha256.Sum256(last.Raw), At: end.At,
				Month: journal.Month(now, keyEventRetention)}, end.Purpose)
		}
	}
	return ends
}

// addExpiry adds the end for a purpose: what ends for several at once is one end.
func addExpiry(ends []outbox.Expiry, e outbox.Expiry, purpose string) []outbox.Expiry {
	for i := range ends {
		if ends[i].Whose == e.Whose && ends[i].Ours == e.Ours && ends[i].Fingerprint == e.Fingerprint && ends[i].At.Equal(e.At) {
			ends[i].Purposes = append(ends[i].Purposes, purpose)
			return ends
		}
	}
	e.Purposes = []string{purpose}
	return append(ends, e)
}

// eventOwners gives whose events there may be: partners', and our organisations', whose
// keys end.
func eventOwners(list []*partners.Partner) (ids []string) {
	for _, p := range list {
		ids = append(ids, p.ID, p.Organisation)
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}
