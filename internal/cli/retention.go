package cli

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/retention/purge"
)

type retentionCommand struct {
	Status       retentionStatus       `cmd:"" help:"Show the purge status and the result of the last run."`
	Runs         retentionRuns         `cmd:"" help:"List purge runs, newest first."`
	Preview      retentionPreview      `cmd:"" help:"Show what a purge would delete and what it would keep."`
	Purge        retentionPurge        `cmd:"" help:"Purge expired data now."`
	Pause        retentionPause        `cmd:"" help:"Pause purging."`
	Resume       retentionResume       `cmd:"" help:"Resume purging."`
	Show         retentionShow         `cmd:"" help:"Show a partner's retention periods."`
	Inventory    retentionInventory    `cmd:"" help:"List the data that is stored about a partner."`
	ConfirmClock retentionConfirmClock `cmd:"" help:"Confirm that the database clock is correct after a jump."`
	Holds        holdsCommand          `cmd:"" help:"Manage legal holds."`
}

func printPurgeStatus(a *app, s *api.PurgeStatus) error {
	text := "No purge is running.\n"
	switch {
	case s.Run != nil:
		text = fmt.Sprintf("Run %s is in progress on %s.\n", s.Run, display.Printable(s.Node))
	case s.JumpedFrom != nil && s.JumpedTo != nil:
		text = fmt.Sprintf("Purging is blocked: the database clock jumped from %s to %s. If the clock is correct, "+
			"run `edigw retention confirm-clock`.\n", display.Time(*s.JumpedFrom), display.Time(*s.JumpedTo))
	case s.Refuses && s.Last != nil:
		text = "Purging is blocked: " + display.Printable(s.Last.Reason) + ".\n"
	}
	if s.PausedAt != nil {
		text += fmt.Sprintf("Paused since %s by %s: %s.\n", display.Time(*s.PausedAt), display.Printable(s.PausedBy),
			display.Printable(s.PausedFor))
	}
	if s.OldestDue != nil {
		text += "The oldest expired deduplication key was due to be purged on " + formatDate(s.OldestDue) + ".\n"
	}
	if s.Success == nil {
		text += "No purge has completed yet.\n"
	} else {
		text += "The last completed purge ended at " + display.Time(*s.Success) + ".\n"
	}
	if _, err := fmt.Fprint(a.stdout, text); err != nil || s.Last == nil {
		return err
	}
	if err := printRun(a, s.Last); err != nil {
		return err
	}
	return printOverdue(a, overdueTitle, s.Overdue)
}

// printRun prints the report of a run.
func printRun(a *app, r *purge.Report) error {
	text := fmt.Sprintf("\nRun %s, started %s by %s: %s", r.ID, display.Time(r.Started),
		display.Printable(cmp.Or(r.By, "the gateway")), r.State)
	if r.Ended != nil {
		text += " after " + r.Ended.Sub(r.Started).Round(time.Second).String()
	}
	if r.Reason != "" {
		text += ": " + display.Printable(r.Reason)
	}
	if r.Resumes != nil {
		text += fmt.Sprintf(". This run resumed the interrupted run %s", r.Resumes)
	}
	if _, err := fmt.Fprintln(a.stdout, text+"."); err != nil {
		return err
	}
	return printSteps(a, r.Steps)
}

// printSteps prints the deleted and retained rows, with a partner column if any step has a partner.
func printSteps(a *app, steps []purge.Step) error {
	if len(steps) == 0 {
		_, err := fmt.Fprintln(a.stdout, "Nothing was due.")
		return err
	}
	named := false
	for _, s := range steps {
		named = named || s.Partner != ""
	}
	titles := []string{"KIND", "ROWS", "BYTES", "KEPT BECAUSE"}
	if named {
		titles = append([]string{"PARTNER"}, titles...)
	}
	var rows [][]string
	for _, s := range steps {
		row := []string{s.Kind, strconv.FormatInt(s.Rows, 10), strconv.FormatInt(s.Bytes, 10), s.Reason}
		if named {
			row = append([]string{s.Partner}, row...)
		}
		rows = append(rows, row)
	}
	return a.table(titles, rows)
}

type retentionStatus struct {
	Output string `short:"o" enum:"table,json" default:"table" help:"Output format: table or json."`
	connection
}

func (c *retentionStatus) Run(a *app) error {
	var s api.PurgeStatus
	text, err := a.call(c.connection, http.MethodGet, "/retention/status", nil, nil, &s)
	if err != nil {
		return err
	}
	if c.Output == "json" {
		return a.rawJSON(text)
	}
	return printPurgeStatus(a, &s)
}

type retentionRuns struct {
	RunID string `arg:"" optional:"" name:"run" help:"ID of a run to show in detail, broken down by partner, kind and reason."`
	listing
}

