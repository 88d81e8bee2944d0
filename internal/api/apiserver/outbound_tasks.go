package apiserver

import (
	"errors"
	"net/http"
	"strings"

	"github.com/google/uuid"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/outbox"
)

var outboundTaskRoutes = []Route{{
	Method: http.MethodGet, Path: "/effects", Role: accounts.Viewer, amounts: redactsAmounts,
	id: "listEffects", do: (*call).listEffects, Query: effectFilters,
	summary: "List outbound tasks, newest first",
	response: ok[api.Page[api.OutboundTask]]("A page of outbound tasks. The filter state=stuck matches tasks " +
		"in the given_up or unknown state"),
}, {
	Method: http.MethodPost, Path: "/effects/resolve", Role: accounts.Operator, amounts: redactsAmounts,
	id: "resolveEffect", do: (*call).resolveEffect,
	summary: "Resolve an outbound task that failed permanently or has an unknown result",
	request: jsonBody[api.TaskResolution](`{"partner": "acme", "event_id": "01980c3e-1b2c-7d3e-8f40-5162738495a6",
			"target": "folder", "as": "done", "note": "The file is in the folder"}`),
	response: noContent("Resolved"),
}}

var effectFilters = append([]Parameter{
	partnerFilter,
	{"target", Text, nil, ""},
	{"state", Text, []string{"pending", "started", "done", "given_up", "unknown", "stuck"}, ""},
}, paging...)

func effectOf(e *outbox.Effect) api.OutboundTask {
	out := api.OutboundTask{Effect: e, State: e.State.String()}
	if e.State == outbox.Pending || e.State == outbox.Started {
		at := e.DueAt.UTC()
		out.Next = &at
	}
	return out
}

// listEffects gives effects, those of the latest events first.
func (c *call) listEffects() error {
	f := outbox.EffectFilter{Partner: c.text["partner"], Target: c.text["target"], Limit: c.limit + 1}
	switch word := c.text["state"]; word {
	case "":
	case "stuck":
		f.States = []outbox.State{outbox.GivenUp, outbox.Unknown}
	default:
		f.States = []outbox.State{outbox.StateOf(word)}
	}
	if c.cursor != "" {
		var id string
		f.Before = &outbox.EffectRef{}
		id, f.Before.Partner, _ = strings.Cut(c.cursor, "\t")
		f.Before.Partner, f.Before.Target, _ = strings.Cut(f.Before.Partner, "\t")
		var err error
		if f.Before.Event, err = uuid.Parse(id); err != nil {
			return badCursor()
		}
	}
	list, err := c.api.Effects.List(c.ctx(), f)
	if err != nil {
		return err
	}
	items := make([]api.OutboundTask, len(list))
	for i, e := range list {
		items[i] = effectOf(e)
	}
	return c.reply(http.StatusOK, pageOf(&c.query, items, func(e api.OutboundTask) string {
		return e.Event.String() + "\t" + e.Partner + "\t" + e.Target
	}))
}

// resolveEffect ends by hand what waits for an operator.
func (c *call) resolveEffect() error {
	var asked api.TaskResolution
	if err := c.decode(&asked); err != nil {
		return err
	}
	if asked.As != "done" && asked.As != "repeat" {
		return &api.Problem{Status: http.StatusUnprocessableEntity, Type: "not-as-asked", Detail: `the field "as" must be "done" or "repeat"`}
	}
	if asked.Target == "" && asked.As == "done" {
		return &api.Problem{Status: http.StatusUnprocessableEntity, Type: "not-as-asked", Detail: "target is required"}
	}
	r := outbox.EffectRef{Partner: asked.Partner, Event: asked.Event, Target: asked.Target}
	err := c.api.Gateway.ResolveEffect(c.ctx(), r, asked.As == "repeat", asked.Note, c.person())
	var no *gateway.Refusal
	switch {
	case errors.As(err, &no):
		return &api.Problem{Status: http.StatusUnprocessableEntity, Type: "not-as-asked", Detail: no.Error()}
	case errors.Is(err, outbox.ErrNotStuck):
		detail := "the outbound task cannot be resolved: it does not exist, is finished, or is still being retried"
		if asked.Target == "" {
			detail = "this partner has no separately delivered acknowledgement with this ID, or the acknowledgement is currently being sent or has been superseded"
		}
		return &api.Problem{Status: http.StatusNotFound, Type: "not-found", Detail: detail}
	case err != nil:
		return err
	}
	c.w.WriteHeader(http.StatusNoContent)
	return nil
}
