package purge

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/postgres/pgpartition"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/store/undelivered"
)

// This file finds the data that a delivery still needs; package undelivered has the definition. Holds and open drifts are
// in rules.go and step5_retained.go.

// backlog has the items that undelivered events kept when a run first looked at their partner. Reading them for every batch
// would take quadratic time. An item that has been delivered since is left for the next run.
type backlog struct {
	subscriptions string                       // see undelivered.Version
	settings      int64                        // the organisations decide which subscriptions cover a partner
	since         uint64                       // the transactions before this one had ended when the first partner was read
	reasons       map[string]map[string]string // by partner and ID
}

// sinceQuery is undelivered.DocumentsSince or undelivered.KeysSince.
type sinceQuery func(partners, xid string) string

// neededAmong returns the reason for each of the items that an undelivered event keeps. It reads again everything that can
// have become undelivered since b was filled.
func (r *run) neededAmong(ctx context.Context, q pgpartition.Querier, b *backlog, query sinceQuery, items []outbox.Key) (map[outbox.Key]string, error) {
	var partners, ids []string
	for _, k := range items {
		partners = append(partners, k.Partner)
		ids = append(ids, k.ID)
	}
	slices.Sort(partners)
	partners = slices.Compact(partners)
	if err := r.fillBacklog(ctx, q, b, query, partners); err != nil {
		return nil, fmt.Errorf("read the backlog of the subscriptions: %w", err)
	}
	reasons := map[outbox.Key]string{}
	for _, k := range items {
		if reason := b.reasons[k.Partner][k.ID]; reason != "" {
			reasons[k] = reason
		}
	}
	var k outbox.Key
	var reason string
	note := func() { reasons[k] = min(reason, cmp.Or(reasons[k], reason)) }
	if err := pgrows.Each(ctx, q, []any{&k.Partner, &k.ID, &reason}, note, `
		select partner_id, id, min(reason) from (`+query("$1::text[]", "$3::xid8")+`) as u
		where id in (select unnest($2::text[])) group by 1, 2`, partners, ids, b.since); err != nil {
		return nil, fmt.Errorf("find the data of undelivered events: %w", err)
	}
	return reasons, nil
}

// fillBacklog reads the partners that b lacks. It starts again if a subscription or setting has changed.
func (r *run) fillBacklog(ctx context.Context, q pgpartition.Querier, b *backlog, query sinceQuery, partners []string) error {
	current := backlog{settings: r.rules.Counter, reasons: map[string]map[string]string{}}
	if err := q.QueryRow(ctx, undelivered.Version).Scan(&current.subscriptions, &current.since); err != nil {
		return err
	}
	if b.reasons == nil || b.subscriptions != current.subscriptions || b.settings != current.settings {
		*b = current
	}
	read := map[string]map[string]string{}
	for _, partner := range partners {
		if b.reasons[partner] == nil {
			read[partner] = map[string]string{}
		}
	}
	if len(read) == 0 {
		return nil
	}
	var partner, id, reason string
	if err := pgrows.Each(ctx, q, []any{&partner, &id, &reason}, func() { read[partner][id] = reason }, `
		select partner_id, id, min(reason) from (`+query("$1::text[]", "'0'::xid8")+`) as u group by 1, 2`,
		slices.Collect(maps.Keys(read))); err != nil {
		return err
	}
	maps.Copy(b.reasons, read)
	return nil
}

// undeliveredKeys returns the reason for each of the keys that an event or an acknowledgement still needs.
func (r *run) undeliveredKeys(ctx context.Context, q pgpartition.Querier, keys []outbox.Key) (map[outbox.Key]string, error) {
	reasons, err := r.neededAmong(ctx, q, &r.keyBacklog, undelivered.KeysSince, keys)
	if err != nil {
		return nil, err
	}
	unacknowledged, err := outbox.Undelivered(ctx, q, keys)
	for k := range unacknowledged {
		reasons[k] = Undelivered
	}
	return reasons, err
}

func documentItem(d documents.Due) outbox.Key {
	return outbox.Key{Partner: d.Partner, ID: d.ID.String()}
}

// undeliveredDocuments returns the reason for each of the documents that an event still needs, by documentItem.
func (r *run) undeliveredDocuments(ctx context.Context, q pgpartition.Querier, list []documents.Due) (map[outbox.Key]string, error) {
	items := make([]outbox.Key, len(list))
	for i, d := range list {
		items[i] = documentItem(d)
	}
	return r.neededAmong(ctx, q, &r.documentBacklog, undelivered.DocumentsSince, items)
}

