package partners

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/store/expiry"
)

// ExpireRevisions clears the revisions that were superseded before the sweep's cutoff. A cleared revision is no longer
// in the history. It keeps the organisation and the retention periods, which still apply to stored data, and the
// identifiers that another partner of its organisation has taken over; see Partner.Predecessors.
func ExpireRevisions(ctx context.Context, tx pgx.Tx, s expiry.Sweep) ([]expiry.Count, error) {
	return expiry.Rows{
		Table: "partner_revision",
		Time:  `(select n.applied_at from partner_revision n where n.partner_id = t.partner_id and n.revision = t.revision + 1)`,
		Where: `not t.expired`,
		Set: `expired = true, cause = '', applied_by = '', spec = jsonb_strip_nulls(jsonb_build_object(
			'id', t.partner_id, 'organisation', t.spec -> 'organisation', 'retention', t.spec -> 'retention', 'identifiers', (
				select jsonb_agg(address) from jsonb_path_query(t.spec, '$.identifiers[*]') as address
				where exists (select from partner_identifier i join partner_revision heir using (partner_id)
					join partner_revision former on former.partner_id = t.partner_id and former.spec -> 'organisation' = heir.spec -> 'organisation'
					where i.partner_id <> t.partner_id and i.qualifier = address ->> 'qualifier' and i.identifier = address ->> 'id'))))`,
	}.Expire(ctx, tx, s)
}

// ExpireTokens deletes the tokens that were revoked before the sweep's cutoff.
func ExpireTokens(ctx context.Context, tx pgx.Tx, s expiry.Sweep) ([]expiry.Count, error) {
	return expiry.Rows{Table: "partner_token", Time: "t.revoked_at"}.Expire(ctx, tx, s)
}
