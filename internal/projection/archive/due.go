package archive

import (
	"context"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/expiry"
	"github.com/edigw/edigw/partners"
)

// This file finds the partners that have work, so that the Worker and the purge visit no others.

// WithPacksBefore returns the partners that have an unexpired pack with an original from before their cutoff.
func WithPacksBefore(ctx context.Context, q pgrows.Querier, before expiry.Cutoffs) ([]string, error) {
	return before.Due(ctx, q, `
		select from archive_pack
		where partner_id = due.partner and not expired and (first_id < due.before_id or newest_at < due.before)`)
}

// withPayloadsAfter returns the partners that have a payload between a cursor and their cutoff.
func (a *Archive) withPayloadsAfter(ctx context.Context, cursor string, before expiry.Cutoffs) ([]string, error) {
	return before.Due(ctx, a.Pool, `
		select from payload where partner_id = due.partner and seq = 0 and payload_id < due.before_id and payload_id > coalesce(
			(select after_id from archive_cursor where partner_id = due.partner and name = $4), $5)`, cursor, uuid.Nil)
}

// withSentAfter returns the partners that have an outbound message that finished between a cursor and their cutoff.
func (a *Archive) withSentAfter(ctx context.Context, cursor string, before expiry.Cutoffs) ([]string, error) {
	return before.Due(ctx, a.Pool, `
		select from unnest($6::text[]) as c (class)
			left join archive_cursor k on k.partner_id = due.partner and k.name = $4, lateral (
			select from outbound_message
			where partner_id = due.partner and (content_id is null) = false and class = c.class
				and finished_at >= coalesce(k.after_at, '-infinity') and finished_at < due.before
				and (finished_at, outbound_id) > (coalesce(k.after_at, '-infinity'), coalesce(k.after_id, $5)) limit 1) as m`,
		cursor, uuid.Nil, append(msgtype.ClassNames(), ""))
}

// withNewOriginals returns, in order, the partners that have an original which the main cursors have not passed.
func (w *Worker) withNewOriginals(ctx context.Context, all *partners.Retentions) ([]string, error) {
	received, err := w.withNewPayloads(ctx, all)
	if err != nil {
		return nil, err
	}
	senders, err := outbound.Partners(ctx, w.Archive.Pool)
	if err != nil {
		return nil, err
	}
	now := expiry.Cutoffs{}
	for _, partner := range senders {
		now[partner] = all.Now
	}
	sent, err := w.Archive.withSentAfter(ctx, cursorSent, now)
	return slices.Compact(slices.Sorted(slices.Values(append(received, sent...)))), err
}

// searchEvery is how often the Worker looks for payloads although nothing has arrived, because a restore adds old ones.
const searchEvery = time.Hour

// withNewPayloads probes every partner's partitions, unless nothing has arrived since all were up to date.
func (w *Worker) withNewPayloads(ctx context.Context, all *partners.Retentions) ([]string, error) {
	if all.Now.Sub(w.upToDateAt).Abs() < searchEvery {
		arrival, err := w.Archive.journal().FirstSince(ctx, w.upToDateAt.Add(-commitMargin))
		if err != nil || arrival.IsZero() {
			return nil, err
		}
	}
	now := expiry.Cutoffs{}
	for partner := range all.Partners {
		now[partner] = all.Now
	}
	list, err := w.Archive.withPayloadsAfter(ctx, cursorReceived, now)
	if err == nil && len(list) == 0 {
		w.upToDateAt = all.Now
	}
	return list, err
}

// withPacksToProtect returns, in order, the partners that are concerned by a legal hold, or have a pack whose lock is too short.
func (w *Worker) withPacksToProtect(ctx context.Context) ([]string, error) {
	archived, err := Partners(ctx, w.Archive.Pool)
	if err != nil {
		return nil, err
	}
	messages, _, err := dedup.UnderLegalHold(ctx, w.Archive.Pool)
	if err != nil {
		return nil, err
	}
	var held []string
	for _, m := range messages {
		held = append(held, m.Partner)
	}
	before := expiry.Cutoffs{}
	for _, partner := range archived {
		p := w.policy(partner)
		before[partner] = p.Now.Add(-p.Period)
		if p.Hold {
			held = append(held, partner)
		}
	}
	return before.Due(ctx, w.Archive.Pool, `
		select from archive_pack where partner_id = due.partner and not expired and (held or partner_id = any($4)
			or locked_until is null or locked_until < newest_at + ($5 - due.before) - interval '1 second')`, held, w.rules.Now)
}
