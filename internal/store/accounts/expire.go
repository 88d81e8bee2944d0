package accounts

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/store/expiry"
)

// auditOwner finds the owner of an audit entry. One that applies a file belongs to whichever of the changed partners and
// organisations keeps its records longest.
const auditOwner = `coalesce(t.partner_id, (
	select name from jsonb_path_query(t.detail, '$.changes[*]') as change, lateral (
		select case change ->> 'kind' when 'Partner' then '' when 'Organisation' then '` + expiry.OrganisationPrefix + `' end
			|| (change ->> 'id')) as o (name)
	order by (@before::jsonb ->> name)::timestamptz nulls first limit 1),
	'` + expiry.OrganisationPrefix + `' || (t.detail ->> 'organisation'), '')`

// ExpireAudit deletes the expired audit entries, except those about the given subjects, and those that the SQL condition
// keep selects as t. The database refuses any other deletion; see the triggers on audit_entry.
func ExpireAudit(ctx context.Context, tx pgx.Tx, s expiry.Sweep, except []string, keep string) ([]expiry.Count, error) {
	if _, err := tx.Exec(ctx, `select set_config('edigw.purge_audit', 'on', true)`); err != nil {
		return nil, fmt.Errorf("purge the audit log: %w", err)
	}
	return expiry.Rows{Table: "audit_entry", Owner: auditOwner, Time: "t.at", Args: pgx.NamedArgs{"except": except},
		Where: `t.at < (select max(value::timestamptz) from jsonb_each_text(@before::jsonb))
			and t.subject not in (select unnest(@except::text[])) and not ` + keep}.Expire(ctx, tx, s)
}

// ExpireAssignments deletes the assignments of queue items that are older than every partner's period.
func ExpireAssignments(ctx context.Context, tx pgx.Tx, s expiry.Sweep) ([]expiry.Count, error) {
	return expiry.Rows{Table: "queue_assignment", Owner: "''::text", Time: "t.assigned_at"}.Expire(ctx, tx, s)
}
