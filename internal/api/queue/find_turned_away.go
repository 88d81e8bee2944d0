package queue

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/api/status"
	"github.com/edigw/edigw/internal/inbound/refusals"
	"github.com/edigw/edigw/internal/store/stableid"
)

// transportID is the transport ID of a partner's message.
type transportID struct{ partner, id string }

// findTurnedAway finds the refused requests that left no journal row, and whose content is not known to have arrived. journalled
// has the messages that findRefusals counts.
func (s *Search) findTurnedAway(ctx context.Context, journalled map[transportID]bool) error {
	store := refusals.Store{Pool: s.Journal.Pool}
	list, err := s.storedRefusals(ctx, store)
	if err != nil {
		return err
	}
	var ids []string
	var settled []*refusals.Stored
	byItem, openIDs := map[string][]*refusals.Stored{}, map[transportID]bool{}
	dismissed := map[string]time.Time{}
	unread := map[transportID]bool{} // the messages that are missing because their body did not arrive
	for _, r := range list {
		id := stableid.ItemID("turned_away", r.Partner, r.Reason, r.Paused, r.Authenticated, r.Misaddressed)
		if _, read := dismissed[id]; !read {
			if dismissed[id], err = s.lastDismissal(ctx, id); err != nil {
				return err
			}
		}
		message := transportID{r.Partner, r.TransportID}
		if !s.isMissing(r) || journalled[message] || !r.Last.After(dismissed[id]) {
			settled = append(settled, r)
			continue
		}
		if silent, err := s.isSilenced(ctx, &r.Refusal, dismissed[id]); err != nil {
			return err
		} else if silent {
			if s.Now.Sub(r.First) > refusals.Retention {
				settled = append(settled, r)
			}
			continue
		}
		if r.Reason != "busy" && r.Digests == nil && r.Authenticated && r.TransportID != "" {
			unread[message] = true
		}
		if byItem[id] == nil {
			ids = append(ids, id)
		}
		byItem[id] = append(byItem[id], r)
		openIDs[message] = r.TransportID != ""
	}
	// A retry that was refused because its first copy was still arriving is the same message, which that copy's row counts.
	retriesUnread := func(r *refusals.Stored) bool {
		return r.Reason == "busy" && r.Digests == nil && unread[transportID{r.Partner, r.TransportID}]
	}
	for _, id := range ids {
		if byItem[id] = slices.DeleteFunc(byItem[id], retriesUnread); len(byItem[id]) == 0 {
			continue
		}
		if err := s.addTurnedAway(ctx, id, byItem[id]); err != nil {
			return err
		}
	}
	// One that shares its transport ID with an open refusal shows that the ID identifies neither.
	settled = slices.DeleteFunc(settled, func(r *refusals.Stored) bool { return openIDs[transportID{r.Partner, r.TransportID}] })
	if len(settled) > 0 && !s.scope.readOnly {
		_ = store.Delete(ctx, settled) // it only frees their quota, and the next search tries again
	}
	return nil
}

// storedRefusals returns the refusals in the scope, oldest first, including those that this process has just made.
func (s *Search) storedRefusals(ctx context.Context, store refusals.Store) ([]*refusals.Stored, error) {
	if s.Receiving != nil {
		_ = s.Receiving.Refusals.Flush(ctx) // the log's own job retries, and reports the error
	}
	known, err := s.KnownPartners(ctx)
	if err != nil {
		return nil, err
	}
	list, err := store.List(ctx, s.scope.Partner, known)
	if err != nil {
		return nil, err
	}
	return list, store.FindRepeats(ctx, list, s.Now, !s.scope.readOnly)
}

// isMissing reports whether a document is probably missing because of a refusal.
func (s *Search) isMissing(r *refusals.Stored) bool {
	return r.HasContent && !r.Arrived && !s.leftBeforeUpgrade(r.FormerExpiry())
}

