package purge

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/postgres/pgpartition"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/partners"
)

// Foreseen is the result of a purge preview.
type Foreseen struct {
	At    time.Time `json:"at"`
	Steps []Step    `json:"steps"`
}

// PreviewEnds is the timeout of a preview.
const PreviewEnds = 5 * time.Minute

// Preview counts the data that Run would delete now and the data that it would keep, with the reasons. All counts come
// from one database snapshot. Preview uses the retention periods in force. The set argument overrides the periods of
// individual partners, with no grace period.
func (p *Purger) Preview(ctx context.Context, set map[string]partners.Retention) (*Foreseen, error) {
	if p.Layer == nil {
		return nil, ErrNoLayer
	}
	ctx, cancel := context.WithTimeout(ctx, PreviewEnds)
	defer cancel()
	r := &run{Purger: p, preview: true, tally: tally{}}
	if err := r.refreshRules(ctx); err != nil {
		return nil, err
	}
	for id, periods := range set {
		current := r.rules.Partners[id]
		if current == nil {
			return nil, fmt.Errorf("partner %s: %w", id, partners.ErrUnknown)
		}
		r.rules.Partners[id] = current.With(periods)
	}
	changed, err := r.changedPartners(ctx)
	if err != nil {
		return nil, err
	}
	for id := range set {
		if r.rescheduled[id] = true; !slices.Contains(changed, id) {
			changed = append(changed, id)
		}
	}
	err = pgx.BeginTxFunc(ctx, p.Pool, pgx.TxOptions{IsoLevel: pgx.RepeatableRead, AccessMode: pgx.ReadOnly}, func(tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, fmt.Sprintf(`set local statement_timeout = %d`, PreviewEnds.Milliseconds())); err != nil {
			return err
		}
		return r.previewSteps(ctx, tx, changed)
	})
	if err != nil {
		return nil, fmt.Errorf("preview a purge: %w", err)
	}
	return &Foreseen{At: r.rules.Now, Steps: r.tally.steps()}, nil
}

// previewSteps counts what a run would delete and keep. The changed partners are those that step 1 would reschedule:
// their stored purge dates and months are outdated, so all their rows are examined.
func (r *run) previewSteps(ctx context.Context, tx pgx.Tx, changed []string) error {
	if err := r.previewKeys(ctx, tx, changed); err != nil {
		return err
	}
	if err := r.previewStoredKeys(ctx, tx, changed); err != nil {
		return err
	}
	if err := r.previewDocuments(ctx, tx, changed); err != nil {
		return err
	}
	has, err := dedup.CountCopies(ctx, tx)
	if err != nil {
		return err
	}
	r.tally.addDeleted(has)
	if err := r.previewOrphanAcknowledgements(ctx, tx); err != nil {
		return err
	}
	if err := r.previewOutbound(ctx, tx); err != nil {
		return err
	}
	if err := r.previewArchive(ctx, tx); err != nil {
		return err
	}
	if err := r.previewRecords(ctx, tx); err != nil {
		return err
	}
	if _, err := r.limitDriftCopies(ctx, tx, r.tally); err != nil {
		return err
	}
	if err := r.previewHubCopies(ctx, tx); err != nil {
		return err
	}
	if err := r.previewRows(ctx, tx, changed); err != nil {
		return err
	}
	return r.previewPartitions(ctx, tx, changed)
}

// previewPageSize is the number of rows that a preview reads at a time.
const previewPageSize = 20_000

