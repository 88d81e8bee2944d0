package apiserver

import (
	"context"
	"errors"
	"net/http"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/retention/purge"
)

func (c *call) showInventory() error {
	id, err := c.path("partner")
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(c.ctx(), purge.PreviewEnds)
	defer cancel()
	c.api.counting.Lock()
	defer c.api.counting.Unlock()
	v, err := c.api.Purger.Inventory(ctx, id, c.api.ReceiptLog)
	if errors.Is(err, context.DeadlineExceeded) && c.ctx().Err() == nil {
		return &api.Problem{Status: http.StatusServiceUnavailable, Type: "unavailable", RetryAfter: "3600",
			Detail: "the data could not be counted within " + purge.PreviewEnds.String() + "; try again when the load is lower"}
	}
	if err != nil {
		return err
	}
	return c.reply(http.StatusOK, v)
}
