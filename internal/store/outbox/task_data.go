package outbox

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// Caused describes the event that caused a task.
type Caused struct {
	Type    string
	Subject string
	Body    json.RawMessage // the event's data, overlaid with the task's own "checks", "refusals" and "address"
	At      time.Time
}

// ErrNoEvent reports that the event of a task has been purged.
var ErrNoEvent = errors.New("the event has been purged")

// taskData is the mutable state of a task besides its State and attempts. It is stored in effect.data.
type taskData struct {
	Checks     []string `json:"checks,omitzero"`   // digests that an asynchronous receipt must return
	Rejections int      `json:"refusals,omitzero"` // number of ErrUnexplained results
	Address    string   `json:"address,omitzero"`  // where the partner last asked for a receipt to be sent
}

// taskAndEvent joins task ($1, $2, $3) with its event. The month selects the event's partition; the purge moves both
// rows in one transaction.
const taskAndEvent = `e.partner_id = $1 and e.event_id = $2 and e.target = $3
	and o.partner_id = $1 and o.event_id = $2 and o.purge_month = e.event_month`

// loadStep reads the event and the data of a task. It returns ErrNoEvent if the event has been purged.
func loadStep(ctx context.Context, q rowQuerier, e *Effect) (*Step, error) {
	s := &Step{Effect: *e}
	err := q.QueryRow(ctx, `
		select o.type, o.subject, o.created_at, `+stableID+`, coalesce(d.data, '{}'),
			case when d.data <> '{}' and jsonb_typeof(o.body) = 'object' then o.body || d.data else o.body end
		from effect e, outbox o, lateral (select `+taskDataSQL+` as data) as d
		where `+taskAndEvent, e.Partner, e.Event, e.Target).Scan(&s.Type, &s.Subject, &s.At, &s.StableID, &s.data, &s.Body)
	if errors.Is(err, pgx.ErrNoRows) {
		return nil, ErrNoEvent
	}
	if err != nil {
		return nil, fmt.Errorf("read event %s: %w", e.Event, err)
	}
	return s, nil
}

// queueTaskData queues the statements that store the non-zero fields of change. It returns the one that updates the
// task, which affects no row if the task's event has been purged.
func queueTaskData(b *pgx.Batch, r EffectRef, change taskData) *pgx.QueuedQuery {
	queueLegacyData(b, r, change) // first, because the purge and the earlier releases lock outbox before effect
	return b.Queue(`
		update effect e set data = coalesce(e.data, '{}') || $4
		from outbox o where `+taskAndEvent, r.Partner, r.Event, r.Target, change)
}

// saveTaskData runs queueTaskData. It returns ErrNoEvent if the task's event has been purged.
func saveTaskData(ctx context.Context, db batchSender, r EffectRef, change taskData) error {
	var b pgx.Batch
	found := false
	queueTaskData(&b, r, change).Exec(func(tag pgconn.CommandTag) error {
		found = tag.RowsAffected() > 0
		return nil
	})
	if err := db.SendBatch(ctx, &b).Close(); err != nil {
		return fmt.Errorf("update the outbound task of event %s: %w", r.Event, err)
	}
	if !found {
		return ErrNoEvent
	}
	return nil
}

// countRejection records an ErrUnexplained result and returns the number of such results. The count starts again if
// first is set, which marks the first attempt of a new or repeated task.
func countRejection(ctx context.Context, db batchSender, s *Step, first bool) (int, error) {
	n := s.data.Rejections + 1
	if first {
		n = 1
	}
	return n, saveTaskData(ctx, db, s.ref(), taskData{Rejections: n})
}
