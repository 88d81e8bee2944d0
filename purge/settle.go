package purge

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/documents"
	"github.com/edigw/edigw/months"
	"github.com/edigw/edigw/outbox"
	"github.com/edigw/edigw/partners"
)

// settledAs is under which windows the rows of a partner stand where they stand: what is in
// force but for a legal hold, which moves nothing before its month has passed.
func settledAs(r *partners.Retained) partners.Retention {
	w := r.InForce
	w.LegalHold = false
	return w
}

// settling is how far the rows of a partner were brought to where other windows have them.
type settling struct {
	was    partners.Retention  // where its rows stood before
	toward *partners.Retention // where they were on their way to; nil: nowhere
	step   string              // that is done in part
	after  string              // the row that it did last
}

// unsettled gives partners whose windows are others than those by which their rows were
// settled last, in order. One that was never settled is as it was first configured.
func (w *run) unsettled(ctx context.Context) ([]string, map[string]settling, error) {
	rows, err := w.Pool.Query(ctx, `select partner_id, windows, toward, step, after from purge_settled`)
	if err != nil {
		return nil, nil, fmt.Errorf("read retention changes: %w", err)
	}
	known := map[string]settling{}
	w.settled = map[string]bool{}
	var partner string
	var s settling
	var was, toward []byte
	if _, err := pgx.ForEachRow(rows, []any{&partner, &was, &toward, &s.step, &s.after}, func() error {
		s.toward = nil
		if toward != nil {
			if err := json.Unmarshal(toward, &s.toward); err != nil {
				return err
			}
		}
		s.was = partners.Retention{}
		if err := json.Unmarshal(was, &s.was); err != nil {
			return err
		}
		known[partner], w.settled[partner] = s, true
		return nil
	}); err != nil {
		return nil, nil, fmt.Errorf("read retention changes: %w", err)
	}
	var list []string
	for _, id := range w.configured() {
		p := w.windows.Partners[id]
		s, there := known[id]
		if !there {
			s.was = p.First()
			s.was.LegalHold = false
			known[id] = s
		}
		if s.toward != nil || s.was != settledAs(p) {
			list = append(list, id)
			w.settled[id] = true
		}
	}
	return list, known, nil
}

// settle brings the rows of partners whose windows changed to where the new ones have them:
// keys and documents get their days, and rows of wide tables go to their months, or away
// where those have passed. Where it was cut off it goes on. What of other partners is due
// goes before: a partner of many millions of rows keeps nobody waiting but the months, in
// which his rows stand among all.
func (w *run) settle(ctx context.Context) error {
	for range settleTries {
		if err := w.settleAll(ctx); !errors.Is(err, errUnsettled) {
			return err
		}
	}
	w.busy, w.waits = append(w.busy, "data whose retention settings kept changing"), true
	return nil
}

// settleTries: windows that change while rows are brought to them are begun with so often.
const settleTries = 5

// errUnsettled: a partner's windows changed while its rows were brought to the ones before.
var errUnsettled = errors.New("the retention settings changed again")

