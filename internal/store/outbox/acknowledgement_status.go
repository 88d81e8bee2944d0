package outbox

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgbulk"
	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// Progress is the delivery state of the acknowledgements that were queued for one key. A zero State means that there
// is no such acknowledgement.
type Progress struct {
	Unsent     State  // the worst state among all undelivered acknowledgements, including application advices
	Receipt    State  // of the latest transport receipt
	Functional State  // of the latest CONTRL, TA1, 997 or 999
	Type       string // of that functional acknowledgement
}

// ReadProgress returns the Progress of each key. partners, ids and digests are parallel slices. A non-nil digest
// restricts the result to the acknowledgements of that payload.
func ReadProgress(ctx context.Context, q Querier, partners, ids []string, digests [][]byte) ([]Progress, error) {
	// The outbound task is deleted some time after it is done.
	list, err := pgrows.All(ctx, q, pgx.RowToStructByPos[Progress], `
		select p.unsent, p.receipt, p.functional, p.type
		from unnest($1::text[], $2::text[], $3::bytea[]) with ordinality as k (partner_id, message_id, sha256, n) cross join lateral (
			select coalesce(max(state) filter (where state not in (3, 6)), 0)::int2 as unsent,
				coalesce((array_agg(state order by event_id desc) filter (where receipt))[1], 0)::int2 as receipt,
				coalesce((array_agg(state order by event_id desc) filter (where not receipt and not advice))[1], 0)::int2 as functional,
				coalesce((array_agg(type order by event_id desc) filter (where not receipt and not advice))[1], '') as type
			from (
				select a.event_id, a.type, `+recordIsReceipt+` as receipt, `+recordIsAdvice+` as advice,
					case when a.withdrawn then 6
						else coalesce((select max(state) from effect where partner_id = a.partner_id and event_id = a.event_id), 3) end as state
				from functional_acknowledgement a
				where a.partner_id = k.partner_id collate "C" and a.message_id = k.message_id collate "C"
					and (k.sha256 is null or a.payload_sha256 = k.sha256) offset 0) as a) as p
		order by k.n`, partners, ids, digests)
	if err != nil {
		return nil, fmt.Errorf("read acknowledgement states: %w", err)
	}
	return list, nil
}

// Progress is ReadProgress outside a transaction.
func (s Acknowledgements) Progress(ctx context.Context, partners, ids []string, digests [][]byte) ([]Progress, error) {
	return ReadProgress(ctx, s.Pool, partners, ids, digests)
}

// Unsent returns the worst state among the undelivered acknowledgements of each key, or 0 for a key that has none. The
// partners and ids parameters are parallel slices that specify the keys. A non-nil digest restricts the result to the
// acknowledgements of that payload.
func (s Acknowledgements) Unsent(ctx context.Context, partners, ids []string, digests [][]byte) ([]State, error) {
	states, err := pgrows.All(ctx, s.Pool, pgx.RowTo[State], `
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
	return states, nil
}

// Outstanding is an acknowledgement whose delivery is not confirmed.
type Outstanding struct {
	Partner, MessageID string
	SHA256             []byte
	Receipt            bool // a transport receipt; MessageID is a transport key
	Failed             bool // delivery was abandoned or its result is unknown; if false, it is still being retried
}

// Outstanding returns up to limit failed acknowledgements for the given partners, in no particular order. If retrying
// is set, the result also includes those that are Pending or Started, even before their first attempt.
func (s Acknowledgements) Outstanding(ctx context.Context, partners []string, retrying bool, limit int) ([]Outstanding, error) {
	states := []State{GivenUp, Unknown}
	if retrying {
		states = append(states, Pending, Started)
	}
	list, err := pgbulk.Page(ctx, s.Pool, `
		select e.partner_id, a.message_id, a.payload_sha256, e.receipt, e.state in (4, 5)
		from (select partner_id, event_id, state, `+isReceipt+` as receipt from effect e where e.state <> 3`+inStates(states)+` offset 0) as e,
			lateral (select message_id, payload_sha256 from functional_acknowledgement where partner_id = e.partner_id and event_id = e.event_id offset 0) as a
		where e.partner_id = any($1)
		limit $2`, []any{partners, limit}, pgx.RowToStructByPos[Outstanding])
	if err != nil {
		return nil, fmt.Errorf("list outstanding acknowledgements: %w", err)
	}
	return list, nil
}

// Querier is a pool, connection or transaction.
type Querier interface {
	Query(ctx context.Context, sql string, args ...any) (pgx.Rows, error)
}

// HasAdvice reports whether an application advice has been written for a payload of key k.
func HasAdvice(ctx context.Context, q pgrows.Querier, k Key, payload []byte) (bool, error) {
	has, err := pgrows.One(ctx, q, pgx.RowTo[bool], `
		select exists (select from functional_acknowledgement a
			where a.partner_id = $1 and a.message_id = $2 and a.payload_sha256 = $3 and `+recordIsAdvice+`)`, k.Partner, k.ID, payload)
	if err != nil {
		return false, fmt.Errorf("look for an application advice on %s: %w", k.ID, err)
	}
	return has, nil
}
