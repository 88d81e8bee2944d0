package apiserver

import (
	"cmp"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/google/uuid"
	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/projection/reporting"
	"github.com/edigw/edigw/internal/store/accounts"
)

var (
	periodParameter = Parameter{"period", Text, []string{"24h", "7d", "30d", "90d", "month", "last_month"},
		`A period in UTC. Hours and days include the current one. Defaults to "month", the current calendar month`}
	preventedFilters = []Parameter{
		periodParameter,
		{"from", Day, nil, `The first day in UTC, instead of "period"`},
		{"to", Day, nil, `The last day in UTC, inclusive. Requires "from", and defaults to today`},
		partnerFilter,
		{"currency", Text, nil, `An ISO 4217 code, or "none". Transport retries have no currency and are not filtered`},
	}
	byParameter       = Parameter{"by", Text, []string{"day", "month"}, "Divide the period into days or months"}
	categoryParameter = Parameter{"category", Text, []string{string(reporting.DuplicateInvoice), string(reporting.RefusedChange)},
		"List only duplicates or only refused changes"}
	creditParameter = Parameter{"credit_note", Text, []string{"true", "false"}, "List only credit notes or only invoices"}
)

var reportRoutes = []Route{{
	Method: http.MethodGet, Path: "/reports/prevented", Role: accounts.Viewer, amounts: redactsAmounts,
	Query: slices.Concat(preventedFilters, []Parameter{byParameter}),
	id:    "showPrevented", do: (*call).showPrevented,
	summary: "Get the report of prevented duplicates",
	description: "Transport retries, duplicate invoices and refused changes are counted separately, and amounts are summed " +
		"only within a currency. The figures are computed in the background and are a few seconds old.",
	response: ok[api.PreventedReport]("The report"),
}, {
	Method: http.MethodGet, Path: "/reports/prevented/invoices", Role: accounts.Viewer, amounts: redactsAmounts,
	Query: slices.Concat(preventedFilters, []Parameter{categoryParameter, creditParameter}, paging),
	id:    "listPreventedInvoices", do: (*call).listPreventedInvoices,
	summary:  "List the invoices that the report of prevented duplicates counts, latest first",
	response: ok[api.Page[api.PreventedInvoice]]("A page of invoices"),
}, {
	// The handler redacts each value before it formats it, because redactsAmounts permits only JSON.
	Method: http.MethodGet, Path: "/reports/prevented/export", Role: accounts.Viewer, amounts: noAmounts,
	Query: slices.Concat(preventedFilters, []Parameter{byParameter, categoryParameter, creditParameter,
		{"rows", Text, []string{"totals", "invoices"}, "One row per partner and currency (the default), or one row per invoice"}}),
	id: "exportPrevented", do: (*call).exportPrevented,
	summary: "Export the report of prevented duplicates as CSV",
	description: "An apostrophe is inserted before text that a spreadsheet would treat as a formula. If amounts are withheld " +
		"from the user, the amount columns are empty.",
	response: file("The report, with a header row (RFC 4180, UTF-8)", csvType),
}, {
	Method: http.MethodGet, Path: "/reports/activity", Role: accounts.Viewer, amounts: redactsAmounts,
	Query: []Parameter{periodParameter},
	id:    "showActivity", do: (*call).showActivity,
	summary:  "Get the deliveries and invoice amounts of a period, by hour or by day",
	response: ok[api.Activity]("The volumes"),
}}

func (a *Server) reports() reporting.Store { return reporting.Store{Pool: a.Journal.Pool} }

