package apiserver

import (
	"cmp"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/status"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/invoices"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/documents"
)

var invoiceFilters = []Parameter{
	{"status", Text, append([]string{invoices.Unbooked}, invoices.Statuses...),
		`Filter by status. "unbooked" selects received, held, blocked and released, without copies, and ` +
			"without a replacement whose original is still booked"},
	partnerFilter,
	{"organisation", Text, nil, "Filter by the ID of the partner's current organisation"},
	{"supplier", Text, nil, "Filter by part of the supplier's or partner's name, or by vendor number"},
	{"number", Text, nil, "Filter by the exact invoice number"},
	{"q", Text, nil, "Search by name, number or amount, as in the list of documents"},
	{"period", Text, periodParameter.Values, "The period of receipt, in UTC"},
	{"from", Day, nil, `The first day of receipt in UTC. "from" and "to" take precedence over "period"`},
	{"to", Day, nil, "The last day of receipt in UTC"},
	{"issue_from", Day, nil, "The first invoice date"},
	{"issue_to", Day, nil, "The last invoice date"},
	{"due_from", Day, nil, "The first due date"},
	{"due_to", Day, nil, "The last due date"},
	{"currency", Text, nil, `An ISO 4217 code, or "none"`},
	{"cause", Text, nil, "Filter by the cause of the status, or by the reason why the invoice needed a person"},
	{"original", ID, nil, `Return the suspected copies of this document. It cannot be combined with "q"`},
	{"versions", Text, []string{"true"}, "Include replaced versions, cancellation messages and tests"},
}

var groupedParameter = Parameter{"grouped", Text, []string{"true"}, "Treat all versions of an invoice as one item, which " +
	"matches if any of them does, and add up each debt once"}

var invoiceRoutes = []Route{{
	Method: http.MethodGet, Path: "/invoices", Role: accounts.Viewer, amounts: redactsAmounts,
	id: "listInvoices", do: (*call).listInvoices, Query: slices.Concat(invoiceFilters, []Parameter{groupedParameter}, paging),
	summary: "List invoices with their status, newest first",
	description: "Held and rejected invoices are included. Without period or from, about 20,000 documents are examined " +
		"per page, so a page may be short or empty and still include a next cursor.",
	response: ok[api.Page[api.Invoice]]("A page").linked("item", "showInvoice", "invoice_id", "/items/0/invoice_id"),
}, {
	Method: http.MethodGet, Path: "/invoices/totals", Role: accounts.Viewer, amounts: redactsAmounts,
	id: "showInvoiceTotals", do: (*call).showInvoiceTotals,
	Query: append([]Parameter{{"quick", Text, []string{"true"}, "Give up after about 20,000 documents, as without a period"}, groupedParameter},
		invoiceFilters...),
	summary:  "Add up invoices by status and currency",
	response: ok[api.InvoiceTotals]("The totals"),
}, {
	Method: http.MethodGet, Path: "/invoices/automation", Role: accounts.Viewer, amounts: noAmounts,
	id: "showAutomation", do: (*call).showAutomation, Query: slices.Concat(invoiceFilters, []Parameter{groupedParameter}),
	summary:  "Count the invoices that needed no person, and the causes of the rest",
	response: ok[api.Automation]("The counts"),
}, {
	// The handler redacts each value before it formats it, because redactsAmounts permits only JSON.
	Method: http.MethodGet, Path: "/invoices/export", Role: accounts.Viewer, amounts: noAmounts,
	id: "exportInvoices", do: (*call).exportInvoices, Query: slices.Concat(invoiceFilters, []Parameter{groupedParameter}),
	summary:     "Export invoices as CSV, with one signed row each",
	description: "The export is recorded in the audit log. If it fails, the connection is closed before the response ends.",
	response:    file("The invoices, with a header row (RFC 4180, UTF-8)", csvType),
}, {
	Method: http.MethodGet, Path: "/invoices/{invoice_id}", Role: accounts.Viewer, amounts: redactsAmounts,
	id: "showInvoice", do: (*call).showInvoice,
	summary:  "Get an invoice with its status",
	response: ok[api.Invoice]("The invoice"),
}}

