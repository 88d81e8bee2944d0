package purge

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/postgres/pgpartition"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/partners"
)

// periodsOf returns the periods that determine a partner's purge dates and months. It ignores the legal hold, which
// moves no row until its month has ended, and the periods that apply without a stored date.
func periodsOf(p *partners.Retained) partners.Retention { return scheduled(p.InForce) }

func scheduled(periods partners.Retention) partners.Retention {
	periods.LegalHold, periods.Originals, periods.Records, periods.AtMost = false, 0, 0, 0
	return periods
}

// rescheduleState is a partner's row in purge_settled: the progress of applying a retention change.
type rescheduleState struct {
	from  partners.Retention  // the periods that were last applied in full
	to    *partners.Retention // the periods being applied; nil if none
	phase string              // the phase in progress
	after string              // the last row that this phase has handled
}

func (s rescheduleState) hasApplied(p *partners.Retained) bool {
	return s.to == nil && s.from == periodsOf(p)
}

// changedPartners returns, in order, the partners whose periods differ from those last applied. Without a stored state, a
// partner's first configuration counts as applied. It also sets r.applied and r.rescheduled.
func (r *run) changedPartners(ctx context.Context) (changed []string, err error) {
	r.applied = map[string]rescheduleState{}
	r.rescheduled = map[string]bool{}
	var partner string
	var s rescheduleState
	add := func() { r.applied[partner], r.rescheduled[partner], s = s, true, rescheduleState{} }
	if err := pgrows.Each(ctx, r.Pool, []any{&partner, &s.from, &s.to, &s.phase, &s.after}, add,
		`select partner_id, windows, toward, step, after from purge_settled`); err != nil {
		return nil, fmt.Errorf("read retention changes: %w", err)
	}
	for _, id := range r.partnerIDs() {
		p := r.rules.Partners[id]
		s, found := r.applied[id]
		if !found {
			s.from = scheduled(p.First())
			r.applied[id] = s
		}
		if !s.hasApplied(p) {
			changed, r.rescheduled[id] = append(changed, id), true
		}
	}
	return changed, nil
}

// reschedule is step 1. For each partner whose periods have changed, it gives keys and documents new purge dates, and
// moves the rows of the monthly tables to their new months or deletes them if those have ended. It saves its progress,
// and resumes after an interruption.
func (r *run) reschedule(ctx context.Context) error {
	for range rescheduleTries {
		if err := r.rescheduleAll(ctx); !errors.Is(err, errPeriodsChanged) {
			return err
		}
	}
	r.skipped, r.reschedulePending = append(r.skipped, "data whose retention settings kept changing"), true
	return nil
}

// rescheduleTries limits how often step 1 starts again because the periods changed while it was running.
const rescheduleTries = 5

// errPeriodsChanged reports that a partner's periods changed while an earlier change was being applied.
var errPeriodsChanged = errors.New("the retention settings changed again")

