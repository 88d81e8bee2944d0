package web

import (
	"cmp"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/documents"
)

// responseTones has the tones of a response's states, and of the statuses of its outbound message.
var responseTones = map[string]string{
	"waiting": "info", "withheld": "warn", "failed": "bad",
	"queued": "info", "sent": "good", "delivered": "good", "accepted": "good",
	"held": "warn", "cancelled": "warn", "overdue": "warn", "unknown": "warn", "rejected": "bad",
}

// timelineResponse adds the response that notifies the supplier of a rejection.
func (v *visit) timelineResponse(t *documentTimeline, d *documents.Stored) (err error) {
	if t.Response, err = get[api.SupplierResponse](v, at("documents", d.ID, "response")); err != nil {
		return err
	}
	r := t.Response
	tone := responseTones[cmp.Or(r.Status, r.State)]
	switch {
	case r.State == "none":
	case r.State == "waiting":
		t.add("response", time.Time{}, tone, "", say("timeline.response.waiting"), r.Detail)
	case r.Status == "":
		t.add("response", r.Since, tone, "", say("timeline.response."+r.State), r.Detail)
	default:
		if r.Code != "" {
			tone = "bad"
		}
		t.add("response", r.Since, tone, at("sent", r.Outbound), say("timeline.response.submitted"), r.Type, wordOf("sent.status", r.Status), r.Detail)
	}
	return nil
}
