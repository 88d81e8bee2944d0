package cli

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/platform/display"
)

type queueResolve struct {
	Problem  string `arg:"" help:"The ID of a row, as shown by \"edigw queue\"."`
	Decision string `placeholder:"WORD" help:"For drifts: keep_original, replace, process_as_new or reject_and_notify. For proposals: approve."`
	Reason   string `placeholder:"CODE" help:"The reason for the decision, as for \"edigw drift decide\"."`
	Note     string `placeholder:"TEXT" help:"Note for the audit log."`
	DryRun   bool   `help:"Show the effect without changing anything."`
	actionFlags
}

func (c *queueResolve) Run(a *app) error {
	asked := api.NewQueueResolution{Problem: c.Problem, Decision: c.Decision, Reason: c.Reason, Note: c.Note, DryRun: c.DryRun}
	sum := api.QueueResolution{DryRun: c.DryRun}
	for {
		var step api.QueueResolution
		if _, err := a.call(c.connection, http.MethodPost, "/queue/resolve", nil, asked, &step); err != nil {
			return err
		}
		sum.Add(step)
		if step.Next == "" {
			break
		}
		a.progress("%d items examined", sum.Examined)
		asked.Cursor = step.Next
		asked.Until = step.Until
	}
	if sum.Examined == 0 {
		return fmt.Errorf("no row of the queue has the ID %q; list them with `edigw queue`", c.Problem)
	}
	if err := c.print(a, sum); err != nil {
		return err
	}
	if stay := sum.Examined - sum.Resolved - sum.Proposed; stay > 0 && !c.DryRun {
		return fmt.Errorf("%d of %d items are still in the queue; list them with `edigw queue --problem %s`", stay, sum.Examined, c.Problem)
	}
	return nil
}

func (c *queueResolve) print(a *app, r api.QueueResolution) error {
	if c.Output == "json" {
		body, err := json.Marshal(r)
		if err != nil {
			return err
		}
		return a.rawJSON(body)
	}
	lines := r.Effects()
	if r.DryRun {
		lines = append(lines, "This was a dry run; nothing was changed.")
	}
	for i := range lines {
		lines[i] = display.Printable(lines[i])
	}
	_, err := fmt.Fprintln(a.stdout, strings.Join(lines, "\n"))
	return err
}
