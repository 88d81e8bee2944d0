package console

import (
	"cmp"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/edigw/edigw/accounts"
	"github.com/edigw/edigw/internal/api"
)

const preventedPath = "/reports/prevented"

var reportPages = []Page{
	{Method: http.MethodGet, Path: preventedPath, Role: accounts.Viewer, do: (*visit).prevented, again: (*visit).preventedForm},
	{Method: http.MethodGet, Path: preventedPath + "/export", Role: accounts.Viewer, do: (*visit).exportPrevented},
}

// preventedSummary is the data of the template "prevented-summary".
type preventedSummary struct {
	api.PreventedReport
	Page    string // the report with the same filters
	partner string // the filter
}

// Retries returns the list of a partner's duplicate deliveries in the period. An empty partner means that of the filter.
func (s preventedSummary) Retries(partner string) string {
	return link("/messages", "verdict", "duplicate", "partner", cmp.Or(partner, s.partner),
		"after", s.From.Format(time.RFC3339), "before", s.To.Format(time.RFC3339))
}

// Duplicates returns the number of duplicate invoices and credit notes.
func (s preventedSummary) Duplicates() int64 { return s.Total.Invoices + s.Total.CreditNotes }

// Last returns the last day of the period.
func (s preventedSummary) Last() time.Time { return s.To.Add(-time.Second) }

type preventedView struct {
	preventedSummary
	Payments api.PaymentTotals
	Periods  []string
	Period   string // empty if days were chosen
	Partners []api.PartnerItem
	Choices  []string // of currencies
	Groups   []preventedGroup
	Invoices api.Page[api.PreventedInvoice]
	Export   string
}

// preventedGroup holds the rows of one partner.
type preventedGroup struct {
	Partner, Name string
	Retries       int64
	Rows          []api.PreventedCurrency
}

// reportQuery adds the period, partner and currency of the page's address to target.
func (v *visit) reportQuery(target string) string {
	for _, name := range []string{"period", "from", "to", "partner", "currency"} {
		target = link(target, name, v.field(name))
	}
	return target
}

func (v *visit) newPreventedView() (view preventedView, err error) {
	view.Periods = []string{"month", "last_month", "7d", "30d", "90d"}
	if v.field("from") == "" {
		view.Period = cmp.Or(v.field("period"), "month")
	}
	if view.Period == "24h" { // a link from the overview
		view.Periods = slices.Insert(view.Periods, 2, "24h")
	}
	view.Page, view.Export = v.reportQuery(preventedPath), v.reportQuery(preventedPath+"/export")
	view.partner, view.Choices = v.field("partner"), strings.Fields(v.field("currency"))
	view.Partners, err = getAll[api.PartnerItem](v, "/partners")
	return view, err
}

// preventedForm shows only the filters, after the API has rejected them.
func (v *visit) preventedForm() error {
	view, err := v.newPreventedView()
	if err != nil {
		return err
	}
	return v.show("prevented", view)
}

func (v *visit) prevented() error {
	view, err := v.newPreventedView()
	if err != nil {
		return err
	}
	if view.PreventedReport, err = get[api.PreventedReport](v, view.Page); err != nil {
		return err
	}
	invoices := v.filtered(v.reportQuery(preventedPath+"/invoices"), "category")
	if view.Invoices, err = get[api.Page[api.PreventedInvoice]](v, invoices); err != nil {
		return err
	}
	if view.Payments, err = get[api.PaymentTotals](v, v.reportQuery("/payments/totals")); err != nil {
		return err
	}
	for _, c := range view.Currencies {
		if c.Currency != "" && v.field("currency") == "" {
			view.Choices = append(view.Choices, c.Currency)
		}
	}
	view.Groups = groupByPartner(view.Rows)
	return v.show("prevented", view)
}

// groupByPartner groups rows that are ordered by partner, and sorts the groups by name. Each has at least one row.
func groupByPartner(rows []api.PreventedRow) (groups []preventedGroup) {
	for i, r := range rows {
		if i == 0 || rows[i-1].Partner != r.Partner {
			groups = append(groups, preventedGroup{Partner: r.Partner, Name: cmp.Or(r.PartnerName, r.Partner)})
		}
		g := &groups[len(groups)-1]
		g.Retries += r.Retries
		if last := i+1 == len(rows) || rows[i+1].Partner != r.Partner; last || r.Invoices+r.CreditNotes+r.Changes > 0 {
			g.Rows = append(g.Rows, r.PreventedCurrency)
		}
	}
	slices.SortStableFunc(groups, func(a, b preventedGroup) int { return cmp.Compare(strings.ToLower(a.Name), strings.ToLower(b.Name)) })
	return groups
}

func (v *visit) exportPrevented() error {
	return v.download(link(v.reportQuery(preventedPath+"/export"), "rows", v.field("rows"), "category", v.field("category")))
}
