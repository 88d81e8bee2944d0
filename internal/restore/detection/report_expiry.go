package detection

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/store/receiptlog"
	"github.com/edigw/edigw/partners"
)

// expiryFilter distinguishes keys that the purge may have deleted from keys that were lost. Age alone is not enough: a
// message that a restore removed is missing, however long ago that was.
type expiryFilter struct {
	report   *Report
	database uuid.UUID
	cutoff   map[string]time.Time            // by partner: earlier messages are past their deduplication window
	resent   map[receiptlog.Interchange]bool // for old keys that were lost: whether they were sent again
}

// maxTracked limits the old lost keys that are checked for a resend. The others are reported as missing.
const maxTracked = 200_000

func (r Recovery) newExpiryFilter(ctx context.Context, rep *Report) (*expiryFilter, error) {
	x := &expiryFilter{report: rep, cutoff: map[string]time.Time{}, resent: map[receiptlog.Interchange]bool{}}
	windows, err := (&partners.Store{Pool: r.Pool}).Retentions(ctx)
	if errors.Is(err, partners.ErrUnknownRetention) { // without known windows, no key counts as expired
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
			x.cutoff[id] = before
		}
	}
	if len(x.cutoff) == 0 || len(rep.Returns) == 0 {
		return x, nil
	}
	if err := x.findResent(r.Dir, windows.Now); err != nil {
		return nil, fmt.Errorf("read the receipt log: %w", err)
	}
	return x, nil
}

// findResent finds the lost keys that were sent again and have expired since. It reads the log twice, because the files
// of several gateways are not in order.
func (x *expiryFilter) findResent(dir string, now time.Time) error {
	_, err := receiptlog.Read(dir, *x.report.Since, *x.report.Until, func(e *receiptlog.Entry) error {
		for _, i := range keysOf(e) {
			if e.At.Before(x.cutoff[i.Partner]) && x.rolledBack(e) && len(x.resent) < maxTracked {
				x.resent[i] = false
			}
		}
		return nil
	})
	if err != nil || len(x.resent) == 0 {
		return err
	}
	_, err = receiptlog.Read(dir, *x.report.Since, now, func(e *receiptlog.Entry) error {
		for _, i := range keysOf(e) {
			if _, lost := x.resent[i]; lost && x.expired(e, i) {
				x.resent[i] = true
			}
		}
		return nil
	})
	return err
}

// expired reports whether a key was in this database for its whole deduplication window.
func (x *expiryFilter) expired(e *receiptlog.Entry, i receiptlog.Interchange) bool {
	return e.At.Before(x.cutoff[i.Partner]) && (!x.rolledBack(e) || x.resent[i])
}

// rolledBack reports whether a message was acknowledged during a period that the database has lost.
func (x *expiryFilter) rolledBack(e *receiptlog.Entry) bool {
	return e.Database != x.database || slices.ContainsFunc(x.report.Returns, func(b Return) bool {
		until := b.FoundAt
		if b.Node != x.report.Node && b.SeenAt != nil && b.SeenAt.Add(checkpointSlack).Before(until) {
			until = b.SeenAt.Add(checkpointSlack) // the other gateway may have been stopped long before it noticed
		}
		return (b.BackTo == nil || e.At.After(b.BackTo.Add(-time.Second))) && e.At.Before(until.Add(time.Second))
	})
}
