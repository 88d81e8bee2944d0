package purge

import (
	"context"
	"math"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/outbound"
)

type outboundKind struct {
	name  string
	purge outbound.Purge
}

// The data of submitted documents expires in two stages: first the content, then the messages.
var outboundContent = outboundKind{"outbound_content", outbound.PurgeContent}

func (r *run) outboundMessages() outboundKind {
	return outboundKind{"outbound_messages", outbound.PurgeMessages(r.Layer.ForgetSent)}
}

// outboundBatch is the number of messages deleted in one transaction. It is small because one message can be large.
const outboundBatch = 100

// purgeOutbound deletes the expired content and records of submitted documents. They have no stored purge date, so the
// periods in force apply directly.
func (r *run) purgeOutbound(ctx context.Context) error {
	partners, err := outbound.PartnersWithExpired(ctx, r.Pool, r.rules.Retentions)
	if err != nil {
		return err
	}
	for _, partner := range partners {
		if err := r.purgeOutboundContent(ctx, partner); err != nil {
			return err
		}
		if err := r.inBatches(ctx, func(tx pgx.Tx, t tally) (bool, error) {
			p := r.rules.Partners[partner]
			if p == nil || p.InForce.LegalHold {
				return false, nil
			}
			messages := r.outboundMessages()
			has, err := messages.purge(ctx, tx, partner, p.InForce, r.rules.Now, outboundBatch, true)
			t.add(partner, messages.name, "", has)
			return has.Rows == outboundBatch, err
		}); err != nil {
			return err
		}
	}
	return nil
}

// purgeOrphanExhibits deletes the exhibits that have outlasted their message's content.
func (r *run) purgeOrphanExhibits(ctx context.Context) error {
	partners, err := outbound.PartnersWithOrphanExhibits(ctx, r.Pool)
	if err != nil {
		return err
	}
	for _, partner := range partners {
		if err := r.inBatches(ctx, func(tx pgx.Tx, _ tally) (bool, error) {
			if r.rules.legalHold(partner) {
				return false, nil
			}
			return outbound.PurgeOrphanExhibits(ctx, tx, partner, outboundBatch)
		}); err != nil {
			return err
		}
	}
	return nil
}

// purgeOutboundContent deletes a partner's expired content, after checking its copies in the archive.
func (r *run) purgeOutboundContent(ctx context.Context, partner string) error {
	for after := (outbound.Finished{}); ; {
		p := r.rules.Partners[partner]
		if p == nil || p.InForce.LegalHold {
			return nil
		}
		list, err := outbound.FinishedBetween(ctx, r.Pool, partner, after, r.rules.Now.Add(-p.InForce.Payloads), outboundBatch)
		if err != nil || len(list) == 0 {
			return err
		}
		counter := r.rules.Counter
		if err := r.guard.SecureSent(ctx, r.archivePolicy(partner), list); err != nil {
			return err
		}
		if err := r.inBatches(ctx, func(tx pgx.Tx, t tally) (bool, error) {
			if r.rules.Counter != counter { // list the messages again, under the new settings
				return false, nil
			}
			r.onCommit = func() { after = list[len(list)-1] }
			has, err := outbound.PurgeContentOf(ctx, tx, partner, list)
			t.add(partner, outboundContent.name, "", has)
			return false, err
		}); err != nil {
			return err
		}
	}
}

func (r *run) previewOutbound(ctx context.Context, tx pgx.Tx) error {
	partners, err := outbound.PartnersWithExpired(ctx, tx, r.rules.Retentions)
	if err != nil {
		return err
	}
	for _, partner := range partners {
		p := r.rules.Partners[partner]
		if p == nil || p.InForce.LegalHold {
			continue
		}
		for _, kind := range []outboundKind{outboundContent, r.outboundMessages()} {
			has, err := kind.purge(ctx, tx, partner, p.InForce, r.rules.Now, math.MaxInt32, false)
			if err != nil {
				return err
			}
			r.tally.add(partner, kind.name, "", has)
		}
	}
	return nil
}
