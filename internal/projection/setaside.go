package projection

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/paymentchecks"
)

// Subject says what the ID of a [Document] identifies.
type Subject string

// The subjects.
const (
	Received Subject = "document" // a received document
	Sent     Subject = "outbound" // an outbound message
	Delivery Subject = "delivery" // a delivery in the journal, or a decision on one
	Original Subject = "original" // a stored payload

	// Backlog is the work of a partner that precedes its next document, and whose failure cannot be attributed to one.
	Backlog Subject = "backlog"
)

// Document is the smallest unit of work that a job can set aside.
type Document struct {
	Subject Subject
	Partner string
	ID      uuid.UUID
}

func backlogOf(partner string) Document {
	return Document{Backlog, partner, uuid.NewSHA1(uuid.Nil, []byte(partner))}
}

func (d Document) String() string {
	if d.Subject == Backlog {
		return "the backlog of partner " + d.Partner
	}
	return fmt.Sprintf("%s %s of partner %s", d.Subject, d.ID, d.Partner)
}

// IDs returns the IDs of the documents.
func IDs(docs []Document) []uuid.UUID {
	ids := make([]uuid.UUID, len(docs))
	for i, d := range docs {
		ids[i] = d.ID
	}
	return ids
}

// SetAside records that a job has failed to handle a document.
type SetAside struct {
	Job string
	Document
	Error string // may quote the document
	Since time.Time
	Due   bool // the job will try again in its next pass
}

// Execer is a pool, connection or transaction.
type Execer interface {
	Exec(ctx context.Context, sql string, args ...any) (pgconn.CommandTag, error)
}

// ListSetAside returns the documents that a job has set aside, oldest first. None is due while payment checks
// are off and suspend the job for its partner. An empty name selects the documents to report: those of all jobs, except the
// suspended ones.
func ListSetAside(ctx context.Context, q pgrows.Querier, job string) ([]SetAside, error) {
	list, err := pgrows.All(ctx, q, pgx.RowToStructByPos[SetAside], `
		select job, subject, partner_id, subject_id, error, since, coalesce(retry_at <= now(), false) and not suspended
		from (select *, `+paymentchecks.SuspendsJob+` as suspended from job_set_aside) as s
		where job = $1 or $1 = '' and not suspended order by since, subject_id`, job)
	if err != nil {
		return nil, fmt.Errorf("list the documents that are set aside: %w", err)
	}
	return list, nil
}

// delaysAfter returns the waits before the automatic retries, which clear a failure that had a passing cause. A timeout
// gets only the long ones, because each attempt may delay the job again.
func delaysAfter(cause error) []time.Duration {
	if isTimeout(cause) {
		return []time.Duration{10 * time.Minute, time.Hour}
	}
	return []time.Duration{10 * time.Second, time.Minute, 10 * time.Minute, time.Hour}
}

func storeSetAside(ctx context.Context, q Execer, job string, d Document, cause error, delays []time.Duration) error {
	text, _, _ := strings.Cut(cause.Error(), "\n") // the stack of a panic is for the log
	text = strings.ToValidUTF8(strings.ReplaceAll(fmt.Sprintf("%.500s", text), "\x00", ""), "?")
	if _, err := q.Exec(ctx, `
		insert into job_set_aside as s (job, subject_id, subject, partner_id, error, retry_at)
		values ($1, $2, $3, $4, $5, now() + ($6::interval[])[1])
		on conflict (job, subject_id) do update
		set error = excluded.error, attempts = s.attempts + 1,
			retry_at = now() + ($6::interval[])[least(s.attempts + 1, case when $7 then cardinality($6::interval[]) end)]`,
		job, d.ID, d.Subject, d.Partner, text, delays, isTransient(cause)); err != nil {
		return errors.Join(cause, fmt.Errorf("set %s aside: %w", d, err))
	}
	return nil
}

// Retry returns the change that makes a job try a document again. It stays set aside until the job has handled it.
func Retry(job string, id uuid.UUID) func(context.Context, pgx.Tx) error {
	return func(ctx context.Context, tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, `update job_set_aside set retry_at = now() where job = $1 and subject_id = $2`, job, id); err != nil {
			return fmt.Errorf("request the retry of %s: %w", id, err)
		}
		return nil
	}
}

// Resolve records that a job has handled a document that it had set aside.
func Resolve(ctx context.Context, q Execer, job string, id uuid.UUID) error {
	if _, err := q.Exec(ctx, `delete from job_set_aside where job = $1 and subject_id = $2`, job, id); err != nil {
		return fmt.Errorf("record the retry of %s: %w", id, err)
	}
	return nil
}

// Forget deletes the records whose document, outbound message or payload has been purged, by this release or an earlier one.
func Forget(ctx context.Context, q Execer) error {
	if _, err := q.Exec(ctx, `
		delete from job_set_aside s where case subject
			when $1 then not exists (select from document where partner_id = s.partner_id and document_id = s.subject_id offset 0)
			when $2 then not exists (select from outbound_message where partner_id = s.partner_id and outbound_id = s.subject_id offset 0)
			when $3 then not exists (select from payload where partner_id = s.partner_id and payload_id = s.subject_id offset 0)
		end`, Received, Sent, Original); err != nil {
		return fmt.Errorf("purge the records of documents that are set aside: %w", err)
	}
	return nil
}

// QueueForgetDeliveries deletes the records of a partner's deliveries and backlogs that were set aside before the given time.
func QueueForgetDeliveries(b *pgx.Batch, partner string, before time.Time) {
	b.Queue(`delete from job_set_aside where subject in ($1, $2) and partner_id = $3 and since < $4`,
		Delivery, Backlog, partner, before)
}
