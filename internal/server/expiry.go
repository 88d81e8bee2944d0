package server

import (
	"context"
	"crypto/sha256"
	"log/slog"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/platform/periodic"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/partners"
	"github.com/edigw/edigw/partners/keys"
)

// expiryMonitor publishes events for partner certificates and gateway keys that expire without a successor.
type expiryMonitor struct {
	pool     *pgxpool.Pool
	partners func() []*partners.Partner
	keys     func(context.Context) ([]*keys.Key, error)
	now      func() time.Time
	newID    func() uuid.UUID
	log      *slog.Logger
}

// expiryCheckInterval can be long, because expiry warnings have a resolution of days.
const expiryCheckInterval = time.Hour

// run publishes expiry events until ctx is cancelled.
func (w expiryMonitor) run(ctx context.Context) {
	periodic.Run(ctx, expiryCheckInterval, func() {
		if _, err := w.publish(ctx); err != nil && ctx.Err() == nil {
			w.log.Error("failed to publish certificate expiry events", "err", err)
		}
	})
}

// publish writes the events that are due and returns their number.
func (w expiryMonitor) publish(ctx context.Context) (int, error) {
	now := w.now()
	list := partnerExpiries(w.partners(), now)
	all, err := w.keys(ctx)
	if err != nil {
		return 0, err
	}
	return outbox.TellExpiring(ctx, w.pool, append(list, ourExpiries(all, w.partners(), now)...), now, w.newID)
}

// expiries returns a function that lists upcoming expiries for the API.
func expiries(all func() []*partners.Partner, store *keys.Store) func(context.Context, time.Time) ([]outbox.Expiry, error) {
	return func(ctx context.Context, now time.Time) ([]outbox.Expiry, error) {
		ours, err := store.List(ctx)
		return append(partnerExpiries(all(), now), ourExpiries(ours, all(), now)...), err
	}
}

// partnerExpiries lists the certificate expiries of active partners.
func partnerExpiries(list []*partners.Partner, now time.Time) (ends []outbox.Expiry) {
	for _, p := range list {
		if !p.CanDeliver() {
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

// keyEventRetention is the retention of events about the gateway's keys.
const keyEventRetention = 90 * 24 * time.Hour

// keyExpiries lists the certificate expiries of the gateway's keys.
func keyExpiries(list []*keys.Key, all []*partners.Partner, now time.Time) (ends []outbox.Expiry) {
	list = slices.DeleteFunc(slices.Clone(list), func(k *keys.Key) bool { return k.Retired != nil })
	for _, end := range keys.EndsFor(list, all, now) {
		for _, k := range list {
			if k.Organisation != end.Organisation || k.Label != end.Label {
				continue
			}
			ends = addExpiry(ends, expiryOfKey(k, end.At, now), end.Purpose)
		}
	}
	return ends
}

// expiryOfKey describes the end of one of the gateway's keys, without its purposes.
func expiryOfKey(k *keys.Key, end, now time.Time) outbox.Expiry {
	last := k.Present(end.Add(-time.Second)).Leaf()
	return outbox.Expiry{Whose: k.Organisation, Ours: true, Label: k.Label, Fingerprint: sha256.Sum256(last.Raw), At: end,
		Month: journal.Month(now, keyEventRetention)}
}

// addExpiry adds an expiry, merging the purposes of a certificate that serves several.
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

// eventOwners returns the IDs that events can belong to: partners, and organisations for key expiry.
func eventOwners(list []*partners.Partner) (ids []string) {
	for _, p := range list {
		ids = append(ids, p.ID, p.Organisation)
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}
