package queue

import (
	"context"
	"encoding/json"
	"fmt"
	"iter"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/restore/recovery"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/store/problemevent"
	"github.com/edigw/edigw/internal/store/stableid"
	"github.com/edigw/edigw/internal/store/undelivered"
)

// surrender is an audited action with which a person gives up an item outside the queue.
type surrender struct {
	action string
	item   func(accounts.Entry, surrenderDetail) Item // with the fields of its fingerprint; nil if the kind has one problem for each owner
}

// surrenderDetail has the fields of an audit entry's detail that identify a problem, or count what was given up.
type surrenderDetail struct {
	Source, Cause, Status     string
	Narrowed                  bool
	Discarded, Dropped, Files int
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

func itemOfUncertainOriginals(e accounts.Entry, d surrenderDetail) (item Item) {
	if countOf(e, d) > 0 {
		item.ID = stableid.ItemID(recovery.CauseUncertainOriginals)
	}
	return item
}

// droppingEvents returns the surrenders of a problem that stops all subscriptions.
func droppingEvents(reason string) []surrender {
	item := func(e accounts.Entry, d surrenderDetail) (item Item) {
		if countOf(e, d) > 0 {
			item.Reason = reason
		}
		return item
	}
	return []surrender{{"subscription.deleted", item}, {"subscription.applied", item}, {"event.dismissed", item}}
}

func itemOfUncheckedDuplicates(_ accounts.Entry, d surrenderDetail) (item Item) {
	if d.Discarded == 0 { // otherwise it was a dead letter
		item.ID = stableid.ItemID(uncheckedDuplicates)
	}
	return item
}

func itemOfDismissedMail(_ accounts.Entry, d surrenderDetail) Item {
	return Item{Reason: mailWords(d.Source, d.Cause)}
}

func itemOfDeletedMailbox(e accounts.Entry, d surrenderDetail) Item {
	return Item{Reason: mailWords(e.Subject, d.Cause)}
}

// countOf returns how much an action has given up. It is 0 if that is not known.
func countOf(e accounts.Entry, d surrenderDetail) int {
	switch e.Action {
	case "subscription.deleted", "subscription.applied", "source.deleted", "recovery.closed", "recovery.originals_skipped":
		return d.Dropped + d.Files
	}
	return 1
}

// CountingDropped returns a change of a subscription that also adds to its audit detail how many undelivered events it drops.
func CountingDropped(name string, detail map[string]any, do outbox.Change) outbox.Change {
	return func(ctx context.Context, tx pgx.Tx) error {
		before, err := countUndelivered(ctx, tx, name)
		if err != nil {
			return err
		}
		if err := do(ctx, tx); err != nil {
			return err
		}
		after, err := countUndelivered(ctx, tx, name)
		detail["dropped"] = max(before-after, 0)
		return err
	}
}

func countUndelivered(ctx context.Context, tx pgx.Tx, subscription string) (n int, err error) {
	var owners []string
	err = tx.QueryRow(ctx, `select array(select partner_id from partner union select organisation_id from partner)`).Scan(&owners)
	if err == nil {
		err = tx.QueryRow(ctx, `
			select coalesce(sum(b.events), 0) + (select count(*) from subscription_event where subscription = any($1) and state = 2)
			from (`+undelivered.Backlog+`) as b (subscription, owner, events)`, []string{subscription}, owners).Scan(&n)
	}
	if err != nil {
		return 0, fmt.Errorf("count the undelivered events of %s: %w", subscription, err)
	}
	return n, nil
}

// auditEntries iterates over the entries of an action since a time, newest first.
func (s *Search) auditEntries(ctx context.Context, err *error, action string, since time.Time) iter.Seq[*accounts.Entry] {
	return Records(err, func(last *accounts.Entry) (page []*accounts.Entry, err error) {
		filter := accounts.AuditFilter{Action: action, Since: since, Limit: PageSize}
		if !last.At.IsZero() {
			filter.Before = last
		}
		entries, err := s.Accounts.ListAudit(ctx, filter)
		for i := range entries {
			page = append(page, &entries[i])
		}
		return page, err
	})
}

// addGivenUp adds to the last event of a problem what people have given up since a time, in the queue or outside it.
func (s *Search) addGivenUp(ctx context.Context, n notice, since time.Time, data *problemevent.Data) (err error) {
	if data.Dismissed = n.Dismissed; n.Dismissed {
		counted := map[string]bool{}
		var sums []model.Money
		for e := range s.auditEntries(ctx, &err, accounts.DismissalAction, since) {
			var d dismissal
			// A later dismissal of an item includes the earlier ones, unless each covers only some occurrences.
			if json.Unmarshal(e.Detail, &d) != nil || d.Problem != n.ID || counted[e.Subject] && d.Until.IsZero() {
				continue
			}
			counted[e.Subject] = true
			data.DismissedCount += d.Count
			if d.Amount.Valid() {
				sums = documents.AddMoney(sums, model.Money{Currency: d.Currency, Amount: d.Amount})
			}
		}
		for _, sum := range sums {
			data.DismissedAmounts = append(data.DismissedAmounts, problemevent.Money{Currency: sum.Currency, Amount: sum.Amount.String()})
		}
	}
	for _, rule := range s.queue.kindNamed(n.Kind).GivenUpBy {
		if err != nil {
			break
		}
		for e := range s.auditEntries(ctx, &err, rule.action, since) {
			detail := surrenderDetail{Cause: data.Cause}
			_ = json.Unmarshal(e.Detail, &detail) // without a detail, the entry names no problem that needs one
			if s.concerns(rule, *e, detail, n) {
				data.Dismissed = true
				data.DismissedCount += countOf(*e, detail)
			}
		}
	}
	return err
}

func (s *Search) concerns(rule surrender, e accounts.Entry, detail surrenderDetail, n notice) bool {
	if rule.item == nil {
		return e.Partner == n.Owner
	}
	return s.isItemOf(n, rule.item(e, detail))
}

// isItemOf reports whether an item of a reported problem's kind has the fingerprint of that problem.
func (s *Search) isItemOf(n notice, item Item) bool {
	item.kind = s.queue.kindNamed(n.Kind)
	return item.problemID() == n.ID
}

func (q *Queue) kindNamed(name string) *Kind {
	return &q.kinds[slices.IndexFunc(q.kinds, func(k Kind) bool { return k.Name == name })]
}
