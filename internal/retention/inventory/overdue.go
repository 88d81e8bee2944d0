package inventory

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// OverdueData counts the items of one kind that open work or a legal hold has kept beyond the period in force. Each purge
// counts them when it ends.
type OverdueData struct {
	Partner  string `json:"partner"`  // The partner with the oldest item
	Partners int    `json:"partners"` // The number of partners that have such items
	Kind     string `json:"kind"`     // Such as payloads, keys or documents
	DelayedData
}

// Overdue counts the overdue data of every partner. It reads only the rows of partners that are under legal hold or that
// Rule.Suspects names. A partner may have several results for the same kind and reason.
func (r *Reader) Overdue(ctx context.Context) (list []OverdueData, err error) {
	suspects := map[string]map[string]time.Time{"": nil} // by query, which several rules may share
	for i := range Catalogue {
		rule := &Catalogue[i]
		if rule.Kind == "" || !r.expiresForAny(rule) {
			continue
		}
		if _, known := suspects[rule.Suspects]; !known {
			if suspects[rule.Suspects], err = r.suspects(ctx, rule); err != nil {
				return nil, err
			}
		}
		for partner, retained := range r.Retentions.Partners {
			since, suspected := suspects[rule.Suspects][partner]
			if !suspected && !retained.InForce.LegalHold {
				continue
			}
			s := scheduleOf(rule, retained, r.Retentions.Now)
			if s.inForce == 0 || !s.held && (!suspected || !since.Before(*cutoff(s.today, s.inForce))) {
				continue
			}
			groups, err := r.count(ctx, rule, partner, s, false, [2]Span{})
			if err != nil {
				return nil, err
			}
			for _, g := range groups {
				if isOpen(g.reason) {
					delayed := DelayedData{Reason: g.reason, Count: g.count, Oldest: g.created}
					list = append(list, OverdueData{Partner: partner, Kind: rule.Kind, DelayedData: delayed})
				}
			}
		}
	}
	return list, nil
}

func (r *Reader) expiresForAny(rule *Rule) bool {
	for _, retained := range r.Retentions.Partners {
		if period, _ := rule.Period.under(retained.InForce); period > 0 {
			return true
		}
	}
	return false
}

func (r *Reader) suspects(ctx context.Context, rule *Rule) (map[string]time.Time, error) {
	found := map[string]time.Time{}
	var partner string
	var since time.Time
	if err := pgrows.Each(ctx, r.Pool, []any{&partner, &since}, func() { found[partner] = since },
		"select partner, min(since) from ("+rule.Suspects+") as s (partner, since) group by 1"); err != nil {
		return nil, fmt.Errorf("find the partners with overdue rows in %s: %w", rule.Table, err)
	}
	return found, nil
}

// RecordOverdue replaces the recorded overdue data with the result of [Reader.Overdue].
func RecordOverdue(ctx context.Context, tx pgx.Tx, list []OverdueData) error {
	var b pgx.Batch
	b.Queue(`delete from retention_overdue`)
	for _, d := range list {
		b.Queue(`
			insert into retention_overdue as o (partner_id, kind, reason, items, oldest_at) values ($1, $2, $3, $4, $5)
			on conflict (partner_id, kind, reason) do update
			set items = o.items + excluded.items, oldest_at = least(o.oldest_at, excluded.oldest_at)`,
			d.Partner, d.Kind, d.Reason, d.Count, d.Oldest)
	}
	if err := tx.SendBatch(ctx, &b).Close(); err != nil {
		return fmt.Errorf("record the overdue data: %w", err)
	}
	return nil
}

// RecordedOverdue returns the overdue data that the latest purge found, ordered by reason and kind. If partner is empty,
// the results are totals over all partners.
func RecordedOverdue(ctx context.Context, q pgrows.Querier, partner string) ([]OverdueData, error) {
	where, args := "", []any{Kinds}
	if partner != "" {
		where, args = "where partner_id = $2", append(args, partner)
	}
	list, err := pgrows.All(ctx, q, func(row pgx.CollectableRow) (d OverdueData, err error) {
		err = row.Scan(&d.Partner, &d.Partners, &d.Kind, &d.Reason, &d.Count, &d.Oldest)
		d.Oldest, d.Remedy = d.Oldest.UTC(), remedyFor(d.Reason)
		return d, err
	}, `
		select (array_agg(partner_id order by oldest_at, partner_id))[1], count(*), kind, reason, sum(items)::bigint, min(oldest_at)
		from retention_overdue `+where+`
		group by reason, kind order by reason, array_position($1::text[], kind)`, args...)
	if err != nil {
		return nil, fmt.Errorf("read the overdue data: %w", err)
	}
	return list, nil
}
