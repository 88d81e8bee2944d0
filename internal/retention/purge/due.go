package purge

import (
	"context"
	"fmt"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/projection/archive"
	"github.com/edigw/edigw/internal/store/expiry"
)

// A step visits only the partners that have work for it, which one statement finds. That statement may name too many, because
// the step applies the rules itself. A partner that gains work during the run is left for the next.

// cutoffs returns the cutoff of each partner for which it is not the zero time.
func (r rules) cutoffs(of func(partner string) time.Time) expiry.Cutoffs {
	all := expiry.Cutoffs{}
	for partner := range r.Partners {
		if before := of(partner); !before.IsZero() {
			all[partner] = before
		}
	}
	return all
}

// findDue runs find without the usual timeout, because it may read every row of a table that has none due.
func (r *run) findDue(ctx context.Context, find func(context.Context, pgrows.Querier) ([]string, error)) (list []string, err error) {
	err = pgx.BeginFunc(ctx, r.Pool, func(tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, fmt.Sprintf(`set local statement_timeout = %d`, countTimeout.Milliseconds())); err != nil {
			return err
		}
		list, err = find(ctx, tx)
		return err
	})
	return list, err
}

// withOldAcknowledgements returns the partners for purgeOrphanPage.
func (r *run) withOldAcknowledgements(ctx context.Context, q pgrows.Querier) ([]string, error) {
	return r.rules.cutoffs(r.rules.orphanCutoff).Due(ctx, q, `
		select from functional_acknowledgement where partner_id = due.partner and created_at < due.before`)
}

// withLateStoredKeys returns the partners with a limit that have a stored key whose purge date is beyond that limit.
func (r *run) withLateStoredKeys(ctx context.Context, q pgrows.Querier) ([]string, error) {
	now := r.rules.Now
	return r.rules.cutoffs(func(partner string) time.Time {
		if !r.rules.isLimited(partner) {
			return time.Time{}
		}
		return now.Add(-r.rules.Partners[partner].InForce.AtMost)
	}).Due(ctx, q, `
		select from document_key k where partner_id = due.partner and not imported
			and purge_on > ((`+expiry.LastVersionOf("k")+` at time zone 'UTC') + ($4 - due.before))::date`, now)
}

// withSelectedRows returns the partners that have a row between the selection's start and cutoff.
func (r *run) withSelectedRows(ctx context.Context, q pgrows.Querier, s selection) ([]string, error) {
	t := tableOf(s.kind)
	query := `select from ` + t.Name + ` where partner_id = due.partner and ` + t.ID + ` < due.before_id`
	cutoffs := r.rules.cutoffs(s.cutoff)
	if s.month.IsZero() {
		return cutoffs.Due(ctx, q, query)
	}
	starts := map[string]uuid.UUID{}
	for partner := range cutoffs {
		starts[partner] = s.start(partner)
	}
	return cutoffs.Due(ctx, q, query+` and purge_month = $4 and `+t.ID+` > ($5::jsonb ->> due.partner)::uuid`, s.month, starts)
}

// withOldFigures returns the partners for which reporting.Forget has work.
func (r *run) withOldFigures(ctx context.Context, q pgrows.Querier) ([]string, error) {
	return r.rules.cutoffs(r.rules.figureCutoff).Due(ctx, q, `
		select from report_count where partner_id = due.partner and daily in (false, true) and starts_at < due.before
		union all select from report_invoice where partner_id = due.partner and prevented_at < due.before
		union all select from job_set_aside where partner_id = due.partner and since < due.before`)
}

// withOldHubCopies returns the partners that have a hub copy that is older than their limit, or is partly deleted.
func (r *run) withOldHubCopies(ctx context.Context) ([]string, error) {
	return r.rules.cutoffs(r.rules.limitCutoff).Due(ctx, r.Pool, `
		select from hub_copy where partner_id = due.partner and (purged or delivery_id < due.before_id)`)
}

// withOldPacks returns the partners that have an archived original that is older than its period or their limit.
func (r *run) withOldPacks(ctx context.Context, q pgrows.Querier) ([]string, error) {
	return archive.WithPacksBefore(ctx, q, r.rules.cutoffs(func(partner string) time.Time {
		before := r.rules.Now.Add(-archive.PolicyOf(r.rules.Retentions, partner, false).Period)
		if limit := r.rules.limitCutoff(partner); limit.After(before) {
			return limit
		}
		return before
	}))
}
