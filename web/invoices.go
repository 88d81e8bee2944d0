package web

import (
	"cmp"
	"net/http"
	"slices"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/status"
	"github.com/edigw/edigw/internal/payables/invoices"
	"github.com/edigw/edigw/internal/store/accounts"
)

var invoicePages = []Page{
	{Method: http.MethodGet, Path: "/invoices", Role: accounts.Viewer, do: (*visit).invoicesList, again: (*visit).invoicesForm},
	{Method: http.MethodGet, Path: "/invoices/export", Role: accounts.Viewer, do: (*visit).exportInvoices},
}

var invoicesKind = listKind{
	filters: []listFilter{
		{"status", "invoices.status_label", "invoices.status"}, {"supplier", "lists.supplier", ""}, {"partner", "partner", ""},
		{"period", "invoices.period", "invoices.periods"}, {"from", "invoices.from", ""}, {"to", "invoices.to", ""},
		{"issue_from", "documents.issue_from", ""}, {"issue_to", "documents.issue_to", ""},
		{"due_from", "invoices.due_from", ""}, {"due_to", "invoices.due_to", ""}, {"currency", "invoices.currency", ""},
		versionsFilter, {"organisation", "", ""},
		{"cause", "invoices.cause_label", ""}, // last, so that showInvoices finds its chip
	},
	shortcuts: []listShortcut{{"period", "month", "invoices.periods.month"}, {"period", "last_month", "invoices.periods.last_month"}},
}

// invoiceStatuses are the values of the status filter.
var invoiceStatuses = append([]string{invoices.Unbooked}, invoices.Statuses...)

type invoicesView struct {
	listView[api.Invoice]
	Statuses      []string
	Organisations []listChip // empty if there is only one
	Totals        []statusTotal
	NeedsPeriod   bool
	Calculate     string // the same page with totals, however long they take; "" without a period
	Export        string // "" if the list may be incomplete
}

// statusTotal adds up the invoices with one status. Link sets or removes that filter.
type statusTotal struct {
	Status, Link string
	Count        int
	Repeats      int                // how many of Count the amounts omit
	Amounts      []api.InvoiceTotal // one for each currency
}

func (v *visit) invoicesURL(path string) string {
	return link(v.filtered(path, invoicesKind.names()...), "cursor", "")
}

func (v *visit) invoicesForm() error { return v.showInvoices("") }

func (v *visit) invoicesList() error {
	if v.field("period") != "" && v.field("from")+v.field("to") != "" { // the dates replace the period
		return v.moved(link(v.r.URL.RequestURI(), "period", ""))
	}
	return v.showInvoices(v.groupVersions(v.filtered("/invoices", invoicesKind.names()...)))
}

// groupVersions asks the API for one item per invoice, unless the user wants every version.
func (v *visit) groupVersions(target string) string {
	if v.field("versions") != "" {
		return target
	}
	return link(target, "grouped", "true")
}

func (v *visit) showInvoices(target string) (err error) {
	view := invoicesView{Statuses: invoiceStatuses}
	if view.listView, err = loadList[api.Invoice](v, invoicesKind, target); err != nil {
		return err
	}
	view.Partners = v.checkedPartners(view.Partners)
	periods := view.Chips[:1+len(invoicesKind.shortcuts)]
	for i := range periods {
		periods[i].Link = link(periods[i].Link, "from", "", "to", "")
	}
	periods[0] = listChip{Label: say("invoices.all_time"), Link: link(periods[0].Link, "period", ""),
		Active: v.field("period")+v.field("from")+v.field("to") == ""}
	if cause := v.field("cause"); cause != "" {
		view.Chips[len(view.Chips)-1].Label = say("lists.filter", say("invoices.cause_label"), status.CauseTitle(cause))
	}
	if view.Organisations, err = v.organisationChips(); err != nil {
		return err
	}
	if target == "" || view.Limits.Truncated {
		return v.show("invoices", view)
	}
	view.Export = v.invoicesURL("/invoices/export")
	if v.field("cursor") == "" { // the totals read the whole period, so later pages do without them
		sums := v.groupVersions(link(v.invoicesURL("/invoices/totals"), "status", ""))
		if v.field("totals") == "" { // a busy month must not delay the list
			sums = link(sums, "quick", "true")
		}
		totals, err := get[api.InvoiceTotals](v, sums)
		if err != nil {
			return err
		}
		view.Totals = v.statusTotals(slices.Concat(totals.Unbooked, totals.Items))
		view.NeedsPeriod = totals.NeedsPeriod
		if v.field("period")+v.field("from") != "" {
			view.Calculate = link(v.invoicesURL("/invoices"), "totals", "true")
		}
	}
	return v.show("invoices", view)
}

func (v *visit) organisationChips() ([]listChip, error) {
	organisations, err := v.checkingOrganisations()
	chosen := v.field("organisation")
	if err != nil || len(organisations) < 2 && chosen == "" {
		return nil, err
	}
	chip := func(id, label string) listChip {
		return listChip{Label: label, Link: link(v.invoicesURL("/invoices"), "organisation", id), Active: id == chosen}
	}
	chips := []listChip{chip("", say("invoices.all_organisations"))}
	for _, o := range organisations {
		chips = append(chips, chip(o.ID, cmp.Or(o.Configuration.Name, o.ID)))
	}
	return chips, nil
}

func (v *visit) statusTotals(totals []api.InvoiceTotal) (list []statusTotal) {
	for _, name := range invoiceStatuses {
		s := statusTotal{Status: name, Link: link(v.invoicesURL("/invoices"), "status", name)}
		if v.field("status") == name {
			s.Link = link(s.Link, "status", "")
		}
		for _, t := range totals {
			if t.Status != name {
				continue
			}
			s.Count += t.Count
			s.Repeats += t.Repeats
			if t.Amount.Valid() {
				s.Amounts = append(s.Amounts, t)
			}
		}
		if s.Count > 0 {
			list = append(list, s)
		}
	}
	return list
}

func (v *visit) exportInvoices() error {
	return v.download(v.groupVersions(v.invoicesURL("/invoices/export")))
}

// moved redirects to another page.
func (v *visit) moved(to string) error {
	http.Redirect(v.w, v.r, to, http.StatusSeeOther)
	return nil
}
