package gateway

import (
	"encoding/json"
	"slices"

	"github.com/edigw/edigw/dedup"
)

// formerOutcome is the state of a payload before a replay, and the response that the partner has got for it.
type formerOutcome struct {
	state  dedup.State
	answer Answer
	ack    dedup.Stored
	errors []rejectionReason // nil if the response has been purged, or was sent before deferred processing
}

// rejectionReason is the part of a finding that an acknowledgement reports.
type rejectionReason struct {
	code    string
	message int
}

func (x *replayTask) formerOutcome() formerOutcome {
	o := formerOutcome{state: x.v.State, answer: Answer(x.v.Answer), ack: x.v.Ack}
	if stored := x.in.acks[o.ack.ID]; stored != nil {
		o.errors = rejectionReasons(stored.Answer)
	}
	return o
}

// rejectionReasons returns the errors in an encoded InterchangeReceipt.
func rejectionReasons(item json.RawMessage) (reasons []rejectionReason) {
	var receipt InterchangeReceipt
	if json.Unmarshal(item, &receipt) != nil { // purged
		return nil
	}
	for _, f := range receipt.Findings {
		if f.Refuses() {
			reasons = append(reasons, rejectionReason{f.Code, f.MessageIndex})
		}
	}
	return reasons
}

// isRepeatedBy reports whether r, whose item has been built, tells the partner nothing new: every message keeps its status,
// for the same reasons.
func (o formerOutcome) isRepeatedBy(r *result) bool {
	sameStatuses := r.row.Effect == Redo && r.variant.State == o.state && slices.Equal(r.before, fates(r.variant))
	sameAnswer := r.answer == o.answer || o.answer == ToldDeferred // the deferred job has acknowledged the result
	sameReasons := o.errors == nil || slices.Equal(o.errors, rejectionReasons(r.item.JSON))
	return sameStatuses && sameAnswer && sameReasons
}

// keepResponse discards the response that the replay has planned, with its acknowledgement and events. Only the revision
// under which the messages were evaluated is written.
func (x *replayTask) keepResponse(o formerOutcome) {
	x.v.Answer = int16(o.answer)
	x.v.Ack = o.ack
	x.pl.results = nil
}
