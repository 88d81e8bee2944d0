package gateway

import (
	"context"
	"errors"
	"slices"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/postgres/pgtx"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/partners"
)

// maxAdvisedInterchanges bounds the application advices for one rejected payload.
const maxAdvisedInterchanges = 100

// readEnvelopes reads what the application advices on rejected payloads need, before any lock is taken.
func (x *decisionTask) readEnvelopes(ctx context.Context, read func(context.Context, *dedup.Variant) ([]*part, error)) (err error) {
	for _, v := range x.toReject() {
		if _, done := x.envelopes[v.SHA256]; !done && err == nil && x.notifies(v) {
			x.envelopes[v.SHA256], err = read(ctx, v)
		}
	}
	return err
}

// interchangeEnvelope returns the envelope of a quarantined interchange, if it can still be read.
func (x *decisionTask) interchangeEnvelope(ctx context.Context, v *dedup.Variant) ([]*part, error) {
	p, err := x.g.storedEnvelope(ctx, x.ref, v, x.owner, nil)
	if p == nil {
		return nil, err
	}
	return []*part{p}, err
}

// payloadEnvelopes returns the envelopes of those interchanges in a payload with transport drift that are the partner's
// own, or whose advices it carries. The reused transport ID means nothing on another connection.
func (x transportDecisionTask) payloadEnvelopes(ctx context.Context, v *dedup.Variant) (envelopes []*part, err error) {
	if !x.owner.Route(partners.ForAdvices, nil).Sends() {
		return nil, nil
	}
	in, err := x.splitStored(ctx, v)
	if errors.As(err, new(*Refusal)) || errors.As(err, new(*Rejection)) { // nobody can be advised
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	defer in.close()
	for _, p := range in.parts[:min(len(in.parts), maxAdvisedInterchanges)] {
		reachable := p.owner.ID == x.owner.ID || p.route(partners.ForAdvices).Carrier.ID == x.owner.ID
		if err == nil && reachable && p.fault == nil && p.advises() {
			envelopes, err = append(envelopes, p), x.g.envelopeOf(ctx, p, in.Payload, nil)
		}
	}
	return envelopes, err
}

// advices returns the APERAK or 824 messages that report the decision to the partner.
func (x *decisionTask) advices(tx *pgtx.Tx) (events []outbox.Event) {
	add := func(e *outbox.Event, err error) {
		events = appendEvent(events, e)
		tx.Check(err)
	}
	if x.row.Kind == dedup.KindDocument {
		advice := edi.Advice{Acceptance: edi.Rejected, Reason: edi.AdviceKnown, Text: adviseKnown + reasonsAdvised[x.d.Reason]}
		if x.row.Posts {
			advice = edi.Advice{Acceptance: edi.Accepted, Reason: edi.AdviceTaken, Text: adviseTaken}
		} else if x.alert.Review().Confidential {
			advice.Reason, advice.Text = edi.AdviceReview, adviseDeclined+reasonsAdvised[x.d.Reason]
		} else if x.originalEnded {
			advice.Text = adviseKnownEnded + reasonsAdvised[x.d.Reason]
		}
		add(x.g.adviseOn(x.in.parts[0], x.in.now, x.held, advice))
	}
	for _, v := range x.rejected {
		text := adviseDrift
		if x.row.Kind == dedup.KindTransport {
			text = adviseTransportDrift
		} else if v.ViaPurge {
			text = adviseOld
		} else if x.hasEndedDocument(v) {
			text = adviseDriftEnded
		}
		for _, p := range x.envelopes[v.SHA256] {
			add(x.g.advise(p, x.in.now, edi.Advice{Acceptance: edi.Rejected, Reason: edi.AdviceDrift, Text: text + reasonsAdvised[x.d.Reason]}))
		}
	}
	return events
}

// hasEndedDocument reports whether a document of the interchange from which v has drifted is no longer live.
func (x *decisionTask) hasEndedDocument(v *dedup.Variant) bool {
	return slices.ContainsFunc(x.documents, func(d *documents.Brought) bool { return d.Epoch == v.Epoch && d.Over })
}
