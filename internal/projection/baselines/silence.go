package baselines

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/partners"
)

// paused is the silenceSetting of a partner that is not active, and from which no delivery is expected.
const paused = "paused"

// silenceSetting returns the setting that determines a partner's deadline.
func silenceSetting(p *partners.Partner) string {
	if !p.Active {
		return paused
	}
	return p.Policy.Silence.String()
}

// predict sets ExpectedAt and ExpectedBy. The deadline is the configured interval if there is one, and otherwise
// follows from the partner's Rhythm.
func (h *baseline) predict(p *partners.Partner, outages []Span) {
	h.ExpectedAt, h.ExpectedBy = nil, nil
	if !p.Active || p.Policy.Silence == partners.SilenceOff || h.CountedFrom == nil {
		return
	}
	from := *h.CountedFrom
	if h.LastDelivery != nil {
		from = latest(from, *h.LastDelivery)
	}
	u, ok := h.Evidence.Rhythm.predict(from, outages)
	if hours := p.Policy.Silence.Every(); hours > 0 {
		u.By, ok = fixedDeadline(from, hours, outages), true
	}
	if !ok {
		return
	}
	if !u.At.IsZero() {
		h.ExpectedAt = &u.At
	}
	h.ExpectedBy = &u.By
}

// fixedDeadline returns the deadline for a partner that must deliver at a fixed interval. Outages extend it.
func fixedDeadline(from time.Time, every time.Duration, outages []Span) time.Time {
	by := from.Add(every)
	for _, s := range outages { // in ascending order
		start := latest(s.From, from)
		if end := s.To.Add(outageGrace); end.After(from) && start.Before(by) {
			by = by.Add(end.Sub(start))
		}
	}
	return by
}

// updateDeadline recomputes a partner's deadline after its setting has changed or an outage was detected.
func (w *Watcher) updateDeadline(ctx context.Context, p *partners.Partner, outages []Span) error {
	return pgx.BeginFunc(ctx, w.Pool, func(tx pgx.Tx) error {
		now := w.Now()
		h, err := lockBaseline(ctx, tx, p.ID, now)
		if err != nil {
			return err
		}
		setting := silenceSetting(p)
		if h.Silence == paused && setting != paused {
			h.CountedFrom = &now
		}
		if h.Silence != setting && h.SilentSince != nil { // the silence was reported under the previous setting
			if err := w.endSilence(ctx, tx, p, &h, now, "the silence setting is now "+setting); err != nil {
				return err
			}
		}
		h.Silence = setting
		h.predict(p, outages)
		return h.save(ctx, tx)
	})
}

// reportSilence marks a partner as silent if its deadline has passed, unless the journal has a delivery that has not
// been ingested yet.
func (w *Watcher) reportSilence(ctx context.Context, p *partners.Partner, now time.Time) error {
	return pgx.BeginFunc(ctx, w.Pool, func(tx pgx.Tx) error {
		h, err := lockBaseline(ctx, tx, p.ID, now)
		if err != nil {
			return err
		}
		if h.SilentSince != nil || h.ExpectedBy == nil || h.ExpectedBy.After(now) {
			return nil
		}
		if found, err := journal.Behind(ctx, tx, h.Cursor, now.Add(time.Hour), 1); err != nil || len(found) > 0 {
			return err
		}
		id := w.NewID()
		h.SilentSince, h.SilentEvent = &now, &id
		if err := writeEvent(ctx, tx, w.silentEvent(p, &h, id)); err != nil {
			return err
		}
		return h.save(ctx, tx)
	})
}

// endSilence ends a silence. The reason is empty if a delivery ended it.
func (w *Watcher) endSilence(ctx context.Context, tx pgx.Tx, p *partners.Partner, h *baseline, at time.Time, reason string) error {
	if err := writeEvent(ctx, tx, w.resumedEvent(p, h, at, reason)); err != nil {
		return err
	}
	h.SilentSince, h.SilentEvent = nil, nil
	return nil
}
