package status

import (
	"context"
	"encoding/hex"
	"maps"
	"slices"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/internal/store/outbox"
)

// MaxNumbers limits the document numbers in a journal entry or alert.
const MaxNumbers = 3

// AddStates sets the current states, diagnoses and document numbers of journal entries. The number of queries does not
// depend on the number of entries.
func (r Reader) AddStates(ctx context.Context, lines []api.JournalEntry) error {
	if len(lines) == 0 {
		return nil
	}
	refs, asked := map[dedup.Ref]bool{}, map[dedup.Asked]bool{}
	var partners, ids []string
	var digests [][]byte
	for _, d := range lines {
		refs[d.Content().Ref], asked[d.Content()] = true, true
		partners, ids = append(partners, d.Partner, d.Partner), append(ids, d.MessageID, d.TransportID) // an MDN stands under the latter
		digests = append(digests, d.Delivery.SHA256, nil)
	}
	keys, err := r.Inbox.Several(ctx, slices.Collect(maps.Keys(refs)), slices.Collect(maps.Keys(asked)))
	if err != nil {
		return err
	}
	progress, err := r.Acknowledgements.Progress(ctx, partners, ids, digests)
	if err != nil {
		return err
	}
	carried, err := r.unsentToSpeakers(ctx, lines)
	if err != nil {
		return err
	}
	origins := make([]documents.Origin, len(lines))
	for i := range lines {
		d := &lines[i]
		origins[i] = documents.Origin{Partner: d.Partner, MessageID: d.MessageID, Epoch: -1}
		d.States = StatesOf(d.Outcome, nil)
		switch k := keys[d.Content().Ref]; {
		case d.Verdict == "refused": // the key that it names may be another's
			d.States = api.MessageStates{Validation: "unverified", Processing: "none", Acknowledgement: "delivered"}
			continue
		case k != nil:
			d.Key = k.ID
			if v := k.Find(d.Content().SHA256); v != nil && k.Kind == dedup.Interchange {
				d.States, origins[i].Epoch = StatesOf(v.State.String(), v.Messages), v.Epoch
				d.LatestAnswer, d.Messages = v.Ack.ID, len(v.Messages)
				for _, m := range v.Messages {
					switch m.Fate {
					case dedup.Absorbed:
						d.Absorbed++
					case dedup.Held, dedup.HeldClosed:
						d.Held++
					}
				}
			} else if d.Outcome == dedup.Quarantined.String() && k.Hold()&dedup.HoldDrift == 0 && k.Kind == dedup.Transport {
				d.States.Processing = "decided"
			}
		}
		d.States.Acknowledgement = acknowledgementState(max(progress[2*i].Unsent, progress[2*i+1].Unsent, carried[i]))
	}
	if err := r.addDeliveryStates(ctx, lines, keys, progress, carried); err != nil {
		return err
	}
	if err := r.markAssigned(ctx, lines); err != nil {
		return err
	}
	numbers, err := r.Documents.Numbers(ctx, origins, MaxNumbers+1)
	for i, some := range numbers {
		lines[i].Numbers, lines[i].NumbersOmitted = some[:min(len(some), MaxNumbers)], len(some) > MaxNumbers
	}
	return err
}

// markAssigned marks the rejection of a sender as superseded if the interchange has been re-evaluated or resent since.
func (r Reader) markAssigned(ctx context.Context, lines []api.JournalEntry) error {
	var rows []*journal.Delivery
	var states []*api.MessageStates
	for i, d := range lines {
		if orZero(d.Diagnosis).Cause == gateway.CauseSenderNotAllowed {
			rows = append(rows, d.Delivery)
			states = append(states, &lines[i].States)
		}
	}
	if rows == nil {
		return nil
	}
	assigned, err := r.Journal.Assigned(ctx, rows)
	for i := range assigned {
		if assigned[i] {
			states[i].Processing = "superseded"
		}
	}
	return err
}