// addTurnedAway adds the item for the refusals of one partner and reason, which are ordered oldest first.
func (s *Search) addTurnedAway(ctx context.Context, id string, list []*refusals.Stored) error {
	item := Item{QueueItem: api.QueueItem{ID: id, Kind: api.QueueFailure, Cause: "partner", Risk: "medium", Partner: list[0].Partner,
		Since: list[0].First}}
	latest := list[0]
	for _, r := range list {
		item.occurrences = append(item.occurrences, occurrence{r.Last, r.Messages})
		item.Count += r.Messages
		item.requests = append(item.requests, s.requestOfRefusal(&r.Refusal))
		if r.Last.After(latest.Last) {
			latest = r
		}
	}
	if latest.InvitesRetry() && s.Now.Sub(item.Since) < refusals.RetryWindow {
		return nil
	}
	item.Last = latest.Last
	item.remote = latest.Remote
	if err := s.describeTurnedAway(ctx, &item, &latest.Refusal); err != nil {
		return err
	}
	s.Add(item)
	return nil
}

// describeTurnedAway completes an item from its latest refusal.
func (s *Search) describeTurnedAway(ctx context.Context, item *Item, r *refusals.Refusal) error {
	recovered, err := s.deliveredSince(ctx, r.Partner, r.Last)
	if err != nil {
		return err
	}
	away := gateway.TurnedAway{Transport: r.Transport, Reason: r.Reason, Count: int64(item.Count), Last: r.Last, Remote: r.Remote,
		Diagnosis: r.Diagnosis}
	f := api.Failure{Kind: "partner", Partner: r.Partner, Transport: r.Transport, Remote: r.Remote, At: r.Last, Count: away.Count,
		Diagnosis: s.DiagnoseTurnedAway(away), Page: api.Path("partners", r.Partner)}
	item.Reason = r.Reason
	cause := causeInWords(r.Reason)
	singleMishap := r.InvitesRetry() && item.Count < stoppingRun
	item.Stops = !recovered && !singleMishap && s.canDeliver(r.Partner)
	switch {
	case r.Misaddressed:
		if f, err = s.failureOfMisaddressed(ctx, away); err != nil {
			return err
		}
		item.Cause = f.Kind
		item.Reason = "misaddressed " + r.Reason
		cause = causeInWords("unknown-sender")
	case r.Paused != "":
		pause, err := s.pauseOf(ctx, r.Paused)
		if err != nil {
			return err
		}
		item.Reason = gateway.ReasonPaused + " " + r.Paused
		cause = locale.Say("queue.partner_paused", r.Paused, cmp.Or(pause.By, locale.Say("queue.unknown_user")))
		f.Page = api.Path("partners", r.Paused)
		// Traffic is blocked until the partner is resumed, even if its hub delivers for others.
		if item.Stops = !orZero(s.partners[r.Paused]).Active; item.Stops {
			item.resume = r.Paused
		} else {
			away.Reason = "resumed"
			away.Diagnosis = nil
			f.Diagnosis = s.DiagnoseTurnedAway(away)
		}
	}
	item.words = cause
	item.Page = cmp.Or(f.Page, api.Path("partners", r.Partner))
	item.list = item.Page
	item.refusal = &status.OpenRefusal{TurnedAway: away, Diagnosed: f.Diagnosis, Failing: !recovered || item.Stops}
	if item.refusal.Failing {
		item.Failures = []api.Failure{f}
	} else {
		item.Diagnoses = []api.Diagnosis{*f.Diagnosis}
	}
	describeRefusals(item)
	return nil
}

// failureOfMisaddressed explains the requests that have a partner's sender ID, but matched no partner.
func (s *Search) failureOfMisaddressed(ctx context.Context, away gateway.TurnedAway) (api.Failure, error) {
	known, err := s.KnownPartners(ctx)
	if err != nil {
		return api.Failure{}, err
	}
	ourAS2Names, err := s.ourAS2Names(ctx)
	sender := gateway.UnknownSender{TurnedAway: away, From: away.Diagnosis.From, To: away.Diagnosis.To}
	return failureOfSender(sender, known, ourAS2Names), err
}
