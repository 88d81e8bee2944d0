package cli

import (
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/edigw/edigw/internal/display"
	"github.com/edigw/edigw/internal/usage"
	"github.com/edigw/edigw/node"
)

type recoverCommand struct {
	Report recoverReport `cmd:"" help:"What was acknowledged and does not stand in a database that went back."`
}

type recoverReport struct {
	Since  string `placeholder:"TIME" help:"What was acknowledged from then on, like 2026-11-28T09:14:00Z; since the point to which the database went back if left out."`
	Output string `short:"o" enum:"table,json" default:"table" help:"table or json."`
	connection
}

// Run reports. Something that is missing is a finding.
func (c *recoverReport) Run(a *app) error {
	api, err := a.client(c.connection)
	if err != nil {
		return err
	}
	query := url.Values{}
	if c.Since != "" {
		if _, err := time.Parse(time.RFC3339, c.Since); err != nil {
			return usage.Errorf("--since must be a time like 2026-11-28T09:14:00Z, not %q", c.Since)
		}
		query.Set("since", c.Since)
	}
	var r node.Report
	text, err := api.Call(a.ctx, http.MethodGet, "/recovery", query, nil, &r)
	if err != nil {
		return err
	}
	if c.Output == "json" {
		err = a.rawJSON(text)
	} else {
		err = tellRecovery(a, &r)
	}
	if err == nil && (r.Missing > 0 || len(r.Holes) > 0) {
		err = findings()
	}
	return err
}

func tellRecovery(a *app, r *node.Report) error {
	var b strings.Builder
	for _, t := range r.Returns {
		fmt.Fprintf(&b, "%s: the database was found to have gone back to %s; it had stood at %s.\n", clock(t.FoundAt), timeOr(t.BackTo, "before the first mark"), timeOr(t.SeenAt, "a time that is not known"))
	}
	switch {
	case len(r.Returns) == 0 && r.Since == nil:
		b.WriteString("The database did not go back, as far as its gateways saw; --since looks all the same.\n")
	case r.LogOff:
		b.WriteString("Nothing is noted outside the database (--receipt-log-days 0): what is missing is not known.\n")
	default:
		fmt.Fprintf(&b, "Acknowledged by the gateways of this data folder from %s to %s: %s, of which %d not in the database.\n",
			clock(*r.Since), clock(*r.Until), display.Plural(r.Looked, "message"), r.Missing)
		if r.Expired > 0 {
			fmt.Fprintf(&b, "Besides, taken for purged since the dedup_window has passed, and not to be asked for: %s.\n", display.Plural(r.Expired, "message"))
		}
		if r.LogBegins == nil || r.LogBegins.After(*r.Since) {
			fmt.Fprintf(&b, "What was acknowledged before %s is not noted.\n", timeOr(r.LogBegins, "now"))
		}
	}
	for _, h := range r.Holes {
		fmt.Fprintf(&b, "Not noted, or not whole, from %s to %s: %s. More may be missing: ask all partners for what they sent in that time.\n",
			clock(h.From), clock(h.Until), display.Plural(h.Answers, "answer"))
	}
	if r.Since != nil && len(r.Others) > 0 {
		fmt.Fprintf(&b, "Other gateways have marked this database; each has notes of its own, ask them as well: %d.\n", len(r.Others))
	}
	if _, err := fmt.Fprint(a.stdout, b.String()); err != nil || len(r.Partners) == 0 {
		return err
	}
	var rows [][]string
	for _, p := range r.Partners {
		for _, m := range p.Messages {
			note := ""
			if m.Replaced {
				note = "other content stands under an id of it"
			}
			var ids []string
			for _, i := range m.Interchanges {
				ids = append(ids, i.MessageID)
			}
			if n := len(ids) + m.More - 3; n > 0 {
				ids = append(ids[:min(len(ids), 3)], strconv.Itoa(n)+" more")
			}
			rows = append(rows, []string{p.Partner, clock(m.At), m.MessageID, strings.Join(ids, " "), m.Outcome, note})
		}
		if p.More > 0 {
			rows = append(rows, []string{p.Partner, "", strconv.Itoa(p.More) + " more", "", "", ""})
		}
	}
	if err := a.table([]string{"PARTNER", "ACKNOWLEDGED", "MESSAGE", "MISSING", "OUTCOME", ""}, rows); err != nil {
		return err
	}
	for _, p := range r.Partners {
		if _, err := fmt.Fprintf(a.stdout, "\nTo %s:\n\n%s", p.Partner, indented(p.Text)); err != nil {
			return err
		}
	}
	return nil
}

func timeOr(t *time.Time, none string) string {
	if t == nil {
		return none
	}
	return clock(*t)
}

// indented sets a text off from what is said about it.
func indented(text string) string {
	return "  " + strings.ReplaceAll(display.PrintableLines(strings.TrimSuffix(text, "\n")), "\n", "\n  ") + "\n"
}
