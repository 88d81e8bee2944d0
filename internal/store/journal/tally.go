package journal

import (
	"context"
	"fmt"
	"maps"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
)

// Hour holds the delivery counts for one hour. Each interchange in a delivery is counted separately, under the outcome
// that it had when the response was sent.
type Hour struct {
	From       time.Time      `json:"from"`
	Outcomes   map[string]int `json:"outcomes"`   // failed verifications are counted under "refused"
	Duplicates int            `json:"duplicates"` // also included in Outcomes
}

// Tally counts the deliveries in the last 24 hours of the journal. It caches its counts, so that a later call reads
// only the last few minutes. It is not safe for concurrent use.
//
// Deprecated: The gateway now stores its counts; read them from the API routes /overview and /reports/activity.
type Tally struct {
	spans map[time.Time]*span // by start time
}

// span holds the counts for one interval of spanLength.
type span struct {
	Hour
	counted time.Time
}

const (
	spanLength   = 5 * time.Minute
	spansPerHour = int(time.Hour / spanLength)
)

// due reports whether a span must be counted again. A delivery gets its ID before it commits, so a past span is
// recounted each time its age has grown eightfold.
func (s *span) due(now time.Time) bool {
	if s == nil {
		return true
	}
	end := s.From.Add(spanLength)
	return s.counted.Before(end) || now.Before(s.counted) || now.Sub(end) > 8*s.counted.Sub(end)
}

// Day returns the counts for the current hour and the 23 hours before it, oldest first. It counts the most recent hour
// first, and skips the remaining hours once the timeout has elapsed; the patience parameter sets that timeout. The
// boolean result reports whether every hour was counted.
func (t *Tally) Day(ctx context.Context, r Reader, partners []string, now time.Time, patience time.Duration) (hours []Hour, complete bool, err error) {
	if t.spans == nil {
		t.spans = map[time.Time]*span{}
	}
	began, first := time.Now(), now.UTC().Truncate(time.Hour).Add(-23*time.Hour)
	maps.DeleteFunc(t.spans, func(from time.Time, _ *span) bool { return from.Before(first) })
	hours, complete = make([]Hour, 24), true
	for i := len(hours) - 1; i >= 0; i-- {
		h := &hours[i]
		h.From, h.Outcomes = first.Add(time.Duration(i)*time.Hour), map[string]int{}
		if i == len(hours)-1 || time.Since(began) < patience {
			if err := t.count(ctx, r, partners, h.From, now); err != nil {
				return nil, false, fmt.Errorf("count deliveries: %w", err)
			}
		}
		for n := range spansPerHour {
			s := t.spans[h.From.Add(time.Duration(n)*spanLength)]
			if s == nil {
				complete = false
				break
			}
			h.Duplicates += s.Duplicates
			for outcome, count := range s.Outcomes {
				h.Outcomes[outcome] += count
			}
		}
	}
	return hours, complete, nil
}

// count counts an hour, starting at its first span that is due.
func (t *Tally) count(ctx context.Context, r Reader, partners []string, hour, now time.Time) error {
	var due []*span
	var bounds []uuid.UUID
	for n := range spansPerHour {
		if from := hour.Add(time.Duration(n) * spanLength); len(due) > 0 || t.spans[from].due(now) {
			due, bounds = append(due, &span{Hour{From: from, Outcomes: map[string]int{}}, now}), append(bounds, firstID(from))
		}
	}
	if len(due) == 0 {
		return nil
	}
	// IDs start with the time, so each partner's rows are a range of the primary key. Rows written by deferred workers
	// are not deliveries.
	rows, err := r.Pool.Query(ctx, `
		select d.span, d.outcome, d.count, d.duplicates
		from unnest($1::text[]) as p (id) cross join lateral (
			select width_bucket(delivery_id, $2::uuid[]) as span, case when verdict = 'refused' then verdict else outcome end as outcome,
				count(*) as count, count(*) filter (where verdict = 'duplicate') as duplicates
			from delivery
			where partner_id = p.id collate "C" and delivery_id >= $3 and delivery_id < $4 and transport <> 'worker'
			group by 1, 2) as d`, partners, bounds, bounds[0], firstID(hour.Add(time.Hour)))
	if err != nil {
		return err
	}
	var n, count, duplicates int
	var outcome string
	if _, err := pgx.ForEachRow(rows, []any{&n, &outcome, &count, &duplicates}, func() error {
		due[n-1].Outcomes[outcome] += count
		due[n-1].Duplicates += duplicates
		return nil
	}); err != nil {
		return err
	}
	for _, s := range due {
		t.spans[s.From] = s
	}
	return nil
}
