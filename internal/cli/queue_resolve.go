package cli

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/platform/display"
)

type queueResolve struct {
	Problem      string    `arg:"" help:"The ID of a row, as shown by \"edigw queue\"."`
	Decision     string    `placeholder:"WORD" help:"For drifts: keep_original, replace, process_as_new or reject_and_notify. For proposals: approve or decline."`
	Reason       string    `placeholder:"CODE" help:"The reason for the decision, as for \"edigw drift decide\"."`
	Note         string    `placeholder:"TEXT" help:"Note for the audit log."`
	Confirmation string    `placeholder:"TEXT" help:"How you confirmed the payment details that a dry run prints. Required to accept them."`
	DryRun       bool      `help:"Show the effect without changing anything."`
	Until        time.Time `placeholder:"TIME" help:"Cover only the items that had arrived by the time that a dry run has printed."`
	actionFlags
}

func (c *queueResolve) Run(a *app) error {
	asked := api.NewQueueResolution{Problem: c.Problem, Decision: c.Decision, Reason: c.Reason, Note: c.Note,
		Confirmation: c.Confirmation, Until: c.Until, DryRun: true}
	if !c.DryRun && (c.Decision == "" || c.Confirmation != "") { // the action may need the setting or the details of a dry run
		var preview api.QueueResolution
		if _, err := a.call(c.connection, http.MethodPost, "/queue/resolve", nil, asked, &preview); err != nil {
			return err
		}
		asked.Setting, asked.PaymentDetails = preview.Setting, preview.PaymentDetails
	}
	asked.DryRun = c.DryRun
	sum := api.QueueResolution{DryRun: c.DryRun}
	for {
		var step api.QueueResolution
		if _, err := a.call(c.connection, http.MethodPost, "/queue/resolve", nil, asked, &step); err != nil {
			return err
		}
		sum.Add(step)
		sum.Until = step.Until
		if step.Next == "" {
			break
		}
		a.progress("%d items examined", sum.Examined)
		asked.Cursor = step.Next
		asked.Until = step.Until
		asked.PaymentDetails = cmp.Or(asked.PaymentDetails, sum.PaymentDetails)
		asked.Setting = "" // it is in force now
	}
	if sum.Examined == 0 {
		return fmt.Errorf("no row of the queue has the ID %q; list them with `edigw queue`", c.Problem)
	}
	if err := c.print(a, sum); err != nil {
		return err
	}
	if sum.Setting != "" && !c.DryRun {
		a.progress("if the partner is managed in a file, add the setting there too, or applying the file will undo it")
	}
	if stay := sum.Left(); stay > 0 && !c.DryRun {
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
	if r.DryRun && c.Decision != "" {
		lines = append(lines, "To decide no more than these items, add --until "+r.Until.Format(time.RFC3339Nano))
	}
	for i := range lines {
		lines[i] = display.Printable(lines[i])
	}
	_, err := fmt.Fprintln(a.stdout, strings.Join(lines, "\n"))
	return err
}
