package purge

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/journal"
	"github.com/edigw/edigw/months"
	"github.com/edigw/edigw/outbox"
	"github.com/edigw/edigw/partners"
)

// wide are the tables by month of purge: what their rows are called in reports. A payload
// stands before its evidence, which is moved with it.
var wide = []struct {
	kind  string
	table months.Table
}{
	{"payloads", journal.PayloadTable},
	{"evidence", journal.EvidenceTable},
	{"acknowledgements", journal.AcknowledgementTable},
	{"deliveries", journal.DeliveryTable},
	{"events", outbox.Table},
}

// rescuePage is how many keys, or rows, are looked at for one transaction.
const rescuePage = 200

// errStays: something came to be held in a month while it was made ready to be dropped.
var errStays = errors.New("a row in the partition was put on hold")

// months drops each month that has passed, after what must stay was moved out of it.
func (w *run) months(ctx context.Context) error {
	if w.waits {
		return nil
	}
	for _, t := range wide {
		passed, err := months.Passed(ctx, w.Pool, t.table, w.windows.Now)
		if months.Busy(err) && ctx.Err() == nil {
			w.busy = append(w.busy, "the partitions of "+t.kind)
			continue
		}
		if err != nil {
			return err
		}
		for _, p := range passed {
			err := w.month(ctx, t.kind, p)
			if w.waits {
				return err
			}
			if (months.Busy(err) || errors.Is(err, errStays)) && ctx.Err() == nil {
				w.busy = append(w.busy, p.Name)
				continue
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// countEnds is how long a month may be counted: it reads all of its rows, and locks none.
const countEnds = time.Hour

// count gives what a month has. It may take much longer than other statements.
func (w *run) count(ctx context.Context, p months.Partition) (has map[string]months.Has, err error) {
	err = pgx.BeginFunc(ctx, w.Pool, func(tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, fmt.Sprintf(`set local statement_timeout = %d; set local enable_seqscan = on`, countEnds.Milliseconds())); err != nil {
			return err
		}
		has, err = p.Count(ctx, tx)
		return err
	})
	return has, err
}

// staysTries: a month in which something comes to be held is looked through so often more.
const staysTries = 5

// month drops one. Where something comes to be held between looking and dropping, it looks
// again.
func (w *run) month(ctx context.Context, kind string, p months.Partition) error {
	for try := 0; ; try++ {
		// A window that was made longer while the run was at work keeps what stands here.
		if err := w.fresh(ctx, w.Pool); err != nil {
			return err
		}
		if err := w.settle(ctx); err != nil {
			return err
		}
		if w.waits {
			return nil
		}
		mark, err := w.mark(ctx, w.Pool)
		if err != nil {
			return err
		}
		if mark.counter != w.windows.Counter {
			continue
		}
		if err := w.rescue(ctx, kind, p); err != nil {
			return err
		}
		has, err := w.count(ctx, p)
		if err != nil {
			return err
		}
		w.reached("drop")
		t := tally{}
		if p.Default() {
			err = w.deleteMonth(ctx, kind, p, mark.counter, slices.Sorted(maps.Keys(has)))
		} else {
			for partner, h := range has {
				t.add(partner, kind, "", h)
			}
			err = w.drop(ctx, kind, p, mark, t)
		}
		if errors.Is(err, errStays) && try < staysTries {
			continue
		}
		if err == nil {
			w.gone(t)
			w.reached("dropped")
		}
		return err
	}
}

// drop drops a month of which t has what goes, unless something came to be needed in it
// since it was as mark says.
func (w *run) drop(ctx context.Context, kind string, p months.Partition, was mark, t tally) error {
	return p.Drop(ctx, w.Pool, w.tries(), func(tx pgx.Tx) error {
		if err := w.keep(ctx, tx, w.id); err != nil {
			return err
		}
		if _, err := partners.CounterLocked(ctx, tx); err != nil {
			return err
		}
		if now, err := w.mark(ctx, tx); err != nil {
			return err
		} else if now != was {
			return errStays
		}
		if stays, err := w.stillNeeded(ctx, tx, kind, p); err != nil || stays {
			return errors.Join(err, errIf(stays))
		}
		return t.note(ctx, tx, w.id)
	})
}

// stillNeeded reports whether something came to be needed in a month that was emptied of
// what was: it is asked when nobody can write there any more. What a person holds, and
// settings, the mark tells.
func (w *run) stillNeeded(ctx context.Context, tx pgx.Tx, kind string, p months.Partition) (bool, error) {
	switch kind {
	case "events":
		needed, err := outbox.NeededIn(ctx, tx, p.Month, w.configured(), "", uuid.Nil, 1)
		return len(needed) > 0, err
	case "payloads", "evidence":
		held, err := dedup.HeldElsewhere(ctx, tx, p.Month, w.moved())
		if err != nil {
			return false, err
		}
		for partner, ids := range held {
			has, err := p.Table.CountOf(ctx, tx, partner, ids, p.Month)
			if err != nil || has.Rows > 0 {
				return has.Rows > 0, err
			}
		}
	}
	return false, nil
}

func errIf(stays bool) error {
	if stays {
		return errStays
	}
	return nil
}

// mark is what must be as it was between looking at a month and dropping it: the settings,
// and the legal holds.
type mark struct {
	counter int64
	holds   dedup.HoldsMark
}

func (w *run) mark(ctx context.Context, q months.Querier) (m mark, err error) {
	if m.counter, err = partners.Counter(ctx, q); err == nil {
		m.holds, err = dedup.MarkHolds(ctx, q)
	}
	return m, err
}

// configured gives the partners that there are, or were.
func (w *run) configured() []string {
	return slices.Sorted(maps.Keys(w.windows.Partners))
}

// deleteMonth deletes rows of a month that has no partition of its own, page by page. What
// came to be held since the month was emptied of what must stay is seen before a page is
// deleted, and once more behind it.
func (w *run) deleteMonth(ctx context.Context, kind string, p months.Partition, counter int64, of []string) error {
	for _, partner := range of {
		if err := w.again(ctx, func(tx pgx.Tx, t tally) (bool, error) {
			if w.windows.Counter != counter { // a window may have been made longer
				return false, errStays
			}
			rows, err := p.Table.Page(ctx, tx, partner, p.Month, uuid.Nil, rescuePage)
			if err != nil || len(rows) == 0 {
				return false, err
			}
			rows = rows[:max(1, fits(rows, bytesAtOnce))]
			var ids []uuid.UUID
			for _, r := range rows {
				ids = append(ids, r.ID)
				t.add(partner, kind, "", r.Has)
			}
			if err := w.noneStays(ctx, tx, partner, kind, ids); err != nil {
				return false, err
			}
			n, err := p.Table.Delete(ctx, tx, partner, ids, p.Month)
			if err == nil && n == 0 {
				err = fmt.Errorf("the %s of partner %s for the month %s were not deleted", kind, partner, p.Month.Format("2006-01"))
			}
			if err != nil {
				return false, err
			}
			return true, w.noneStays(ctx, tx, partner, kind, ids)
		}); err != nil {
			return err
		}
	}
	return nil
}

// noneStays gives errStays where one of a partner's rows must stay.
func (w *run) noneStays(ctx context.Context, q months.Querier, partner, kind string, ids []uuid.UUID) error {
	stay, err := w.stayers(ctx, q, partner, kind, ids)
	return errors.Join(err, errIf(len(stay) > 0))
}
