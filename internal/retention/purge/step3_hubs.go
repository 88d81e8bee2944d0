package purge

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/postgres/pgpartition"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/retention/inventory"
	"github.com/edigw/edigw/internal/store/expiry"
)

// A hub stores a journal row, a transport key, a receipt and sometimes the whole file for each delivery. These hub copies
// follow a partner's limit if the whole delivery is that partner's. Only the journal links the two, and it may expire first,
// so the purge notes the links in hub_copy. Receiving pays nothing for that.

// hubsOf selects the current and former hubs of the partners in $1.
// It reads each revision once, because a join on the ? operator would decompress it for every partner.
const hubsOf = `
	select distinct p.id collate "C" as partner_id, h.partner_id as hub_id
	from partner_revision h, jsonb_array_elements_text(nullif(h.spec -> 'speaks_for', 'null')) as p (id)
	where p.id = any($1::text[])`

// isClosingRow is the condition that journal row o describes no content. A hub gets such a row, after all others, only if
// every part of its delivery belongs to another partner. Its seq is therefore the number of parts.
const isClosingRow = `coalesce(o.message_id, '') = '' and o.rule = '' and o.detail = ''`

// journalledCopies selects rows of hub_copy for a query like hubsOf. It counts the partner's parts instead of looking for
// those of other partners, whose journal rows may have expired. A stored file can have more than its parts, such as an
// unread attachment, so it is selected only if the gateway has tagged the hub's row with the sole sender.
func journalledCopies(hubs string) string {
	return `
	with hub as materialized (` + hubs + `),
	link as (
		select d.partner_id, d.delivery_id, hub.hub_id, count(distinct d.seq) as parts, max(d.seq) as last_part
		from hub join delivery d using (partner_id)
		where coalesce(d.delivered_by, hub.hub_id) = hub.hub_id group by 1, 2, 3),
	whole as (
		select l.partner_id, o.delivery_id, l.hub_id, o.transport_id, o.payload_id
		from link l join delivery o on o.partner_id = l.hub_id and o.delivery_id = l.delivery_id
		where ` + isClosingRow + ` and o.payload_id is null and o.seq = l.parts and o.seq > l.last_part
		union all
		select hub.partner_id, o.delivery_id, hub.hub_id, o.transport_id, o.payload_id
		from hub join delivery o on o.partner_id = hub.hub_id and o.detail = 'sole_sender=' || hub.partner_id)
	select partner_id, delivery_id, hub_id, nullif(transport_id, '') collate "C" as message_id, payload_id, false as purged
	from whole w where not exists (select from hub_copy c where c.partner_id = w.partner_id and c.delivery_id = w.delivery_id)`
}

// copyIsDue is the condition that copy t is older than $2, and that nothing keeps it.
var copyIsDue = `not t.purged and ` + expiry.TimeOf("t.delivery_id") + ` < $2 and not (` + inventory.HubCopyIsKept + `)`

// noteHubCopies runs before any journal row is deleted. It includes limits that are still in their grace period.
func (r *run) noteHubCopies(ctx context.Context) error {
	limited := slices.DeleteFunc(r.partnerIDs(), func(id string) bool { return r.rules.Partners[id].Set.AtMost == 0 })
	err := r.scanPartition(ctx, func(tx pgx.Tx) error {
		_, err := tx.Exec(ctx, `delete from hub_copy where partner_id <> all($1)`, limited)
		if err == nil && len(limited) > 0 {
			_, err = tx.Exec(ctx, `insert into hub_copy `+journalledCopies(hubsOf)+` on conflict do nothing`, limited)
		}
		return err
	})
	if err != nil {
		return fmt.Errorf("find the copies that hubs have stored: %w", err)
	}
	return nil
}

type hubLink struct{ Partner, Hub string }

func (r *run) hubCutoff(l hubLink) time.Time {
	if r.rules.legalHold(l.Hub) {
		return time.Time{}
	}
	return r.rules.limitCutoff(l.Partner)
}

func (r *run) hubLinks(ctx context.Context, q pgpartition.Querier) ([]hubLink, error) {
	limited := r.limitedPartners()
	if len(limited) == 0 {
		return nil, nil
	}
	return pgrows.All(ctx, q, pgx.RowToStructByPos[hubLink], `
		select partner_id, hub_id from (`+hubsOf+`) h
		union select partner_id, hub_id from hub_copy where partner_id = any($1) order by 1, 2`, limited)
}

// purgeHubCopies deletes the hub copies that are older than their partner's limit.
func (r *run) purgeHubCopies(ctx context.Context) error {
	links, err := r.hubLinks(ctx, r.Pool)
	if err != nil {
		return fmt.Errorf("list the hubs: %w", err)
	}
	due, err := r.withOldHubCopies(ctx)
	if err != nil {
		return err
	}
	strictest := map[string]hubLink{}
	for _, l := range links {
		if r.hubCutoff(l).After(r.hubCutoff(strictest[l.Hub])) {
			strictest[l.Hub] = l
		}
		if !slices.Contains(due, l.Partner) {
			continue
		}
		err := r.inBatches(ctx, func(tx pgx.Tx, t tally) (bool, error) { return r.deleteHubCopies(ctx, tx, t, l) })
		if err == nil {
			err = r.deleteArchivedCopies(ctx, l)
		}
		if err != nil {
			return fmt.Errorf("purge the data of %s under hub %s: %w", l.Partner, l.Hub, err)
		}
	}
	for hub, l := range strictest {
		if err := r.deleteUnusedReceipts(ctx, l); err != nil {
			return fmt.Errorf("purge the receipts of hub %s: %w", hub, err)
		}
	}
	return nil
}

