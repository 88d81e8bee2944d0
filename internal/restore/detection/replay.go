package detection

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/store/receiptlog"
)

// Decision is an entry of the audit log that a restore has removed.
type Decision struct {
	At      time.Time `json:"at"`
	Who     string    `json:"who"`
	Action  string    `json:"action"`
	Partner string    `json:"partner,omitempty"`
	Subject string    `json:"subject"` // the invoice number, message ID or other name of the affected object
	// applied: it is in force again; waiting: its message has yet to be resent, or its file imported again;
	// restricted: only its restrictions apply; listed: it has no effect until a person repeats it
	Outcome string `json:"outcome" enum:"applied,waiting,restricted,listed"`
	// for a drift: the decision, and the documents that it covers if they were decided separately
	Detail string `json:"detail,omitempty"`
}

// Replay calls do with the period that restores have removed, unless that has succeeded on this gateway before. While
// outbound delivery is paused, it returns the number of other gateways that have yet to do the same, and how many of them
// have run since the restore.
func (r Recovery) Replay(ctx context.Context, do func(since, detected time.Time) error) (awaited, running int, err error) {
	type restore struct {
		Return
		Replayed bool
	}
	node := r.Node()
	list, err := pgrows.All(ctx, r.Pool, pgx.RowToStructByPos[restore], `
		select return_id, node_id, found_at, back_to, seen_at, $1 = any (replayed_by) from node_return
		where found_at > $2 order by found_at`, node, r.Now().Add(-historyPeriod))
	if err != nil {
		return 0, 0, fmt.Errorf("read the restore history: %w", err)
	}
	if len(list) == 0 {
		return 0, 0, nil
	}
	var period Report
	var ids []uuid.UUID
	for _, x := range list {
		if !x.Replayed {
			period.Returns = append(period.Returns, x.Return)
			ids = append(ids, x.ID)
		}
	}
	last := list[len(list)-1]
	if period.setInterval(nil, r.Now()); ids != nil {
		if err := do(*period.Since, last.FoundAt); err != nil {
			return 0, 0, err
		}
		if err := r.recordReplay(ctx, ids, *period.Since, last.FoundAt); err != nil {
			return 0, 0, fmt.Errorf("record the replay of the receipt log: %w", err)
		}
	}
	// Each gateway records a restore for itself, so all records of the current pause count.
	pause, err := outbox.Outgoing{Pool: r.Pool}.Standing(ctx)
	if err != nil || pause.Since == nil {
		return 0, 0, err
	}
	if err := r.Pool.QueryRow(ctx, `
		with restore as (select * from node_return where found_at >= $3),
		awaited as (
			select node.node_id from restore, node where marked_at >= coalesce(back_to, found_at) - $2::interval
			union select unnest(logs_needed) from restore
			except select unnest(logs_read) from restore
			except select unnest(replayed_by) from restore where return_id = $1)
		select count(*), count(*) filter (where marked_at >= $3) from awaited left join node using (node_id)`,
		last.ID, checkpointSlack, pause.Since).Scan(&awaited, &running); err != nil {
		return 0, 0, fmt.Errorf("find the gateways that have not replayed their receipt logs: %w", err)
	}
	return awaited, running, nil
}

// presence is a record of a running gateway. A backup does not know the gateways that were started after it.
type presence struct {
	At   time.Time `json:"at"`
	Node uuid.UUID `json:"node_id"`
	Own  bool      `json:"own,omitempty"` // it writes to this log
}

const kindPresence = "gateway"

// LogGateways records each running gateway in the receipt log, about once a minute. It keeps its state in logged.
func (r Recovery) LogGateways(ctx context.Context, logged map[uuid.UUID]time.Time) error {
	if r.Own == nil {
		return nil
	}
	list, err := pgrows.All(ctx, r.Pool, pgx.RowToStructByPos[presence], `
		select marked_at, node_id, node_id = $1 from node where marked_at > now() - $2::interval`, r.Node(), checkpointSlack)
	if err != nil {
		return fmt.Errorf("list the running gateways: %w", err)
	}
	for _, p := range list {
		if p.At.Sub(logged[p.Node]) >= checkpointSlack {
			r.Own.AppendRecord(kindPresence, p.At, p)
			logged[p.Node] = p.At
		}
	}
	return nil
}

// logBegins returns the start of the receipt log, given the time of its first acknowledgement, which may be zero. A gateway
// that was idle before that has logged only its presence.
func (r Recovery) logBegins(first time.Time) (time.Time, error) {
	err := receiptlog.ReadRecords(r.Dir, kindPresence, time.Unix(0, 0), r.Now(), func(p *presence) error {
		if first.IsZero() || p.At.Before(first) {
			first = p.At
		}
		return io.EOF
	})
	if errors.Is(err, io.EOF) {
		err = nil
	}
	return first, err
}

// recordReplay also stores which gateways ran in the lost period, and which other IDs have used this gateway's log.
func (r Recovery) recordReplay(ctx context.Context, returns []uuid.UUID, since, until time.Time) error {
	var needed, read []uuid.UUID
	if err := receiptlog.ReadRecords(r.Dir, kindPresence, since.Add(-2*checkpointSlack), until, func(p *presence) error {
		switch {
		case p.Own && p.Node != r.Node() && !slices.Contains(read, p.Node):
			read = append(read, p.Node)
		case !p.Own && !p.At.Before(since) && !slices.Contains(needed, p.Node):
			needed = append(needed, p.Node)
		}
		return nil
	}); err != nil {
		return err
	}
	_, err := r.Pool.Exec(ctx, `
		update node_return set replayed_by = replayed_by || $2::uuid, logs_needed = logs_needed || $3::uuid[],
			logs_read = logs_read || $4::uuid[]
		where return_id = any ($1)`, returns, r.Node(), needed, read)
	return err
}
