package dedup

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgbulk"
)

// MayHaveAbsorbed returns those of refs that can have an absorbed message. It rules out the ordinary key, which has one
// variant and no such message, without transferring it.
func (s Inbox) MayHaveAbsorbed(ctx context.Context, refs []Ref) ([]Ref, error) {
	partners, ids := split(refs)
	// The concatenation fetches a TOASTed value once. Otherwise each get_byte would fetch all of it.
	list, err := pgbulk.Page(ctx, s.Pool, `
		select k.partner, k.id from unnest($1::text[], $2::text[]) as k (partner, id),
			lateral (select messages || '' as messages from inbox where partner_id = k.partner and message_id = k.id offset 0) as i
		where length(i.messages) = $3
			or exists (select from generate_series(32, length(i.messages) - 1, $4) as status where get_byte(i.messages, status) = $5)
			or exists (select from variant where partner_id = k.partner and message_id = k.id offset 0)`,
		[]any{partners, ids, countRecord, messageRecord, int(Absorbed)}, pgx.RowToStructByPos[Ref])
	if err != nil {
		return nil, fmt.Errorf("look for absorbed messages: %w", err)
	}
	return list, nil
}

// DecidedIn returns the alerts whose last decision was applied in the period [from, to), oldest first.
func (s Alerts) DecidedIn(ctx context.Context, from, to time.Time) ([]*Alert, error) {
	list, err := pgbulk.Page(ctx, s.Pool, `select `+alertColumns+` from drift_alert a
		where a.decided_at >= $1 and a.decided_at < $2 order by a.decided_at`, []any{from, to}, scanAlert)
	if err != nil {
		return nil, fmt.Errorf("list decided drift alerts: %w", err)
	}
	return list, nil
}
