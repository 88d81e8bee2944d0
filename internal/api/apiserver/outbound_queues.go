package apiserver

import (
	"errors"
	"net/http"
	"slices"
	"strings"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/store/accounts"
)

var outboundQueueRoutes = []Route{{
	Method: http.MethodGet, Path: "/outbound/queues", Role: accounts.Viewer, amounts: noAmounts,
	id: "listOutboundQueues", do: (*call).listOutboundQueues,
	summary:  "List the partners that have messages waiting, and whether their queues are paused",
	Query:    []Parameter{{"failing", Text, []string{"true"}, "Only queues whose last attempt failed"}},
	response: ok[api.Page[api.OutboundQueue]]("All queues, ordered by partner"),
}, {
	Method: http.MethodPost, Path: "/outbound/queues/{partner}/resume", Role: accounts.Operator, amounts: noAmounts,
	id: "resumeOutboundQueue", do: (*call).resumeOutboundQueue,
	summary:     "Retry a partner's queue now",
	description: "A paused queue sends one message, and resumes if that succeeds.",
	response:    ok[api.OutboundQueue]("The queue before the attempt"),
},
	filteredActionRoute(outbound.Release), filteredActionRoute(outbound.Cancel), filteredActionRoute(outbound.Resend),
	filteredActionRoute(outbound.Reissue), filteredActionRoute(outbound.Close),
}

func filteredActionRoute(action outbound.Action) Route {
	name := string(action)
	return Route{
		Method: http.MethodPost, Path: "/outbound/actions/" + name, Role: accounts.Operator, amounts: noAmounts,
		id: name + "OutboundMessages", do: func(c *call) error { return c.actOnMatching(action) },
		summary: strings.ToUpper(name[:1]) + name[1:] + " the outbound messages that match a filter",
		description: "The filter must include status or needs_attention. One request handles one page of messages, oldest " +
			"first, each with its own transaction and audit entry.",
		Query: slices.Concat(outboundFilters, []Parameter{
			{"until", ID, nil, "Ignore messages that are newer than the one with this ID"},
			{"dry_run", Text, []string{"true", "false"}, "Change nothing, and count the messages"},
		}, paging),
		request:  jsonBody[api.OutboundAction](`{"note": "The partner confirms that none arrived"}`),
		response: ok[api.OutboundActionResult]("The result for one page of messages"),
	}
}

func (c *call) listOutboundQueues() error {
	queues, err := c.api.Submissions.Store.Queues(c.ctx(), c.text["failing"] != "")
	if err != nil {
		return err
	}
	page := api.Page[api.OutboundQueue]{Items: []api.OutboundQueue{}}
	for _, q := range queues {
		page.Items = append(page.Items, api.OutboundQueue(q))
	}
	return c.reply(http.StatusOK, page)
}

func (c *call) resumeOutboundQueue() error {
	id, err := c.path("partner")
	if err != nil {
		return err
	}
	if _, err := c.api.Partners.Get(c.ctx(), id); err != nil {
		return err
	}
	store := c.api.Submissions.Store
	queues, err := store.Queues(c.ctx(), false)
	if err != nil {
		return err
	}
	queue := api.OutboundQueue{Partner: id}
	for _, q := range queues {
		if q.Partner == id {
			queue = api.OutboundQueue(q)
		}
	}
	entry := accounts.Entry{Who: c.who.Person, Role: c.who.Role, Action: "outbound.queue_resumed", Subject: id, Partner: id}
	if err := c.api.Record(c.ctx(), entry); err != nil {
		return err
	}
	if err := store.Resume(c.ctx(), id); err != nil {
		return err
	}
	return c.reply(http.StatusOK, queue)
}

// actOnMatching applies an action to one page of the matching messages. The oldest comes first, so that messages that
// are sent again keep their order.
func (c *call) actOnMatching(action outbound.Action) error {
	var asked api.OutboundAction
	if err := c.decode(&asked); err != nil {
		return err
	}
	f, err := c.outboundFilter()
	if err != nil {
		return err
	}
	if f.Status == "" && !f.NeedsAttention {
		return AsProblem(unfitParameter("an action on several messages needs the filter status or needs_attention")).About("status")
	}
	if f.After, err = c.cursorID(); err != nil {
		return err
	}
	f.OldestFirst = true
	f.Until, _ = uuid.Parse(c.text["until"]) // checked with the other parameters; zero if absent
	list, err := c.api.Submissions.Store.List(c.ctx(), f)
	if err != nil {
		return err
	}
	page := pageOf(&c.query, list, func(m *outbound.Message) string { return m.ID.String() })
	note, dryRun := strings.TrimSpace(asked.Note), c.text["dry_run"] == "true"
	for _, m := range page.Items {
		if err := checkNote(m, action, note); err != nil && !dryRun {
			return err
		}
	}
	result := api.OutboundActionResult{Skipped: []api.OutboundSkipped{}, Next: page.Next}
	for _, m := range page.Items {
		err := m.Refuses(action)
		if err == nil && !dryRun {
			_, err = c.api.ActOnOutbound(c.ctx(), c.who, m.OnlyInPresentStatus(), action, note)
		}
		if refusal, ok := errors.AsType[*outbound.Refusal](err); ok {
			result.Skipped = append(result.Skipped, api.OutboundSkipped{ID: m.ID, Number: m.Number, Reason: refusal.Detail})
		} else if err != nil {
			return err
		} else {
			result.Applied++
		}
	}
	return c.reply(http.StatusOK, result)
}
