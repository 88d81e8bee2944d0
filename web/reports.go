package web

import (
	"cmp"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/payables/invoices"
	"github.com/edigw/edigw/internal/store/accounts"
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

// Retries returns the list of a partner's transport retries in the period. An empty partner means that of the filter.
func (s preventedSummary) Retries(partner string) string {
	return link("/messages", "result", "transport_retry", "partner", cmp.Or(partner, s.partner),
		"after", s.From.Format(time.RFC3339), "before", s.To.Format(time.RFC3339))
}

// Duplicates returns the number of duplicate invoices and credit notes.
func (s preventedSummary) Duplicates() int64 { return s.Total.Invoices + s.Total.CreditNotes }

// Last returns the last day of the period.
func (s preventedSummary) Last() time.Time { return s.To.Add(-time.Second) }

type preventedView struct {
	preventedSummary
	Payments []paymentCount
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
	list := v.filtered(v.reportQuery(preventedPath+"/invoices"), "category", "credit_note")
	if view.Invoices, err = get[api.Page[api.PreventedInvoice]](v, list); err != nil {
		return err
	}
	if view.Payments, err = v.paymentCounts(view.preventedSummary); err != nil {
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

// paymentCount counts the invoices of a list.
type paymentCount struct {
	api.InvoiceTotal
	List string
}

// paymentCounts counts the period's invoices that have not been released, by status and currency. It returns none if there are
// too many invoices to count quickly.
func (v *visit) paymentCounts(report preventedSummary) (counts []paymentCount, err error) {
	if !v.anyChecksPayments() {
		return nil, nil
	}
	filtered := func(path string) string {
		if v.field("period") == "24h" { // the only period that does not consist of days
			return link(path, "partner", report.partner, "period", "24h")
		}
		return link(path, "partner", report.partner, "from", report.From.Format(time.DateOnly), "to", report.Last().Format(time.DateOnly))
	}
	totals, err := get[api.InvoiceTotals](v, link(filtered("/invoices/totals"), "currency", v.field("currency"), "grouped", "true", "quick", "true"))
	for _, t := range totals.Items {
		if t.Status == invoices.Received || t.Status == invoices.Blocked || t.Status == invoices.Rejected {
			counts = append(counts, paymentCount{t, link(filtered("/invoices"), "status", t.Status, "currency", cmp.Or(t.Currency, "none"))})
		}
	}
	return counts, err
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
	return v.download(v.filtered(v.reportQuery(preventedPath+"/export"), "rows", "category", "credit_note"))
}