// invoiceFilter interprets invoiceFilters. It first describes any invoice that has just been held or rejected.
func (c *call) invoiceFilter() (f invoices.Filter, err error) {
	if err := invoices.IndexLatest(c.ctx(), c.api.Gateway); err != nil {
		c.api.Log.WarnContext(c.ctx(), "the latest held and rejected invoices may be missing from a list", "err", err)
		c.w.Header().Set(api.TruncatedHeader, "true")
		c.w.Header().Set(api.IndexingHeader, "true")
	}
	t := c.text
	f = invoices.Filter{Status: t["status"], Partner: t["partner"], Number: t["number"], Currency: t["currency"],
		Cause: t["cause"], IssueFrom: t["issue_from"], IssueTo: t["issue_to"], DueFrom: t["due_from"], DueTo: t["due_to"],
		Versions: t["versions"] != "", Grouped: t["grouped"] != "", Quick: t["quick"] != ""}
	for _, prefix := range []string{"", "issue_", "due_"} {
		if from, to := prefix+"from", prefix+"to"; t[to] != "" && t[to] < t[from] {
			return f, AsProblem(unfitParameter("parameter %q must not be before %q", to, from)).About(to)
		}
	}
	f.From, _ = time.Parse(time.DateOnly, t["from"]) // parseQuery has checked it, unless it is absent
	if last, err := time.Parse(time.DateOnly, t["to"]); err == nil {
		f.To = last.AddDate(0, 0, 1)
	}
	if t["period"] != "" && t["from"]+t["to"] == "" {
		period, err := c.reportFilter()
		if err != nil {
			return f, err
		}
		f.From, f.To = period.From, period.To
	}
	f.Original, _ = uuid.Parse(t["original"]) // parseQuery has checked it, unless it is absent
	if t["original"] != "" && t["q"] != "" {
		return f, AsProblem(unfitParameter(`parameter "original" cannot be combined with "q"; remove one of them`)).About("q")
	}
	if id := t["organisation"]; id != "" {
		if f.Partners, err = c.partnersOfOrganisation(id); err != nil {
			return f, err
		}
	}
	if supplier := strings.TrimSpace(t["supplier"]); supplier != "" {
		named := nameMatcher(strings.Fields(supplier))
		f.Supplier = func(i *invoices.Invoice) bool {
			p := c.api.Gateway.Partner(i.Partner)
			return i.VendorNumber == supplier || named(i.Supplier) || p != nil && named(cmp.Or(p.Name, p.ID))
		}
	}
	if strings.TrimSpace(t["q"]) != "" {
		f.Search, err = c.invoiceSearch()
	}
	return f, err
}

// partnersOfOrganisation rejects an unknown ID, because empty totals would look like a month without invoices.
func (c *call) partnersOfOrganisation(id string) (map[string]bool, error) {
	organisations, err := c.api.Partners.Organisations(c.ctx())
	if err != nil {
		return nil, err
	}
	var known []string
	for _, o := range organisations {
		known = append(known, o.ID)
	}
	if !slices.Contains(known, id) {
		return nil, AsProblem(unfitParameter("unknown organisation %q: expected one of %q", id, known)).About("organisation")
	}
	all, err := c.api.Partners.Summaries(c.ctx())
	members := map[string]bool{}
	for _, p := range all {
		members[p.ID] = p.Organisation == id
	}
	return members, err
}