// unsentToSpeakers returns, by the index of each entry that another partner delivered, the state of the MDN to that
// partner.
func (r Reader) unsentToSpeakers(ctx context.Context, lines []api.JournalEntry) (map[int]outbox.State, error) {
	speakers, err := r.Partners.Speakers(ctx)
	var partners, ids []string
	var places []int
	for i, d := range lines {
		for _, speaker := range speakers[d.Partner] {
			partners, ids, places = append(partners, speaker), append(ids, d.TransportID), append(places, i)
		}
	}
	if err != nil || places == nil {
		return nil, err
	}
	unsent, err := r.Acknowledgements.Unsent(ctx, partners, ids, make([][]byte, len(ids)))
	if err != nil {
		return nil, err
	}
	var refs []dedup.Ref
	for n, state := range unsent {
		if state != 0 {
			refs = append(refs, dedup.Ref{Partner: partners[n], ID: ids[n]})
		}
	}
	keys, err := r.Inbox.GetAll(ctx, refs)
	states := map[int]outbox.State{}
	for n, i := range places {
		k, line := keys[dedup.Ref{Partner: partners[n], ID: ids[n]}], lines[i].Content().Ref
		if k != nil && slices.ContainsFunc(k.Carried, func(x dedup.Carried) bool { return x.Ref == line }) { // the owner may have chosen the same id
			states[i] = max(states[i], unsent[n])
		}
	}
	return states, err
}

// StatesOf derives the validation and processing states from a variant's state and the states of its messages. It also
// accepts an outcome without messages, because outcomes have the same names.
func StatesOf(state string, messages []dedup.MessageState) api.MessageStates {
	fates := map[dedup.Fate]int{}
	for i := range messages {
		fates[messages[i].Fate]++
	}
	s := api.MessageStates{Validation: "valid", Processing: "processed"}
	switch state {
	case "received":
		return api.MessageStates{Validation: "undecided", Processing: "pending"}
	case "quarantined":
		return api.MessageStates{Validation: "undecided", Processing: "held"}
	case "refused":
		return api.MessageStates{Validation: "undecided", Processing: "none"}
	case "imported":
		return api.MessageStates{Validation: "undecided", Processing: "processed"}
	case "rejected":
		if s.Processing = "none"; fates[dedup.Discarded] == 0 { // else it was we who gave it up
			s.Validation = "invalid"
			return s
		}
	case "partly", "dead", "superseded":
		s.Processing = state
	}
	if fates[dedup.RefusedMsg] > 0 || state == "partly" && len(messages) == 0 {
		s.Validation = "partly"
	}
	switch {
	case state == "superseded":
	case fates[dedup.DeadMsg] > 0:
		s.Processing = "dead"
	case fates[dedup.Held] > 0:
		s.Processing = "held"
	case fates[dedup.HeldClosed] > 0 && fates[dedup.Posted]+fates[dedup.Absorbed] == 0:
		s.Processing = "none"
	case fates[dedup.HeldClosed] > 0:
		s.Processing = "partly"
	}
	return s
}

func acknowledgementState(unsent outbox.State) string {
	switch unsent {
	case outbox.Pending, outbox.Started:
		return "pending"
	case outbox.GivenUp, outbox.Unknown:
		return "failed"
	}
	return "delivered"
}

// EntryOf converts a journal row to its API form, without the states that AddStates sets.
func EntryOf(d *journal.Delivery) api.JournalEntry {
	out := api.JournalEntry{Delivery: d, SHA256: hex.EncodeToString(d.SHA256)}
	switch {
	case d.Verdict == "refused": // it took no key: there is nothing to read but the delivery
	case d.MessageID != "":
		out.Self = api.MessagePath(d.Partner, d.MessageID)
	case d.TransportID != "":
		out.Self = api.MessagePath(d.Partner, d.TransportID)
	case len(d.SHA256) == 32: // came without any key: the payload's digest is one
		out.Self = api.MessagePath(d.Partner, dedup.DigestKey([32]byte(d.SHA256)))
	}
	return out
}
