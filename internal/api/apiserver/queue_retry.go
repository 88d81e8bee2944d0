package apiserver

import (
	"fmt"
	"net/http"
	"slices"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/queue"
	"github.com/edigw/edigw/internal/projection"
	"github.com/edigw/edigw/internal/store/accounts"
)

func (c *call) retryQueueItems() error {
	var asked api.QueueRetry
	if err := c.decode(&asked); err != nil {
		return err
	}
	chosen, _, err := c.queueItems(asked.Items)
	if err != nil {
		return err
	}
	if i := slices.IndexFunc(chosen, func(w queue.Item) bool { return !w.Retryable }); i >= 0 {
		return notAsAsked(fmt.Sprintf("item %s cannot be retried, so nothing was changed; decide or fix it at %s",
			chosen[i].ID, chosen[i].Page))
	}
	for _, w := range chosen {
		if err := c.retry(w); err != nil {
			return err
		}
	}
	notFound := slices.DeleteFunc(asked.Items, func(id string) bool {
		return slices.ContainsFunc(chosen, func(w queue.Item) bool { return w.ID == id || w.ProblemID == id })
	})
	return c.reply(http.StatusOK, api.QueueRetried{Retried: len(chosen), NotFound: notFound})
}

// retry asks a background job to try the document of a retryable item again.
func (c *call) retry(w queue.Item) error {
	entry := accounts.Entry{Action: "queue.retried", Subject: w.SetAside.ID.String(), Partner: w.Partner}
	detail := map[string]string{"job": w.SetAside.Job, "console_path": w.Page}
	return c.api.Change(c.ctx(), c.who, entry, detail, projection.Retry(w.SetAside.Job, w.SetAside.ID))
}
