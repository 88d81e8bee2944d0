package documents

import (
	"context"
	"fmt"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgbulk"
)

// issuedApart is the predicate of the index document_issued_apart. Every other document was received at most
// earlyDays before and lateDays after its issue date, so it lies in a known range of the primary key.
const (
	issuedApart         = `(received_at at time zone 'UTC')::date - issue_date not between -1 and 4`
	earlyDays, lateDays = 1, 4
)

func (f *Filter) byIssueDate() bool { return f.IssueFrom != "" || f.IssueTo != "" }

// issueDates returns the inclusive range of issue dates, with open ends replaced by the ends of the calendar.
func (f *Filter) issueDates() (from, to time.Time, err error) {
	to = time.Date(9999, 12, 31, 0, 0, 0, 0, time.UTC)
	if f.IssueFrom != "" {
		if from, err = time.Parse(time.DateOnly, f.IssueFrom); err != nil {
			return from, to, fmt.Errorf("invalid issue date %q", f.IssueFrom)
		}
	}
	if f.IssueTo != "" {
		if to, err = time.Parse(time.DateOnly, f.IssueTo); err != nil {
			return from, to, fmt.Errorf("invalid issue date %q", f.IssueTo)
		}
	}
	return from, to, nil
}

// issuedWithin reports whether f asks for issue dates in a range of at most the given length. The range ends at now
// if IssueTo is not set.
func (f *Filter) issuedWithin(length time.Duration, now time.Time) bool {
	from, to, err := f.issueDates()
	if f.IssueTo == "" {
		to = now
	}
	return err == nil && f.IssueFrom != "" && to.Sub(from) <= length
}

// issued returns the first IDs, at most limit, of the documents that match f's issue dates and whose IDs lie strictly
// between after and before. Of f's other conditions, it applies only the partner and ReceivedFrom.
func (s Store) issued(ctx context.Context, f *Filter, after, before uuid.UUID, newestFirst bool, limit int) ([]uuid.UUID, error) {
	from, to, err := f.issueDates()
	if err != nil {
		return nil, err
	}
	if !f.ReceivedFrom.IsZero() {
		after = laterID(after, idAt(f.ReceivedFrom.Add(-idSlack)))
	}
	order := ` order by document_id limit $8`
	if newestFirst {
		order = ` order by document_id desc limit $8`
	}
	const matching = `select document_id from document where partner_id = $1 and issue_date between $2 and $3`
	return pgbulk.Page(ctx, s.Pool, `(`+matching+` and document_id > $4 and document_id < $5`+order+`)
union
(select document_id from (`+matching+` and `+issuedApart+` offset 0) apart where document_id > $6 and document_id < $7`+order+`)`+order,
		[]any{f.Partner, from, to,
			laterID(after, idAt(from.AddDate(0, 0, -earlyDays).Add(-idSlack))), earlierID(before, idAt(to.AddDate(0, 0, lateDays+1).Add(idSlack))),
			after, before, limit}, pgx.RowTo[uuid.UUID])
}

func laterID(a, b uuid.UUID) uuid.UUID {
	if string(a[:]) < string(b[:]) {
		return b
	}
	return a
}

func earlierID(a, b uuid.UUID) uuid.UUID {
	if string(a[:]) > string(b[:]) {
		return b
	}
	return a
}
