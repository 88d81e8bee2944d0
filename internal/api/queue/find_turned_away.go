package queue

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/inbound/refusals"
	"github.com/edigw/edigw/partners"
)

// retryGrace is how long a sender has to retry after an overload before that is a problem.
const retryGrace = time.Minute

// overloads are the reasons that ask the sender to retry, and that pass without a repair.
var overloads = []string{"busy", "crowded", "spool-share"}

// findTurnedAway finds the refused requests that left no journal row, and whose content is not known to have arrived.
func (s *Search) findTurnedAway(ctx context.Context) error {
	if s.Receiving != nil {
		_ = s.Receiving.Refusals.Flush(ctx) // the log's own job retries, and reports the error
	}
	store := refusals.Store{Pool: s.Journal.Pool}
	known, err := s.KnownPartners(ctx)
	if err != nil {
		return err
	}
	list, err := store.List(ctx, s.scope.Partner, known)
	if err != nil {
		return err
	}
	var ids []string
	var settled []*refusals.Stored
	byItem, openIDs := map[string][]*refusals.Stored{}, map[[2]string]bool{}
	dismissed := map[string]time.Time{}
	unread := map[[2]string]bool{} // the transport IDs of the messages that are missing because their body did not arrive
	for _, r := range list {
		id := api.ItemID("turned_away", r.Partner, r.Reason, r.Paused, r.Authenticated, r.Misaddressed)
		if _, read := dismissed[id]; !read {
			if dismissed[id], err = s.lastDismissal(ctx, id); err != nil {
				return err
			}
		}
		if done, err := s.isSettled(ctx, r); err != nil {
			return err
		} else if done || !r.Last.After(dismissed[id]) {
			settled = append(settled, r)
			continue
		}
		transportID := [2]string{r.Partner, r.TransportID}
		if r.Reason != "busy" && r.Digests == nil && r.HasContent && r.Authenticated && r.TransportID != "" {
			unread[transportID] = true
		}
		if byItem[id] == nil {
			ids = append(ids, id)
		}
		byItem[id] = append(byItem[id], r)
		openIDs[transportID] = r.TransportID != ""
	}
	// A retry that was refused because its first copy was still arriving is the same message, which that copy's row counts.
	retriesUnread := func(r *refusals.Stored) bool {
		return r.Reason == "busy" && r.Digests == nil && unread[[2]string{r.Partner, r.TransportID}]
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
	settled = slices.DeleteFunc(settled, func(r *refusals.Stored) bool { return openIDs[[2]string{r.Partner, r.TransportID}] })
	if len(settled) > 0 && !s.scope.readOnly {
		_ = store.Delete(ctx, settled) // it only frees their quota, and the next search tries again
	}
	return nil
}

// isSettled reports whether nothing is missing because of a refusal, and its cause is no longer known to last.
func (s *Search) isSettled(ctx context.Context, r *refusals.Stored) (bool, error) {
	switch {
	case r.HasContent && !r.Arrived:
		return s.leftBeforeUpgrade(r.Expires()), nil
	case !r.Expires().After(s.Now), slices.Contains(overloads, r.Reason):
		return true, nil
	case r.Resent && r.First.Equal(r.Last):
		return true, nil
	}
	return s.deliveredSince(ctx, r.Partner, r.Last)
}

// addTurnedAway adds the item for the refusals of one partner and reason, which are ordered oldest first.
func (s *Search) addTurnedAway(ctx context.Context, id string, list []*refusals.Stored) error {
	item := Item{QueueItem: api.QueueItem{ID: id, Kind: api.QueueFailure, Cause: "partner", Risk: "medium", Partner: list[0].Partner}}
	var latest *refusals.Stored
	for _, r := range list {
		item.occurrences = append(item.occurrences, occurrence{r.Last, r.Messages})
		item.Count += r.Messages
		item.Since = earlier(item.Since, r.First)
		if !r.HasContent || r.Arrived {
			item.Expires = earlier(item.Expires, r.Expires())
		}
		if latest == nil || r.Last.After(latest.Last) {
			latest = r
		}
	}
	if slices.Contains(overloads, latest.Reason) && s.Now.Sub(item.Since) < retryGrace {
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
	describeRefusal(item, r.Reason)
	item.Stops = !recovered && orZero(s.partners[r.Partner]).Active
	switch {
	case r.Misaddressed:
		known, err := s.KnownPartners(ctx)
		if err != nil {
			return err
		}
		ourAS2Names, err := s.ourAS2Names(ctx)
		if err != nil {
			return err
		}
		f = failureOfSender(gateway.UnknownSender{TurnedAway: away, From: r.Diagnosis.From, To: r.Diagnosis.To}, known, ourAS2Names)
		item.Cause = f.Kind
		item.Reason = "misaddressed " + r.Reason
	case r.Paused != "":
		if err := s.describePause(ctx, item, r.Paused); err != nil {
			return err
		}
		f.Page = api.Path("partners", r.Paused)
	}
	item.Page = cmp.Or(f.Page, api.Path("partners", r.Partner))
	item.list = item.Page
	item.Failures = []api.Failure{f}
	if recovered && !item.Stops {
		item.title = "queue.row.not_resent"
		item.Summary = locale.Count(item.title, item.Count, item.words)
		item.Failures = nil // the partner is not failing
		item.Diagnoses = []api.Diagnosis{*f.Diagnosis}
	}
	return nil
}

// describePause says who has paused a partner. Traffic is blocked until it is resumed, even if its hub delivers for others.
func (s *Search) describePause(ctx context.Context, item *Item, partner string) error {
	by, err := PausedBy(ctx, s.Partners, partner)
	item.Reason = gateway.ReasonPaused + " " + partner
	item.Stops = !orZero(s.partners[partner]).Active
	key := "queue.partner_resumed"
	if item.Stops {
		key = "queue.partner_paused"
	}
	item.words = locale.Say(key, partner, cmp.Or(by, locale.Say("queue.unknown_user")))
	item.Summary = item.words
	return err
}

// pauseSearchDepth is the number of a partner's latest revisions in which PausedBy looks.
const pauseSearchDepth = 50

// PausedBy returns the user who last paused a partner, or "" if that is not recorded.
func PausedBy(ctx context.Context, store *partners.Store, partner string) (string, error) {
	revisions, err := store.History(ctx, partner, 0, pauseSearchDepth)
	for _, r := range revisions {
		pauses := slices.ContainsFunc(r.Fields, func(f partners.FieldChange) bool {
			return f.Key == "state" && strings.Trim(f.After, `"`) == "paused"
		})
		if pauses || r.Number == 1 { // it was created paused
			return r.By, nil
		}
	}
	return "", err
}
