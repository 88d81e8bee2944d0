package gateway

import (
	"context"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/partners"
)

// matchDocumentAnswers finds the submitted documents that the acknowledgements in p refer to, among those that match no
// acknowledgement of the gateway.
func (g *Gateway) matchDocumentAnswers(ctx context.Context, in *deliveryState, p *part) error {
	open := slices.DeleteFunc(slices.Clone(p.inboundAcks), func(h *inboundAck) bool {
		return h.verdicts == nil || h.found && h.answer.Kind != "APERAK" // its number may be that of a document too
	})
	if len(open) == 0 {
		return nil
	}
	answers := make([]*outbound.Answer, len(open))
	for i, h := range open {
		answers[i] = h.verdicts
		answers[i].ApplyDuplicateCodes(p.owner.Send.DuplicateCodes)
	}
	release, err := g.acquire(ctx, in, lookupConn)
	if err != nil {
		return err
	}
	defer release()
	matches, err := outbound.Match(ctx, g.Pool, p.owner.ID, answers)
	for i := range matches {
		open[i].outbound, open[i].sentTo = matches[i], p.owner.ID
	}
	hub := p.carriage.hub
	if err != nil || hub == nil {
		return err
	}
	// A document that names the owner in its envelope can also be submitted for the hub.
	matches, err = outbound.MatchAddressed(ctx, g.Pool, hub.ID, answers, func(to edi.Party) bool { return g.isAddressOf(p.owner, hub, to) })
	for i := range matches {
		if open[i].outbound == nil {
			open[i].outbound, open[i].sentTo = matches[i], hub.ID
		}
	}
	return err
}

// isAddressOf reports whether the recipient of a message that was submitted for hub is p. If several organisations know the
// address, it is the partner in the hub's organisation; the documents of the others are submitted for their own partners.
func (g *Gateway) isAddressOf(p, hub *partners.Partner, recipient edi.Party) bool {
	found := PartnersAt(g.Senders, append(AddressesOf(recipient), recipient)...)
	if i := slices.IndexFunc(found, func(q *partners.Partner) bool { return q.Organisation == hub.Organisation }); i >= 0 {
		return found[i].ID == p.ID
	}
	return len(found) == 1 && found[0].ID == p.ID
}

// queueDocumentAnswers records the acknowledgements of, and responses to, submitted documents that this delivery posts.
func queueDocumentAnswers(b *pgx.Batch, results []*result) {
	for _, r := range results {
		if r.p == nil || r.key == nil || r.row == nil {
			continue
		}
		r.queueOrderResponses(b)
		for _, h := range r.p.inboundAcks {
			if !r.takes(h) {
				continue
			}
			for _, m := range h.outbound {
				m.Answer.MessageID = r.key.ID
				outbound.QueueAnswer(b, h.sentTo, m.ID, m.Answer, r.p.ic.PayloadSHA256, h.seq)
			}
		}
	}
}