func (r *run) rescheduleAll(ctx context.Context) error {
	list, err := r.changedPartners(ctx)
	if err != nil || len(list) == 0 {
		return err
	}
	// Rescheduling millions of rows takes long, so purge the keys and documents of the other partners first. Only
	// the partitions, which all partners share, have to wait.
	if err := r.purgeKeysExcept(ctx, list); err != nil {
		return err
	}
	if err := r.purgeDocumentsExcept(ctx, list); err != nil {
		return err
	}
	for _, partner := range list {
		r.hook("settle")
		err := r.reschedulePartner(ctx, partner, r.applied[partner])
		if pgpartition.Busy(err) && ctx.Err() == nil {
			r.skipped, r.reschedulePending = append(r.skipped, "the rows of partner "+partner), true
			continue
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// reschedulePartner runs the remaining phases for one partner: keys, stored keys, documents, then each monthly table.
func (r *run) reschedulePartner(ctx context.Context, partner string, s rescheduleState) error {
	to := periodsOf(r.rules.Partners[partner])
	if s.to == nil || *s.to != to {
		s.phase, s.after = "", ""
		if err := r.inBatches(ctx, func(tx pgx.Tx, _ tally) (bool, error) {
			_, err := tx.Exec(ctx, `
				insert into purge_settled (partner_id, windows, toward) values ($1, $2, $3)
				on conflict (partner_id) do update set toward = excluded.toward, step = '', after = ''`, partner, s.from, to)
			return false, err
		}); err != nil {
			return fmt.Errorf("start applying the retention change for partner %s: %w", partner, err)
		}
	}
	type phase struct {
		name string
		page func(context.Context, pgx.Tx, tally, string, string) (after string, more bool, err error)
	}
	phases := []phase{{"keys", r.rescheduleKeys}, {"guards", r.rescheduleStoredKeys}, {"documents", r.rescheduleDocuments}}
	for _, t := range monthlyTables {
		phases = append(phases, phase{t.kind, func(ctx context.Context, tx pgx.Tx, tally tally, partner, after string) (string, bool, error) {
			return r.rescheduleRows(ctx, tx, tally, partner, t.kind, after)
		}})
	}
	at := max(0, slices.IndexFunc(phases, func(p phase) bool { return p.name == s.phase }))
	for ; at < len(phases); at, s.after = at+1, "" {
		if phases[at].name == kindPayloads { // move held payloads first, so that the later phases can ignore them
			if err := r.moveHeldPayloads(ctx, time.Time{}, []string{partner}); err != nil {
				return err
			}
		}
		if err := r.reschedulePhase(ctx, partner, phases[at].name, s.after, to, phases[at].page); err != nil {
			return err
		}
	}
	return r.inBatches(ctx, func(tx pgx.Tx, _ tally) (bool, error) {
		if periodsOf(r.rules.Partners[partner]) != to {
			return false, errPeriodsChanged
		}
		_, err := tx.Exec(ctx, `
			update purge_settled set windows = toward, toward = null, step = '', after = '', settled_at = now()
			where partner_id = $1`, partner)
		r.onCommit = func() { r.applied[partner] = rescheduleState{from: to} }
		return false, err
	})
}

// reschedulePhase calls page until it reports that no rows are left, and saves the cursor in the same transaction.
func (r *run) reschedulePhase(ctx context.Context, partner, name, after string, to partners.Retention, page func(context.Context, pgx.Tx, tally, string, string) (string, bool, error)) error {
	return r.inBatches(ctx, func(tx pgx.Tx, t tally) (bool, error) {
		if periodsOf(r.rules.Partners[partner]) != to {
			return false, errPeriodsChanged
		}
		next, more, err := page(ctx, tx, t, partner, after)
		if err != nil || !more {
			return false, err
		}
		if _, err := tx.Exec(ctx, `update purge_settled set step = $2, after = $3 where partner_id = $1`, partner, name, next); err != nil {
			return false, fmt.Errorf("save the progress of the retention change for partner %s: %w", partner, err)
		}
		r.onCommit = func() { after = next }
		return true, nil
	})
}

func (r *run) rescheduleKeys(ctx context.Context, tx pgx.Tx, _ tally, partner, after string) (string, bool, error) {
	list, err := dedup.PageOf(ctx, tx, partner, after, r.batchSize())
	if err != nil || len(list) == 0 {
		return after, false, err
	}
	var refs []dedup.Ref
	var days []time.Time
	for i := range list {
		on := r.rules.keyExpiry(&list[i])
		if on.IsZero() { // a transport key whose interchange key is gone: make it due now
			on = r.rules.today().AddDate(0, 0, -2)
		}
		refs, days = append(refs, list[i].Ref), append(days, on)
	}
	return list[len(list)-1].ID, true, dedup.PurgeOn(ctx, tx, refs, days)
}

// rescheduleStoredKeys only shortens, because step 4 postpones a stored key that is due too early.
func (r *run) rescheduleStoredKeys(ctx context.Context, tx pgx.Tx, _ tally, partner, after string) (string, bool, error) {
	from, err := hex.DecodeString(after)
	if err != nil {
		return after, false, err
	}
	last, err := dedup.ShortenGuards(ctx, tx, partner, storedKeyPeriod(r.rules.Partners[partner]), from, r.batchSize())
	return hex.EncodeToString(last), last != nil, err
}

// parseCursor parses the saved cursor of a phase whose rows have UUIDs.
func parseCursor(after string) (uuid.UUID, error) {
	if after == "" {
		return uuid.Nil, nil
	}
	return uuid.Parse(after)
}

func (r *run) rescheduleDocuments(ctx context.Context, tx pgx.Tx, _ tally, partner, after string) (string, bool, error) {
	from, err := parseCursor(after)
	if err != nil {
		return after, false, err
	}
	list, err := documents.PageOf(ctx, tx, partner, from, r.batchSize())
	if err != nil || len(list) == 0 {
		return after, false, err
	}
	var ids []uuid.UUID
	var days []*time.Time
	for _, d := range list {
		ids = append(ids, d.ID)
		if period := r.rules.Partners[partner].InForce.Document(d.Class); period == 0 {
			days = append(days, nil)
		} else {
			on := day(d.Received.Add(period))
			days = append(days, &on)
		}
	}
	return list[len(list)-1].ID.String(), true, documents.PurgeOn(ctx, tx, partner, ids, days)
}

func (r *run) rescheduleRows(ctx context.Context, tx pgx.Tx, t tally, partner, kind, after string) (string, bool, error) {
	from, err := parseCursor(after)
	if err != nil {
		return after, false, err
	}
	rows, err := readBatch(ctx, tx, kind, partner, time.Time{}, from)
	if err != nil || len(rows) == 0 {
		return after, false, err
	}
	moves, expired, err := r.planRelocation(ctx, tx, partner, kind, rows)
	if err != nil {
		return after, false, err
	}
	if kind == kindPayloads {
		if err := r.requireSecured(partner, idsOf(expired)); err != nil {
			return after, false, err
		}
	}
	for _, m := range moves {
		if err := moveRows(ctx, tx, kind, partner, m.ids, m.from, m.to); err != nil {
			return after, false, err
		}
	}
	if err := r.deleteUnneeded(ctx, tx, t, kind, partner, expired); err != nil {
		return after, false, err
	}
	return rows[len(rows)-1].ID.String(), true, nil
}
