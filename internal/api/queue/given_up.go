package queue

import (
	"context"
	"encoding/json"
	"time"

	"github.com/edigw/edigw/accounts"
	"github.com/edigw/edigw/internal/api"
)

// surrender is an audited action with which a person gives up an item outside the queue.
type surrender struct {
	action string
	item   func(accounts.Entry, surrenderDetail) Item // with the fields of its fingerprint; nil if the kind has one problem for each owner
}

// surrenderDetail has the fields of an audit entry's detail that identify a problem.
type surrenderDetail struct {
	Source, Cause, Status string
	Narrowed              bool
}

func itemOfSubject(e accounts.Entry, _ surrenderDetail) Item { return Item{Reason: e.Subject} }

func itemOfNarrowing(e accounts.Entry, d surrenderDetail) (item Item) {
	if d.Narrowed {
		item.Reason = e.Subject
	}
	return item
}

func itemOfSend(e accounts.Entry, d surrenderDetail) Item {
	return Item{Reason: d.Status, QueueItem: api.QueueItem{Partner: e.Partner}}
}

// surrenders lists them by kind.
var surrenders = map[string][]surrender{
	"dead_letter":   {{"message.discarded", nil}},
	"gap":           {{"gap.dismissed", nil}},
	lostMessages:    {{"recovery.closed", nil}},
	"parked_events": {{"event.dismissed", itemOfSubject}, {"subscription.deleted", itemOfSubject}},
	"subscription":  {{"subscription.deleted", itemOfSubject}, {"subscription.applied", itemOfNarrowing}},
	"source":        {{"source.deleted", itemOfSubject}},
	"send":          {{"outbound.cancel", itemOfSend}, {"outbound.close", itemOfSend}},
	"mail": {{"source.record_dismissed", func(_ accounts.Entry, d surrenderDetail) Item {
		return Item{Reason: mailWords(d.Source, d.Cause)}
	}}},
	uncertainOriginals: {{"recovery.originals_skipped", func(accounts.Entry, surrenderDetail) Item {
		return Item{QueueItem: api.QueueItem{ID: api.ItemID(api.CauseUncertainOriginals)}}
	}}},
}

// wasGivenUp reports whether a person has given up an item of a problem outside the queue, since a time.
func (s *Search) wasGivenUp(ctx context.Context, n notice, since time.Time) (givenUp bool, err error) {
	for _, rule := range surrenders[n.Kind] {
		for e := range Records(&err, func(last *accounts.Entry) (page []*accounts.Entry, err error) {
			filter := accounts.AuditFilter{Action: rule.action, Since: since, Limit: PageSize}
			if !last.At.IsZero() {
				filter.Before = last
			}
			entries, err := s.Accounts.ListAudit(ctx, filter)
			for i := range entries {
				page = append(page, &entries[i])
			}
			return page, err
		}) {
			if s.concerns(rule, *e, n) {
				return true, nil
			}
		}
	}
	return false, err
}

func (s *Search) concerns(rule surrender, e accounts.Entry, n notice) bool {
	if rule.item == nil {
		return e.Partner == n.Owner
	}
	var detail surrenderDetail
	_ = json.Unmarshal(e.Detail, &detail) // without a detail, the entry names no problem that needs one
	item := rule.item(e, detail)
	item.kind = s.queue.kindNamed(n.Kind)
	return item.problemID() == n.ID
}

func (q *Queue) kindNamed(name string) *Kind {
	for i := range q.kinds {
		if q.kinds[i].Name == name {
			return &q.kinds[i]
		}
	}
	return nil
}
