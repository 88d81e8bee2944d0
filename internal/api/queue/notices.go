package queue

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/store/problemevent"
)

// noticeMemory is how long a notice outlasts its problem, to count the returns.
const noticeMemory = 24 * time.Hour

// notice records what was last reported about a problem. It has no text: that is in the event, and expires with it. If the
// table is lost, the open problems are reported again.
type notice struct {
	ID, Kind   string
	Owner      string // of the events
	Risk       string // the latest
	Event      uuid.UUID
	Version    int
	Openings   int        // also counts each fall of the risk
	LocalSince *time.Time // the latest occurrence, if only one process knew the worst item
	Closed     *time.Time

	// Since the problem last opened.
	PeakCount int
	Expires   *time.Time // when its next item leaves by age
	Expired   bool       // an item has left by age
	Dismissed bool       // an item has been dismissed
}

// follow updates the notice of an open problem from its row, and reports whether that has changed it.
func (n *notice) follow(row Item, now time.Time) (changed bool) {
	before := *n
	n.PeakCount = max(n.PeakCount, row.Count)
	n.Expired = n.hasExpired(now)
	n.Expires = nil
	if !row.Expires.IsZero() && !n.Expired {
		n.Expires = new(row.Expires.Truncate(time.Microsecond))
	}
	return n.PeakCount != before.PeakCount || n.Expired != before.Expired || !orZero(n.Expires).Equal(orZero(before.Expires))
}

func (n *notice) hasExpired(now time.Time) bool {
	return n.Expired || n.Expires != nil && !n.Expires.After(now)
}

// end says how the problem has ended. An expiry comes first, because nobody has decided it.
func (n *notice) end(now time.Time) string {
	switch {
	case n.hasExpired(now):
		return problemevent.Expired
	case n.Dismissed:
		return problemevent.Dismissed
	}
	return problemevent.Resolved
}

// noteDismissal records for the problems of the items that they will not have been resolved, whenever they end.
func noteDismissal(ctx context.Context, tx pgx.Tx, items []Item) error {
	var problems []string
	for _, item := range items {
		problems = append(problems, item.ProblemID)
	}
	if _, err := tx.Exec(ctx, `
		update queue_notice set dismissed = true, version = version + 1 where problem_id in (
			select problem_id from queue_notice where problem_id = any($1) and closed_at is null order by problem_id for update)`,
		problems); err != nil {
		return fmt.Errorf("note a dismissal: %w", err)
	}
	return nil
}

// noticeChange is an event, and the notice that records it. The notice still has the version that was read.
type noticeChange struct {
	notice
	eventType string // empty if only the notice changes
	data      problemevent.Data
}

func (q *Queue) readNotices(ctx context.Context) (map[string]notice, error) {
	list, err := pgrows.All(ctx, q.services.Feed.Pool, pgx.RowToStructByPos[notice], `
		select problem_id, kind, partner_id, risk, event_id, version, openings, local_since, closed_at,
			peak_count, expires_at, expired, dismissed
		from queue_notice`)
	if err != nil {
		return nil, fmt.Errorf("read the reported problems: %w", err)
	}
	notices := map[string]notice{}
	for _, n := range list {
		notices[n.ID] = n
	}
	return notices, nil
}

func (q *Queue) forgetNotices(ctx context.Context) error {
	if _, err := q.services.Feed.Pool.Exec(ctx, `delete from queue_notice`); err != nil {
		return fmt.Errorf("forget the reported problems: %w", err)
	}
	return nil
}

// writeNotices stores changes and their events in one transaction, and deletes old notices. It drops a change if its notice has
// changed since it was read, because another process has then reported the same, or something more recent.
func (q *Queue) writeNotices(ctx context.Context, s *Search, read map[string]notice, changes []noticeChange) error {
	expiry := s.Now.Add(-noticeMemory)
	for _, n := range read {
		if n.Closed != nil && n.Closed.Before(expiry) {
			if _, err := q.services.Feed.Pool.Exec(ctx, `delete from queue_notice where closed_at < $1`, expiry); err != nil {
				return fmt.Errorf("forget the problems that have ended: %w", err)
			}
			break
		}
	}
	if len(changes) == 0 {
		return nil
	}
	// Events are delivered in the order of their IDs, and an email has room for a limited number.
	slices.SortFunc(changes, func(a, b noticeChange) int {
		return cmp.Or(trueFirst(a.Closed == nil, b.Closed == nil), problemevent.CompareRisks(a.Risk, b.Risk), trueFirst(a.data.Stops, b.data.Stops))
	})
	for i := range changes {
		if changes[i].eventType != "" {
			changes[i].Event = q.services.Gateway.NewID()
		}
	}
	slices.SortFunc(changes, func(a, b noticeChange) int { return strings.Compare(a.ID, b.ID) }) // the lock order
	err := pgx.BeginFunc(ctx, q.services.Feed.Pool, func(tx pgx.Tx) error {
		var notices, writes pgx.Batch
		var events []outbox.Event
		for _, c := range changes {
			notices.Queue(`
				insert into queue_notice as n (problem_id, kind, partner_id, risk, event_id, version, openings, local_since, closed_at,
					peak_count, expires_at, expired, dismissed)
				values ($1, $2, $3, $4, $5, $6 + 1, $7, $8, $9, $10, $11, $12, $13)
				on conflict (problem_id) do update
				set partner_id = $3, risk = $4, event_id = $5, version = $6 + 1, openings = $7, local_since = $8, closed_at = $9,
					peak_count = $10, expires_at = $11, expired = $12, dismissed = $13
				where n.version = $6`,
				c.ID, c.Kind, c.Owner, c.Risk, c.Event, c.Version, c.Openings, c.LocalSince, c.Closed,
				c.PeakCount, c.Expires, c.Expired, c.Dismissed,
			).Exec(func(tag pgconn.CommandTag) error {
				if tag.RowsAffected() > 0 && c.eventType != "" {
					events = append(events, outbox.Event{Partner: c.Owner, ID: c.Event, Month: eventMonth(s.Now, s.partners[c.Owner]),
						Kind: outbox.KindEvent, Type: c.eventType, Subject: c.Owner + "/" + c.ID, Data: c.data})
				}
				return nil
			})
		}
		if err := tx.SendBatch(ctx, &notices).Close(); err != nil {
			return err
		}
		if err := outbox.QueueEvents(&writes, events); err != nil {
			return err
		}
		return tx.SendBatch(ctx, &writes).Close()
	})
	if err != nil {
		return fmt.Errorf("report %d problems: %w", len(changes), err)
	}
	return nil
}
