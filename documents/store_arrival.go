package documents

import (
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"
)

// A document has two times. The column received_at is the time of its posting, with which its ID agrees. The column
// arrived_at is set if its payload was stored earlier, and was posted by a decision, a replay or a deferred job.
const (
	arrival = `coalesce(d.arrived_at, d.received_at)`
	// timeColumns are Stored.ReceivedAt and Stored.PostedLater.
	timeColumns = arrival + `, case when d.arrived_at is not null then d.received_at end`
)

// PostedAt returns the time at which the document was posted. Retention, events and payment checks count from it.
func (s *Stored) PostedAt() time.Time {
	if s.PostedLater.IsZero() {
		return s.ReceivedAt
	}
	return s.PostedLater
}

// QueueArrivedAt records the arrival of a document that an earlier release posted from storage. It keeps a time that is
// already recorded.
func QueueArrivedAt(b *pgx.Batch, ref Ref, at time.Time) {
	b.Queue(`update document set arrived_at = $3 where partner_id = $1 and document_id = $2 and arrived_at is null`,
		ref.Partner, ref.ID, at)
}

// startColumn returns the time that ReceivedFrom is compared with. A period has the documents that arrived in it. A
// range without an end is a poll for new documents, which must also find those that were posted late.
func (f *Filter) startColumn() string {
	if f.ReceivedTo.IsZero() {
		return `d.received_at`
	}
	return arrival
}

// endOfPeriod is an upper bound, inclusive, of the IDs of the documents that arrived in a period. Its parameters are those of
// Filter.periodArgs. The subquery reads the index document_posted_late; idSlack covers every other document.
const endOfPeriod = `greatest(?::uuid, (select document_id from (select document_id from document
  where received_at - arrived_at > interval '12 hours' and arrived_at >= ? and arrived_at < ? offset 0) as late
  order by 1 desc limit 1))`

func (f *Filter) periodArgs() []any {
	return []any{idAt(f.ReceivedTo.Add(idSlack)), f.ReceivedFrom, f.ReceivedTo}
}

// orZeroTime scans a time that may be null.
type orZeroTime struct{ t *time.Time }

// ScanTimestamptz implements pgtype.TimestamptzScanner.
func (o orZeroTime) ScanTimestamptz(v pgtype.Timestamptz) error {
	*o.t = v.Time
	return nil
}
