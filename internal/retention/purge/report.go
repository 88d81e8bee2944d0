package purge

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgpartition"
)

// Step is a line of a report, not one of the steps of a run. It counts the rows of one partner and one kind of data
// that were deleted, or kept for one reason.
type Step struct {
	Partner string `json:"partner,omitempty"`
	Kind    string `json:"kind"`             // keys, variants, guards, payloads, …
	Reason  string `json:"reason,omitempty"` // why the rows were kept; empty if they were deleted
	Rows    int64  `json:"rows"`
	Bytes   int64  `json:"bytes"` // total stored size of the columns, excluding row headers and indexes
}

// Kinds lists the kinds of data that appear in reports.
var Kinds = []string{
	"keys", "variants", "message_states", "document_decisions", "alerts", "drift_copies", "guards",
	"sent_acknowledgements", "answers",
	"documents", "document_lines", "document_packages", "payloads", "evidence", "acknowledgements", "deliveries", "events",
	"outbound_content", "outbound_messages", kindOriginals, kindRecords, "hub_copies",
}

// States of a run.
const (
	Running = "running"
	Done    = "done"
	Refused = "refused" // blocked before or during the run; see Report.Reason
	Failed  = "failed"
	Stopped = "stopped" // incomplete after a pause, a shutdown, the loss of the lease or ErrBusy
)

// Report is the result of a run.
type Report struct {
	ID      uuid.UUID  `json:"run_id"`
	Started time.Time  `json:"started_at"`
	Ended   *time.Time `json:"ended_at,omitempty"`
	State   string     `json:"state"`
	Node    string     `json:"node"`
	By      string     `json:"started_by,omitempty"` // empty for a scheduled run
	Resumes *uuid.UUID `json:"resumes,omitempty"`    // the interrupted run that this one continues
	Reason  string     `json:"reason,omitempty"`
	Steps   []Step     `json:"steps"`
}

// tally counts deleted and kept rows. Its keys are Steps without Rows and Bytes.
type tally map[Step]pgpartition.Has

func (t tally) add(partner, kind, reason string, h pgpartition.Has) {
	if h.Rows == 0 {
		return
	}
	k := Step{Partner: partner, Kind: kind, Reason: reason}
	t[k] = t[k].Plus(h)
}

// addDeleted adds deletions, given by partner and kind.
func (t tally) addDeleted(has map[string]map[string]pgpartition.Has) {
	for partner, kinds := range has {
		for kind, h := range kinds {
			t.add(partner, kind, "", h)
		}
	}
}

// steps returns the counts, ordered by partner, kind and reason.
func (t tally) steps() []Step {
	list := make([]Step, 0, len(t))
	for _, k := range slices.SortedFunc(maps.Keys(t), compareSteps) {
		h := t[k]
		k.Rows, k.Bytes = h.Rows, h.Bytes
		list = append(list, k)
	}
	return list
}

func compareSteps(a, b Step) int {
	return cmp.Or(cmp.Compare(a.Partner, b.Partner), cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Reason, b.Reason))
}

// save adds the counts to the run's report. It runs in the transaction that made the changes, so the report shows
// exactly what was committed.
func (t tally) save(ctx context.Context, tx pgx.Tx, run uuid.UUID) error {
	if len(t) == 0 {
		return nil
	}
	var partner, kind, reason []string
	var rows, bytes []int64
	for _, s := range t.steps() { // sorted, to avoid deadlocks
		partner, kind, reason = append(partner, s.Partner), append(kind, s.Kind), append(reason, s.Reason)
		rows, bytes = append(rows, s.Rows), append(bytes, s.Bytes)
	}
	if _, err := tx.Exec(ctx, `
		insert into purge_step as s (run_id, partner_id, kind, reason, rows, bytes)
		select $1, unnest($2::text[]), unnest($3::text[]), unnest($4::text[]), unnest($5::bigint[]), unnest($6::bigint[])
		on conflict (run_id, partner_id, kind, reason) do update set rows = s.rows + excluded.rows, bytes = s.bytes + excluded.bytes`,
		run, partner, kind, reason, rows, bytes); err != nil {
		return fmt.Errorf("record purge steps: %w", err)
	}
	return nil
}

// logReport loads the report's steps and logs a summary.
func (p *Purger) logReport(ctx context.Context, report *Report) (err error) {
	if report.Steps, err = p.stepsOf(ctx, report.ID); err != nil {
		return err
	}
	var rows, bytes int64
	for _, s := range report.Steps {
		if s.Reason == "" {
			rows, bytes = rows+s.Rows, bytes+s.Bytes
		}
	}
	level := slog.LevelInfo
	if report.State == Refused || report.State == Failed {
		level = slog.LevelError
	}
	p.logger().Log(ctx, level, "purge", "run", report.ID, "state", report.State, "reason", report.Reason, "rows", rows, "bytes", bytes)
	return nil
}
