package node

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/partners"
	"github.com/edigw/edigw/receiptlog"
)

// expiry tells a key that the purge may have taken from one that was lost. Its age alone
// does not: what a restore took is missing, however long ago.
type expiry struct {
	rep      *Report
	database uuid.UUID
	before   map[string]time.Time            // by partner: what was acknowledged before has passed its window
	again    map[receiptlog.Interchange]bool // of old keys that were lost: whether they came again
}

// followed bounds the old keys of which it is looked whether they came again; the rest
// stays missing.
const followed = 200_000

func (r Recovery) expiry(ctx context.Context, rep *Report) (*expiry, error) {
	x := &expiry{rep: rep, before: map[string]time.Time{}, again: map[receiptlog.Interchange]bool{}}
	windows, err := (&partners.Store{Pool: r.Pool}).Retentions(ctx)
	if errors.Is(err, partners.ErrUnknownRetention) { // nothing is excused by a window that is not understood
		return x, nil
	}
	if err == nil {
		err = r.Pool.QueryRow(ctx, `select identity from database_identity`).Scan(&x.database)
	}
	if err != nil {
		return nil, fmt.Errorf("read deduplication windows: %w", err)
	}
	for id, p := range windows.Partners {
		before := windows.Now.Add(-p.InForce.DedupWindow)
		if since := p.KnownSince(); since.After(before) {
			before = since
		}
		if before.After(*rep.Since) {
			x.before[id] = before
		}
	}
	if len(x.before) == 0 || len(rep.Returns) == 0 {
		return x, nil
	}
	if err := x.follow(r.Dir, windows.Now); err != nil {
		return nil, fmt.Errorf("read the receipt log: %w", err)
	}
	return x, nil
}

// follow finds what was lost, came again and has passed its window since. It reads twice,
// since the files of several gateways stand in no order.
func (x *expiry) follow(dir string, now time.Time) error {
	_, err := receiptlog.Read(dir, *x.rep.Since, *x.rep.Until, func(e *receiptlog.Entry) error {
		for _, i := range keysOf(e) {
			if e.At.Before(x.before[i.Partner]) && x.undone(e) && len(x.again) < followed {
				x.again[i] = false
			}
		}
		return nil
	})
	if err != nil || len(x.again) == 0 {
		return err
	}
	_, err = receiptlog.Read(dir, *x.rep.Since, now, func(e *receiptlog.Entry) error {
		for _, i := range keysOf(e) {
			if _, lost := x.again[i]; lost && x.expired(e, i) {
				x.again[i] = true
			}
		}
		return nil
	})
	return err
}

// expired reports whether a key of an answer stood in this database for all its window.
func (x *expiry) expired(e *receiptlog.Entry, i receiptlog.Interchange) bool {
	return e.At.Before(x.before[i.Partner]) && (!x.undone(e) || x.again[i])
}

// undone reports whether an answer was given in a time that the database has lost.
func (x *expiry) undone(e *receiptlog.Entry) bool {
	return e.Database != x.database || slices.ContainsFunc(x.rep.Returns, func(b Return) bool {
		until := b.FoundAt
		if b.Node != x.rep.Node && b.SeenAt != nil && b.SeenAt.Add(markSlack).Before(until) {
			until = b.SeenAt.Add(markSlack) // another gateway may have been off for long before it found out
		}
		return (b.BackTo == nil || e.At.After(b.BackTo.Add(-time.Second))) && e.At.Before(until.Add(time.Second))
	})
}
