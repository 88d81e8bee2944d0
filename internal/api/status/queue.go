package status

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/edigw/edigw/accounts"
	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/outbound"
)

const (
	// MaxQueuedOfCause limits the items that the work queue lists for each cause, other than alerts.
	MaxQueuedOfCause = 500

	// DismissalAction is the audit action that removes an item from the queue; its subject is the item's ID. The audit
	// entry is the only record of a dismissal.
	DismissalAction = "queue.dismissed"

	// queueWindow is how long a rejection stays in the queue, and how long a dismissal lasts. A dismissed rejection
	// therefore never returns, whereas a lasting condition does.
	queueWindow = 7 * 24 * time.Hour
)

// Work is a queue item with the record from which its supplier, number and amount can be read.
type Work struct {
	api.QueueItem
	Alert    *dedup.Alert
	Rejected *dedup.Asked // a payload with rejected or dead messages
	Outbound *outbound.Message
	Detail   string // the error of an external service, which may quote an amount
}

// Problems is the part of the work queue that does not consist of alerts.
type Problems struct {
	Items     []Work // those that the filter selects
	Truncated bool
	Counts    map[string]int // of all items, by kind
	Critical  int
}

// problemSearch is the state of one call of QueuedProblems.
type problemSearch struct {
	*failureSearch
	found     Problems
	dismissed map[string]bool
	listed    map[string]bool
	shortlist *shortlist
	paused    map[string]bool // ERP destinations
}

// QueuedProblems finds the failures, outbound messages, emails and warnings that need a person. It reads all open
// records, because their risk is not stored. The counts are the same for every user, and the items include no recorded
// causes.
func (r Reader) QueuedProblems(ctx context.Context, filter QueueFilter) (Problems, error) {
	failures, err := Reader{Services: r.Services}.newFailureSearch(ctx)
	if err != nil {
		return Problems{}, err
	}
	failures.unlimited = true
	s := &problemSearch{failureSearch: failures, dismissed: map[string]bool{}, listed: map[string]bool{},
		paused: map[string]bool{}, shortlist: newShortlist(filter, MaxQueuedOfCause), found: Problems{Counts: map[string]int{}}}
	for _, find := range []func(context.Context) error{
		s.readDismissals, s.services,
		s.payments, s.responses, s.handovers, s.deadLetters, s.openRejections, s.connectionFailures,
		s.stuckTasks, s.parkedEvents,
		s.sends, s.pausedQueues, s.mail, s.certificates, s.partnerWarnings,
	} {
		if err := find(ctx); err != nil {
			return Problems{}, err
		}
	}
	items, truncated := s.shortlist.result()
	s.found.Items = items
	s.found.Truncated = s.found.Truncated || truncated
	return s.found, nil
}

func (s *problemSearch) readDismissals(ctx context.Context) error {
	filter := accounts.AuditFilter{Action: DismissalAction, Since: s.now.Add(-queueWindow), Limit: 1000}
	for {
		entries, err := s.Accounts.ListAudit(ctx, filter)
		for _, e := range entries {
			s.dismissed[e.Subject] = true
		}
		if err != nil || len(entries) < filter.Limit {
			return err
		}
		filter.Before = &entries[len(entries)-1]
	}
}

// itemID returns an ID that is the same in every process, for the values that identify one problem.
func itemID(identity ...any) string {
	sum := sha256.Sum256(fmt.Appendln(nil, identity...))
	return hexOf(sum)[:20]
}

// queue adds an item, unless it has been dismissed or is listed already.
func (s *problemSearch) queue(w Work) {
	if s.listed[w.ID] || w.Dismissible && s.dismissed[w.ID] {
		return
	}
	s.listed[w.ID], w.Since = true, w.Since.UTC()
	s.found.Counts[w.Kind]++
	if w.Risk == "critical" {
		s.found.Critical++
	}
	s.shortlist.offer(w.Kind+" "+w.Cause, w)
}

// SortQueue orders items by risk. Within one risk, the items with an amount come first, by currency and largest first,
// and then the oldest. Amounts in different currencies are never compared.
func SortQueue(items []Work) {
	first := func(is bool) int {
		if is {
			return 0
		}
		return 1
	}
	slices.SortFunc(items, func(a, b Work) int {
		order := cmp.Or(
			cmp.Compare(slices.Index(api.QueueRisks, a.Risk), slices.Index(api.QueueRisks, b.Risk)),
			cmp.Compare(first(a.Amount.Valid()), first(b.Amount.Valid())))
		if order == 0 && a.Amount.Valid() {
			order = cmp.Or(strings.Compare(a.Currency, b.Currency), b.Amount.Decimal().Abs().Cmp(a.Amount.Decimal().Abs()))
		}
		return cmp.Or(order, a.Since.Compare(b.Since), strings.Compare(a.ID, b.ID))
	})
}