func (r *run) previewKeys(ctx context.Context, tx pgx.Tx, changed []string) error {
	count := func(list []dedup.Due) error {
		var open []dedup.Due
		for _, d := range list {
			if d.Hold != 0 {
				if r.rules.keyExpired(d.PurgeOn) || slices.Contains(changed, d.Partner) && r.rules.keyExpired(r.rules.keyExpiry(&d)) {
					r.tally.add(d.Partner, "keys", dedup.HeldFor(d.Hold), pgpartition.Has{Rows: 1})
				}
				continue
			}
			open = append(open, d)
		}
		expired, _, _, err := r.classifyKeys(ctx, tx, open, r.tally)
		if err != nil || len(expired) == 0 {
			return err
		}
		if err := r.deleteAcknowledgements(ctx, tx, expired, r.tally); err != nil {
			return err
		}
		has, err := dedup.CountKeys(ctx, tx, expired)
		r.tally.addDeleted(has)
		return err
	}
	if err := dedup.PagesDue(ctx, tx, r.rules.today(), previewPageSize, func(list []dedup.Due) error {
		return count(slices.DeleteFunc(list, func(d dedup.Due) bool { return slices.Contains(changed, d.Partner) }))
	}); err != nil {
		return err
	}
	for _, partner := range changed {
		if err := dedup.PagesOf(ctx, tx, partner, previewPageSize, func(list []dedup.Due) error {
			// A run would examine only the keys that are due under the new periods.
			return count(slices.DeleteFunc(list, func(d dedup.Due) bool { return !r.rules.keyExpired(r.rules.keyExpiry(&d)) }))
		}); err != nil {
			return err
		}
	}
	return nil
}

func (r *run) previewStoredKeys(ctx context.Context, tx pgx.Tx, changed []string) error {
	count := func(list []dedup.DueGuard) error {
		var keys []outbox.Key
		for _, g := range list {
			if g.Key != nil {
				keys = append(keys, outbox.Key(g.Key.Ref))
			}
		}
		undelivered, err := r.undeliveredKeys(ctx, tx, keys)
		if err != nil {
			return err
		}
		byDocuments, err := r.keptByDocuments(ctx, tx, list)
		if err != nil {
			return err
		}
		reviewed, err := r.storedKeysInReview(ctx, tx, list)
		if err != nil {
			return err
		}
		for i := range list {
			g := &list[i]
			reason, _ := r.rules.keepStoredKey(g, reviewed[g.Ref], byDocuments[g.Ref], func(d *dedup.Due) bool {
				if !r.rules.keyExpired(d.PurgeOn) && !slices.Contains(changed, d.Partner) {
					return false // not due yet
				}
				reason, _ := r.rules.keepKey(d)
				return reason == "" && undelivered[outbox.Key(d.Ref)] == ""
			})
			h := pgpartition.Has{Rows: 1}
			if reason == "" {
				h.Bytes = g.Bytes
			}
			r.tally.add(g.Partner, "guards", reason, h)
		}
		return nil
	}
	late, err := r.withLateStoredKeys(ctx, tx)
	if err != nil {
		return err
	}
	for _, partner := range slices.Compact(slices.Sorted(slices.Values(append(late, changed...)))) {
		period := storedKeyPeriod(r.rules.Partners[partner])
		if err := dedup.PagesOfShortenedGuards(ctx, tx, partner, period, r.rules.today(), previewPageSize, count); err != nil {
			return err
		}
	}
	return dedup.PagesOfGuards(ctx, tx, r.rules.today(), previewPageSize, count)
}

func (r *run) previewDocuments(ctx context.Context, tx pgx.Tx, changed []string) error {
	count := func(list []documents.Due) error {
		expired, _, err := r.classifyDocuments(ctx, tx, list, r.tally)
		if err != nil || len(expired) == 0 {
			return err
		}
		has, err := documents.Goes(ctx, tx, expired, false)
		r.tally.addDeleted(has)
		return err
	}
	if err := documents.PagesDue(ctx, tx, r.rules.today(), previewPageSize, func(list []documents.Due) error {
		return count(slices.DeleteFunc(list, func(d documents.Due) bool { return slices.Contains(changed, d.Partner) }))
	}); err != nil {
		return err
	}
	for _, partner := range changed {
		if err := documents.PagesOf(ctx, tx, partner, previewPageSize, func(list []documents.Due) error {
			return count(slices.DeleteFunc(list, func(d documents.Due) bool {
				period := r.rules.Partners[partner].InForce.Document(d.Class)
				return period == 0 || !day(d.Received.Add(period)).Before(r.rules.today())
			}))
		}); err != nil {
			return err
		}
	}
	return nil
}

