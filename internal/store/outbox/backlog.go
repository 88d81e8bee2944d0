package outbox

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/google/uuid"
)

// Waiting is the outbound backlog of one target or subscription.
type Waiting struct {
	Target       string  `json:"target,omitempty"`       // target name, such as "folder"; empty for a subscription
	Subscription string  `json:"subscription,omitempty"` // empty for outbound tasks
	Count        int     `json:"count"`
	More         bool    `json:"more,omitempty"` // counting stopped at a limit, so the backlog may be larger
	Oldest       float64 `json:"oldest_seconds"` // age of the oldest item
	Paused       bool    `json:"paused,omitempty"`
}

// maxCounted limits the events that are counted for each partner and subscription.
const maxCounted = 10_000

// Waiting counts the outbound backlog: outbound tasks by target and events by subscription. The partners argument must
// list all configured partners.
func (o Outgoing) Waiting(ctx context.Context, partners []string) ([]Waiting, error) {
	standings, err := Effects{o.Pool}.Open(ctx)
	if err != nil {
		return nil, err
	}
	by := map[string]*Waiting{}
	for _, s := range standings {
		if s.State != Pending && s.State != Started {
			continue
		}
		w := by[s.Target]
		if w == nil {
			w = &Waiting{Target: s.Target}
			by[s.Target] = w
		}
		w.Count, w.Oldest = w.Count+s.Count, max(w.Oldest, s.Oldest.Seconds())
	}
	list := []Waiting{}
	for _, w := range by {
		list = append(list, *w)
	}
	slices.SortFunc(list, func(a, b Waiting) int { return strings.Compare(a.Target, b.Target) })
	subscriptions, err := Subscriptions{o.Pool}.List(ctx)
	if err != nil {
		return nil, err
	}
	for _, s := range subscriptions {
		w := Waiting{Subscription: s.Name, Paused: s.Paused != nil}
		err := o.Pool.QueryRow(ctx, `
			select coalesce(sum(e.n), 0), coalesce(bool_or(e.n >= $4), false), coalesce(extract(epoch from now() - min(e.oldest)), 0)
			from subscription s cross join unnest($2::text[]) as p (id)
				left join subscription_stream t on t.partner_id = p.id and t.subscription = s.name
				cross join lateral (
					select count(*) as n, min(created_at) as oldest from (
						select o.created_at from outbox o
						where o.partner_id = p.id and (o.xid, o.event_id) > (coalesce(t.xid, s.from_xid), coalesce(t.event_id, $5)) and o.type = any($3)
							and o.event_id <> all(coalesce(t.problems_sent, '{}'))
						order by o.xid, o.event_id limit $4) as x) as e
			where s.name = $1 and `+covers("p.id"),
			s.Name, s.selectPartners(partners), s.Wants(), maxCounted, uuid.Nil).Scan(&w.Count, &w.More, &w.Oldest)
		if err != nil {
			return nil, fmt.Errorf("measure the backlog of subscription %s: %w", s.Name, err)
		}
		if w.Count > 0 {
			list = append(list, w)
		}
	}
	return list, nil
}
