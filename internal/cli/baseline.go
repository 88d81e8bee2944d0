package cli

import (
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/projection/baselines"
)

type partnersBaseline struct {
	Partner string `arg:"" help:"Partner ID."`
	Output  string `short:"o" enum:"table,json" default:"table" help:"Output format: table or json."`
	connection
}

// Run prints the partner's traffic baseline, followed by warnings and advice.
func (c *partnersBaseline) Run(a *app) error {
	var r baselines.Report
	body, err := a.call(c.connection, http.MethodGet, "/partners/"+url.PathEscape(c.Partner)+"/habits", nil, nil, &r)
	if err != nil {
		return err
	}
	if c.Output == "json" {
		return a.rawJSON(body)
	}
	if err := a.table([]string{"MEASURE", "OBSERVED"}, baselineRows(&r)); err != nil {
		return err
	}
	if len(r.Series) > 0 {
		rows := make([][]string, len(r.Series))
		for i, s := range r.Series {
			rows[i] = []string{s.Series, yes(s.Counts), s.Last, strconv.Itoa(s.Numbers), (time.Duration(s.Settle) * time.Second).String()}
		}
		if _, err := fmt.Fprintln(a.stdout); err != nil {
			return err
		}
		if err := a.table([]string{"SERIES", "SEQUENTIAL", "LAST", "NUMBERS", "ALLOWED DELAY"}, rows); err != nil {
			return err
		}
	}
	for _, w := range r.Warnings {
		if _, err := fmt.Fprintf(a.stdout, "\nwarning: %s: %s\n", display.Printable(w.Setting), display.Printable(w.Text)); err != nil {
			return err
		}
	}
	for _, x := range r.Advice {
		if _, err := fmt.Fprintf(a.stdout, "\nadvice: set %s to %s instead of %s (%s)\n", display.Printable(x.Setting),
			display.Printable(x.Suggest), display.Printable(x.Now), display.Printable(x.Because)); err != nil {
			return err
		}
	}
	return nil
}

func baselineRows(r *baselines.Report) [][]string {
	repeats := func(x baselines.RepeatsReport) string {
		if x.Count == 0 {
			return "none"
		}
		return fmt.Sprintf("%d, longest delay %s, %s", x.Count, time.Duration(x.Longest)*time.Second, formatOptionalTime(x.At))
	}
	again := "none"
	if r.Reused.Soon+r.Reused.Later > 0 {
		again = fmt.Sprintf("%d within a week, %d later", r.Reused.Soon, r.Reused.Later)
		if r.Reused.Later > 0 {
			again += fmt.Sprintf(", the soonest after %s", time.Duration(r.Reused.Shortest)*time.Second)
		}
	}
	rows := [][]string{
		{"evidence", r.Rests},
		{"repeated transport IDs", repeats(r.Transport)},
		{"repeated interchanges", repeats(r.Interchange)},
		{"reused references", again},
		{"silence", r.Silence.Setting},
	}
	for _, x := range []struct {
		what string
		at   *time.Time
	}{{"last delivery", r.Silence.Heard}, {"expected", r.Silence.ExpectedAt}, {"overdue after",
		r.Silence.ExpectedBy}, {"silent since", r.Silence.SilentSince}} {
		if x.at != nil {
			rows = append(rows, []string{x.what, display.Time(*x.at)})
		}
	}
	return rows
}

func yes(is bool) string {
	if is {
		return "yes"
	}
	return "no"
}

type gapsCommand struct {
	List    gapsList    `cmd:"" help:"List missing control references, newest first."`
	Dismiss gapsDismiss `cmd:"" help:"Close a gap manually."`
}

type gapsList struct {
	Partner string `placeholder:"ID" help:"Filter by partner."`
	State   string `default:"open" enum:"open,closed,any" placeholder:"WORD" help:"Filter by state: open, closed or any."`
	listing
}

func (c *gapsList) Run(a *app) error {
	state := c.State
	if state == "any" {
		state = ""
	}
	return list(a, c.listing, "/gaps", c.filters("partner", c.Partner, "state", state),
		[]string{"SINCE", "PARTNER", "BEFORE", "MISSING", "AFTER", "ENDED", "SERIES", "GAP"}, func(g baselines.Gap) []string {
			missing := strings.Join(g.Missing, " ")
			if g.Closed != nil {
				missing = strings.Join(g.References, " ")
			}
			return []string{display.Time(g.Since), g.Partner, g.Before, display.Shorten(missing, 60), g.After, g.Cause, g.Series, g.ID.String()}
		})
}

type gapsDismiss struct {
	Partner string `arg:"" help:"Partner ID."`
	Gap     string `arg:"" help:"Gap ID, as shown by \"messages gaps list\"."`
	Reason  string `required:"" placeholder:"TEXT" help:"Why the control references are missing. The reason is recorded with the gap and in the audit log."`
	connection
}

func (c *gapsDismiss) Run(a *app) error {
	_, err := a.call(c.connection, http.MethodPost,
		"/gaps/"+url.PathEscape(c.Partner)+"/"+url.PathEscape(c.Gap)+"/dismiss", nil, api.GapDismissal{Reason: c.Reason},
		nil)
	return err
}
