package apiserver

import (
	"context"
	"errors"
	"net/http"
	"strings"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/retention/inventory"
	"github.com/edigw/edigw/internal/retention/purge"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/partners"
)

var purgeRoutes = []Route{{
	Method: http.MethodGet, Path: "/retention/status", Role: accounts.Viewer, amounts: noAmounts,
	id: "showPurge", do: (*call).showPurge,
	summary:  "Get the purge status and the latest purge run",
	response: ok[api.PurgeStatus]("The status"),
}, {
	Method: http.MethodGet, Path: "/retention/runs", Role: accounts.Viewer, amounts: noAmounts,
	id: "listPurgeRuns", do: (*call).listPurgeRuns, Query: paging,
	summary:  "List purge runs, newest first, with totals over all partners",
	response: ok[api.Page[purge.Report]]("A page of runs"),
}, {
	Method: http.MethodGet, Path: "/retention/runs/{run_id}", Role: accounts.Viewer, amounts: noAmounts,
	id: "showPurgeRun", do: (*call).showPurgeRun,
	summary:  "Get a purge run with the rows deleted and kept for each partner",
	response: ok[purge.Report]("The run"),
}, {
	Method: http.MethodGet, Path: "/retention/preview", Role: accounts.Operator, amounts: noAmounts,
	id: "previewPurge", do: (*call).previewPurge,
	summary: "Preview what a purge would delete and keep",
	description: "Returns exact counts by applying the purge rules to a single database snapshot. The preview " +
		"reads all expired data. If counting takes more than five minutes, the request fails with status 503.",
	response: ok[purge.Foreseen]("The preview"),
}, {
	Method: http.MethodPost, Path: "/retention/preview", Role: accounts.Operator, amounts: noAmounts,
	id: "previewConfiguration", do: (*call).previewConfiguration,
	summary: "Preview how a YAML configuration change would affect the purge",
	description: "Lists each partner whose own or inherited retention periods would change. For each partner, the " +
		"response has two purge previews: one for the current periods, and one for the new periods once the grace " +
		"period has ended. Nothing is changed. To apply the YAML only if the configuration has not changed since " +
		"the preview, pass the returned ETag to PUT /partners in If-Match.",
	request:  yamlBody("kind: Organisation\nid: north\nretention: {payloads: 60d}\n"),
	response: ok[api.RetentionChanges]("The preview").withETag("The configuration version used for the preview"),
}, {
	Method: http.MethodPost, Path: "/retention/confirm-clock", Role: accounts.Admin, amounts: noAmounts,
	id: "confirmClock", do: (*call).confirmClock,
	summary:  "Confirm that the database clock is correct after a time jump",
	request:  jsonBody[api.ClockConfirmation](`{"note": "The gateway was shut down for a week; the clock matches our time server"}`),
	response: ok[api.PurgeStatus]("The updated purge status"),
}, {
	Method: http.MethodPost, Path: "/retention/purge", Role: accounts.Admin, amounts: noAmounts,
	id: "beginPurge", do: (*call).beginPurge,
	summary:     "Start a purge run in the gateway process that handles the request",
	description: "Returns the initial report of the run. Use GET /retention/runs/{run_id} to track its progress.",
	response: replies[purge.Report](http.StatusAccepted, "The run").
		linked("run", "showPurgeRun", "run_id", "/run_id"),
}, {
	Method: http.MethodPost, Path: "/retention/pause", Role: accounts.Operator, amounts: noAmounts,
	id: "pausePurge", do: (*call).pausePurge,
	summary:  "Pause the purge after its current transaction",
	request:  jsonBody[api.PurgePause](`{"reason": "The auditors are copying the archive this week"}`),
	response: ok[api.PurgeStatus]("The updated status"),
}, {
	Method: http.MethodPost, Path: "/retention/resume", Role: accounts.Admin, amounts: noAmounts,
	id: "resumePurge", do: (*call).resumePurge,
	summary:  "Resume the purge",
	response: ok[api.PurgeStatus]("The updated status"),
}}

// showPurge says how the purge stands, in all processes.
func (c *call) showPurge() error {
	s, err := c.api.Purger.Standing(c.ctx())
	if err != nil {
		return err
	}
	told := api.PurgeStatus{State: s.State, Refuses: s.Refuses()}
	if !s.Success.IsZero() {
		told.Success = &s.Success
	}
	runs, err := c.api.Purger.Runs(c.ctx(), uuid.Nil, 1)
	if err != nil {
		return err
	}
	if len(runs) > 0 {
		told.Last = &runs[0]
	}
	if told.Overdue, err = inventory.RecordedOverdue(c.ctx(), c.api.Purger.Pool, ""); err != nil {
		return err
	}
	return c.reply(http.StatusOK, told)
}

