// Package arrivals finds the arrival times of the documents that an earlier release posted after a review or a replay.
// Those releases stored only the time of posting.
package arrivals

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/documents"
)

// Job is the name of the conversion.
const Job = "arrival_times"

const defaultPageSize = 200

// Backfill reads the drift decisions and replays in the order of their times. It keeps its position in memory, so an
// unfinished conversion starts again after a restart.
type Backfill struct {
	Pool     *pgxpool.Pool
	PageSize int // decisions and replays in one pass; zero selects a default

	after time.Time
}

// Pass records the arrival times for the next page. It repeats the last page, which an earlier release may still extend.
// Calls must not overlap.
func (f *Backfill) Pass(ctx context.Context) (more bool, err error) {
	var until time.Time
	err = f.Pool.QueryRow(ctx, endOfPage, f.after, cmp.Or(f.PageSize, defaultPageSize)).Scan(&until, &more)
	if err != nil {
		return false, fmt.Errorf("find the next decisions and replays: %w", err)
	}
	var updates pgx.Batch
	var ref documents.Ref
	var arrived time.Time
	queue := func() { documents.QueueArrivedAt(&updates, ref, arrived) }
	for _, query := range []string{fromPayloads, fromAlerts} { // the first time that is found stays
		err := pgrows.Each(ctx, f.Pool, []any{&ref.Partner, &ref.ID, &arrived}, queue, query, f.after, until)
		if err != nil {
			return false, fmt.Errorf("find arrival times: %w", err)
		}
	}
	if updates.Len() > 0 {
		if err := f.Pool.SendBatch(ctx, &updates).Close(); err != nil {
			return false, fmt.Errorf("record arrival times: %w", err)
		}
	}
	if more {
		f.after = until
	}
	return more, nil
}

// endOfPage selects the time of the last of the $2 decisions and replays after $1, and whether there are that many.
const endOfPage = `
	select coalesce(max(at), $1), count(*) = $2::bigint from (
		(select decided_at as at from drift_alert where decided_at > $1 order by 1 limit $2)
		union all
		(select at from audit_entry where action = 'message.replayed' and at > $1 order by 1 limit $2)
		union all
		(select at from audit_entry where action = 'message.re-evaluated' and at > $1 order by 1 limit $2)
		order by 1 limit $2) as page`

// fromPayloads takes the time in the delivery ID of the last payload that had the document's message. A delay of less
// than a minute may be the processing time of that delivery.
const fromPayloads = `
	select partner_id, document_id, arrived_at from (
		select distinct on (d.document_id) d.partner_id, d.document_id, d.received_at,
			to_timestamp(('x' || left(replace(v.delivery_id::text, '-', ''), 12))::bit(48)::bigint / 1000.0) as arrived_at
		from (
			select partner_id, message_id from drift_alert where decided_at > $1 and decided_at <= $2 and kind <> 'transport'
			union
			select partner_id, subject collate "C" from audit_entry
			where action in ('message.replayed', 'message.re-evaluated') and at > $1 and at <= $2) as k
		cross join lateral (
			select partner_id, document_id, received_at, message_sha256 from document
			where partner_id = k.partner_id and message_id = k.message_id and arrived_at is null offset 0) as d
		cross join lateral (
			select payload_sha256, delivery_id, messages from inbox where partner_id = k.partner_id and message_id = k.message_id
			union all
			select payload_sha256, delivery_id, messages from variant
			where partner_id = k.partner_id and message_id = k.message_id) as v
		where v.delivery_id < d.document_id and (position(d.message_sha256 in v.messages) > 0 or exists (
			select from message_state m
			where m.partner_id = k.partner_id and m.message_id = k.message_id and m.payload_sha256 = v.payload_sha256
				and position(d.message_sha256 in m.records) > 0))
		order by d.document_id, v.delivery_id desc) as found
	where arrived_at < received_at - interval '1 minute'`

// fromAlerts serves if the key has been purged, or is a transport ID: an alert about a single payload was opened when that
// payload arrived. A decision and its documents have the time of one transaction, and their IDs were made shortly before it.
const fromAlerts = `
	select a.partner_id, posted.document_id, a.opened_at from drift_alert a cross join lateral (
		select document_id, received_at, arrived_at from document
		where a.kind <> 'transport' and partner_id = a.partner_id and message_id = a.message_id
		union all
		select document_id, received_at, arrived_at from document
		where a.kind = 'transport' and partner_id = a.partner_id and document_id between
			rpad(lpad(to_hex((extract(epoch from a.decided_at)::bigint - 600) * 1000), 12, '0'), 32, '0')::uuid and
			rpad(lpad(to_hex((extract(epoch from a.decided_at)::bigint + 60) * 1000), 12, '0'), 32, '0')::uuid
		offset 0) as posted
	where a.decided_at > $1 and a.decided_at <= $2 and cardinality(a.digests) = 1
		and a.opened_at < a.decided_at - interval '1 minute' and posted.received_at = a.decided_at and posted.arrived_at is null`
