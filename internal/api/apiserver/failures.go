package apiserver

import (
	"net/http"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/accounts"
)

var failureRoutes = []Route{{
	Method: http.MethodGet, Path: "/failures", Role: accounts.Viewer, amounts: redactsAmounts,
	id: "listFailures", do: (*call).listFailures, Query: failureFilters,
	summary: "List current failures with their causes and remedies",
	description: "Returns up to 100 of the work queue's failures of each kind. " +
		"Unknown senders and requests that left no journal entry are known only to the gateway process that " +
		"refused them.",
	response: ok[api.FailureList]("The failures, ordered by kind"),
}}

var failureFilters = []Parameter{{"kind", Text, api.FailureKinds, "Return only failures of this kind"}}

func (c *call) listFailures() error {
	list, err := c.api.queue.Failures(c.ctx(), c.who, c.text["kind"])
	if err != nil {
		return err
	}
	return c.reply(http.StatusOK, list)
}
