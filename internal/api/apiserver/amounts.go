package apiserver

import (
	"net/http"
	"slices"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/accounts"
)

// amountRule states what a route does for a user whose amounts are withheld. Routes that issue credentials,
// change rights or direct documents elsewhere count as revealing, because the user could lift the restriction with them.
type amountRule int

const (
	// revealsAmounts refuses the request. A route without a rule is refused as well.
	revealsAmounts amountRule = iota + 1
	// redactsAmounts passes the response through withoutAmounts. A response that bypasses reply is refused.
	redactsAmounts
	// noAmounts leaves the response unchanged. It is for routes that return nothing taken from a payload.
	noAmounts
)

func amountsWithheld() *api.Problem {
	return &api.Problem{Status: http.StatusForbidden, Type: "not-allowed",
		Detail: "amounts are withheld from this user, and this operation could reveal them; an administrator can restore access"}
}

// run calls the handler of an admitted request. It is the only place that enforces withheld amounts, for both the API
// and the console.
func (c *call) run() error {
	defer c.comparing.free()
	if c.route.Method != http.MethodGet && c.route.Role.AtLeast(accounts.Operator) {
		defer c.api.problems.stale.Store(true)
	}
	if c.who.SeesAmounts() {
		return c.route.do(c)
	}
	_, forPage := c.w.(*Recorder)
	// The results of a search by amount reveal amounts, even if the results do not contain them.
	byAmount := slices.ContainsFunc(c.route.Query, func(p Parameter) bool { return p.Kind == Decimal && c.text[p.Name] != "" })
	switch rule := c.route.amounts; {
	case rule != noAmounts && rule != redactsAmounts, byAmount, !forPage && c.route.exposes == wholeDocuments:
		return amountsWithheld()
	case rule == noAmounts:
		return c.route.do(c)
	}
	w := &redactingWriter{to: c.w}
	c.w = w
	err := c.route.do(c)
	c.w = w.to
	if w.bypassed {
		return amountsWithheld()
	}
	return redactError(err)
}

// redactingWriter replaces the ResponseWriter of a route that redacts amounts. Only reply can write a body through it.
type redactingWriter struct {
	to       http.ResponseWriter
	bypassed bool
}

func (w *redactingWriter) Header() http.Header { return w.to.Header() }

func (w *redactingWriter) WriteHeader(status int) {
	if status == http.StatusNoContent {
		w.to.WriteHeader(status)
	} else {
		w.bypassed = true
	}
}

func (w *redactingWriter) Write([]byte) (int, error) {
	w.bypassed = true
	return 0, amountsWithheld()
}
