package outbox

import (
	"context"
	"fmt"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgpartition"
	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// Key identifies the interchange or transport message that an acknowledgement answers.
type Key struct{ Partner, ID string }

// Undelivered reports which of the keys have an acknowledgement that is still being sent or requires operator action.
func Undelivered(ctx context.Context, q pgpartition.Querier, keys []Key) (map[Key]bool, error) {
	partners, ids := splitKeys(keys)
	found := map[Key]bool{}
	var k Key
	if err := pgrows.Each(ctx, q, []any{&k.Partner, &k.ID}, func() { found[k] = true }, `
		select distinct f.partner_id, f.message_id
		from unnest($1::text[], $2::text[]) as k (partner_id, message_id)
			join functional_acknowledgement f on f.partner_id = k.partner_id collate "C" and f.message_id = k.message_id collate "C"
			join effect e on e.partner_id = f.partner_id and e.event_id = f.event_id
		where e.state <> 3`, partners, ids); err != nil {
		return nil, fmt.Errorf("read undelivered acknowledgements: %w", err)
	}
	return found, nil
}

func splitKeys(keys []Key) (partners, ids []string) {
	for _, k := range keys {
		partners, ids = append(partners, k.Partner), append(ids, k.ID)
	}
	return partners, ids
}

// OldAcknowledgement is a sent acknowledgement and the key of the message that it acknowledges.
type OldAcknowledgement struct {
	Event     uuid.UUID
	MessageID string
}

// OldAcknowledgements returns the acknowledgements to a partner that were created before the given time and have no
// unfinished outbound task. The results are ordered by ID and start after the given ID.
func OldAcknowledgements(ctx context.Context, q pgpartition.Querier, partner string, before time.Time, after uuid.UUID, limit int) ([]OldAcknowledgement, error) {
	list, err := pgrows.All(ctx, q, pgx.RowToStructByPos[OldAcknowledgement], `
		select f.event_id, f.message_id from functional_acknowledgement f
		where f.partner_id = $1 and f.event_id > $2 and f.created_at < $3
			and not exists (select from effect e where e.partner_id = f.partner_id and e.event_id = f.event_id and e.state <> 3)
		order by f.event_id limit $4`, partner, after, before, limit)
	if err != nil {
		return nil, fmt.Errorf("list the old acknowledgements for partner %s: %w", partner, err)
	}
	return list, nil
}

// ForgetSent deletes the records of acknowledgements sent to a partner and of the responses to them. If dry is set, it
// counts the records without deleting them.
func ForgetSent(ctx context.Context, q pgpartition.Querier, partner string, events []uuid.UUID, dry bool) (acks, answers pgpartition.Has, err error) {
	const match = `t.partner_id = $1 and t.event_id = any($2)`
	deletedAcks, deletedAnswers, err := deleteRecords(ctx, q, match, match, dry, partner, events)
	return deletedAcks[partner], deletedAnswers[partner], err
}

// ForgetAcknowledgements deletes the acknowledgement records that belong to purged keys, together with the partners'
// responses. It returns the number of rows and bytes for each partner. If dry is set, it counts the records without
// deleting them.
func ForgetAcknowledgements(ctx context.Context, q pgpartition.Querier, keys []Key, dry bool) (acks, answers map[string]pgpartition.Has, err error) {
	partners, ids := splitKeys(keys)
	const keyRows = `unnest($1::text[], $2::text[]) as k (partner_id, message_id)`
	return deleteRecords(ctx, q, `exists (
		select from `+keyRows+` where t.partner_id = k.partner_id collate "C" and t.message_id = k.message_id collate "C")`, `exists (
		select from functional_acknowledgement f join `+keyRows+`
			on f.partner_id = k.partner_id collate "C" and f.message_id = k.message_id collate "C"
		where f.partner_id = t.partner_id and f.event_id = t.event_id)`, dry, partners, ids)
}

// deleteRecords deletes, or if dry is set only counts, the acknowledgements and responses t that meet the given
// conditions. Responses come first, because their condition may refer to the acknowledgements.
func deleteRecords(ctx context.Context, q pgpartition.Querier, ackCondition, answerCondition string, dry bool, args ...any) (acks, answers map[string]pgpartition.Has, err error) {
	acks, answers = map[string]pgpartition.Has{}, map[string]pgpartition.Has{}
	run := func(from string, sizes map[string]pgpartition.Has) error {
		rows := `delete from ` + from + ` returning t.partner_id, pg_column_size(t.*) as bytes`
		if dry {
			rows = `select t.partner_id, pg_column_size(t.*) as bytes from ` + from
		}
		var partner string
		var size pgpartition.Has
		return pgrows.Each(ctx, q, []any{&partner, &size.Rows, &size.Bytes}, func() { sizes[partner] = size },
			`with found as (`+rows+`) select partner_id, count(*), sum(bytes)::bigint from found group by 1`, args...)
	}
	if err = run(`functional_answer t where `+answerCondition, answers); err == nil {
		err = run(`functional_acknowledgement t where `+ackCondition, acks)
	}
	if err != nil {
		return nil, nil, fmt.Errorf("purge sent acknowledgements: %w", err)
	}
	return acks, answers, nil
}
