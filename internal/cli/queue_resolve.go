package cli

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/platform/display"
)

type queueResolve struct {
	Problem        string    `arg:"" help:"The ID of a row, as shown by \"edigw queue\"."`
	Decision       string    `placeholder:"WORD" help:"For drifts: keep_original, replace, process_as_new or reject_and_notify. For proposals: approve or decline."`
	Reason         string    `placeholder:"CODE" help:"The reason for the decision, as for \"edigw drift decide\"."`
	Note           string    `placeholder:"TEXT" help:"Note for the audit log."`
	Confirmation   string    `placeholder:"TEXT" help:"How you confirmed the payment details that a dry run prints. Required to accept them."`
	PaymentDetails string    `placeholder:"TEXT" help:"The payment details that you confirmed, as a dry run prints them. Required with --confirmation."`
	DryRun         bool      `help:"Show the effect without changing anything."`
	Until          time.Time `placeholder:"TIME" help:"Cover only the items that had arrived by the time that a dry run has printed."`
	actionFlags
}

func (c *queueResolve) Run(a *app) error {
	if c.Confirmation != "" && c.PaymentDetails == "" && !c.DryRun {
		return errors.New("nothing was changed: --confirmation needs the --payment-details that --dry-run prints")
	}
	asked := api.NewQueueResolution{Problem: c.Problem, Decision: c.Decision, Reason: c.Reason, Note: c.Note,
		Confirmation: c.Confirmation, PaymentDetails: c.PaymentDetails, Until: c.Until, DryRun: true}
	if !c.DryRun && c.Decision == "" { // the action may need the setting of a dry run
		var preview api.QueueResolution
		if _, err := a.call(c.connection, http.MethodPost, "/queue/resolve", nil, asked, &preview); err != nil {
			return err
		}
		asked.Setting = preview.Setting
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
	if r.DryRun && (c.Decision == api.ActionApprove || c.Decision == api.Decline) {
		proposals, err := c.describeProposals(a, r.Until)
		if err != nil {
			return err
		}
		lines = append(proposals, lines...)
	}
	if r.DryRun {
		lines = append(lines, "This was a dry run; nothing was changed.")
	}
	if r.DryRun && c.Decision != "" {
		lines = append(lines, "To decide no more than these items, add --until "+r.Until.Format(time.RFC3339Nano))
	}
	for i := range lines {
		lines[i] = display.Printable(lines[i])
	}
	if r.DryRun && r.PaymentDetails != "" { // the server has escaped the details, and compares them exactly
		lines = append(lines, "To confirm these payment details, add --confirmation TEXT --payment-details '"+
			strings.ReplaceAll(r.PaymentDetails, "'", `'\''`)+"'")
	}
	_, err := fmt.Fprintln(a.stdout, strings.Join(lines, "\n"))
	return err
}

// describeProposals returns the lines that an approver must check, for the row's proposals up to a time. Proposals with
// equal lines are described once.
func (c *queueResolve) describeProposals(a *app, until time.Time) (lines []string, err error) {
	described := map[string]bool{}
	for cursor := ""; ; {
		var page api.Queue
		if _, err := a.call(c.connection, http.MethodGet, "/queue", filters("problem", c.Problem, "cursor", cursor), nil, &page); err != nil {
			return nil, err
		}
		for _, item := range page.Items {
			if item.Proposed == nil || item.Proposed.At.After(until) {
				continue
			}
			facts, err := c.describeProposal(a, item)
			if err != nil {
				return nil, err
			}
			if key := strings.Join(facts, "\n"); !described[key] {
				described[key] = true
				lines = append(append(lines, facts...), "")
			}
		}
		if cursor = page.Next; cursor == "" {
			return lines, nil
		}
	}
}

func (c *queueResolve) describeProposal(a *app, item api.QueueItem) ([]string, error) {
	p := item.Proposed
	lines := []string{"Supplier: " + item.Supplier, fmt.Sprintf("Proposed by %s: %s (%s)", p.By, p.Decision, p.Reason)}
	if p.Note != "" {
		lines = append(lines, "Note: "+p.Note)
	}
	if item.PaymentChange {
		var drift api.DriftDetail
		if _, err := a.call(c.connection, http.MethodGet, api.Path("drift", item.ID), nil, nil, &drift); err != nil {
			return nil, err
		}
		lines = append(lines, "Warning: "+locale.PaymentWarning(item.PaymentWarning))
		if drift.PaymentDetails != "" {
			lines = append(lines, "Payment details: "+drift.PaymentDetails)
		}
		lines = append(lines, "Confirmation: "+cmp.Or(drift.Confirmation, "none"))
	}
	return lines, nil
}
