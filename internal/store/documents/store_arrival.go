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

// rangeColumn returns the time that ReceivedFrom and ReceivedTo are compared with.
func (f *Filter) rangeColumn() string {
	if f.ByArrival {
		return arrival
	}
	return `d.received_at`
}

// lastID returns the expression, and its parameters, for an inclusive upper bound of the IDs before ReceivedTo. The subquery
// reads the index document_posted_late; idSlack covers every other document.
func (f *Filter) lastID() (expression string, args []any) {
	id := idAt(f.ReceivedTo.Add(idSlack))
	if !f.ByArrival {
		return `?`, []any{id}
	}
	return `greatest(?::uuid, (select document_id from (select document_id from document
  where received_at - arrived_at > interval '12 hours' and arrived_at >= ? and arrived_at < ? offset 0) as late
  order by 1 desc limit 1))`, []any{id, f.ReceivedFrom, f.ReceivedTo}
}

// orZeroTime scans a time that may be null.
type orZeroTime struct{ t *time.Time }

// ScanTimestamptz implements pgtype.TimestamptzScanner.
func (o orZeroTime) ScanTimestamptz(v pgtype.Timestamptz) error {
	*o.t = v.Time
	return nil
}
