package cli

import (
	"cmp"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/edigw/edigw/internal/retention/inventory"
	"github.com/edigw/edigw/internal/retention/purge"
)

type retentionInventory struct {
	Partner string `arg:"" help:"ID of a current or former partner."`
	Output  string `short:"o" enum:"table,json" default:"table" help:"Output format: table or json."`
	connection
}

func (c *retentionInventory) Run(a *app) error {
	gw, err := a.client(c.connection)
	if err != nil {
		return err
	}
	// The response starts only after all rows have been counted.
	gw.SetResponseTimeout(purge.PreviewEnds + 30*time.Second)
	var v inventory.Inventory
	text, err := gw.Call(a.ctx, http.MethodGet, "/partners/"+url.PathEscape(c.Partner)+"/retention/inventory", nil, nil, &v)
	if err != nil {
		return err
	}
	if c.Output == "json" {
		return a.rawJSON(text)
	}
	if err := printInventory(a, &v); err != nil {
		return err
	}
	_, err = fmt.Fprintf(a.stdout, "\n%s\n", v.NotCovered)
	return err
}

func printInventory(a *app, v *inventory.Inventory) error {
	if len(v.Items) == 0 {
		_, err := fmt.Fprintln(a.stdout, "Nothing is stored about this partner, apart from its current settings.")
		return err
	}
	if v.LegalHold {
		if _, err := fmt.Fprintln(a.stdout, "This partner is under legal hold."); err != nil {
			return err
		}
	}
	var rows [][]string
	var delays []inventory.OverdueData
	for _, d := range v.Items {
		period, source := d.Period.String(), d.Setting
		if d.Period == 0 {
			period = "forever"
		}
		if d.NextPeriod != 0 {
			period += fmt.Sprintf(", %s from %s", d.NextPeriod, dateOrDash(d.NextPeriodFrom))
		}
		switch d.Kind {
		case inventory.ReceiptLines:
			source = "--receipt-log-days"
		case inventory.LegalHolds:
			period = "until released"
		case inventory.Leftovers:
			period, source = "-", strings.Join(d.Tables, ", ")
		}
		rows = append(rows, []string{d.Kind, strconv.FormatInt(d.Count, 10), dateOrDash(d.Oldest), period, cmp.Or(source, "-"),
			dateOrDash(d.NextDeletion)})
		for _, delay := range d.Delays {
			delays = append(delays, inventory.OverdueData{Kind: d.Kind, DelayedData: delay})
		}
	}
	if err := a.table([]string{"KIND", "COUNT", "OLDEST", "PERIOD", "SETTING", "NEXT DELETION"}, rows); err != nil {
		return err
	}
	return printOverdue(a, "Older than the configured period:", delays)
}

// overdueTitle introduces the overdue data that a purge has recorded.
const overdueTitle = "Kept beyond the period by the latest purge:"

// printOverdue prints a titled table, unless the list is empty.
func printOverdue(a *app, title string, list []inventory.OverdueData) error {
	if len(list) == 0 {
		return nil
	}
	if _, err := fmt.Fprintf(a.stdout, "\n%s\n", title); err != nil {
		return err
	}
	var rows [][]string
	for _, d := range list {
		rows = append(rows, []string{d.Kind, strconv.FormatInt(d.Count, 10), dateOrDash(d.Oldest), d.Reason, d.Advice()})
	}
	return a.table([]string{"KIND", "COUNT", "OLDEST", "REASON", "REMEDY"}, rows)
}

func dateOrDash(t time.Time) string {
	if t.IsZero() {
		return "-"
	}
	return formatDate(&t)
}
