package cli

import (
	"fmt"
	"net/http"
	"strconv"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/platform/usage"
)

type outboundAction struct {
	ID   string `arg:"" optional:"" help:"Outbound message ID. Without it, the action applies to every message that matches the filters, which must include --status or --needs-attention."`
	Note string `placeholder:"TEXT" help:"Reason, which is recorded in the history and the audit log. Required to release or reissue a billing document, such as an invoice."`
	outboundFilter
	DryRun bool   `help:"Count the matching messages, and change nothing."`
	Output string `short:"o" enum:"table,json" default:"table" help:"Output format: table or json."`
	connection
}

func (c *outboundAction) Run(a *app) error {
	action := a.parsed.Selected().Name
	switch {
	case c.ID != "" && (c.outboundFilter != outboundFilter{} || c.DryRun):
		return usage.Errorf("give either a message ID or filters; --dry-run applies only to filters")
	case c.ID == "" && c.Status == "" && !c.NeedsAttention:
		return usage.Errorf("give a message ID, or select messages with --status or --needs-attention")
	case c.ID == "":
		return c.runFiltered(a, action)
	}
	var m outbound.Message
	body, err := a.call(c.connection, http.MethodPost, outboundRef{c.ID}.path(action), nil, api.OutboundAction{Note: c.Note}, &m)
	if err != nil {
		return err
	}
	if c.Output == "json" {
		return a.rawJSON(body)
	}
	return a.table(outboundTitles, [][]string{outboundRow(m)})
}

// runFiltered applies the action page by page. Messages that are submitted meanwhile are left out.
func (c *outboundAction) runFiltered(a *app, action string) error {
	query := filters(append(c.pairs(), "limit", "1")...)
	var newest api.Page[outbound.Message]
	if _, err := a.call(c.connection, http.MethodGet, "/outbound/messages", query, nil, &newest); err != nil {
		return err
	}
	total := api.OutboundActionResult{Skipped: []api.OutboundSkipped{}}
	for more := len(newest.Items) > 0; more; {
		query.Set("until", newest.Items[0].ID.String())
		query.Set("dry_run", strconv.FormatBool(c.DryRun))
		query.Set("limit", "200")
		var page api.OutboundActionResult
		_, err := a.call(c.connection, http.MethodPost, api.Path("outbound", "actions", action), query, api.OutboundAction{Note: c.Note}, &page)
		if err != nil && total.Applied > 0 {
			return fmt.Errorf("after %d messages: %w", total.Applied, err)
		}
		if err != nil {
			return err
		}
		total.Applied, total.Skipped = total.Applied+page.Applied, append(total.Skipped, page.Skipped...)
		query.Set("cursor", page.Next)
		more = page.Next != ""
	}
	if c.Output == "json" {
		return a.json(total)
	}
	text, verb := "", "applied"
	for _, s := range total.Skipped {
		text += display.Printable(s.Number+": "+s.Reason) + "\n"
	}
	if c.DryRun {
		verb = "would be applied"
	}
	_, err := fmt.Fprintf(a.stdout, "%s%s: %d %s, %d skipped\n", text, action, total.Applied, verb, len(total.Skipped))
	return err
}
