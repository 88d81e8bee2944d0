package purge

import (
	"context"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgpartition"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/partners"
)

// The names of the monthly tables in reports, and in purge_settled.step.
const (
	kindPayloads         = "payloads"
	kindEvidence         = "evidence"
	kindAcknowledgements = "acknowledgements"
	kindDeliveries       = "deliveries"
	kindEvents           = "events"
)

// monthlyTables lists the tables that are partitioned by purge month. Payloads precede evidence, which moves with them.
var monthlyTables = []struct {
	kind  string
	table pgpartition.Table
}{
	{kindPayloads, journal.PayloadTable},
	{kindEvidence, journal.EvidenceTable},
	{kindAcknowledgements, journal.AcknowledgementTable},
	{kindDeliveries, journal.DeliveryTable},
	{kindEvents, outbox.Table},
}

func tableOf(kind string) pgpartition.Table {
	for _, t := range monthlyTables {
		if t.kind == kind {
			return t.table
		}
	}
	panic("unknown monthly table " + kind)
}

// moveRows moves a partner's rows from one partition to another.
func moveRows(ctx context.Context, tx pgx.Tx, kind, partner string, ids []uuid.UUID, from, to time.Time) (err error) {
	if kind == kindEvents { // other tables record the month of an event
		_, err = outbox.MoveEvents(ctx, tx, partner, ids, from, to)
	} else {
		_, err = tableOf(kind).Move(ctx, tx, partner, ids, from, to)
	}
	return err
}

// deleteRows deletes a partner's rows from one month.
func deleteRows(ctx context.Context, tx pgx.Tx, kind, partner string, ids []uuid.UUID, month time.Time) (int64, error) {
	if kind == kindEvents { // the feed must know what its readers have missed
		return outbox.DeleteEvents(ctx, tx, partner, ids, month)
	}
	return tableOf(kind).Delete(ctx, tx, partner, ids, month)
}

func deleteAnyMonth(ctx context.Context, tx pgx.Tx, kind, partner string, rows []pgpartition.Row) error {
	byMonth := map[time.Time][]uuid.UUID{}
	for _, row := range rows {
		byMonth[row.Month] = append(byMonth[row.Month], row.ID)
	}
	for month, ids := range byMonth {
		if _, err := deleteRows(ctx, tx, kind, partner, ids, month); err != nil {
			return err
		}
	}
	return nil
}

func idsOf(rows []pgpartition.Row) (ids []uuid.UUID) {
	for _, row := range rows {
		ids = append(ids, row.ID)
	}
	return ids
}

// isPayloadKind reports whether rows of this kind are kept by a hold on their deduplication key. The other kinds are
// kept only by a legal hold or, for events, until they are delivered.
func isPayloadKind(kind string) bool { return kind == kindPayloads || kind == kindEvidence }

// pageSize is the number of keys or rows that are read at a time.
const pageSize = 200

// maxBatchBytes limits the data that one transaction moves, unless it is a single row. Moving a row costs as much as
// writing it.
const maxBatchBytes = 64 << 20

// rowsWithin returns how many of the leading rows fit in the given number of bytes.
func rowsWithin(rows []pgpartition.Row, bytes int64) int {
	for i, row := range rows {
		if bytes -= row.Bytes; bytes < 0 {
			return i
		}
	}
	return len(rows)
}

// readBatch returns the next rows of a partner that one transaction may move or delete. A zero month means all months.
func readBatch(ctx context.Context, tx pgx.Tx, kind, partner string, month time.Time, after uuid.UUID) ([]pgpartition.Row, error) {
	rows, err := tableOf(kind).Page(ctx, tx, partner, month, after, pageSize)
	if err != nil || len(rows) == 0 {
		return nil, err
	}
	return rows[:max(1, rowsWithin(rows, maxBatchBytes))], nil
}

// eachRowPage passes a partner's rows to each, in pages of the given size. A zero month means all months.
func eachRowPage(ctx context.Context, q pgpartition.Querier, table pgpartition.Table, partner string, month time.Time, size int, each func([]pgpartition.Row) error) error {
	for after := uuid.Nil; ; {
		rows, err := table.Page(ctx, q, partner, month, after, size)
		if err != nil || len(rows) == 0 {
			return err
		}
		after = rows[len(rows)-1].ID
		if err := each(rows); err != nil || len(rows) < size {
			return err
		}
	}
}

// hasPassed reports whether a month has ended.
func (r *run) hasPassed(month time.Time) bool { return month.Before(pgpartition.Of(r.rules.Now, 0)) }

// periodChange is the former and the current value of one retention period.
type periodChange struct{ old, now time.Duration }

// periodsFor returns the retention periods that can apply to rows of a kind, the usual one first.
func periodsFor(kind string, old, now partners.Retention) []periodChange {
	payloads, quarantine := periodChange{old.Payloads, now.Payloads}, periodChange{old.Quarantine, now.Quarantine}
	acknowledgements, deliveries := periodChange{old.Acknowledgements, now.Acknowledgements}, periodChange{old.Deliveries, now.Deliveries}
	switch kind {
	case kindAcknowledgements:
		return []periodChange{acknowledgements}
	case kindDeliveries:
		return []periodChange{deliveries, quarantine}
	case kindEvents:
		return []periodChange{payloads, acknowledgements}
	}
	return []periodChange{payloads, quarantine}
}

// idTime returns the timestamp of a UUIDv7, which is when its row was created.
func idTime(id uuid.UUID) time.Time { return journal.TimeOf(id) }

// latestMonth returns the latest month in which a row would expire under any of the periods that can apply to its
// kind, but no month before earliest.
func latestMonth(kind string, id uuid.UUID, periods partners.Retention, earliest time.Time) time.Time {
	month := earliest
	for _, c := range periodsFor(kind, periods, periods) {
		if m := pgpartition.Of(idTime(id), c.now); m.After(month) {
			month = m
		}
	}
	return month
}
