package documents

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgbulk"
	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// States returns the state of each of the given documents that exists, without its content. It sets Partner, ID, Key, Class,
// Function, Test, IssueDate, MessageSHA256, both times, State, Live, the links to other versions, and the status and time
// of the Report.
func (refs Refs) States(ctx context.Context, q Querier) ([]Stored, error) {
	if len(refs) == 0 {
		return nil, nil
	}
	scan := func(row pgx.CollectableRow) (d Stored, err error) {
		var status Reported
		var reported *time.Time
		err = row.Scan(&d.Partner, &d.ID, &d.Key, &d.Class, &d.Function, &d.Test, orEmpty{&d.IssueDate}, &d.MessageSHA256,
			&d.ReceivedAt, orZeroTime{&d.PostedLater}, &d.State, &d.Supersedes, &d.SupersededBy, &d.CancelledBy, &status, &reported)
		if reported != nil {
			d.Report = &Report{Is: status, At: reported.UTC()}
		}
		d.Live = d.isLive()
		return d, err
	}
	selected := refs.selection()
	list, err := pgrows.All(ctx, pgrows.Generic(q), scan, forEachSelected(`
  select partner_id, document_id, coalesce(erp_key, document_id), class, function_code, test,
    to_char(issue_date::timestamp, 'YYYY-MM-DD'), encode(message_sha256, 'hex'), `+timeColumns+`, state, supersedes,
    superseded_by, cancelled_by, report, reported_at
  from document d where `+isSelected), selected.partners, selected.ids)
	if err != nil {
		return nil, fmt.Errorf("read the states of documents: %w", err)
	}
	return list, nil
}

// Report records reports[i] on the document refs[i], and returns the documents that have changed. It is for statuses
// that were read from an ERP: unlike ReportTx, it accepts a return to an earlier status, and it skips a new status other
// than Refused for a document that is no longer live.
func (refs Refs) Report(ctx context.Context, tx pgx.Tx, reports []Report) (changed []uuid.UUID, err error) {
	if len(refs) == 0 {
		return nil, nil
	}
	var status, by, note, number pgbulk.Column
	for _, r := range reports {
		if !slices.Contains(Reports, r.Is) {
			return nil, fmt.Errorf("%w: %q is not one of %s", ErrReport, r.Is, joined(Reports))
		}
		status.Text(string(r.Is))
		by.Text(r.By)
		note.Text(r.Note)
		number.Text(r.Number)
	}
	partners, ids := refs.Arrays()
	var b pgx.Batch
	pgbulk.Queue(&b, `
update document d set report = r.status, reported_at = now(), reported_by = r.reporter, report_note = left(r.note, $7),
  report_number = coalesce(nullif(r.number, ''), d.report_number)
from unnest($1::text[], $2::uuid[], $3::text[], $4::text[], $5::text[], $6::text[]) as r (partner, id, status, reporter, note, number)
where d.partner_id = any (array[r.partner]) and d.document_id = any (array[r.id]) -- only an index lookup can join this
  and (d.report <> r.status or r.number not in ('', coalesce(d.report_number, '')))
  and (r.status in ($8, d.report) or d.state = $9 and d.superseded_by is null and d.cancelled_by is null)
returning d.document_id`, partners, ids, &status, &by, &note, &number, maxNote, Refused, StateLive,
	).Query(func(rows pgx.Rows) (err error) {
		changed, err = pgx.CollectRows(rows, pgx.RowTo[uuid.UUID])
		return err
	})
	if err := tx.SendBatch(ctx, &b).Close(); err != nil {
		return nil, fmt.Errorf("report on documents: %w", err)
	}
	return changed, nil
}

// PublishedState returns the state that the API and exports show. It is "live" only if the document is in effect. A posted
// document that is not is "test" if it is test data, and otherwise "void": replaced, cancelled or itself a cancellation.
func (s *Stored) PublishedState() State {
	switch {
	case s.State != StateLive || s.Live:
		return s.State
	case s.Test:
		return "test"
	}
	return "void"
}
