package main

import (
	"context"
	"crypto/rand"
	"net/http"
	"net/url"
	"regexp"
	"slices"

	"github.com/edigw/edigw/internal/api/apiserver"
	"github.com/edigw/edigw/web"
)

// walk measures every route and page. Those that only read come first, and those that delete last.
func (in *installation) walk(ctx context.Context, only *regexp.Regexp) error {
	selected := func(name string) bool { return only.MatchString(name) && !excepted("payables", name) }
	pages := &pageWalk{installation: in, selected: selected, forms: map[string]string{}}
	routes := func(methods ...string) error {
		for _, route := range apiserver.Routes {
			if name := route.Method + " /api/v1" + route.Path; slices.Contains(methods, route.Method) && selected(name) {
				if err := in.measureRoute(ctx, name, route); err != nil {
					return err
				}
			}
		}
		return nil
	}
	metrics := request{method: http.MethodGet, url: in.gateway.Access.URL + "/metrics", header: http.Header{}}
	if _, err := in.measureRead(ctx, "GET /metrics", metrics); err != nil {
		return err
	}
	if err := routes(http.MethodGet); err != nil {
		return err
	}
	if err := pages.read(ctx, web.Pages); err != nil {
		return err
	}
	if err := routes(http.MethodPost, http.MethodPatch); err != nil {
		return err
	}
	if err := pages.submit(ctx, web.Pages); err != nil {
		return err
	}
	return routes(http.MethodPut, http.MethodDelete)
}

// measureRead measures a request that changes nothing. If it seems to fail, it is repeated, since it may have filled a cache.
func (in *installation) measureRead(ctx context.Context, name string, r request) (response, error) {
	first, res, err := in.measureRequest(ctx, r)
	in.costs[name] = first
	base, known := in.base[name]
	if err != nil || !known || len(exceeding(base, first, resultGrowth(base, first))) == 0 {
		return res, err
	}
	second, res, err := in.measureRequest(ctx, r)
	in.costs[name] = least(first, second)
	return res, err
}

// measureRoute measures a route that changes data with its example, and one that reads with each of its queries.
func (in *installation) measureRoute(ctx context.Context, name string, route apiserver.Route) error {
	if err := in.keepDriftOpen(ctx); err != nil {
		return err
	}
	path, err := in.expand(route.Path)
	if err != nil {
		return err
	}
	if route.Method == http.MethodGet {
		for label, query := range in.queries(route.Query) {
			if _, err := in.measureRead(ctx, name+label, in.api(route.Method, path+query, "", "")); err != nil {
				return err
			}
		}
		return nil
	}
	query := url.Values{}
	for _, p := range route.Query {
		if value := map[string]string{"partner": mainPartner, "status": "queued"}[p.Name]; value != "" {
			query.Set(p.Name, value)
		}
	}
	operation := route.Method + " " + route.Path
	r := in.api(route.Method, path+"?"+query.Encode(), in.operations[operation].mediaType, in.example(operation))
	r.header.Set("Idempotency-Key", rand.Text())
	if in.operations[operation].needsETag {
		current, err := in.api(http.MethodGet, path, "", "").send(ctx)
		if err != nil {
			return err
		}
		r.header.Set("If-Match", current.header.Get("ETag"))
	}
	in.costs[name], _, err = in.measureRequest(ctx, r)
	return err
}

// queries returns, by label, no query and one for each parameter that has a subject or a list of values.
func (in *installation) queries(parameters []apiserver.Parameter) map[string]string {
	queries := map[string]string{"": ""}
	for _, p := range parameters {
		if value, known := in.subjects[p.Name]; known {
			queries["?"+p.Name] = "?" + p.Name + "=" + url.QueryEscape(value)
		}
		if len(p.Values) > 0 {
			query := "?" + p.Name + "=" + url.QueryEscape(p.Values[0])
			queries[query] = query
		}
		if p.Name == "q" {
			queries["?q=name"] = "?q=supplier"
		}
	}
	return queries
}
