package queue

import (
	"cmp"
	"context"
	"encoding/json"
	"iter"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/store/stableid"
)

// findStuckTasks finds the outbound tasks that have been given up, or whose result is unknown. A task that an operator has
// started again keeps its row until it has succeeded.
func findStuckTasks(ctx context.Context, s *Search) (err error) {
	for t := range s.tasks(ctx, &err, outbox.EffectFilter{States: []outbox.State{outbox.GivenUp, outbox.Unknown}}) {
		s.Add(itemOfTask(t, t.State.String()))
	}
	type destination struct{ partner, target string }
	type repetition struct {
		was string // the former state
		at  time.Time
	}
	repeated := map[destination]map[string]repetition{} // the latest, by event ID
	for e := range s.auditEntries(ctx, &err, "effect.resolved", s.Now.Add(-Window)) {
		var d struct{ Target, Was, As string }
		if json.Unmarshal(e.Detail, &d) != nil || d.As != "repeat" {
			continue
		}
		to := destination{e.Partner, d.Target}
		if repeated[to] == nil {
			repeated[to] = map[string]repetition{}
		}
		repeated[to][e.Subject] = cmp.Or(repeated[to][e.Subject], repetition{d.Was, e.At})
	}
	for to, events := range repeated {
		unfinished := outbox.EffectFilter{Partner: to.partner, Target: to.target, States: []outbox.State{outbox.Pending, outbox.Started}}
		for t := range s.tasks(ctx, &err, unfinished) {
			if r, found := events[t.Event.String()]; found {
				item := itemOfTask(t, r.was)
				item.Expires = r.at.Add(Window)
				item.Summary = locale.Say("queue.task.repeated", t.Target)
				item.words = item.Summary
				s.Add(item)
			}
		}
	}
	return err
}

// tasks iterates over the matching tasks, except replies, which are failing acknowledgements.
func (s *Search) tasks(ctx context.Context, err *error, filter outbox.EffectFilter) iter.Seq[*outbox.Effect] {
	filter.Limit = PageSize
	return func(yield func(*outbox.Effect) bool) {
		for t := range Records(err, func(last *outbox.Effect) ([]*outbox.Effect, error) {
			if last.Target != "" {
				filter.Before = &outbox.EffectRef{Partner: last.Partner, Event: last.Event, Target: last.Target}
			}
			return s.Effects.List(ctx, filter)
		}) {
			if !t.Kind.IsReply() && !yield(t) {
				return
			}
		}
	}
}

func itemOfTask(t *outbox.Effect, state string) Item {
	summary := locale.Say("queue.task."+state, t.Target)
	return Item{Reason: t.Target + " " + state, words: summary, list: "/outbox", QueueItem: api.QueueItem{
		ID: stableid.ItemID("task", t.Partner, t.Event, t.Target), Kind: api.QueueFailure, Cause: "stuck_task", Risk: "high",
		Partner: t.Partner, Since: t.Created, Summary: summary, Page: api.WithQuery("/outbox", "partner", t.Partner)}}
}
