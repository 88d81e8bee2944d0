package apiserver

import (
	"net/http"
	"strings"

	"github.com/edigw/edigw/internal/store/accounts"
)

// metricsRoute serves all metrics to a token, including the amounts. It is not part of the versioned API.
var metricsRoute = Route{
	Method: http.MethodGet, Path: "/metrics", Role: accounts.Viewer, amounts: revealsAmounts,
	do: func(c *call) error {
		c.api.Metrics.ServeHTTP(c.w, c.r)
		return nil
	},
}

// metrics ignores credentials other than a bearer token, which are meant for a proxy.
func (a *Server) metrics(w http.ResponseWriter, r *http.Request) {
	if scheme, _, _ := strings.Cut(r.Header.Get("Authorization"), " "); strings.EqualFold(scheme, "Bearer") {
		a.handle(&metricsRoute)(w, r)
		return
	}
	a.PublicMetrics.ServeHTTP(w, r)
}