// deleteHubCopies deletes one batch from the database. It spares a payload from which a decision has since posted an
// interchange of the hub itself, and a transport key that has been used again within the limit.
func (r *run) deleteHubCopies(ctx context.Context, tx pgx.Tx, t tally, l hubLink) (more bool, err error) {
	var deliveries, payloads []uuid.UUID
	var keys []string
	if err := tx.QueryRow(ctx, `
		with due as (
			update hub_copy c set purged = true, payload_id = case when not exists (
				select from inbox k, unnest(k.carried) as line, inbox i left join variant v using (partner_id, message_id)
				where k.partner_id = $3 and k.message_id = c.message_id and c.payload_id in (i.payload_id, v.payload_id)
					and i.partner_id = $3 and i.message_id = split_part(line, e'\t', 2) collate "C") then c.payload_id end
			where partner_id = $1 and delivery_id = any (array(
				select delivery_id from hub_copy t where partner_id = $1 and hub_id = $3 and `+copyIsDue+` limit $4))
			returning c.*)
		select array(select delivery_id from due), array(select payload_id from due where payload_id is not null), array(
			select message_id from inbox where partner_id = $3 and message_id = any (array(select message_id from due))
				and kind = $5 and hold = 0 and last_at < $2 order by message_id for update)`,
		l.Partner, r.hubCutoff(l), l.Hub, pageSize, int16(dedup.Transport)).Scan(&deliveries, &payloads, &keys); err != nil {
		return false, err
	}
	t.add(l.Partner, inventory.HubCopies, "", pgpartition.Has{Rows: int64(len(deliveries))})
	var refs []dedup.Ref
	for _, key := range keys {
		refs = append(refs, dedup.Ref{Partner: l.Hub, ID: key})
	}
	for kind, ids := range map[string][]uuid.UUID{kindDeliveries: deliveries, kindPayloads: payloads, kindEvidence: payloads} {
		if err := deleteByID(ctx, tx, kind, l.Hub, ids); err != nil {
			return false, err
		}
	}
	return len(deliveries) == pageSize, r.deleteKeys(ctx, tx, refs, tally{})
}

// deleteByID deletes rows from every partition, including the held one.
func deleteByID(ctx context.Context, tx pgx.Tx, kind, partner string, ids []uuid.UUID) error {
	rows, err := tableOf(kind).In(ctx, tx, partner, ids, time.Time{})
	if err != nil {
		return err
	}
	if _, err := deleteRows(ctx, tx, kind, partner, ids, pgpartition.Held); err != nil {
		return err
	}
	return deleteAnyMonth(ctx, tx, kind, partner, rows)
}

// deleteArchivedCopies finishes the copies that deleteHubCopies has marked, except those that the archive must keep.
func (r *run) deleteArchivedCopies(ctx context.Context, l hubLink) error {
	const marked = ` from hub_copy where partner_id = $1 and hub_id = $2 and purged`
	ids, err := pgrows.All(ctx, r.Pool, pgx.RowTo[uuid.UUID], `select payload_id`+marked+` and payload_id is not null`, l.Partner, l.Hub)
	if err != nil || r.hubCutoff(l).IsZero() {
		return err
	}
	kept, err := r.guard.RemoveCopies(ctx, r.archivePolicy(l.Hub), ids)
	if err == nil {
		_, err = r.Pool.Exec(ctx, `delete`+marked+` and (payload_id = any($3)) is not true`, l.Partner, l.Hub, kept)
	}
	return err
}

// deleteUnusedReceipts deletes the hub's stored responses from before the limit to which no key or journal row leads.
// They list the documents of their delivery, and can never be sent again.
func (r *run) deleteUnusedReceipts(ctx context.Context, l hubLink) error {
	var ids []uuid.UUID
	if err := r.scanPartition(ctx, func(tx pgx.Tx) (err error) {
		ids, err = pgrows.All(ctx, tx, pgx.RowTo[uuid.UUID], `
			select ack_id from acknowledgement where partner_id = $1 and created_at < $2
			except select ack_id from inbox where partner_id = $1
			except select ack_id from variant where partner_id = $1
			except select ack_id from delivery where partner_id = $1`, l.Hub, r.hubCutoff(l))
		return err
	}); err != nil {
		return err
	}
	for page := range slices.Chunk(ids, pageSize) {
		if err := r.inBatches(ctx, func(tx pgx.Tx, _ tally) (bool, error) {
			if r.hubCutoff(l).IsZero() {
				return false, nil
			}
			return false, deleteByID(ctx, tx, kindAcknowledgements, l.Hub, page)
		}); err != nil {
			return err
		}
	}
	return nil
}

func (r *run) previewHubCopies(ctx context.Context, tx pgx.Tx) error {
	links, err := r.hubLinks(ctx, tx)
	unnoted := journalledCopies(`select $1::text collate "C" as partner_id, $3::text collate "C" as hub_id`)
	for _, l := range links {
		var has pgpartition.Has
		if err := tx.QueryRow(ctx, `
			select count(*) from ((`+unnoted+`) union all select * from hub_copy where partner_id = $1) t
			where hub_id = $3 and `+copyIsDue, l.Partner, r.hubCutoff(l), l.Hub).Scan(&has.Rows); err != nil {
			return fmt.Errorf("count the data of %s under hub %s: %w", l.Partner, l.Hub, err)
		}
		r.tally.add(l.Partner, inventory.HubCopies, "", has)
	}
	return err
}
