package main

import (
	"context"
	"errors"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/go-chi/chi/v5"
	"golang.org/x/net/html"

	"github.com/edigw/edigw/web"
)

// pageWalk uses the console as a browser does. It opens every page and the links on it that have a query, and submits
// every form as it is shown.
type pageWalk struct {
	*installation
	selected func(name string) bool
	router   *chi.Mux
	forms    map[string]string // by the path of a form's action: a page that shows the form
}

func (w *pageWalk) request(method, target string, form url.Values) request {
	return request{method, w.gateway.Access.URL + target, form.Encode(),
		http.Header{"Cookie": {"edigw_session=" + w.session}, "Content-Type": {"application/x-www-form-urlencoded"}}}
}

// pathOf returns the path of the page that serves a target, such as /partners/{partner}, or "".
func (w *pageWalk) pathOf(method, target string) string {
	path, _, _ := strings.Cut(target, "?")
	return w.router.Find(chi.NewRouteContext(), method, path)
}

// read measures the pages that are opened with GET.
func (w *pageWalk) read(ctx context.Context, pages []web.Page) error {
	w.router = chi.NewRouter()
	for _, p := range pages {
		w.router.Method(p.Method, p.Path, http.NotFoundHandler())
	}
	links := map[string]string{} // by name
	for _, p := range pages {
		if p.Method != http.MethodGet {
			continue
		}
		document, err := w.open(ctx, "GET "+p.Path, p.Path)
		if err != nil {
			return err
		}
		for name, target := range w.linksOn(document) {
			if links[name] == "" {
				links[name] = target
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(links)) {
		if _, err := w.open(ctx, name, links[name]); err != nil {
			return err
		}
	}
	return nil
}

// open measures a page, and notes its forms. The target may have parameters.
func (w *pageWalk) open(ctx context.Context, name, target string) (*html.Node, error) {
	expanded, err := w.expand(target)
	if err != nil || !w.selected(name) {
		return &html.Node{}, err
	}
	res, err := w.measureRead(ctx, name, w.request(http.MethodGet, expanded, nil))
	if err != nil {
		return nil, err
	}
	document, err := parse(res)
	for action := range w.formsOn(document, expanded) {
		if w.forms[action] == "" {
			w.forms[action] = target
		}
	}
	return document, err
}

func parse(res response) (*html.Node, error) {
	if !strings.HasPrefix(res.header.Get("Content-Type"), "text/html") {
		return &html.Node{}, nil
	}
	return html.Parse(strings.NewReader(res.body))
}

// linksOn returns, by name, the first link of each kind that has a query, and a search with each search form.
func (w *pageWalk) linksOn(document *html.Node) map[string]string {
	links := map[string]string{}
	for n := range document.Descendants() {
		target := attribute(n, "href")
		if n.Data == "form" && attribute(n, "method") != "post" && fields(n).Has("q") {
			target = attribute(n, "action") + "?q=" + w.subjects["q"]
		}
		address, err := url.Parse(target)
		if err != nil || address.RawQuery == "" || address.Host != "" || w.pathOf(http.MethodGet, target) == "" {
			continue
		}
		query := address.Query()
		name := "GET " + w.pathOf(http.MethodGet, target) + "?" + strings.Join(slices.Sorted(maps.Keys(query)), "&")
		if query.Has("tab") {
			name += " " + query.Get("tab")
		}
		if links[name] == "" {
			links[name] = address.RequestURI()
		}
	}
	return links
}

// formsOn returns the first form of a page for each path that forms are posted to.
func (w *pageWalk) formsOn(document *html.Node, here string) map[string]request {
	forms := map[string]request{}
	for n := range document.Descendants() {
		action := attribute(n, "formaction")
		form := n
		switch {
		case action != "":
			for form != nil && form.Data != "form" {
				form = form.Parent
			}
		case n.Data != "form" || attribute(n, "method") != "post":
			continue
		case attribute(n, "action") == "":
			action = here
		default:
			action = attribute(n, "action")
		}
		action, _, _ = strings.Cut(action, "#")
		if path := w.pathOf(http.MethodPost, action); form != nil && path != "" && forms[path].url == "" {
			forms[path] = w.request(http.MethodPost, action, fields(form))
		}
	}
	return forms
}

// fields returns what a form submits with its first button, once its reasons are filled in and its choices made.
func fields(form *html.Node) url.Values {
	values := url.Values{}
	for n := range form.Descendants() {
		name, value := attribute(n, "name"), attribute(n, "value")
		switch kind := attribute(n, "type"); {
		case name == "", kind == "checkbox" && !has(n, "checked") && !has(n, "required"):
			continue
		case (kind == "radio" || n.Data == "button") && values.Has(name) && !has(n, "checked"):
			continue
		case kind == "radio":
			values.Del(name)
		case n.Data == "textarea" && n.FirstChild != nil:
			value = n.FirstChild.Data
		case n.Data == "select":
			for option := range n.Descendants() {
				if option.Data == "option" && (has(option, "selected") || value == "" && has(n, "required")) {
					value = attribute(option, "value")
				}
			}
		}
		if value == "" && (name == "note" || name == "reason" || name == "why" || name == "label") {
			value = "growth"
		}
		values.Add(name, value)
	}
	return values
}

func attribute(n *html.Node, key string) string {
	if i := slices.IndexFunc(n.Attr, func(a html.Attribute) bool { return a.Key == key }); i >= 0 {
		return n.Attr[i].Val
	}
	return ""
}

func has(n *html.Node, key string) bool {
	return slices.ContainsFunc(n.Attr, func(a html.Attribute) bool { return a.Key == key })
}

// submit measures the forms. Each is loaded again first, because earlier ones have changed the data.
func (w *pageWalk) submit(ctx context.Context, pages []web.Page) error {
	for _, p := range pages {
		name := "POST " + p.Path
		if p.Method != http.MethodPost || !w.selected(name) {
			continue
		}
		form, err := w.load(ctx, p.Path)
		switch {
		case err != nil:
			return err
		case form.url == "":
			w.costs[name] = cost{refusal: "no page shows this form"}
		default:
			if w.costs[name], _, err = w.measureRequest(ctx, form); err != nil {
				return err
			}
		}
	}
	return nil
}

// load returns the form that is posted to a path, or the zero value if no page shows it.
func (w *pageWalk) load(ctx context.Context, path string) (request, error) {
	if w.forms[path] == "" {
		return request{}, nil
	}
	if err := errors.Join(w.signIn(ctx), w.keepDriftOpen(ctx)); err != nil {
		return request{}, err
	}
	target, err := w.expand(w.forms[path])
	if err != nil {
		return request{}, err
	}
	res, err := w.request(http.MethodGet, target, nil).send(ctx)
	if err != nil {
		return request{}, err
	}
	document, err := parse(res)
	if err != nil {
		return request{}, err
	}
	return w.formsOn(document, target)[path], nil
}
