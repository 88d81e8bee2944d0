package apiserver

import (
	"net/http"

	"github.com/edigw/edigw/internal/api"
)

var failureFilters = []Parameter{{"kind", Text, api.FailureKinds}}

func (c *call) listFailures() error {
	list, err := c.status().Failures(c.ctx(), c.text["kind"])
	if err != nil {
		return err
	}
	return c.reply(http.StatusOK, *list)
}