func (c *retentionRuns) Run(a *app) error {
	if c.RunID == "" {
		titles := []string{"RUN", "STARTED", "STATE", "BY", "DELETED", "BYTES", "KEPT", "REASON"}
		return list(a, c.listing, "/retention/runs", c.filters(), titles, func(r purge.Report) []string {
			var rows, bytes, stayed int64
			for _, s := range r.Steps {
				if s.Reason == "" {
					rows, bytes = rows+s.Rows, bytes+s.Bytes
				} else {
					stayed += s.Rows
				}
			}
			return []string{r.ID.String(), display.Time(r.Started), r.State, cmp.Or(r.By, "the gateway"),
				strconv.FormatInt(rows, 10), strconv.FormatInt(bytes, 10), strconv.FormatInt(stayed, 10), display.Shorten(r.Reason, 80)}
		})
	}
	var r purge.Report
	text, err := a.call(c.connection, http.MethodGet, "/retention/runs/"+url.PathEscape(c.RunID), nil, nil, &r)
	if err != nil {
		return err
	}
	if c.Output == "json" {
		return a.rawJSON(text)
	}
	return printRun(a, &r)
}

type retentionPreview struct {
	File   []string `short:"f" placeholder:"FILE" help:"Partner configuration to preview: a YAML file, a directory, or - for standard input. Repeatable."`
	Output string   `short:"o" enum:"table,json" default:"table" help:"Output format: table or json."`
	connection
}

func (c *retentionPreview) Run(a *app) error {
	if len(c.File) > 0 {
		return previewFiles(a, c)
	}
	gw, err := a.client(c.connection)
	if err != nil {
		return err
	}
	// The response starts only after all expired rows have been counted.
	gw.SetResponseTimeout(purge.PreviewEnds + 30*time.Second)
	var f purge.Foreseen
	text, err := gw.Call(a.ctx, http.MethodGet, "/retention/preview", nil, nil, &f)
	if err != nil {
		return err
	}
	if c.Output == "json" {
		return a.rawJSON(text)
	}
	if _, err := fmt.Fprintf(a.stdout, "Preview of a purge at %s:\n", display.Time(f.At)); err != nil {
		return err
	}
	return printSteps(a, f.Steps)
}

type retentionPurge struct {
	NoWait bool   `help:"Start the purge and return immediately. Check its progress with \"retention status\"."`
	Output string `short:"o" enum:"table,json" default:"table" help:"Output format: table or json."`
	connection
}

// purgePoll is the initial interval for polling a run.
const purgePoll = 200 * time.Millisecond

func (c *retentionPurge) Run(a *app) error {
	gw, err := a.client(c.connection)
	if err != nil {
		return err
	}
	var r purge.Report
	text, err := gw.Call(a.ctx, http.MethodPost, "/retention/purge", nil, nil, &r)
	if err != nil {
		return err
	}
	poll := purgePoll
	for printedAt := time.Now(); r.State == purge.Running && !c.NoWait; {
		select {
		case <-a.ctx.Done():
			return fmt.Errorf("stopped waiting (%w); purge run %s continues until it finishes or you run `edigw retention pause`",
				context.Cause(a.ctx), r.ID)
		case <-time.After(poll):
		}
		poll = min(2*poll, 5*time.Second)
		id := r.ID
		r = purge.Report{}
		if text, err = gw.Call(a.ctx, http.MethodGet, "/retention/runs/"+id.String(), nil, nil, &r); err != nil {
			return err
		}
		if time.Since(printedAt) > 10*time.Second {
			printedAt = time.Now()
			var rows int64
			for _, s := range r.Steps {
				if s.Reason == "" {
					rows += s.Rows
				}
			}
			a.progress("%d rows deleted", rows)
		}
	}
	if c.Output == "json" {
		err = a.rawJSON(text)
	} else {
		err = printRun(a, &r)
	}
	switch {
	case err != nil:
		return err
	case r.State == purge.Refused, r.State == purge.Failed:
		return &exit{exitFailed, nil}
	case r.State == purge.Stopped:
		return &exit{exitPartly, nil}
	}
	return nil
}

type retentionPause struct {
	Reason string `required:"" placeholder:"TEXT" help:"Reason, shown in the status and recorded in the audit log."`
	connection
}

func (c *retentionPause) Run(a *app) error {
	return changePurge(a, c.connection, "/retention/pause", api.PurgePause{Reason: c.Reason})
}

type retentionResume struct{ connection }

func (c *retentionResume) Run(a *app) error {
	return changePurge(a, c.connection, "/retention/resume", nil)
}

type retentionConfirmClock struct {
	Note string `required:"" placeholder:"TEXT" help:"Note describing how you verified the clock. It is recorded in the audit log."`
	connection
}

func (c *retentionConfirmClock) Run(a *app) error {
	return changePurge(a, c.connection, "/retention/confirm-clock", api.ClockConfirmation{Note: c.Note})
}

func changePurge(a *app, at connection, path string, send any) error {
	var s api.PurgeStatus
	if _, err := a.call(at, http.MethodPost, path, nil, send, &s); err != nil {
		return err
	}
	return printPurgeStatus(a, &s)
}
