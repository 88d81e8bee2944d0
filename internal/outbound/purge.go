package outbound

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/postgres/pgpartition"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/expiry"
	"github.com/edigw/edigw/internal/store/undelivered"
	"github.com/edigw/edigw/partners"
)

// Purge deletes one kind of a partner's expired data; see PurgeContent.
type Purge func(ctx context.Context, q pgpartition.Querier, partner string, r partners.Retention, now time.Time, limit int, remove bool) (pgpartition.Has, error)

// Partners returns the partners that have outbound messages. It reads one index entry for each.
func Partners(ctx context.Context, q pgpartition.Querier) ([]string, error) {
	list, err := pgrows.All(ctx, q, pgx.RowTo[string], `
		with recursive p (id) as (
			select min(partner_id) from outbound_message
			union all
			select (select min(partner_id) from outbound_message where partner_id > p.id) from p where p.id is not null)
		select id from p where id is not null`)
	if err != nil {
		return nil, fmt.Errorf("list the partners with outbound messages: %w", err)
	}
	return list, nil
}

// PartnersWithExpired returns, in order, the partners that have content, messages or forgotten submissions beyond their periods.
func PartnersWithExpired(ctx context.Context, q pgpartition.Querier, all *partners.Retentions) ([]string, error) {
	content, forgotten := expiry.Cutoffs{}, expiry.Cutoffs{}
	messages := map[string]expiry.Cutoffs{} // by class
	for id, p := range all.Partners {
		content[id] = all.Now.Add(-p.InForce.Payloads)
		var classes []string
		var cutoffs []time.Time
		classes, cutoffs, forgotten[id] = messageCutoffs(p.InForce, all.Now)
		for i, class := range classes {
			if messages[class] == nil {
				messages[class] = expiry.Cutoffs{}
			}
			messages[class][id] = cutoffs[i]
		}
	}
	const finished = `select from outbound_message where partner_id = due.partner and finished_at < due.before`
	list, err := content.Due(ctx, q, finished+` and (content_id is null) = false and class = any($4)`, append(msgtype.ClassNames(), ""))
	if err != nil {
		return nil, err
	}
	for class, before := range messages {
		due, err := before.Due(ctx, q, finished+` and (content_id is null) = true and class = $4`, class)
		if err != nil {
			return nil, err
		}
		list = append(list, due...)
	}
	due, err := forgotten.Due(ctx, q, `select from outbound_forgotten where partner_id = due.partner and submitted_at < due.before`)
	return slices.Compact(slices.Sorted(slices.Values(append(list, due...)))), err
}

// messageCutoffs returns the classes whose messages expire, with the time before which they have, and that time for
// forgotten submissions.
func messageCutoffs(r partners.Retention, now time.Time) (classes []string, cutoffs []time.Time, forgotten time.Time) {
	cutoff := func(keep time.Duration) time.Time { return now.Add(-max(keep, r.DedupWindow, r.Payloads)) }
	var longest time.Duration
	for _, class := range msgtype.ClassNames() {
		if keep := r.Document(class); keep > 0 { // 0 means forever
			classes = append(classes, class)
			cutoffs = append(cutoffs, cutoff(keep))
			longest = max(longest, keep)
		}
	}
	if len(classes) == len(msgtype.Classes) { // a message with documents of several classes
		classes = append(classes, "")
		cutoffs = append(cutoffs, cutoff(longest))
	}
	return classes, cutoffs, cutoff(longest)
}

// PurgeContent deletes the content and evidence of up to limit of a partner's messages that finished more than the
// payload retention period ago. Unless remove is set, it only counts them.
func PurgeContent(ctx context.Context, q pgpartition.Querier, partner string, r partners.Retention, now time.Time, limit int, remove bool) (pgpartition.Has, error) {
	return purgeContent(ctx, q, remove, `limit $3`, partner, now.Add(-r.Payloads), limit)
}

// PurgeContentOf deletes the content and evidence of those of the messages that have not been reopened since they were
// listed.
func PurgeContentOf(ctx context.Context, q pgpartition.Querier, partner string, list []Finished) (pgpartition.Has, error) {
	ids := make([]uuid.UUID, len(list))
	for i, f := range list {
		ids[i] = f.ID
	}
	return purgeContent(ctx, q, true, `and outbound_id = any($3)`, partner, list[len(list)-1].At.Add(time.Microsecond), ids)
}

func purgeContent(ctx context.Context, q pgpartition.Querier, remove bool, selection string, args ...any) (pgpartition.Has, error) {
	expired := `
		select outbound_id, content_id, (description->'size')::int8 as size from outbound_message
		where partner_id = $1 and (content_id is null) = false and finished_at < $2 ` + selection
	sql := `with expired as (` + expired + `)`
	if remove {
		sql = `
			with expired as (` + expired + ` for update skip locked),
			chunks as (delete from outbound_chunk where partner_id = $1 and content_id = any(array(select content_id from expired))),
			exhibits as (delete from outbound_exhibit where partner_id = $1 and outbound_id = any(array(select outbound_id from expired))),
			evidence as (
				update outbound_entry set evidence = null
				where partner_id = $1 and outbound_id = any(array(select outbound_id from expired)) and evidence is not null),
			marked as (
				update outbound_message set content_id = null
				where partner_id = $1 and outbound_id = any(array(select outbound_id from expired)))`
	}
	return count(ctx, q, sql, args...)
}

