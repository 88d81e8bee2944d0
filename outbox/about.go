package outbox

import (
	"context"
	"encoding/binary"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
)

// Stretch is a time interval, inclusive at both ends.
type Stretch struct{ From, To time.Time }

// About returns the events and notices of a partner that have one of the given subjects and were written during one of
// the given intervals, oldest first. The query searches by primary key, which is possible because event IDs begin with
// a timestamp (RFC 9562 §5.7). An index on the subject would slow down every delivery.
func (f Feed) About(ctx context.Context, partner string, subjects []string, during []Stretch, limit int) ([]*Record, error) {
	firstID := func(t time.Time) (id uuid.UUID) {
		binary.BigEndian.PutUint64(id[:], uint64(t.UnixMilli())<<16)
		return id
	}
	var from, to []uuid.UUID
	var covered time.Time
	for _, s := range slices.SortedFunc(slices.Values(during), func(a, b Stretch) int { return a.From.Compare(b.From) }) {
		if s.From.Before(covered) {
			s.From = covered
		}
		if !s.To.Before(s.From) {
			covered = s.To.Add(time.Millisecond)
			from, to = append(from, firstID(s.From)), append(to, firstID(covered))
		}
	}
	rows, err := f.Pool.Query(ctx, `
		select e.event_id, e.kind, e.type, e.subject, e.created_at
		from unnest($2::uuid[], $3::uuid[]) as s (first, behind) cross join lateral (
			select event_id, kind, type, subject, created_at from outbox
			where partner_id = $1 and event_id >= s.first and event_id < s.behind and subject = any($4) and kind <> 'acknowledgement'
			order by event_id limit $5) as e
		order by e.event_id limit $5`, partner, from, to, subjects, limit)
	if err != nil {
		return nil, fmt.Errorf("read the events of a message: %w", err)
	}
	list, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (*Record, error) {
		r := &Record{Partner: partner}
		return r, row.Scan(&r.ID, &r.Kind, &r.Type, &r.Subject, &r.At)
	})
	if err != nil {
		return nil, fmt.Errorf("read the events of a message: %w", err)
	}
	return list, nil
}

// Unsent returns the worst state among the undelivered acknowledgements of each key, or 0 for a key that has none. The
// partners and ids parameters are parallel slices that specify the keys. A non-nil digest restricts the result to the
// acknowledgements of that payload.
func (s Acknowledgements) Unsent(ctx context.Context, partners, ids []string, digests [][]byte) ([]State, error) {
	rows, err := s.Pool.Query(ctx, `
		select (
			select coalesce(max(e.state), 0)::int2
			from functional_acknowledgement a cross join lateral (
				select state from effect where partner_id = a.partner_id and event_id = a.event_id offset 0) as e
			where a.partner_id = k.partner_id collate "C" and a.message_id = k.message_id collate "C" and e.state <> 3
				and (k.sha256 is null or a.payload_sha256 = k.sha256))
		from unnest($1::text[], $2::text[], $3::bytea[]) with ordinality as k (partner_id, message_id, sha256, n)
		order by k.n`, partners, ids, digests)
	if err != nil {
		return nil, fmt.Errorf("read acknowledgement states: %w", err)
	}
	states, err := pgx.CollectRows(rows, pgx.RowTo[State])
	if err != nil {
		return nil, fmt.Errorf("read acknowledgement states: %w", err)
	}
	return states, nil
}