// invoiceSearch interprets the parameter q. It marks the response as truncated if too many documents match.
func (c *call) invoiceSearch() (*invoices.Search, error) {
	partners, err := c.partners()
	if err != nil {
		return nil, err
	}
	named, found, next, err := c.searchDocuments(partners, documents.Filter{Class: model.ClassInvoice}, uuid.Nil, api.MaxLimit)
	if err != nil {
		return nil, err
	}
	if next != "" {
		c.w.Header().Set(api.TruncatedHeader, "true")
	}
	s := &invoices.Search{Partners: named}
	for _, d := range found {
		s.Documents = append(s.Documents, d.ID)
	}
	readings, err := c.readings(partners, true)
	for _, r := range readings {
		reading := invoices.Reading{Partners: r.partners, Reference: r.reference, Term: c.term(r.reference)}
		for _, seller := range r.sellers {
			reading.Sellers = append(reading.Sellers, seller.Name)
		}
		s.Readings = append(s.Readings, reading)
	}
	return s, err
}

// completeInvoiceFilter is invoiceFilter for a result that would mislead if it were partial.
func (c *call) completeInvoiceFilter() (invoices.Filter, error) {
	f, err := c.invoiceFilter()
	if err == nil && f.Search != nil && c.w.Header().Get(api.TruncatedHeader) != "" {
		err = AsProblem(unfitParameter("the search may not find every matching invoice; filter by supplier and period instead")).About("q")
	}
	return f, err
}

func (c *call) findInvoices(f invoices.Filter, before uuid.UUID, limit int) (items []api.Invoice, next uuid.UUID, err error) {
	list, next, err := c.status().Invoices().List(c.ctx(), f, before, limit)
	items = make([]api.Invoice, len(list))
	for n, i := range list {
		items[n] = c.status().InvoiceOf(i)
	}
	return items, next, err
}

func (c *call) listInvoices() error {
	before, err := c.cursorID()
	if err != nil {
		return err
	}
	f, err := c.invoiceFilter()
	if err != nil {
		return err
	}
	items, next, err := c.findInvoices(f, before, c.limit)
	if err != nil {
		return err
	}
	page := api.Page[api.Invoice]{Items: items}
	if next != uuid.Nil {
		page.Next = c.after(next.String())
	}
	return c.reply(http.StatusOK, page)
}

func (c *call) showInvoice() error {
	id, err := c.pathID("invoice_id")
	if err != nil {
		return err
	}
	i, err := c.status().Invoices().Get(c.ctx(), id)
	if err != nil {
		return err
	}
	if i == nil {
		return &api.Problem{Status: http.StatusNotFound, Type: "not-found",
			Detail: "no invoice has the ID " + id.String() + "; if it was held and has been accepted since, search for its number; " +
				"without payment checks, it is only a document"}
	}
	return c.reply(http.StatusOK, c.status().InvoiceOf(i))
}

func (c *call) showInvoiceTotals() error {
	f, err := c.completeInvoiceFilter()
	if err != nil {
		return err
	}
	totals, complete, err := c.status().Invoices().Totals(c.ctx(), f)
	if err != nil {
		return err
	}
	out := api.InvoiceTotals{Items: []api.InvoiceTotal{}, NeedsPeriod: !complete}
	for _, t := range totals {
		if t.Status == invoices.Unbooked {
			out.Unbooked = append(out.Unbooked, api.InvoiceTotal(t))
		} else {
			out.Items = append(out.Items, api.InvoiceTotal(t))
		}
	}
	return c.reply(http.StatusOK, out)
}

func (c *call) showAutomation() error {
	f, err := c.completeInvoiceFilter()
	if err != nil {
		return err
	}
	work, err := c.status().Invoices().ManualCauses(c.ctx(), f)
	if err != nil {
		return err
	}
	out := api.Automation{Invoices: work.Invoices, Touchless: work.Touchless, Sampled: work.Sampled, Causes: []api.ManualCause{}}
	for cause, n := range work.Causes {
		out.Causes = append(out.Causes, api.ManualCause{Cause: cause, Title: status.CauseTitle(cause), Count: n})
	}
	slices.SortFunc(out.Causes, func(a, b api.ManualCause) int { return cmp.Or(b.Count-a.Count, cmp.Compare(a.Cause, b.Cause)) })
	return c.reply(http.StatusOK, out)
}