// orphanExhibits follows from. It selects the exhibits that release 0.7 leaves when it purges a message or its content.
const orphanExhibits = `outbound_exhibit x where not exists (
	select from outbound_message m where m.partner_id = x.partner_id and m.outbound_id = x.outbound_id and m.content_id is not null)`

// PartnersWithOrphanExhibits returns the partners for which PurgeOrphanExhibits has work.
func PartnersWithOrphanExhibits(ctx context.Context, q pgpartition.Querier) ([]string, error) {
	list, err := pgrows.All(ctx, q, pgx.RowTo[string], `select distinct partner_id from `+orphanExhibits)
	if err != nil {
		return nil, fmt.Errorf("find the exhibits of purged messages: %w", err)
	}
	return list, nil
}

// PurgeOrphanExhibits deletes the exhibits of up to limit of a partner's messages that are gone or have no content. It
// reports whether there were any.
func PurgeOrphanExhibits(ctx context.Context, tx pgx.Tx, partner string, limit int) (bool, error) {
	tag, err := tx.Exec(ctx, `
		delete from outbound_exhibit where partner_id = $1 and outbound_id = any(array(
			select outbound_id from `+orphanExhibits+` and partner_id = $1 limit $2))`, partner, limit)
	if err != nil {
		return false, fmt.Errorf("purge the exhibits of purged messages: %w", err)
	}
	return tag.RowsAffected() > 0, nil
}

// Forget deletes other packages' data about messages, in the transaction that purges them.
type Forget func(ctx context.Context, tx pgpartition.Querier, partner string, messages []uuid.UUID) error

// PurgeMessages returns the Purge for the records of messages.
func PurgeMessages(forget Forget) Purge { return forget.purgeMessages }

// purgeMessages deletes up to limit of a partner's messages whose documents' retention period and deduplication window
// have both ended. It deletes only messages whose content has been purged and whose events have been delivered. Unless
// remove is set, it only counts the messages that a run would delete.
func (forget Forget) purgeMessages(ctx context.Context, q pgpartition.Querier, partner string, r partners.Retention, now time.Time, limit int, remove bool) (pgpartition.Has, error) {
	classes, cutoffs, forgotten := messageCutoffs(r, now)
	expired := `
		select m.outbound_id, pg_column_size(m.description) + pg_column_size(m.progress) as size, array(
			select g->>'reference' from jsonb_array_elements(coalesce(m.description->'groups', '[]')) as g
			union all select m.description->>'control_reference') as numbers
		from unnest($2::text[], $3::timestamptz[]) as c (class, cutoff)
			join outbound_message m on m.partner_id = $1 and m.class = c.class and m.finished_at < c.cutoff
				and not ` + undelivered.Among("m.outbound_id::text", undelivered.SentMessages("array[$1::text]"), "true")
	if !remove {
		return count(ctx, q, `with expired as (`+expired+` limit $4)`, partner, classes, cutoffs, limit)
	}
	if _, err := q.Exec(ctx, `
		with expired as (delete from outbound_forgotten where partner_id = $1 and submitted_at < $2 returning outbound_id)
		delete from outbound_forgotten_number where partner_id = $1 and outbound_id in (select outbound_id from expired)`,
		partner, forgotten); err != nil {
		return pgpartition.Has{}, fmt.Errorf("purge forgotten submissions: %w", err)
	}
	const ofExpired = ` where partner_id = $1 and outbound_id = any(array(select outbound_id from expired))`
	var h pgpartition.Has
	var ids []uuid.UUID
	err := q.QueryRow(ctx, `
		with expired as (`+expired+` where (m.content_id is null) = true limit $4 for update of m skip locked),
		documents as (delete from outbound_document`+ofExpired+`),
		entries as (delete from outbound_entry`+ofExpired+`),
		submissions as (delete from outbound_submission`+ofExpired+`),
		numbers as (delete from outbound_reference`+ofExpired+` and reference = any(array(
			select regexp_replace(btrim(n), '^0+(?=[0-9]+$)', '') from expired, unnest(numbers) as n))),
		messages as (delete from outbound_message`+ofExpired+`)
		select count(*), coalesce(sum(size), 0), array_agg(outbound_id) from expired`,
		partner, classes, cutoffs, limit).Scan(&h.Rows, &h.Bytes, &ids)
	if err != nil {
		return h, fmt.Errorf("purge outbound messages: %w", err)
	}
	if len(ids) == 0 {
		return h, nil
	}
	return h, forget(ctx, q, partner, ids)
}

func count(ctx context.Context, q pgpartition.Querier, with string, args ...any) (h pgpartition.Has, err error) {
	if err := q.QueryRow(ctx, with+` select count(*), coalesce(sum(size), 0) from expired`, args...).Scan(&h.Rows, &h.Bytes); err != nil {
		return h, fmt.Errorf("purge outbound messages: %w", err)
	}
	return h, nil
}
