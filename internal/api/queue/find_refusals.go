package queue

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/api/status"
	"github.com/edigw/edigw/journal"
)

// refused is the verdict of a request that failed verification.
const refused = "refused"

// findRefusals finds the requests in a partner's name that failed verification or authentication. Their reason is the one
// that the sender was given, because the recorded cause is not for every user.
func findRefusals(ctx context.Context, s *Search) error {
	rows, err := s.recentRows(ctx, journal.Filter{Verdict: refused})
	if err != nil {
		return err
	}
	byConnection := map[[2]string][]*journal.Delivery{}
	for _, d := range rows {
		connection := [2]string{d.Partner, d.Transport}
		byConnection[connection] = append(byConnection[connection], d)
	}
	byItem, stopping := map[string][]*journal.Delivery{}, map[*journal.Delivery]bool{}
	for connection, refusals := range byConnection {
		// If enough deliveries have followed to make up for all refusals, they are among this many rows.
		latest, err := s.Journal.List(ctx, journal.Filter{Partners: connection[:1], Transport: connection[1],
			After: refusals[len(refusals)-1].Received, Limit: 2*len(refusals) + latestRows})
		if err != nil {
			return err
		}
		verified := slices.DeleteFunc(latest, func(d *journal.Delivery) bool { return d.Verdict == refused })
		var changed time.Time
		if err := s.Journal.Pool.QueryRow(ctx, `select coalesce(max(applied_at), 'epoch') from partner where partner_id = $1`,
			connection[0]).Scan(&changed); err != nil {
			return fmt.Errorf("read when partner %s was changed: %w", connection[0], err)
		}
		for _, d := range notResent(refusals, verified, changed) {
			id := api.ItemID(refused, d.Partner, d.Outcome, d.Received.UTC().YearDay())
			byItem[id] = append(byItem[id], d)
			stopping[d] = len(verified) == 0 || verified[0].Received.Before(d.Received)
		}
	}
	for _, id := range slices.Sorted(maps.Keys(byItem)) {
		s.addRefusals(id, byItem[id], stopping)
	}
	return s.findTurnedAway(ctx)
}

// notResent returns the latest attempt of each refused message that the verified deliveries do not make up for. All three
// lists are ordered newest first.
//
// A resend is recognised by its transport ID. Many senders use a new ID, however, and refused content cannot be compared.
// If the partner's settings have been changed since a refusal, as for a new certificate, any later delivery therefore counts as
// the resend of one message.
func notResent(refusals, verified []*journal.Delivery, changed time.Time) (open []*journal.Delivery) {
	events := slices.Concat(refusals, slices.CompactFunc(slices.Clone(verified), func(a, b *journal.Delivery) bool { return a.ID == b.ID }))
	slices.SortStableFunc(events, func(a, b *journal.Delivery) int { return a.Received.Compare(b.Received) })
	for _, d := range events {
		same := slices.IndexFunc(open, func(o *journal.Delivery) bool { return d.TransportID != "" && o.TransportID == d.TransportID })
		switch {
		case same >= 0:
			open = slices.Delete(open, same, same+1)
		case d.Verdict != refused && len(open) > 0 && open[0].Received.Before(changed):
			open = open[1:]
		}
		if d.Verdict == refused {
			open = append(open, d)
		}
	}
	slices.Reverse(open)
	return open
}

// addRefusals adds the item for one partner, reason and day.
func (s *Search) addRefusals(id string, list []*journal.Delivery, stopping map[*journal.Delivery]bool) {
	slices.SortStableFunc(list, func(a, b *journal.Delivery) int { return b.Received.Compare(a.Received) })
	if dismissed := slices.IndexFunc(list, func(d *journal.Delivery) bool { return !d.Received.After(s.dismissals[id]) }); dismissed > 0 {
		list = list[:dismissed]
	}
	latest := list[0]
	item := Item{Count: len(list), Last: latest.Received, QueueItem: api.QueueItem{ID: id, Kind: api.QueueFailure, Cause: "rejection",
		Risk: "medium", Partner: latest.Partner, Since: list[len(list)-1].Received, Page: api.DeliveryPage(status.EntryOf(latest))}}
	describeRefusal(&item, latest.Outcome)
	item.Stops = stopping[latest] && orZero(s.partners[latest.Partner]).Active
	if !stopping[latest] {
		item.title = "queue.row.not_resent"
		item.Summary = locale.Count(item.title, item.Count, item.words)
	}
	for _, d := range list[:min(len(list), maxFailures)] {
		entry := status.EntryOf(d)
		entry.Diagnosed = s.DiagnoseRefusal(d)
		item.Failures = append(item.Failures, failureOfDelivery("rejection", entry))
	}
	if item.Stops {
		item.Failures = append(item.Failures, asFailingPartner(item.Failures[0]))
	}
	s.Add(item)
}

func describeRefusal(item *Item, reason string) {
	item.Reason = reason
	item.Summary = status.DiagnosisOf(&journal.Diagnosis{Cause: reason}).Summary
	item.words = item.Summary
	item.list = api.WithQuery("/messages", "partner", item.Partner, "verdict", refused)
}

// findTurnedAway finds the refused requests that left no journal row, unless the partner has delivered since.
func (s *Search) findTurnedAway(ctx context.Context) error {
	for id, p := range s.partners {
		for _, a := range s.Receiving.TurnedAway(id) {
			if !p.Active || s.Now.Sub(a.Last) > Window {
				break
			}
			rows, err := s.latestOf(ctx, id)
			if err != nil {
				return err
			}
			if slices.ContainsFunc(rows, func(d *journal.Delivery) bool {
				sameRequest := d.Outcome == a.Reason && a.Last.Sub(d.Received) < time.Minute
				return sameRequest || d.Verdict != refused && !a.Last.After(d.Received)
			}) {
				continue
			}
			f := api.Failure{Kind: "partner", Partner: id, Transport: a.Transport, Remote: a.Remote, At: a.Last, Count: a.Count,
				Diagnosis: status.DiagnosisOf(&journal.Diagnosis{Cause: a.Reason}), Page: api.Path("partners", id)}
			item := itemOfFailure(f) // before the recorded cause is added, so that the ID is the same for every user
			item.Failures[0].Diagnosis = s.DiagnoseTurnedAway(a)
			describeRefusal(&item, a.Reason)
			item.list = f.Page
			item.Stops = true
			item.Last = a.Last
			item.local = true
			s.Add(item)
		}
	}
	return nil
}
