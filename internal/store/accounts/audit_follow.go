package accounts

import (
	"context"
	"fmt"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// AuditSince returns the entries since a time whose actions match a regular expression, oldest first. It omits the known
// ones.
func AuditSince(ctx context.Context, q pgrows.Querier, since time.Time, actions string, known []uuid.UUID) ([]Entry, error) {
	list, err := pgrows.All(ctx, q, pgx.RowToStructByPos[Entry], `
		select entry_id, at, who, role, action, subject, coalesce(partner_id, ''), detail from audit_entry
		where at >= $1 and action ~ $2 and entry_id not in (select unnest($3::uuid[])) order by at, entry_id`,
		since, actions, known)
	if err != nil {
		return nil, fmt.Errorf("read the latest audit entries: %w", err)
	}
	return list, nil
}
