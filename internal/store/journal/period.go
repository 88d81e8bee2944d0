package journal

import (
	"context"
	"fmt"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgbulk"
)

// The functions in this file read the rows of all partners whose IDs were created in a period [from, to). Each lane of
// the index delivery_latest holds them as one range.

// IDAt returns the lowest UUIDv7 of the millisecond of t.
func IDAt(t time.Time) uuid.UUID { return firstID(t) }

// TimeOf returns the millisecond in which a UUIDv7 was created.
func TimeOf(id uuid.UUID) time.Time {
	var ms int64
	for _, b := range id[:6] {
		ms = ms<<8 | int64(b)
	}
	return time.UnixMilli(ms).UTC()
}

// FirstSince returns the time of the first row at or after since, or the zero time if there is none.
func (r Reader) FirstSince(ctx context.Context, since time.Time) (time.Time, error) {
	ids, err := pgbulk.Page(ctx, r.Pool, `
		select d.delivery_id from generate_series(0, 2) as l (n) cross join lateral (
			select delivery_id from delivery where `+lane+` = l.n and delivery_id >= $1 order by delivery_id limit 1) as d`,
		[]any{firstID(since)}, pgx.RowTo[uuid.UUID])
	if err != nil {
		return time.Time{}, fmt.Errorf("find the first delivery: %w", err)
	}
	var first time.Time
	for _, id := range ids {
		if at := TimeOf(id); first.IsZero() || at.Before(first) {
			first = at
		}
	}
	return first, nil
}

// Count is the number of a partner's interchanges with one outcome.
type Count struct {
	Partner    string
	Outcome    string // "refused" for a failed verification
	All        int64
	Duplicates int64 // included in All
}

// QueueCounts counts the interchanges that were delivered in s. b must come from pgbulk.AsWritten.
func (s IDRange) QueueCounts(b *pgx.Batch, each func(Count)) {
	b.Queue(`
		select partner_id, case when verdict = 'refused' then verdict else outcome end, count(*), count(*) filter (where verdict = 'duplicate')
		from generate_series(0, 2) as l (n) cross join lateral (
			select partner_id, verdict, outcome from delivery where `+lane+` = l.n and delivery_id >= $1 and delivery_id < $2 offset 0) as d
		group by 1, 2`, s.From, s.To,
	).Query(func(rows pgx.Rows) error {
		var c Count
		_, err := pgx.ForEachRow(rows, []any{&c.Partner, &c.Outcome, &c.All, &c.Duplicates}, func() error { each(c); return nil })
		return err
	})
}

// QueueUnposted lists the interchanges that were accepted in s although some of their messages were duplicates or were
// held. b must come from pgbulk.AsWritten.
func (s IDRange) QueueUnposted(b *pgx.Batch, list *[]Interchange) {
	b.Queue(`
		select d.* from generate_series(0, 2) as l (n) cross join lateral (
			select partner_id, message_id, payload_sha256, delivery_id, seq from delivery
			where `+lane+` = l.n and delivery_id >= $1 and delivery_id < $2 and document_numbers is not null
				and outcome || '' = 'accepted' and verdict || '' <> 'duplicate' and message_id is not null offset 0) as d`,
		s.From, s.To,
	).Query(func(rows pgx.Rows) (err error) {
		*list, err = pgx.CollectRows(rows, pgx.RowToStructByPos[Interchange])
		return err
	})
}

// Interchange identifies the payload that a row is about.
type Interchange struct {
	Partner   string
	MessageID string
	SHA256    []byte
	Delivery  uuid.UUID
	Seq       int32
}

// EachProcessed passes the interchanges whose messages were processed in a period to each, a page at a time. Deferred
// processing is included. No connection is held while each runs.
func (r Reader) EachProcessed(ctx context.Context, from, to time.Time, each func([]Interchange) error) error {
	const pageSize = 2000
	for n := range len(lanes) + 1 {
		for after := (Interchange{Delivery: firstID(from), Seq: -1}); ; {
			page, err := pgbulk.Page(ctx, r.Pool, `
				select partner_id, message_id, payload_sha256, delivery_id, seq from delivery
				where `+lane+` = $1 and delivery_id >= $2 and (delivery_id, seq) > ($2, $3::int) and delivery_id < $4
					and verdict not in ('duplicate', 'drift', 'refused') and outcome <> 'rejected' and message_id is not null
				order by delivery_id, seq limit $5`,
				[]any{n, after.Delivery, after.Seq, firstID(to), pageSize}, pgx.RowToStructByPos[Interchange])
			if err != nil {
				return fmt.Errorf("list processed interchanges: %w", err)
			}
			if len(page) > 0 {
				if err := each(page); err != nil {
					return err
				}
			}
			if len(page) < pageSize {
				break
			}
			after = page[pageSize-1]
		}
	}
	return nil
}

// OverNewTransport returns the duplicates in a period with which an interchange first arrived over another transport.
func (r Reader) OverNewTransport(ctx context.Context, from, to time.Time) ([]Interchange, error) {
	list, err := pgbulk.Page(ctx, r.Pool, `
		select partner_id, message_id, payload_sha256, id, 0 from (
			select partner_id, message_id, payload_sha256, transport, min(delivery_id::text collate "C")::uuid as id from delivery
			where verdict = 'duplicate' and verdict <> 'first' and delivery_id >= $1 and delivery_id < $2 and message_id is not null
			group by 1, 2, 3, 4 offset 0) as d
		where `+overNewTransport,
		[]any{firstID(from), firstID(to)}, pgx.RowToStructByPos[Interchange])
	if err != nil {
		return nil, fmt.Errorf("list duplicates from another transport: %w", err)
	}
	return list, nil
}

const (
	earlierArrivals = `from delivery e where e.partner_id = d.partner_id and e.message_id = d.message_id
		and e.payload_sha256 = d.payload_sha256 and e.delivery_id < d.id and e.verdict <> 'refused'`
	// overNewTransport is true if the interchange of the row d has arrived before, but not over its transport.
	overNewTransport = `case when exists (select ` + earlierArrivals + ` and e.transport = d.transport offset 0) then false
		else exists (select ` + earlierArrivals + ` offset 0) end`
)
