package web

import (
	"net/http"
	"slices"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/projection/baselines"
	"github.com/edigw/edigw/internal/store/outbox"
)

func (v *visit) acknowledgements() error {
	return showQueue[api.SentAcknowledgement](v, "acknowledgements", "/acknowledgements", "state", "acceptance", "reference", "message_id")
}

func (v *visit) resendAcknowledgement() error {
	body := map[string]string{"partner": v.field("of"), "event_id": v.field("event"), "as": "repeat", "note": v.field("why")}
	return v.errand("/effects/resolve", body, "/acknowledgements", say("acks.resend.done"))
}

func (v *visit) gaps() error {
	return showQueue[*baselines.Gap](v, "gaps", "/gaps?state=open", "state")
}

func (v *visit) dismissGap() error {
	return v.errand(at("gaps", v.field("of"), v.field("gap"), "dismiss"), map[string]string{"reason": v.field("why")}, "/gaps", say("gaps.dismiss.done"))
}

func (v *visit) outbox() (err error) {
	var view struct {
		queueView[api.OutboundTask]
		Outgoing api.OutboundDelivery
	}
	if view.queueView, err = queueOf[api.OutboundTask](v, "/effects?state=stuck", "state"); err != nil {
		return err
	}
	if view.Outgoing, err = get[api.OutboundDelivery](v, "/outgoing"); err != nil {
		return err
	}
	return v.show("outbox", view)
}

func (v *visit) resolveEffect() error {
	body := map[string]string{"partner": v.field("of"), "event_id": v.field("event"), "target": v.field("target"), "as": v.field("as"), "note": v.field("why")}
	return v.errand("/effects/resolve", body, "/outbox", wordOf("outbox.resolved", v.field("as")))
}

func (v *visit) subscription() error {
	route := at("subscriptions", v.param("subscription"))
	s, err := get[api.Subscription](v, route)
	if err != nil {
		return err
	}
	asides, err := get[api.Page[api.ParkedEvent]](v, v.filtered(route+"/set-aside"))
	if err != nil {
		return err
	}
	return v.show("subscription", struct {
		Subscription api.Subscription
		Aside        api.Page[api.ParkedEvent]
	}{s, asides})
}

func (v *visit) steerSubscription() error {
	route, act := at("subscriptions", v.param("subscription")), v.field("act")
	if !slices.Contains([]string{"pause", "resume", "retry", "resend", "dismiss"}, act) {
		return objection(http.StatusBadRequest, "error.form")
	}
	body := map[string]string{"partner": v.field("of"), "reason": v.field("why")}
	if event := v.field("event"); event != "" {
		body["event_id"] = event
	}
	notice := wordOf("subscription.done", act)
	if act == "retry" { // resuming a stream also ends its wait for the next attempt
		s, err := get[api.Subscription](v, route)
		if err != nil {
			return err
		}
		isPaused := func(t *outbox.Stream) bool { return t.Partner == body["partner"] && t.Paused != nil }
		if s.Paused != nil || slices.ContainsFunc(s.Streams, isPaused) {
			return objection(http.StatusConflict, "subscription.retry.paused")
		}
		act = "resume"
	}
	return v.errand(route+at(act), body, "/outbox"+route, notice)
}