func (w *run) settleAll(ctx context.Context) error {
	list, known, err := w.unsettled(ctx)
	if err != nil || len(list) == 0 {
		return err
	}
	if err := w.keysOf(ctx, list); err != nil {
		return err
	}
	if err := w.documentsOf(ctx, list); err != nil {
		return err
	}
	for _, partner := range list {
		w.reached("settle")
		err := w.settlePartner(ctx, partner, known[partner])
		if months.Busy(err) && ctx.Err() == nil {
			w.busy, w.waits = append(w.busy, "the rows of "+partner), true
			continue
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// settlePartner does all the steps for one, or those that are left of them.
func (w *run) settlePartner(ctx context.Context, partner string, s settling) error {
	to := settledAs(w.windows.Partners[partner])
	if s.toward == nil || *s.toward != to {
		s.step, s.after = "", ""
		was, err := json.Marshal(s.was)
		if err != nil {
			return err
		}
		toward, err := json.Marshal(to)
		if err != nil {
			return err
		}
		if err := w.again(ctx, func(tx pgx.Tx, _ tally) (bool, error) {
			_, err := tx.Exec(ctx, `
				insert into purge_settled (partner_id, windows, toward) values ($1, $2, $3)
				on conflict (partner_id) do update set toward = excluded.toward, step = '', after = ''`, partner, was, toward)
			return false, err
		}); err != nil {
			return fmt.Errorf("start applying the retention change for partner %s: %w", partner, err)
		}
	}
	type step struct {
		name string
		page func(context.Context, pgx.Tx, tally, string, string) (after string, more bool, err error)
	}
	steps := []step{{"keys", w.settleKeys}, {"documents", w.settleDocuments}}
	for _, t := range wide {
		steps = append(steps, step{t.kind, func(ctx context.Context, tx pgx.Tx, tally tally, partner, after string) (string, bool, error) {
			return w.settleRows(ctx, tx, tally, partner, t.kind, t.table, after)
		}})
	}
	at := max(0, slices.IndexFunc(steps, func(st step) bool { return st.name == s.step }))
	for ; at < len(steps); at, s.after = at+1, "" {
		if steps[at].name == "payloads" { // what is held is out of the way of all that follows
			if err := w.gather(ctx, time.Time{}, []string{partner}); err != nil {
				return err
			}
		}
		if err := w.settleStep(ctx, partner, steps[at].name, s.after, to, steps[at].page); err != nil {
			return err
		}
	}
	return w.again(ctx, func(tx pgx.Tx, _ tally) (bool, error) {
		if settledAs(w.windows.Partners[partner]) != to {
			return false, errUnsettled
		}
		_, err := tx.Exec(ctx, `
			update purge_settled set windows = toward, toward = null, step = '', after = '', settled_at = now()
			where partner_id = $1`, partner)
		return false, err
	})
}

// settleStep does pages of a step until there are none, and notes with each how far it is.
func (w *run) settleStep(ctx context.Context, partner, name, after string, to partners.Retention, page func(context.Context, pgx.Tx, tally, string, string) (string, bool, error)) error {
	return w.again(ctx, func(tx pgx.Tx, t tally) (bool, error) {
		if settledAs(w.windows.Partners[partner]) != to {
			return false, errUnsettled
		}
		next, more, err := page(ctx, tx, t, partner, after)
		if err != nil || !more {
			return false, err
		}
		if _, err := tx.Exec(ctx, `update purge_settled set step = $2, after = $3 where partner_id = $1`, partner, name, next); err != nil {
			return false, fmt.Errorf("save the progress of the retention change for partner %s: %w", partner, err)
		}
		w.passed = func() { after = next }
		return true, nil
	})
}

func (w *run) settleKeys(ctx context.Context, tx pgx.Tx, _ tally, partner, after string) (string, bool, error) {
	list, err := dedup.PageOf(ctx, tx, partner, after, w.batch())
	if err != nil || len(list) == 0 {
		return after, false, err
	}
	var refs []dedup.Ref
	var days []time.Time
	for i := range list {
		on := w.windows.keyDay(&list[i])
		if on.IsZero() { // goes with what it carried, which is gone
			on = w.windows.today().AddDate(0, 0, -2)
		}
		refs, days = append(refs, list[i].Ref), append(days, on)
	}
	return list[len(list)-1].ID, true, dedup.PurgeOn(ctx, tx, refs, days)
}

// afterID reads where a step of rows that UUIDs name was cut off.
func afterID(after string) (uuid.UUID, error) {
	if after == "" {
		return uuid.Nil, nil
	}
	return uuid.Parse(after)
}

func (w *run) settleDocuments(ctx context.Context, tx pgx.Tx, _ tally, partner, after string) (string, bool, error) {
	from, err := afterID(after)
	if err != nil {
		return after, false, err
	}
	list, err := documents.PageOf(ctx, tx, partner, from, w.batch())
	if err != nil || len(list) == 0 {
		return after, false, err
	}
	var ids []uuid.UUID
	var days []*time.Time
	for _, d := range list {
		ids = append(ids, d.ID)
		if keep := w.windows.Partners[partner].InForce.Document(d.Class); keep == 0 {
			days = append(days, nil)
		} else {
			on := day(d.Received.Add(keep))
			days = append(days, &on)
		}
	}
	return list[len(list)-1].ID.String(), true, documents.PurgeOn(ctx, tx, partner, ids, days)
}

func (w *run) settleRows(ctx context.Context, tx pgx.Tx, t tally, partner, kind string, table months.Table, after string) (string, bool, error) {
	from, err := afterID(after)
	if err != nil {
		return after, false, err
	}
	rows, err := table.Page(ctx, tx, partner, time.Time{}, from, rescuePage)
	if err != nil || len(rows) == 0 {
		return after, false, err
	}
	rows = rows[:max(1, fits(rows, bytesAtOnce))]
	moves, goes, err := w.place(ctx, tx, partner, kind, rows)
	if err != nil {
		return after, false, err
	}
	for _, m := range moves {
		if kind == "events" {
			_, err = outbox.MoveEvents(ctx, tx, partner, m.ids, m.from, m.to)
		} else {
			_, err = table.Move(ctx, tx, partner, m.ids, m.from, m.to)
		}
		if err != nil {
			return after, false, err
		}
	}
	for _, g := range goes {
		if _, err := table.Delete(ctx, tx, partner, g.ids, g.from); err != nil {
			return after, false, err
		}
		// What came to be held since the page was read.
		if err := w.noneStays(ctx, tx, partner, kind, g.ids); errors.Is(err, errStays) {
			return after, false, errChanged
		} else if err != nil {
			return after, false, err
		}
		t.add(partner, kind, "", g.has)
	}
	return rows[len(rows)-1].ID.String(), true, nil
}
