package gateway

import "encoding/json"

// Signal is the result of a delivery for transports that distinguish only success and failure: AS2 and AS4.
type Signal int

// The signals.
const (
	SignalPositive Signal = iota
	SignalTryAgain        // no acknowledgement; the sender retries
	SignalNegative
)

// Signal returns the result for AS2 and AS4. If the result is negative, Signal also returns the response to the first
// interchange that failed. If a rejection is reported in a functional acknowledgement, the result stays positive: an
// MDN confirms only that the message arrived intact, whereas a 997 or CONTRL reports whether it is valid.
func (r *Receipt) Signal() (Signal, Told) {
	negative := Answer(0)
	for _, it := range r.Items {
		switch {
		case it.Answer == ToldTryAgain:
			return SignalTryAgain, it.Answer.Told()
		case it.Acknowledged && (it.Answer == ToldPartly || it.Answer == ToldRejected):
		case it.Answer == ToldPartly && negative == 0:
			negative = ToldRejected
		case it.Answer == ToldPartly || it.Answer.positive() || negative != 0:
		default:
			negative = it.Answer
		}
	}
	switch {
	case negative != 0:
		return SignalNegative, negative.Told()
	case len(r.Items) == 0:
		return SignalNegative, r.Answer.Told()
	}
	return SignalPositive, ToldAccepted.Told()
}

// acknowledged reports whether the sender of this delivery gets a functional acknowledgement for the rejected or
// partly accepted interchange whose receipt item is given.
func (d *Delivery) acknowledged(a Answer, item json.RawMessage) bool {
	if a != ToldPartly && a != ToldRejected {
		return false
	}
	var told struct {
		Acknowledgement *FunctionalAcknowledgement `json:"acknowledgement"`
	}
	if json.Unmarshal(item, &told) != nil || told.Acknowledgement == nil {
		return false
	}
	return d.WithAcknowledgement || told.Acknowledgement.By != ""
}
