package cli

import (
	"cmp"
	"net/http"
	"strconv"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/platform/usage"
)

// documentsPrevented prints the report of prevented duplicates.
type documentsPrevented struct {
	Period   string `placeholder:"WORD" help:"Period in UTC: 24h, 7d, 30d, 90d, month (default) or last_month."`
	From     string `placeholder:"DATE" help:"First day in UTC, such as 2026-11-01, instead of --period."`
	To       string `placeholder:"DATE" help:"Last day in UTC (default: today)."`
	Partner  string `placeholder:"ID" help:"Only this partner."`
	Currency string `placeholder:"CODE" help:"Only invoices in this currency."`
	By       string `placeholder:"WORD" help:"Divide the period by day or month."`
	Invoices bool   `help:"List the invoices instead of the totals."`
	Output   string `short:"o" enum:"table,json,csv" default:"table" help:"Output format: table, json or csv."`
	connection
}

func (c *documentsPrevented) Run(a *app) error {
	if c.Invoices && c.By != "" {
		return usage.Errorf("--by divides the totals and cannot be combined with --invoices")
	}
	query := filters("period", c.Period, "from", c.From, "to", c.To, "partner", c.Partner, "currency", c.Currency, "by", c.By)
	if c.Output == "csv" {
		if c.Invoices {
			query.Set("rows", "invoices")
		}
		return a.download(c.connection, "/reports/prevented/export", query)
	}
	if c.Invoices {
		all := fullListing{Output: c.Output, connection: c.connection}.listing()
		query.Set("limit", strconv.Itoa(all.Limit))
		return list(a, all, "/reports/prevented/invoices", query,
			[]string{"PREVENTED", "PARTNER", "NUMBER", "CATEGORY", "REASON", "AMOUNT", "CURRENCY"}, func(i api.PreventedInvoice) []string {
				return []string{display.Time(i.At), i.Partner, i.Number, i.Category, i.Reason, cmp.Or(i.Amount.String(), "-"), cmp.Or(i.Currency, "-")}
			})
	}
	var report api.PreventedReport
	body, err := a.call(c.connection, http.MethodGet, "/reports/prevented", query, nil, &report)
	if err != nil {
		return err
	}
	if c.Output == "json" {
		return a.rawJSON(body)
	}
	a.progress("from %s to %s (UTC)", report.From.Format(time.DateOnly), report.To.Add(-time.Second).Format(time.DateOnly))
	if !report.Complete {
		a.progress("earlier messages are still being counted, so the figures are incomplete")
	}
	return a.printPrevented(report, c.By != "")
}

func (a *app) printPrevented(report api.PreventedReport, divided bool) error {
	rows := [][]string{{"PERIOD", "PARTNER", "CURRENCY", "RETRIES", "DUPLICATES", "AMOUNT", "CREDIT NOTES", "CREDITED", "REFUSED CHANGES", "INCREASE"}}
	count := func(n int64) string { return strconv.FormatInt(n, 10) }
	amount := func(n model.Number) string { return cmp.Or(n.String(), "-") }
	add := func(period, partner string, r api.PreventedCurrency) {
		rows = append(rows, []string{period, partner, cmp.Or(r.Currency, "-"), count(r.Retries), count(r.Invoices), amount(r.InvoiceAmount),
			count(r.CreditNotes), amount(r.CreditNoteAmount), count(r.Changes), amount(r.IncreaseAmount)})
	}
	for _, r := range report.Rows {
		add(r.Period, r.Partner, r.PreventedCurrency)
	}
	for _, r := range report.Currencies {
		add("(all)", "(all)", r)
	}
	for i := 0; i < len(rows) && !divided; i++ {
		rows[i] = rows[i][1:]
	}
	return a.table(rows[0], rows[1:])
}
