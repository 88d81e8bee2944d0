package queue

import (
	"bytes"
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/status"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/internal/store/stableid"
)

// refused is the verdict of a request that failed verification.
const refused = "refused"

// refusalsPerRound exceeds what the daily quota lets one partner have in the window, so forged requests hide no genuine one.
const refusalsPerRound = 8*2000 + 1

// findRefusals finds the requests in a partner's name that failed verification or authentication. Their reason is the one
// that the sender was given, because the recorded cause is not for every user.
func findRefusals(ctx context.Context, s *Search) error {
	rows, err := s.refusedRows(ctx)
	if err != nil {
		return err
	}
	byConnection := map[[2]string][]*journal.Delivery{}
	for _, d := range rows {
		if isAlsoTurnedAway(d) || isEmptyProbe(d) {
			continue
		}
		connection := [2]string{d.Partner, d.Transport}
		byConnection[connection] = append(byConnection[connection], d)
	}
	byItem, stopping := map[string][]*journal.Delivery{}, map[*journal.Delivery]bool{}
	counted := map[transportID]bool{} // a retry beyond the daily quota is also among the requests without a journal row
	for connection, refusals := range byConnection {
		latest, err := s.Journal.List(ctx, journal.Filter{Partners: connection[:1], Transport: connection[1],
			After: refusals[len(refusals)-1].Received, Limit: 2*len(refusals) + latestRows})
		if err != nil {
			return err
		}
		verified := slices.DeleteFunc(latest, func(d *journal.Delivery) bool { return d.Verdict == refused })
		if connection[1] == "http" {
			if err := s.forgetReusedIDs(ctx, refusals); err != nil {
				return err
			}
		}
		open := notResent(refusals, verified)
		if len(verified) > 0 {
			if open, err = s.withoutStored(ctx, open); err != nil {
				return err
			}
		}
		for _, d := range open {
			counted[transportID{d.Partner, d.TransportID}] = d.TransportID != "" && (d.Transport == "as2" || d.Transport == "as4")
			id := stableid.ItemID(refused, d.Partner, d.Outcome, d.Received.UTC().YearDay())
			byItem[id] = append(byItem[id], d)
			stopping[d] = len(verified) == 0 || verified[0].Received.Before(d.Received)
		}
	}
	for _, id := range slices.Sorted(maps.Keys(byItem)) {
		s.addRefusals(id, byItem[id], stopping)
	}
	return s.findTurnedAway(ctx, counted)
}

// isAlsoTurnedAway reports whether findTurnedAway counts the request of a journal row, with its digest. That is so for a failed
// client certificate, unless release 0.9 has refused it without a transport ID; that release recorded no diagnosis.
func isAlsoTurnedAway(d *journal.Delivery) bool {
	return d.Transport == "http" && strings.Contains(d.Outcome, "certificate") && (d.TransportID != "" || d.Diagnosis != nil)
}

// isEmptyProbe reports whether a request had no content, and no signature of the partner shows that it should have had some.
func isEmptyProbe(d *journal.Delivery) bool { return d.Outcome == "empty" && d.Signer == "" }

// refusedRows returns the refusals in the window and the older ones that were still open, newest first.
func (s *Search) refusedRows(ctx context.Context) ([]*journal.Delivery, error) {
	rows, err := s.recentRows(ctx, journal.Filter{Verdict: refused, Limit: refusalsPerRound})
	if err != nil {
		return nil, err
	}
	recent := map[uuid.UUID]bool{}
	for _, d := range rows {
		recent[d.ID] = true
	}
	stored, err := readKept[keptRow](ctx, s, s.scope.Partner)
	for _, k := range stored {
		if d := k.entry.delivery(); !recent[d.ID] {
			rows = append(rows, d)
		}
	}
	slices.SortStableFunc(rows, func(a, b *journal.Delivery) int { return b.Received.Compare(a.Received) })
	return rows, err
}

// notResent returns one attempt of each refused message that is not among the later verified deliveries: the latest of those
// with the most evidence. All three lists are ordered newest first.
//
// Refused content cannot be compared, so only its transport ID shows that a message has been resent.
func notResent(refusals, verified []*journal.Delivery) (open []*journal.Delivery) {
	resent, best := map[string]time.Time{}, map[string]*journal.Delivery{}
	for _, d := range verified {
		resent[d.TransportID] = later(resent[d.TransportID], d.Received)
	}
	for _, d := range refusals {
		if other := best[d.TransportID]; other == nil || evidenceIn(d) > evidenceIn(other) {
			best[d.TransportID] = d
		}
	}
	for _, d := range refusals {
		if id := d.TransportID; d.Rule != journal.Reauthenticated && (id == "" || best[id] == d && resent[id].Before(d.Received)) {
			open = append(open, d)
		}
	}
	return open
}

