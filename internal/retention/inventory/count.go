package inventory

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/expiry"
)

// group sums up the rows of one rule that have the same reason for a delay.
type group struct {
	reason                    string // empty if the rows have not expired
	count                     int64
	created, dated, scheduled time.Time // the earliest of each
}

func (g group) plus(o group) group {
	return group{o.reason, g.count + o.count,
		earlier(g.created, o.created), earlier(g.dated, o.dated), earlier(g.scheduled, o.scheduled)}
}

// defaultPage is the number of rows that one statement reads.
const defaultPage = 20_000

// count groups a partner's rows by reason. It reads a large table in pages, each with its own statement and snapshot, so
// that it delays neither vacuum nor the dropping of a partition. Stored purge dates are used only if current is set.
func (r *Reader) count(ctx context.Context, rule *Rule, partner string, s schedule, current bool, overdue [2]Span) ([]group, error) {
	groups := map[string]group{}
	statement := rule.statement()
	for after, more := any(nil), true; more; {
		sql, args := statement, []any{partner, cutoff(s.today, s.set), cutoff(s.today, s.inForce),
			cutoff(monthOf(s.today), s.inForce), s.today, s.held, current}
		if rule.Monthly {
			args = append(args, overdue[0].From, overdue[0].Before, overdue[1].From, overdue[1].Before)
		}
		last, err := r.endOfPage(ctx, rule, partner, after)
		if err != nil {
			return nil, fmt.Errorf("count the rows of %s in %s: %w", partner, rule.Table, err)
		}
		if after != nil {
			args = append(args, after)
			sql += fmt.Sprintf(" and t.%s > $%d", rule.Key, len(args))
		}
		if last != nil {
			args = append(args, last)
			sql += fmt.Sprintf(" and t.%s <= $%d", rule.Key, len(args))
		}
		page, err := r.countPage(ctx, partner, sql+" group by 1, 2", args)
		if err != nil {
			return nil, fmt.Errorf("count the rows of %s in %s: %w", partner, rule.Table, err)
		}
		for _, g := range page {
			groups[g.reason] = groups[g.reason].plus(g)
		}
		after, more = last, last != nil
	}
	return slices.SortedFunc(maps.Values(groups), func(a, b group) int { return cmp.Compare(a.reason, b.reason) }), nil
}

// endOfPage returns the last key of the page that follows after, or nil if that page has all remaining rows.
func (r *Reader) endOfPage(ctx context.Context, rule *Rule, partner string, after any) (last any, err error) {
	if rule.Key == "" {
		return nil, nil
	}
	sql := fmt.Sprintf("select t.%s from %s t where %s", rule.Key, rule.Table, rule.ofPartner())
	args := []any{partner, cmp.Or(r.Page, defaultPage) - 1}
	if after != nil {
		sql += " and t." + rule.Key + " > $3"
		args = append(args, after)
	}
	err = r.Pool.QueryRow(ctx, sql+" order by 1 offset $2 limit 1", args...).Scan(&last)
	if errors.Is(err, pgx.ErrNoRows) {
		return nil, nil
	}
	return last, err
}

// countPage runs a rule's statement, and asks OpenWork about the expired documents for which it gives no open reason.
func (r *Reader) countPage(ctx context.Context, partner, sql string, args []any) (page []group, err error) {
	var g group
	var document uuid.NullUUID
	var created, dated pgtype.Timestamptz
	var scheduled pgtype.Date
	var refs documents.Refs
	position := map[uuid.UUID]int{}
	err = pgrows.Each(ctx, r.Pool, []any{&g.reason, &document, &g.count, &created, &dated, &scheduled}, func() {
		if document.Valid && !isOpen(g.reason) {
			refs = append(refs, documents.Ref{Partner: partner, ID: document.UUID})
			position[document.UUID] = len(page)
		}
		page = append(page, group{g.reason, g.count, created.Time.UTC(), dated.Time.UTC(), scheduled.Time})
	}, sql, args...)
	if err != nil || len(refs) == 0 {
		return page, err
	}
	open, err := r.OpenWork(ctx, refs)
	for id, reason := range open {
		page[position[id]].reason = reason
	}
	return page, err
}

func (rule *Rule) ofPartner() string { return cmp.Or(rule.Partner, "t.partner_id = $1") }

// rows returns the from and where clauses for a partner's rows.
func (rule *Rule) rows() string {
	return fmt.Sprintf("from %s t where %s and %s", rule.Table, rule.ofPartner(), cmp.Or(rule.Where, "true"))
}

// statement returns the query for a rule's groups, without its group by clause. Its parameters are the partner; the
// cutoffs of the configured period, of the period in force, and of that period at the start of the month; today; whether
// the partner is under legal hold; and whether the stored purge dates are current. A monthly table adds the bounds of its
// spans in PurgeState.Overdue.
func (rule *Rule) statement() string {
	dated := "(" + cmp.Or(rule.Dated, expiry.TimeOf("t."+rule.Key)) + ")"
	scheduled := cmp.Or(rule.Scheduled, "null::date")
	if rule.Monthly {
		isOverdue := "t.purge_month <= $5::date and " + dated + " <@ tstzmultirange(tstzrange($8, $9), tstzrange($10, $11))"
		scheduled = "case when " + isOverdue + " then $5::date else (nullif(t.purge_month, '9999-01-01') + interval '1 month')::date end"
	}
	scheduled = "case when $7::bool then " + scheduled + " end"
	document := "null::uuid"
	if rule.OpenWork { // every expired document is a group of its own
		document = "case when " + dated + " < $3 and not $6 then t.document_id end"
	}

	var reason strings.Builder
	when := func(condition, name string) { fmt.Fprintf(&reason, "\n\twhen %s then '%s'", condition, name) }
	when("("+dated+" < $2::timestamptz) is not true", "")
	when("("+dated+" < $3::timestamptz) is not true", GracePeriod)
	when("$6::bool", LegalHold)
	for _, d := range rule.Delays {
		when(d.When, d.Reason)
	}
	when(fmt.Sprintf("%t and %s >= $4::timestamptz", rule.Monthly, dated), MonthNotEnded)
	when(scheduled+" > $5::date", Scheduled)

	return fmt.Sprintf("select case %s else '%s' end,\n%s, %s, min(%s), min(%s), min(%s)\n%s", reason.String(), NextPurge,
		document, cmp.Or(rule.Count, "count(*)"), cmp.Or(rule.Created, dated), dated, scheduled, rule.rows())
}

// countLeftovers counts a partner's rows in a dependent table, if it has none in the parent tables.
func (r *Reader) countLeftovers(ctx context.Context, rule *Rule, partner string) (n int64, err error) {
	sql := "select count(*) " + rule.rows()
	for _, parent := range rule.With {
		sql += " and not exists (select from " + parent + " p where p.partner_id = $1)"
	}
	if err := r.Pool.QueryRow(ctx, sql, partner).Scan(&n); err != nil {
		return 0, fmt.Errorf("count the leftover rows of %s in %s: %w", partner, rule.Table, err)
	}
	return n, nil
}
