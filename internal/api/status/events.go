package status

import (
	"context"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/outbox"
)

const (
	maxMessageEvents = 200
	eventReach       = 5 * time.Second // an event is looked for so long before and after a step
)

// EventsOf returns the events about a message. It searches around the time of each recorded step, because an event is
// written in the transaction of its cause.
func (r Reader) EventsOf(ctx context.Context, m *api.MessageDetail) (api.MessageEvents, error) {
	var during []outbox.Stretch
	around := func(took time.Duration, times ...time.Time) {
		for _, t := range times {
			if !t.IsZero() {
				during = append(during, outbox.Stretch{From: t.Add(-eventReach), To: t.Add(took + eventReach)})
			}
		}
	}
	around(0, m.FirstAt)
	for _, d := range m.Receptions {
		if d.Verdict != "duplicate" {
			around(time.Duration(d.Took)*time.Microsecond, d.Received)
		}
	}
	for _, a := range m.Alerts {
		around(0, a.Opened, a.Updated)
	}
	for _, a := range m.Sent {
		around(0, orZero(a.Ended), orZero(a.Answered))
	}
	for _, subject := range m.AuditSubjects() {
		acts, err := r.Accounts.ListAudit(ctx, accounts.AuditFilter{Partner: m.Partner, Subject: subject, Since: m.FirstAt, Limit: api.MaxLimit})
		if err != nil {
			return api.MessageEvents{}, err
		}
		for _, act := range acts {
			if act.Action != "payload.read" {
				around(0, act.At)
			}
		}
	}
	subjects := []string{m.Partner + "/" + m.MessageID}
	for _, d := range m.Documents {
		subjects = append(subjects, m.Partner+"/"+d.ID.String())
	}
	list, err := r.Feed.About(ctx, m.Partner, subjects, during, maxMessageEvents+1)
	if err != nil {
		return api.MessageEvents{}, err
	}
	out := api.MessageEvents{Items: []api.MessageEvent{}, Omitted: len(list) > maxMessageEvents}
	for _, e := range list[:min(len(list), maxMessageEvents)] {
		out.Items = append(out.Items, api.MessageEvent{ID: e.ID, Type: e.Type, At: e.At.UTC()})
	}
	return out, nil
}
