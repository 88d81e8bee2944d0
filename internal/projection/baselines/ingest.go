package baselines

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/partners"
)

// ingest adds a batch of a partner's journal rows to its baseline. It advances the cursor in the same transaction, so a
// crash neither skips a row nor counts one twice.
func (w *Watcher) ingest(ctx context.Context, p *partners.Partner, now time.Time, outages []Span) (more bool, err error) {
	limit := cmp.Or(w.Batch, defaultBatch)
	err = pgx.BeginFunc(ctx, w.Pool, func(tx pgx.Tx) error {
		h, err := lockBaseline(ctx, tx, p.ID, now)
		if err != nil {
			return err
		}
		rows, err := journal.Behind(ctx, tx, h.Cursor, now.Add(-commitLag), limit)
		if err != nil || len(rows) == 0 {
			return err
		}
		more = len(rows) == limit
		if err := w.recordDuplicates(ctx, tx, p.ID, &h.Evidence, rows); err != nil {
			return err
		}
		if err := w.recordReferences(ctx, tx, p, rows); err != nil {
			return err
		}
		for _, a := range rows {
			if a.ID != h.Cursor.ID {
				h.Evidence.addDelivery(a.Received)
			}
			h.Cursor.ID, h.Cursor.Seq = a.ID, a.Seq
		}
		last := rows[len(rows)-1].Received
		if h.LastDelivery != nil {
			last = latest(last, *h.LastDelivery)
		}
		h.LastDelivery = &last
		if h.SilentSince != nil {
			if err := w.endSilence(ctx, tx, p, &h, last, ""); err != nil {
				return err
			}
		}
		h.predict(p, outages)
		return h.save(ctx, tx)
	})
	return more, err
}

// recordDuplicates records how late duplicates arrived, and when references were reused for other content.
func (w *Watcher) recordDuplicates(ctx context.Context, tx pgx.Tx, partner string, e *Evidence, rows []journal.Arrival) error {
	ids := map[string]bool{}
	for _, a := range rows {
		if isDuplicate(a.Verdict) && a.TransportID != "" {
			ids[a.TransportID] = true
		}
	}
	first, err := dedup.FirstSeen(ctx, tx, partner, slices.Sorted(maps.Keys(ids)))
	if err != nil {
		return err
	}
	type content struct{ id, sha string }
	firstCopy, last := map[content]time.Time{}, map[string]time.Time{} // caches, so that a burst of duplicates costs one query
	for i, a := range rows {
		if at := first[a.TransportID]; isDuplicate(a.Verdict) && at.Before(a.Received.Add(-time.Second)) && !at.IsZero() && (i == 0 || rows[i-1].ID != a.ID) {
			e.Transport.add(a.Received.Sub(at), a.Received)
		}
		if a.MessageID == "" {
			continue
		}
		x := content{a.MessageID, string(a.SHA256)}
		before, loaded := last[a.MessageID]
		if isDuplicate(a.Verdict) && firstCopy[x].IsZero() || isDifferentContent(a.Verdict) && !loaded {
			at, latest, err := journal.Earlier(ctx, tx, partner, a)
			if err != nil {
				return err
			}
			firstCopy[x], before = at, latest
		}
		if at := firstCopy[x]; isDuplicate(a.Verdict) && !at.IsZero() {
			e.Interchange.add(a.Received.Sub(at), a.Received)
		}
		if isDifferentContent(a.Verdict) && !before.IsZero() {
			e.Reused.add(a.Received.Sub(before), a.Received)
		}
		last[a.MessageID] = a.Received
		if firstCopy[x].IsZero() {
			firstCopy[x] = a.Received
		}
	}
	return nil
}

// recordReferences adds the control references to their series. A reference that is missing in an open gap is removed
// from that gap instead.
func (w *Watcher) recordReferences(ctx context.Context, tx pgx.Tx, p *partners.Partner, rows []journal.Arrival) error {
	refs := make([]Reference, len(rows))
	names := map[string]bool{}
	for i, a := range rows {
		if r, ok := ReferenceOf(a.MessageID); ok {
			refs[i] = r
			names[r.Series] = true
		}
	}
	if len(names) == 0 {
		return nil
	}
	sorted := slices.Sorted(maps.Keys(names))
	series, err := readSeries(ctx, tx, p.ID, `series = any($2)`, sorted)
	if err != nil {
		return err
	}
	open, err := lockOpenGaps(ctx, tx, p.ID, sorted)
	if err != nil {
		return err
	}
	last := map[string]time.Time{}
	for i, a := range rows {
		r := refs[i]
		if r.Series == "" {
			continue
		}
		s := series[r.Series]
		if s == nil {
			s = &Series{}
			series[r.Series] = s
		}
		last[r.Series] = a.Received
		if g := open.find(r); g != nil {
			s.recordDelay(a.Received.Sub(g.Since))
			s.Numbers++
			g.markArrived(r.Number, a.Received)
			continue
		}
		s.add(r.Number, r.Width, a.Received)
	}
	for _, g := range open {
		if !g.changed {
			continue
		}
		if err := w.saveGap(ctx, tx, p, g); err != nil {
			return err
		}
	}
	for name, s := range series {
		if err := saveSeries(ctx, tx, p.ID, name, s, last[name]); err != nil {
			return err
		}
	}
	return pruneSeries(ctx, tx, p.ID)
}
