package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
)

// page is a page of the console.
type page struct {
	name, path string
	find       func(context.Context, *gateway) (path string, err error) // for a page about a record of the history
	readme     string                                                   // the file name of its screenshot in the README or the manual
	choose     string                                                   // the decision to select
	set        string                                                   // the only set of data that has it, if that is not the history
}

var pages = []page{
	{name: "overview", path: "/", readme: "overview.png"},
	{name: "queue", path: "/queue", readme: "queue.png"},
	{name: "blocked", find: blockedFor("order-mismatch"), readme: "blocked-invoice.png"},
	{name: "duplicate", find: blockedFor("possible-duplicate"), choose: "reject", readme: "renumbered-invoice.png"},
	{name: "drift", find: lastOf("/drift?state=open&partner=juniper-flats", "/drift/%s", "alert_id"), choose: "replace", readme: "drift-review.png"},
	{name: "despatch", set: despatch, find: lastOf("/documents", "/documents/%s", "document_id"), choose: "replace", readme: "drift-despatch.png"},
	{name: "segments", set: despatch, find: lastOf("/documents", "/documents/%s?view=side", "document_id"), readme: "drift-segments.png"},
	{name: "flood", find: flood, readme: "drift-row.png"},
	{name: "messages", path: "/messages"},
	{name: "message", find: lastOf("/documents?partner=muster-kaffee&class=invoice&limit=12", "/messages/%s/%s", "partner", "message_id")},
	{name: "invoices", path: "/invoices"},
	{name: "documents", path: "/documents"},
	{name: "document", find: lastOf("/documents?partner=muster-kaffee&class=invoice&limit=12", "/documents/%s", "document_id")},
	{name: "sent", path: "/sent"},
	{name: "sent-message", find: lastOf("/outbound/messages?limit=1", "/sent/%s", "outbound_id")},
	{name: "report", path: "/reports/prevented"},
	{name: "failures", path: "/failures"},
	{name: "partners", path: "/partners"},
	{name: "partner", find: func(context.Context, *gateway) (string, error) { return "/partners/marschland", nil }},
	{name: "new-partner", path: "/partners/_new"},
	{name: "sheet", find: func(context.Context, *gateway) (string, error) { return "/partners/marschland/sheet", nil }},
	{name: "suppliers", path: "/suppliers"},
	{name: "erp", path: "/erp"},
	{name: "organisation", path: "/organisation"},
	{name: "connections", path: "/connections"},
	{name: "outbox", path: "/outbox"},
	{name: "retention", path: "/retention/partners"},
	{name: "users", path: "/users"},
	{name: "audit", path: "/audit"},
	{name: "settings", path: "/settings"},
}

// selectPages returns the pages with the given comma-separated names, or all pages if there are none.
func selectPages(names string) (selected []page, err error) {
	if names == "" {
		return pages, nil
	}
	var known []string
	for _, p := range pages {
		known = append(known, p.name)
	}
	for name := range strings.SplitSeq(names, ",") {
		i := slices.Index(known, name)
		if i < 0 {
			return nil, fmt.Errorf("unknown page %q: expected one of %s", name, strings.Join(known, ", "))
		}
		selected = append(selected, pages[i])
	}
	return selected, nil
}

// list returns the items of an API list, which must not be empty.
func (g *gateway) list(ctx context.Context, path string) ([]map[string]any, error) {
	var list struct{ Items []map[string]any }
	if err := g.call(ctx, http.MethodGet, path, "", &list); err != nil {
		return nil, err
	}
	if len(list.Items) == 0 {
		return nil, fmt.Errorf("%s lists nothing", path)
	}
	return list.Items, nil
}

// lastOf finds the page of the last item that an API request lists, by filling format with the item's fields.
func lastOf(request, format string, fields ...string) func(context.Context, *gateway) (string, error) {
	return func(ctx context.Context, g *gateway) (string, error) {
		items, err := g.list(ctx, request)
		if err != nil {
			return "", err
		}
		var values []any
		for _, field := range fields {
			values = append(values, url.PathEscape(fmt.Sprint(items[len(items)-1][field])))
		}
		return fmt.Sprintf(format, values...), nil
	}
}

// flood finds the page of the row of equal drifts, with the preview of a decision.
func flood(ctx context.Context, g *gateway) (string, error) {
	items, err := g.list(ctx, "/queue?causes=grouped&kind=drift")
	for _, item := range items {
		if item["problem"] != nil && item["group"] == nil {
			return fmt.Sprint(item["console_path"], "&decision=replace"), nil
		}
	}
	return "", cmp.Or(err, errors.New("the queue has no row of equal drifts"))
}

// blockedFor finds the page of an invoice that is blocked for a reason.
func blockedFor(reason string) func(context.Context, *gateway) (string, error) {
	return lastOf("/payments?status=blocked&reason="+reason, "/documents/%s", "document_id")
}

// inSet reports whether the page is saved for a set of data.
func (p page) inSet(set string) bool {
	if p.set != "" {
		return p.set == set
	}
	return set == history || set == empty && p.find == nil
}
