package apiserver

import (
	"errors"
	"net/http"
	"slices"
	"strings"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/outbox"
)

var outboundDeliveryRoutes = []Route{{
	Method: http.MethodGet, Path: "/outgoing", Role: accounts.Viewer, amounts: noAmounts,
	id: "showOutgoing", do: (*call).showOutgoing,
	summary: "Get the state and backlog of outbound delivery",
	response: ok[api.OutboundDelivery]("The outbound delivery state, which is shared by all gateway " +
		"processes"),
}, {
	Method: http.MethodPost, Path: "/outgoing/hold", Role: accounts.Operator, amounts: noAmounts,
	id: "holdOutgoing", do: (*call).holdOutgoing,
	summary:  "Pause outbound delivery, allowing requests in progress to finish",
	request:  jsonBody[api.OutboundPause](`{"reason": "The ERP system is being restored from a backup"}`),
	response: ok[api.OutboundDelivery]("The updated state"),
}, {
	Method: http.MethodPost, Path: "/outgoing/confirm", Role: accounts.Admin, amounts: noAmounts,
	id: "confirmOutgoing", do: (*call).confirmOutgoing,
	summary: "Resume outbound delivery",
	description: "After a database restore, this request also confirms that the restored database is the " +
		"production database. The backlog is returned in the response and recorded in the audit log.",
	request:  jsonBody[api.OutboundResumption](`{"note": "The original gateway has been shut down"}`),
	response: ok[api.OutboundDelivery]("The updated state and the backlog"),
}}

func (c *call) outgoingNow() (o api.OutboundDelivery, err error) {
	if o.Hold, err = c.api.Outgoing.Standing(c.ctx()); err != nil {
		return o, err
	}
	if o.Held && o.By == "" && c.api.RestoreWarning != nil {
		warning, err := c.api.RestoreWarning(c.ctx())
		if err != nil {
			return o, err
		}
		if warning != "" {
			o.Reason += "; " + warning
		}
	}
	list, err := c.api.Partners.Summaries(c.ctx())
	if err != nil {
		return o, err
	}
	var ids []string
	for _, p := range list {
		ids = append(ids, p.ID, p.Organisation) // our keys' events are the organisation's
	}
	slices.Sort(ids)
	ids = slices.Compact(ids)
	o.Waiting, err = c.api.Outgoing.Waiting(c.ctx(), ids)
	return o, err
}

// showOutgoing says whether anything may leave, and what waits.
func (c *call) showOutgoing() error {
	o, err := c.outgoingNow()
	if err != nil {
		return err
	}
	return c.reply(http.StatusOK, o)
}

// holdOutgoing pauses outbound delivery.
func (c *call) holdOutgoing() error {
	var asked api.OutboundPause
	if err := c.decode(&asked); err != nil {
		return err
	}
	if strings.TrimSpace(asked.Reason) == "" {
		return &api.Problem{Status: http.StatusUnprocessableEntity, Type: "not-as-asked",
			Detail: "reason is required; it is shown to other operators while outbound delivery is paused"}
	}
	if err := c.api.Change(c.ctx(), c.who, accounts.Entry{Action: "outgoing.held", Subject: "outgoing"}, asked, outbox.HoldAll(c.who.Person, asked.Reason)); err != nil {
		return err
	}
	return c.showOutgoing()
}

// confirmOutgoing resumes outbound delivery. The response and the audit log record the backlog.
func (c *call) confirmOutgoing() error {
	var asked api.OutboundResumption
	if err := c.decode(&asked); err != nil {
		return err
	}
	if strings.TrimSpace(asked.Note) == "" {
		return &api.Problem{Status: http.StatusUnprocessableEntity, Type: "not-as-asked",
			Detail: "note is required: explain why it is safe to resume outbound delivery from this database; the note is stored in the audit log"}
	}
	was, err := c.outgoingNow()
	if err != nil {
		return err
	}
	err = c.api.Change(c.ctx(), c.who, accounts.Entry{Action: "outgoing.confirmed", Subject: "outgoing"},
		map[string]any{"note": asked.Note, "reason": was.Reason, "held_since": was.Since, "waiting": was.Waiting}, outbox.Confirm(c.who.Person))
	if errors.Is(err, outbox.ErrNotHeld) {
		return &api.Problem{Status: http.StatusConflict, Type: "not-decided", Detail: err.Error()}
	}
	if err != nil {
		return err
	}
	now, err := c.api.Outgoing.Standing(c.ctx())
	if err != nil {
		return err
	}
	return c.reply(http.StatusOK, api.OutboundDelivery{Hold: now, Waiting: was.Waiting})
}