// reportFilter reads the period, partner and currency of a request.
func (c *call) reportFilter() (f reporting.Filter, err error) {
	f = reporting.Filter{Partner: c.text["partner"], Currency: strings.ToUpper(c.text["currency"])}
	if credit := c.text["credit_note"]; credit != "" {
		f.Credit = new(credit == "true")
	}
	now := c.api.Gateway.Now().UTC()
	f.To = now.Truncate(reporting.Day).Add(reporting.Day)
	month := time.Date(now.Year(), now.Month(), 1, 0, 0, 0, 0, time.UTC)
	switch period, from, to := c.text["period"], c.text["from"], c.text["to"]; {
	case period != "" && from+to != "":
		return f, unfitParameter(`specify either "period", or "from" and "to"`)
	case from == "" && to != "":
		return f, AsProblem(unfitParameter(`parameter "to" requires "from"`)).About("from")
	case from != "":
		f.From, _ = time.Parse(time.DateOnly, from) // parseQuery has checked both
		if last, err := time.Parse(time.DateOnly, to); err == nil {
			f.To = last.Add(reporting.Day)
		}
		if !f.From.Before(f.To) || f.To.Year() > 9999 {
			return f, AsProblem(unfitParameter(`parameter "to", which defaults to today, must be between "from" and 9999-12-30`)).About("to")
		}
	case period == "24h":
		f.To = now.Truncate(time.Hour).Add(time.Hour)
		f.From = f.To.Add(-reporting.Day)
	case period == "last_month":
		f.From, f.To = month.AddDate(0, -1, 0), month
	case period == "" || period == "month":
		f.From = month
	default:
		days, _ := strconv.Atoi(strings.TrimSuffix(period, "d")) // one of periodParameter.Values
		f.From = f.To.AddDate(0, 0, -days)
	}
	return f, nil
}

func (c *call) partnerNames() (map[string]string, error) {
	list, err := c.api.Partners.Summaries(c.ctx())
	names := make(map[string]string, len(list))
	for _, p := range list {
		names[p.ID] = p.Name
	}
	return names, err
}

func (c *call) showPrevented() error {
	report, err := c.preventedReport()
	if err != nil {
		return err
	}
	return c.reply(http.StatusOK, report)
}

func (c *call) preventedReport() (out api.PreventedReport, err error) {
	f, err := c.reportFilter()
	if err != nil {
		return out, err
	}
	out = api.PreventedReport{From: f.From, To: f.To, Currencies: []api.PreventedCurrency{}, Rows: []api.PreventedRow{}}
	if out.Complete, err = c.api.reports().Complete(c.ctx(), f); err != nil {
		return out, err
	}
	rows, err := c.api.reports().Prevented(c.ctx(), f, c.text["by"])
	if err != nil {
		return out, err
	}
	names, err := c.partnerNames()
	if err != nil {
		return out, err
	}
	var total reporting.Row
	currencies := map[string]reporting.Row{}
	for _, r := range rows {
		row := api.PreventedRow{Partner: r.Partner, PartnerName: names[r.Partner], PreventedCurrency: preventedIn(r.Currency, r)}
		if r.Start != nil {
			row.Period = r.Start.UTC().Format(map[string]string{"day": time.DateOnly, "month": "2006-01"}[c.text["by"]])
		}
		out.Rows = append(out.Rows, row)
		total, currencies[r.Currency] = total.Plus(r), currencies[r.Currency].Plus(r)
	}
	out.Total = preventedIn("", total).PreventedCounts
	for _, currency := range slices.Sorted(maps.Keys(currencies)) {
		out.Currencies = append(out.Currencies, preventedIn(currency, currencies[currency]))
	}
	return out, nil
}

func preventedIn(currency string, r reporting.Row) api.PreventedCurrency {
	return api.PreventedCurrency{Currency: currency,
		PreventedCounts: api.PreventedCounts{Retries: r.Retries, Invoices: r.Invoices, CreditNotes: r.Credits, Changes: r.Changes,
			BankAccountChanges: r.BankAccounts},
		InvoiceAmount: sumIn(currency, r.InvoiceAmount), CreditNoteAmount: sumIn(currency, r.CreditAmount), IncreaseAmount: sumIn(currency, r.Increase)}
}

// sumIn returns a sum as an amount. Without a currency there is none.
func sumIn(currency string, sum decimal.Decimal) model.Number {
	if currency == "" {
		return model.Number{}
	}
	return model.NumberOf(sum)
}

