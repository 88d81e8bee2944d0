package documents

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/doc/model"
)

// Reported is the processing status that a consumer, such as an ERP system, reports for a document. The zero value
// means no report.
type Reported string

// The statuses. Refused also reverses an earlier Posted.
const (
	Taken   Reported = "taken"   // imported by the consumer
	Posted  Reported = "posted"  // booked
	Paid    Reported = "paid"    // booked and paid
	Refused Reported = "refused" // rejected or reversed by the consumer
)

// Reports lists the statuses in their normal order.
var Reports = []Reported{Taken, Posted, Paid, Refused}

// InBooks reports whether the document has been booked, in which case replacing or cancelling it would make the
// accounts incorrect.
func (r Reported) InBooks() bool { return r == Posted || r == Paid }

// Report is the latest status report of a document.
type Report struct {
	Is     Reported  `json:"is"`
	At     time.Time `json:"at"`
	By     string    `json:"by"` // person
	Note   string    `json:"note,omitempty"`
	Number string    `json:"erp_number,omitempty"` // The number of the entry in the ERP.
	// Total is the total of the ERP's entry. Only the hand-over to an ERP destination keeps it.
	Total model.Number `json:"-"`
}

// ErrReport indicates that a report is invalid or conflicts with the document's state. If an error wraps ErrReport,
// nothing was changed.
var ErrReport = errors.New("invalid status report")

const maxNote = 500 // characters

// ReportTx records the status of a document in tx. Reporting the current status again succeeds, and changed is false
// unless the ERP's number is new. A report without a number keeps the earlier one.
// Returning to an earlier status is an error. So is any status except Refused for a replaced or cancelled document,
// because the consumer has evidently not seen that change. These errors wrap ErrReport. If the document does not
// exist, the error wraps ErrNotFound.
func ReportTx(ctx context.Context, tx pgx.Tx, partner string, id uuid.UUID, r Report) (changed bool, err error) {
	if !slices.Contains(Reports, r.Is) {
		return false, fmt.Errorf("%w: %q is not one of %s", ErrReport, r.Is, joined(Reports))
	}
	if len([]rune(r.Note)) > maxNote {
		return false, fmt.Errorf("%w: the note has more than %d characters", ErrReport, maxNote)
	}
	var was Reported
	var number string
	var state State
	var over bool
	err = tx.QueryRow(ctx, `
select report, coalesce(report_number, ''), state, superseded_by is not null or cancelled_by is not null
from document
where partner_id = $1 and document_id = $2
for update`, partner, id).Scan(&was, &number, &state, &over)
	switch {
	case errors.Is(err, pgx.ErrNoRows):
		return false, fmt.Errorf("document %s of %s: %w", id, partner, ErrNotFound)
	case err != nil:
		return false, fmt.Errorf("report on document %s: %w", id, err)
	case was == r.Is && (r.Number == "" || r.Number == number):
		return false, nil
	case r.Is == Refused, was == r.Is:
	case state != StateLive || over:
		return false, fmt.Errorf("%w: document %s is no longer live; fetch it again, and report it as \"refused\" if it was already imported", ErrReport, id)
	case was != Refused && slices.Index(Reports, r.Is) < slices.Index(Reports, was):
		return false, fmt.Errorf("%w: document %s is already %s; to set an earlier status, first report the document as \"refused\"", ErrReport, id, was)
	}
	_, err = tx.Exec(ctx, `
update document set report = $3, reported_at = now(), reported_by = $4, report_note = $5,
  report_number = coalesce(nullif($6, ''), report_number)
where partner_id = $1 and document_id = $2`, partner, id, r.Is, r.By, r.Note, r.Number)
	if err != nil {
		return false, fmt.Errorf("report on document %s: %w", id, err)
	}
	return true, nil
}

// recentDocuments is the number of each partner's documents that RecentWithKey reads.
const recentDocuments = 5000

// RecentWithKey returns the document with the given key, preferably a live one, or uuid.Nil. Keys are not indexed, so it
// finds only the partners' newest documents, and those whose key is their ID.
func RecentWithKey(ctx context.Context, q Querier, partners []string, key uuid.UUID) (id uuid.UUID, err error) {
	return withKey(ctx, q, partners, key, recentDocuments)
}

// AnyWithKey is like RecentWithKey, but reads all of the partners' documents.
func AnyWithKey(ctx context.Context, q Querier, partners []string, key uuid.UUID) (uuid.UUID, error) {
	return withKey(ctx, q, partners, key, math.MaxInt64)
}

func withKey(ctx context.Context, q Querier, partners []string, key uuid.UUID, newest int64) (id uuid.UUID, err error) {
	rows, err := q.Query(ctx, `
select d.document_id from unnest($1::text[]) as p (id) cross join lateral (
  (select document_id, erp_key, state, superseded_by, cancelled_by from document
   where partner_id = p.id collate "C" order by document_id desc limit $3)
  union all
  select document_id, erp_key, state, superseded_by, cancelled_by from document
  where partner_id = p.id collate "C" and document_id = $2) as d
where coalesce(d.erp_key, d.document_id) = $2
order by d.state = 'live' and d.superseded_by is null and d.cancelled_by is null desc, d.document_id desc limit 1`,
		partners, key, newest)
	if err == nil {
		_, err = pgx.ForEachRow(rows, []any{&id}, func() error { return nil })
	}
	if err != nil {
		return uuid.Nil, fmt.Errorf("find the document with key %s: %w", key, err)
	}
	return id, nil
}

func joined(list []Reported) string {
	names := make([]string, len(list))
	for i, r := range list {
		names[i] = string(r)
	}
	return strings.Join(names, ", ")
}

// QueueInBooks locks the documents in ID order and invokes the callback for each document that has been reported as
// booked. The locks block other reports until the transaction ends.
func QueueInBooks(b *pgx.Batch, partner string, ids []uuid.UUID, each func(id uuid.UUID, number string, r Report)) {
	b.Queue(`
select document_id, number, report, coalesce(reported_at, now()), reported_by
from document
where partner_id = $1 and document_id = any($2)
order by document_id
for update`, partner, ids).Query(func(rows pgx.Rows) error {
		var id uuid.UUID
		var number string
		var r Report
		_, err := pgx.ForEachRow(rows, []any{&id, &number, &r.Is, &r.At, &r.By}, func() error {
			if r.Is.InBooks() {
				each(id, number, r)
			}
			return nil
		})
		return err
	})
}
