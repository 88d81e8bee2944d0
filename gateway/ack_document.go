package gateway

import (
	"context"
	"slices"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/outbound"
)

// matchDocumentAnswers finds the submitted documents that the acknowledgements in p refer to, among those that match no
// acknowledgement of the gateway.
func (g *Gateway) matchDocumentAnswers(ctx context.Context, in *deliveryState, p *part) error {
	open := slices.DeleteFunc(slices.Clone(p.inboundAcks), func(h *inboundAck) bool { return h.found || h.verdicts == nil })
	if len(open) == 0 {
		return nil
	}
	answers := make([]*outbound.Answer, len(open))
	for i, h := range open {
		answers[i] = h.verdicts
	}
	release, err := g.acquire(ctx, in, lookupConn)
	if err != nil {
		return err
	}
	defer release()
	ids, err := outbound.Match(ctx, g.Pool, p.owner.ID, answers)
	for i, id := range ids {
		open[i].outboundID = id
	}
	return err
}

// queueDocumentAnswers records the acknowledgements of submitted documents that this delivery posts.
func queueDocumentAnswers(b *pgx.Batch, results []*result) {
	for _, r := range results {
		if r.p == nil || r.key == nil || r.row == nil {
			continue
		}
		for _, h := range r.p.inboundAcks {
			if h.outboundID != uuid.Nil && r.takes(h) {
				answer := *h.verdicts
				answer.MessageID = r.key.ID
				outbound.QueueAnswer(b, r.key.Partner, h.outboundID, answer, r.p.ic.PayloadSHA256, h.seq)
			}
		}
	}
}