// neededRows returns those of a partner's rows in a monthly table that no step may delete.
func (r *run) neededRows(ctx context.Context, q pgpartition.Querier, partner, kind string, ids []uuid.UUID) (map[uuid.UUID]bool, error) {
	needed, err := r.retainedIDs(ctx, q, partner, kind, ids)
	if err != nil || !isPayloadKind(kind) {
		return needed, err
	}
	owed, err := r.owedPayloads(ctx, q)
	for _, id := range ids {
		if owed[partner][id] != "" {
			needed[id] = true
		}
	}
	return needed, err
}

// owedPageSize is large, because every page reads the whole backlog of the subscriptions.
const owedPageSize = 50_000

// owedPayloads returns, by partner, the payloads that undelivered events keep, with the reasons. It reads them once in a
// run; see addNewlyOwed. If a payload is requested after its deletion, for example by a resend, its event is parked.
func (r *run) owedPayloads(ctx context.Context, q pgpartition.Querier) (map[string]map[uuid.UUID]string, error) {
	if r.owed != nil {
		return r.owed, nil
	}
	if err := q.QueryRow(ctx, undelivered.Version).Scan(new(string), &r.owedSince); err != nil {
		return nil, fmt.Errorf("read the oldest open transaction: %w", err)
	}
	owed := map[string]map[uuid.UUID]string{}
	if err := readOwed(ctx, q, owed, r.partnerIDs(), 0); err != nil {
		return nil, err
	}
	r.owed = owed
	return owed, nil
}

// addNewlyOwed adds a partner's payloads that have become owed during the run. A decision, for example, writes an event and
// releases a payload that may have expired.
func (r *run) addNewlyOwed(ctx context.Context, q pgpartition.Querier, partner string) error {
	if r.owed == nil {
		return nil
	}
	return readOwed(ctx, q, r.owed, []string{partner}, r.owedSince)
}

// readOwed adds to owed the payloads that undelivered.KeysSince leads to.
func readOwed(ctx context.Context, q pgpartition.Querier, owed map[string]map[uuid.UUID]string, partners []string, since uint64) error {
	var last dedup.Ref
	var reason string
	for {
		keys := map[string][]dedup.Ref{} // by reason
		if err := pgrows.Each(ctx, q, []any{&last.Partner, &last.ID, &reason}, func() { keys[reason] = append(keys[reason], last) }, `
			select partner_id, id, min(reason) from (`+undelivered.KeysSince("$1::text[]", "$5::xid8")+`) as u
			where (partner_id, id) > ($2, $3) group by 1, 2 order by 1, 2 limit $4`,
			partners, last.Partner, last.ID, owedPageSize, since); err != nil {
			return fmt.Errorf("list the keys of undelivered events: %w", err)
		}
		if len(keys) == 0 {
			return nil
		}
		for _, reason := range slices.Sorted(maps.Keys(keys)) {
			page, err := dedup.PayloadsOf(ctx, q, keys[reason])
			if err != nil {
				return err
			}
			for partner, ids := range page {
				if owed[partner] == nil {
					owed[partner] = map[uuid.UUID]string{}
				}
				for _, id := range ids {
					owed[partner][id] = cmp.Or(owed[partner][id], reason)
				}
			}
		}
	}
}

// eachOwedPayload finds the payloads and evidence that undelivered events keep. Like those events, they move to the
// current month, in which step 6 examines them.
func (r *run) eachOwedPayload(ctx context.Context, q pgpartition.Querier, p pgpartition.Partition, each func([]retained) error) error {
	owed, err := r.owedPayloads(ctx, q)
	if err != nil {
		return err
	}
	for partner, reasons := range owed {
		for ids := range slices.Chunk(slices.Collect(maps.Keys(reasons)), pageSize) {
			rows, err := p.Table.In(ctx, q, partner, ids, p.Month)
			if err != nil {
				return err
			}
			byReason := map[string][]pgpartition.Row{}
			for _, row := range rows {
				byReason[reasons[row.ID]] = append(byReason[reasons[row.ID]], row)
			}
			for reason, rows := range byReason {
				if err := each([]retained{{partner: partner, reason: reason, rows: rows, to: pgpartition.Of(r.rules.Now, 0)}}); err != nil {
					return err
				}
			}
		}
	}
	return nil
}
