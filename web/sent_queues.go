package web

import (
	"net/http"
	"slices"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/outbound"
)

// failingQueues returns the queues whose last attempt failed, of one partner or, if that is empty, of all.
func (v *visit) failingQueues(partner string) ([]api.OutboundQueue, error) {
	page, err := get[api.Page[api.OutboundQueue]](v, "/outbound/queues?failing=true")
	return slices.DeleteFunc(page.Items, func(q api.OutboundQueue) bool { return partner != "" && q.Partner != partner }), err
}

func (v *visit) resumeQueue() error {
	q, err := post[api.OutboundQueue](v, at("outbound", "queues", v.param("partner"), "resume"), nil)
	if err != nil {
		return err
	}
	return v.done(link("/sent", "partner", q.Partner), say("sent.queue.resumed", q.Partner))
}

// filteredActions returns the actions to offer for all messages of a list. The list must be the first page, so that
// its first message is the newest, and be limited to one status or to the messages that need attention. It must not be
// the result of a search, which also lists similar numbers that an action would omit.
func (v *visit) filteredActions(list []*outbound.Message) []outbound.Action {
	if v.field("status")+v.field("needs_attention") == "" || v.field("cursor")+v.field("q") != "" || len(list) < 2 {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(outbound.Actions), func(a outbound.Action) bool {
		return !slices.ContainsFunc(list, func(m *outbound.Message) bool { return m.Refuses(a) == nil })
	})
}

// actOnFiltered applies an action to the messages that matched the list's filter when the list was shown.
func (v *visit) actOnFiltered() error {
	action := outbound.Action(v.field("act"))
	if !slices.Contains(outbound.Actions, action) || v.field("until") == "" {
		return objection(http.StatusBadRequest, "error.form")
	}
	target := link(v.filtered(at("outbound", "actions", action), sentKind.names()...), "until", v.field("until"), "limit", api.MaxLimit)
	result, err := post[api.OutboundActionResult](v, target, api.OutboundAction{Note: v.field("note")})
	if err != nil {
		return err
	}
	notice := say("sent.all.done", result.Applied, len(result.Skipped))
	if result.Applied == 0 {
		notice = caution + say("sent.all.none", len(result.Skipped))
	}
	if result.Next != "" {
		notice += caution + say("sent.all.more", api.MaxLimit)
	}
	return v.done(v.filtered("/sent", sentKind.names()...), notice)
}