// evidenceIn ranks the attempts of a message, so that neither an unsigned request under its ID nor a retry that was not stored
// takes the place of a signed and stored one.
func evidenceIn(d *journal.Delivery) (rank int) {
	if d.Signer != "" || orZero(d.Diagnosis).Signer != "" {
		rank += 2
	}
	if d.Payload != nil {
		rank++
	}
	return rank
}

// forgetReusedIDs clears the transport IDs that were in use before their refusal, or that several refused payloads have. An
// HTTP sender may give every payload the same ID, which then identifies neither a retry nor a resend.
func (s *Search) forgetReusedIDs(ctx context.Context, refusals []*journal.Delivery) error {
	digests, shared := map[string][]byte{}, map[string]bool{}
	for _, d := range refusals {
		if other, seen := digests[d.TransportID]; seen && !bytes.Equal(other, d.SHA256) {
			shared[d.TransportID] = true
		}
		digests[d.TransportID] = d.SHA256
	}
	keys, err := s.transportKeys(ctx, refusals)
	for _, d := range refusals {
		if k := keys[dedup.Ref{Partner: d.Partner, ID: d.TransportID}]; shared[d.TransportID] || k != nil && k.FirstAt.Before(d.Received) {
			d.TransportID = ""
		}
	}
	return err
}

// transportKeys returns the stored keys that have the transport ID of a refusal.
func (s *Search) transportKeys(ctx context.Context, refusals []*journal.Delivery) (map[dedup.Ref]*dedup.Key, error) {
	var refs []dedup.Ref
	for _, d := range refusals {
		if d.TransportID != "" {
			refs = append(refs, dedup.Ref{Partner: d.Partner, ID: d.TransportID})
		}
	}
	if refs == nil {
		return nil, nil
	}
	return s.Inbox.Several(ctx, dedup.SortRefs(refs), nil)
}

// withoutStored omits the refusals under whose transport ID a later delivery is stored. It finds the resends that further
// traffic has pushed out of the latest journal rows.
func (s *Search) withoutStored(ctx context.Context, refusals []*journal.Delivery) ([]*journal.Delivery, error) {
	keys, err := s.transportKeys(ctx, refusals)
	return slices.DeleteFunc(refusals, func(d *journal.Delivery) bool {
		k := keys[dedup.Ref{Partner: d.Partner, ID: d.TransportID}]
		return k != nil && k.Current() != nil && bytes.Compare(k.Current().DeliveryID[:], d.ID[:]) > 0
	}), err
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
	for _, d := range list {
		item.occurrences = append(item.occurrences, occurrence{d.Received, 1})
		item.requests = append(item.requests, s.requestOfDelivery(d))
		item.Diagnoses = addDiagnosis(item.Diagnoses, *s.DiagnoseRefusal(d))
		s.keepRow(&item, d.ID.String(), d.Received, d, gateway.InterchangeReceipt{})
	}
	item.Reason = latest.Outcome
	item.words = causeInWords(latest.Outcome)
	item.list = api.WithQuery("/messages", "partner", item.Partner, "verdict", refused)
	item.Stops = stopping[latest] && s.canDeliver(latest.Partner)
	item.refusal = &status.OpenRefusal{Diagnosed: s.DiagnoseRefusal(latest), Failing: stopping[latest], Journalled: true,
		TurnedAway: gateway.TurnedAway{Transport: latest.Transport, Reason: latest.Outcome, Count: int64(item.Count), Last: latest.Received}}
	for _, d := range list[:min(len(list), maxFailures)] {
		entry := status.EntryOf(d)
		entry.Diagnosed = s.DiagnoseRefusal(d)
		item.Failures = append(item.Failures, failureOfDelivery("rejection", entry))
	}
	if item.Stops {
		item.Failures = append(item.Failures, asFailingPartner(item.Failures[0]))
	}
	s.offerReevaluation(&item, list)
	describeRefusals(&item)
	s.Add(item)
}