func (r *run) previewPartitions(ctx context.Context, tx pgx.Tx, changed []string) error {
	for _, t := range monthlyTables {
		type place struct {
			partner string
			month   time.Time
		}
		out := map[place]pgpartition.Has{} // rows that leave an expired month because their period was extended
		for _, partner := range changed {
			if err := eachRowPage(ctx, tx, t.table, partner, time.Time{}, previewPageSize, func(rows []pgpartition.Row) error {
				moves, expired, err := r.planRelocation(ctx, tx, partner, t.kind, rows)
				if err != nil {
					return err
				}
				for _, row := range expired {
					r.tally.add(partner, t.kind, "", row.Has)
				}
				for _, m := range moves {
					if r.hasPassed(m.from) {
						out[place{partner, m.from}] = out[place{partner, m.from}].Plus(m.size)
					}
				}
				return nil
			}); err != nil {
				return err
			}
		}
		passed, err := pgpartition.Passed(ctx, tx, t.table, r.rules.Now)
		if err != nil {
			return err
		}
		for _, p := range passed {
			has, err := p.Count(ctx, tx)
			if err != nil {
				return err
			}
			for partner := range has {
				has[partner] = has[partner].Minus(out[place{partner, p.Month}])
			}
			if err := r.previewRetained(ctx, tx, t.kind, p, changed, func(k retained) {
				for _, row := range k.rows {
					r.tally.add(k.partner, t.kind, k.reason, row.Has)
					has[k.partner] = has[k.partner].Minus(row.Has)
				}
			}); err != nil {
				return err
			}
			for partner, h := range has {
				r.tally.add(partner, t.kind, "", h)
			}
		}
	}
	return nil
}

// previewRetained calls each for the rows that a run would move out of a partition. It counts a row once even if
// several keys hold it, and omits rows that step 1 would have moved to a later month.
func (r *run) previewRetained(ctx context.Context, tx pgx.Tx, kind string, p pgpartition.Partition, changed []string, each func(retained)) error {
	type rowKey struct {
		partner string
		id      uuid.UUID
	}
	seen := map[rowKey]bool{}
	visit := func(page []retained, skip func(retained, pgpartition.Row) bool) {
		for _, k := range page {
			k.rows = slices.DeleteFunc(k.rows, func(row pgpartition.Row) bool { return seen[rowKey{k.partner, row.ID}] || skip(k, row) })
			for _, row := range k.rows {
				seen[rowKey{k.partner, row.ID}] = true
			}
			each(k)
		}
	}
	if isPayloadKind(kind) {
		if err := eachHeldKeyPage(ctx, tx, p.Month, r.relocatedPartners(), func(keys []dedup.Placed) error {
			page, err := r.rowsOfKeys(ctx, tx, p.Table, p.Month, keys, payloadsOf)
			visit(page, func(retained, pgpartition.Row) bool { return false })
			return err
		}); err != nil {
			return err
		}
	}
	return r.eachRetained(ctx, tx, kind, p, func(page []retained) error {
		visit(page, func(k retained, row pgpartition.Row) bool {
			if !slices.Contains(changed, k.partner) || r.rules.legalHold(k.partner) || isPayloadKind(kind) && k.key != nil {
				return false
			}
			return !r.hasPassed(r.purgeMonth(k.partner, kind, row))
		})
		return nil
	})
}

func (r *run) previewOrphanAcknowledgements(ctx context.Context, tx pgx.Tx) error {
	due, err := r.withOldAcknowledgements(ctx, tx)
	if err != nil {
		return err
	}
	for _, partner := range due {
		for after, more := uuid.Nil, true; more; {
			var err error
			if after, more, err = r.purgeOrphanPage(ctx, tx, r.tally, partner, after, previewPageSize); err != nil {
				return err
			}
		}
	}
	return nil
}