func (c *call) listPreventedInvoices() error {
	f, err := c.reportFilter()
	if err != nil {
		return err
	}
	var after *reporting.Entry
	if c.cursor != "" {
		parts := strings.SplitN(c.cursor, "\t", 4)
		if len(parts) != 4 {
			return badCursor()
		}
		at, badTime := time.Parse(time.RFC3339Nano, parts[0])
		key, badKey := uuid.Parse(parts[1])
		if cmp.Or(badTime, badKey) != nil {
			return badCursor()
		}
		after = &reporting.Entry{At: at, Key: key, Category: reporting.Category(parts[2]), Owner: parts[3]}
	}
	entries, err := c.api.reports().Entries(c.ctx(), f, reporting.Category(c.text["category"]), after, c.limit+1)
	if err != nil {
		return err
	}
	names, err := c.partnerNames()
	if err != nil {
		return err
	}
	page := pageOf(&c.query, entries, func(e reporting.Entry) string {
		return strings.Join([]string{e.At.UTC().Format(time.RFC3339Nano), e.Key.String(), string(e.Category), e.Owner}, "\t")
	})
	return c.reply(http.StatusOK, api.Page[api.PreventedInvoice]{Items: preventedInvoices(page.Items, names), Next: page.Next})
}

func preventedInvoices(entries []reporting.Entry, names map[string]string) []api.PreventedInvoice {
	list := make([]api.PreventedInvoice, len(entries))
	for i, e := range entries {
		list[i] = api.PreventedInvoice{At: e.At.UTC(), Category: string(e.Category), Reason: string(e.Reason), Partner: e.Partner,
			PartnerName: names[e.Partner], SupplierName: e.Supplier, Number: e.Number, CreditNote: e.Credit, Currency: e.Currency,
			Amount: model.NumberOf(e.Amount), BankAccountChange: e.BankAccount, Document: e.Document, MessageID: e.MessageID, Alert: e.Alert}
	}
	return list
}

func (c *call) showActivity() error {
	f, err := c.reportFilter()
	if err != nil {
		return err
	}
	out, step := api.Activity{Step: "day"}, reporting.Day
	if c.text["period"] == "24h" {
		out.Step, step = "hour", time.Hour
	}
	if out.Complete, err = c.api.reports().Complete(c.ctx(), f); err != nil {
		return err
	}
	figures, err := c.api.reports().Figures(c.ctx(), f.From, f.To, step == reporting.Day)
	if err != nil {
		return err
	}
	for at := f.From; at.Before(f.To); at = at.Add(step) {
		out.Buckets = append(out.Buckets, api.ActivityBucket{From: at, Outcomes: map[string]int64{}, Currencies: []api.ActivityCurrency{}})
	}
	slices.SortFunc(figures, func(a, b reporting.Figure) int { return strings.Compare(a.Label, b.Label) })
	for _, x := range figures {
		switch b := &out.Buckets[x.Start.Sub(f.From)/step]; x.Measure {
		case reporting.Delivery:
			b.Outcomes[x.Label] = x.Count
		case reporting.Duplicate:
			b.Duplicates += x.Count
		case reporting.Invoice, reporting.CreditNote:
			if n := len(b.Currencies); n == 0 || b.Currencies[n-1].Currency != x.Label {
				zero := sumIn(x.Label, decimal.Zero)
				b.Currencies = append(b.Currencies, api.ActivityCurrency{Currency: x.Label, InvoiceAmount: zero, CreditNoteAmount: zero})
			}
			if in := &b.Currencies[len(b.Currencies)-1]; x.Measure == reporting.Invoice {
				in.Invoices, in.InvoiceAmount = x.Count, sumIn(x.Label, x.Amount)
			} else {
				in.CreditNotes, in.CreditNoteAmount = x.Count, sumIn(x.Label, x.Amount)
			}
		}
	}
	return c.reply(http.StatusOK, out)
}
