package queue

import (
	"context"
	"slices"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/journal"
)

// settingsDelay is how long after a change of a partner a gateway may still use the former settings.
const settingsDelay = time.Minute

// withoutForged omits the refusals that would let anyone keep a row open indefinitely. open are those of one partner and
// transport.
//
// A refusal is omitted if its reason has also occurred in each of the two weeks before the queue's window, and the partner has
// since passed verification, over any transport, under the settings that refused it. After a certificate renewal the partner
// passes only under new settings, so those refusals stay. It is also omitted if it came during the current pause.
func (s *Search) withoutForged(ctx context.Context, open []*journal.Delivery) ([]*journal.Delivery, error) {
	if len(open) == 0 {
		return nil, nil
	}
	delivered, err := s.lastDelivery(ctx, open[0].Partner)
	if err != nil {
		return nil, err
	}
	paused, err := s.pausedSince(ctx, open[0].Partner)
	if err != nil {
		return nil, err
	}
	suspect := func(d *journal.Delivery) bool { return d.Received.Before(delivered) || d.Received.After(paused) }
	chronic := map[string]bool{} // by reason
	var changed time.Time
	for _, d := range open {
		if _, known := chronic[d.Outcome]; known || !suspect(d) {
			continue
		}
		if chronic[d.Outcome], err = s.recursWeekly(ctx, d); err != nil {
			return nil, err
		}
		if chronic[d.Outcome] && changed.IsZero() {
			if changed, err = s.settingsInForceSince(ctx, d.Partner); err != nil {
				return nil, err
			}
		}
	}
	return slices.DeleteFunc(open, func(d *journal.Delivery) bool {
		forged := chronic[d.Outcome] && d.Received.After(changed) && suspect(d)
		if forged {
			s.expired[Item{kind: s.kind, Reason: d.Outcome, QueueItem: api.QueueItem{Partner: d.Partner}}.problemID()] = true
		}
		return forged
	}), nil
}

// settingsInForceSince returns the time from which every gateway has used a partner's current settings.
func (s *Search) settingsInForceSince(ctx context.Context, partner string) (time.Time, error) {
	revisions, err := s.Partners.History(ctx, partner, 0, 1)
	if len(revisions) == 0 {
		return s.Now, err
	}
	return revisions[0].Applied.Add(settingsDelay), nil
}

// pausedSince returns a time since which a partner has been paused, or a future time if it is active. The requests in the name of a partner
// that never delivers may all be genuine, until an operator says otherwise by pausing it.
func (s *Search) pausedSince(ctx context.Context, partner string) (time.Time, error) {
	known, err := s.allPartners(ctx)
	if p := known[partner]; p == nil || p.Active {
		return s.Now.Add(Window), err
	}
	return s.settingsInForceSince(ctx, partner)
}

// recursWeekly reports whether requests like d were refused in each of the two weeks before the queue's window.
func (s *Search) recursWeekly(ctx context.Context, d *journal.Delivery) (bool, error) {
	for _, end := range []time.Time{s.Now.Add(-Window), s.Now.Add(-2 * Window)} {
		rows, err := s.Journal.List(ctx, journal.Filter{Partners: []string{d.Partner}, Transport: d.Transport, Verdict: refused,
			Outcome: d.Outcome, After: end.Add(-Window), Before: end, Limit: 1})
		if len(rows) == 0 {
			return false, err
		}
	}
	return true, nil
}
