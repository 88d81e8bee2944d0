package gateway

import (
	"errors"
	"slices"

	"github.com/edigw/edigw/internal/inbound/recorded"
	"github.com/edigw/edigw/partners"
)

// A pause postpones only the paused partner's interchanges. The others in the payload are processed, but the transport ID is
// not recorded and the sender is asked to retry. In the retry that succeeds, they are duplicates.

// ReasonPaused is the reason with which logs and metrics report a *Paused.
const ReasonPaused = "paused"

// Paused reports a delivery that was refused because its partner, or the sender of one of its interchanges, is paused.
// The sender should retry.
type Paused struct {
	Partner string
	Others  *Receipt // of the other partners' interchanges; nil if nothing was stored. It must not be sent.
}

// Error implements error.
func (e *Paused) Error() string { return "partner " + e.Partner + " is paused" }

// Effect tells the sender what became of the delivery, as a sentence without a full stop.
func (e *Paused) Effect() string {
	if e.Others != nil {
		return "Only the interchanges of other partners were stored"
	}
	return "Nothing was stored"
}

// Committed returns the receipt of everything that a call of Receive with these results has stored, or nil.
func Committed(r *Receipt, err error) *Receipt {
	if paused, ok := errors.AsType[*Paused](err); ok {
		return paused.Others
	}
	if err != nil {
		return nil
	}
	return r
}

// pausedAmong returns the partner whose pause is all that keeps carrier from delivering an interchange of owner, or nil.
// A carrier that may not speak for owner does not learn its state.
func pausedAmong(carrier, owner *partners.Partner) *Paused {
	switch {
	case owner == nil, owner.ID != carrier.ID && !slices.Contains(carrier.SpeaksFor, owner.ID):
	case !carrier.Carries(owner.ID):
		return &Paused{Partner: carrier.ID}
	case !owner.Active:
		return &Paused{Partner: owner.ID}
	}
	return nil
}

// ignoresPause reports whether interchange p is processed during a pause, because it has already arrived. A
// recorded delivery has a transport key only if nothing was postponed. Without that key, an interchange that the record does
// not list is left out. If that interchange was processed after all, it is restored from its owner's own record.
func (in *deliveryState) ignoresPause(p *part) bool {
	if !in.mode.isRecorded() {
		return in.mode.isReleased()
	}
	return slices.ContainsFunc(in.Recorded.Keys, func(k recorded.Key) bool { return k.Transport || k.SHA256 == p.ic.PayloadSHA256 })
}

// postponeUnkeyed leaves every part without a key to the retry of a delivery that has a paused sender. It returns in.paused
// if there is nothing to process now.
func (in *deliveryState) postponeUnkeyed() error {
	if in.paused == nil {
		return nil
	}
	receives := in.mode.isLive() || in.mode.isRecorded()
	if !receives || !slices.ContainsFunc(in.parts, func(p *part) bool { return p.key.ID != "" }) {
		return in.paused
	}
	for _, p := range in.parts {
		if p.key.ID == "" {
			p.reject = &Rejection{ToldTryAgain, ReasonPaused, in.paused.Error()}
		}
	}
	return nil
}

// isPostponed reports whether p, which may be nil, is left to the sender's retry.
func (p *part) isPostponed() bool {
	return p != nil && p.reject != nil && p.reject.Reason == ReasonPaused
}

// treatsPayloadAsNew reports whether the rule leaves the outcome to the interchanges, so that some can be processed before
// the others.
func (r *TransportRow) treatsPayloadAsNew() bool {
	return r.id == ruleNewTransportID || r.id == ruleTransportCorrection || r.Then == Noted
}

// outcome returns the result of Receive for a delivery that was committed with receipt r.
func (in *deliveryState) outcome(r *Receipt) (*Receipt, error) {
	if in.paused != nil {
		return nil, &Paused{Partner: in.paused.Partner, Others: r}
	}
	return r, nil
}
