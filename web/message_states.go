package web

import (
	"cmp"
	"maps"
	"slices"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/documents"
	"github.com/edigw/edigw/outbox"
)

// maxNumbers of documents are named in a line of the journal.
const maxNumbers = 3

// messageStates say where a content stands now, whatever was answered when it came. They are
// apart since each can go wrong alone: what is valid may be dead, what is processed unacknowledged.
type messageStates struct {
	Validation      string `json:"validation"`
	Processing      string `json:"processing"`
	Acknowledgement string `json:"acknowledgement"` // "delivered" means only that none is queued or failed
	Receipt         string `json:"receipt,omitempty"`
	Functional      string `json:"functional_acknowledgement,omitempty"`
}

// standing is what a line of the journal does not know itself.
type standing struct {
	States         messageStates `json:"states,omitzero"`
	Numbers        []string      `json:"document_numbers,omitempty"` // of documents under its key
	NumbersOmitted bool          `json:"document_numbers_omitted,omitempty"`

	Diagnosed *diagnosis `json:"diagnosis,omitempty"`

	key            string // "" where it took none, or that is purged
	functionalType string // 997, CONTRL and so on; "" if there is none
}

// addStates says of lines of the journal where they stand. The number of its statements does not
// depend on that of the lines.
func (c *call) addStates(lines []delivery) error {
	if len(lines) == 0 {
		return nil
	}
	refs, asked := map[dedup.Ref]bool{}, map[dedup.Asked]bool{}
	var partners, ids []string
	var digests [][]byte
	for _, d := range lines {
		refs[d.content().Ref], asked[d.content()] = true, true
		partners, ids = append(partners, d.Partner, d.Partner), append(ids, d.MessageID, d.TransportID) // an MDN stands under the latter
		digests = append(digests, d.Delivery.SHA256, nil)
	}
	keys, err := c.api.Inbox.Several(c.ctx(), slices.Collect(maps.Keys(refs)), slices.Collect(maps.Keys(asked)))
	if err != nil {
		return err
	}
	progress, err := c.api.Acknowledgements.Progress(c.ctx(), partners, ids, digests)
	if err != nil {
		return err
	}
	carried, err := c.unsentToSpeakers(lines)
	if err != nil {
		return err
	}
	origins := make([]documents.Origin, len(lines))
	for i := range lines {
		d := &lines[i]
		origins[i] = documents.Origin{Partner: d.Partner, MessageID: d.MessageID, Epoch: -1}
		d.States = statesOf(d.Outcome, nil)
		switch k := keys[d.content().Ref]; {
		case d.Verdict == "refused": // the key that it names may be another's
			d.States = messageStates{Validation: "unverified", Processing: "none", Acknowledgement: "delivered"}
			continue
		case k != nil:
			d.key = k.ID
			if v := k.Find(d.content().SHA256); v != nil && k.Kind == dedup.Interchange {
				d.States, origins[i].Epoch = statesOf(v.State.String(), v.Messages), v.Epoch
			} else if d.Outcome == dedup.Quarantined.String() && k.Hold()&dedup.HoldDrift == 0 && k.Kind == dedup.Transport {
				d.States.Processing = "decided"
			}
		}
		d.States.Acknowledgement = acknowledgementState(max(progress[2*i].Unsent, progress[2*i+1].Unsent, carried[i]))
	}
	if err := c.addDeliveryStates(lines, keys, progress, carried); err != nil {
		return err
	}
	numbers, err := c.api.Documents.Numbers(c.ctx(), origins, maxNumbers+1)
	for i, some := range numbers {
		lines[i].Numbers, lines[i].NumbersOmitted = some[:min(len(some), maxNumbers)], len(some) > maxNumbers
	}
	return err
}

// unsentToSpeakers says, by the place of a line that another partner delivered, how far the MDN to that one is.
func (c *call) unsentToSpeakers(lines []delivery) (map[int]outbox.State, error) {
	speakers, err := c.api.Partners.Speakers(c.ctx())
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
	unsent, err := c.api.Acknowledgements.Unsent(c.ctx(), partners, ids, make([][]byte, len(ids)))
	if err != nil {
		return nil, err
	}
	var refs []dedup.Ref
	for n, state := range unsent {
		if state != 0 {
			refs = append(refs, dedup.Ref{Partner: partners[n], ID: ids[n]})
		}
	}
	keys, err := c.api.Inbox.GetAll(c.ctx(), refs)
	states := map[int]outbox.State{}
	for n, i := range places {
		k, line := keys[dedup.Ref{Partner: partners[n], ID: ids[n]}], lines[i].content().Ref
		if k != nil && slices.ContainsFunc(k.Carried, func(x dedup.Carried) bool { return x.Ref == line }) { // the owner may have chosen the same id
			states[i] = max(states[i], unsent[n])
		}
	}
	return states, err
}

// content names what a line is about.
func (d delivery) content() (a dedup.Asked) {
	copy(a.SHA256[:], d.Delivery.SHA256)
	a.Ref = dedup.Ref{Partner: d.Partner, ID: cmp.Or(d.MessageID, d.TransportID, dedup.DigestKey(a.SHA256))}
	return a
}

// statesOf reads validation and processing from a variant's state and the fates of its messages,
// or from an outcome alone, which has the same words.
func statesOf(state string, messages []dedup.MessageState) messageStates {
	fates := map[dedup.Fate]int{}
	for i := range messages {
		fates[messages[i].Fate]++
	}
	s := messageStates{Validation: "valid", Processing: "processed"}
	switch state {
	case "received":
		return messageStates{Validation: "undecided", Processing: "pending"}
	case "quarantined":
		return messageStates{Validation: "undecided", Processing: "held"}
	case "refused":
		return messageStates{Validation: "undecided", Processing: "none"}
	case "imported":
		return messageStates{Validation: "undecided", Processing: "processed"}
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