// listPurgeRuns gives runs of the purge, the latest first, without their partners.
func (c *call) listPurgeRuns() error {
	before, err := c.cursorID()
	if err != nil {
		return err
	}
	list, err := c.api.Purger.Runs(c.ctx(), before, c.limit+1)
	if err != nil {
		return err
	}
	return c.reply(http.StatusOK, pageOf(&c.query, list, func(r purge.Report) string { return r.ID.String() }))
}

// showPurgeRun gives a run with what it did, by partner.
func (c *call) showPurgeRun() error {
	id, err := c.pathID("run_id")
	if err != nil {
		return err
	}
	r, err := c.api.Purger.Get(c.ctx(), id)
	if err != nil {
		return err
	}
	return c.reply(http.StatusOK, r)
}

// previewPurge counts what a purge would remove now.
func (c *call) previewPurge() error {
	f, err := c.foreseePurge(nil)
	if err != nil {
		return err
	}
	return c.reply(http.StatusOK, f)
}

// foreseePurge counts what would go by the windows in force; of partners in set by those
// that are set there. One is counted at a time: each reads all that is due.
func (c *call) foreseePurge(set map[string]partners.Retention) (*purge.Foreseen, error) {
	if !c.api.foreseeing.TryLock() {
		return nil, &api.Problem{Status: http.StatusServiceUnavailable, Type: "unavailable",
			Detail: "another preview is running; try again when it has finished", RetryAfter: "30"}
	}
	defer c.api.foreseeing.Unlock()
	f, err := c.api.Purger.Preview(c.ctx(), set)
	if errors.Is(err, context.DeadlineExceeded) && c.ctx().Err() == nil {
		return nil, &api.Problem{Status: http.StatusServiceUnavailable, Type: "unavailable", RetryAfter: "3600",
			Detail: "the expired data could not be counted within " + purge.PreviewEnds.String() + "; see the reports of recent purge runs, or try again when the load is lower"}
	}
	return f, err
}

// beginPurge begins a run; its report tells how it goes on.
func (c *call) beginPurge() error {
	r, err := c.api.Purge(c.ctx(), c.who)
	if err != nil {
		return err
	}
	if r.State == purge.Refused {
		return &api.Problem{Status: http.StatusConflict, Type: "not-decided", Detail: "the purge is blocked: " + r.Reason}
	}
	r.Steps = []purge.Step{}
	return c.reply(http.StatusAccepted, r)
}

// pausePurge stops the purge between two transactions, and keeps it from beginning.
func (c *call) pausePurge() error {
	var asked api.PurgePause
	if err := c.decode(&asked); err != nil {
		return err
	}
	if strings.TrimSpace(asked.Reason) == "" {
		return notAsAsked("reason is required; it is shown to other operators while the purge is paused")
	}
	return c.changePurge("retention.paused", asked, purge.Pause(c.who.Person, asked.Reason))
}

// resumePurge ends a pause.
func (c *call) resumePurge() error {
	return c.changePurge("retention.resumed", struct{}{}, purge.Resume())
}

// confirmClock says that the database's clock is right, which had jumped.
func (c *call) confirmClock() error {
	var asked api.ClockConfirmation
	if err := c.decode(&asked); err != nil {
		return err
	}
	if strings.TrimSpace(asked.Note) == "" {
		return notAsAsked("note is required: explain how you verified the database clock; the note is stored in the audit log")
	}
	s, err := c.api.Purger.State(c.ctx())
	if err != nil {
		return err
	}
	return c.changePurge("retention.clock_confirmed", map[string]any{"note": asked.Note, "jumped_from": s.JumpedFrom, "jumped_to": s.JumpedTo},
		purge.Confirm())
}

func notAsAsked(detail string) error {
	return &api.Problem{Status: http.StatusUnprocessableEntity, Type: "not-as-asked", Detail: detail}
}

// changePurge does something about the purge with its audit line, and tells how it stands
// then.
func (c *call) changePurge(action string, detail any, do outbox.Change) error {
	err := c.api.Change(c.ctx(), c.who, accounts.Entry{Action: action, Subject: "retention"}, detail, do)
	if err != nil {
		return err
	}
	return c.showPurge()
}
