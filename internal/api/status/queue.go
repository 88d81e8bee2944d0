package status

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/accounts"
	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/documents"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/projection"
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
	Members  []*dedup.Alert // the latest drifts of a group, at most MaxQueuedAlerts
	Rejected *dedup.Asked   // a payload with rejected or dead messages
	Outbound *outbound.Message
	SetAside *projection.SetAside
	Invoice  uuid.UUID // the stored document, which supplies the due date
	Detail   string    // the error of an external service, which may quote an amount
}

// AssignmentID returns the key of the item's assignment. The items about one invoice share it, so it has one owner.
func (w Work) AssignmentID() string {
	if w.Invoice != uuid.Nil {
		return w.Invoice.String()
	}
	return w.ID
}

// propose adds an open proposal to an item.
func (w *Work) propose(kind string, p dedup.Proposed) {
	p.At = p.At.UTC()
	w.ProposalKind = kind
	w.Proposed = &p
}

// Problems is the part of the work queue that does not consist of alerts.
type Problems struct {
	Items     []Work // those that the filter selects
	Truncated bool
	Counts    map[string]int // of all items of the filter's partner, by kind
	Proposed  map[string]int // of those that have a proposal
	Critical  int
	Closed    map[string]string // the assignments whose items have left the queue

	PaymentChanges int // the number of invoices with an unconfirmed account or payee
}

// finder adds the items of one kind to a search.
type finder func(context.Context) error

// problemSearch is the state of one call of QueuedProblems.
type problemSearch struct {
	*failureSearch
	found     Problems
	dismissed map[string]time.Time
	listed    map[string]bool
	assignees map[string]string
	undated   []Work // to be offered to the shortlist once their due dates are known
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
	s := &problemSearch{failureSearch: failures, dismissed: map[string]time.Time{}, listed: map[string]bool{},
		paused: map[string]bool{}, shortlist: newShortlist(filter, MaxQueuedOfCause),
		found: Problems{Counts: map[string]int{}, Proposed: map[string]int{}}}
	for _, find := range slices.Concat([]finder{s.readDismissals, s.readAssignments, s.services}, s.payablesFinders(), []finder{
		s.deadLetters, s.uncheckedAdoptions, s.openRejections, s.connectionFailures,
		s.stuckTasks, s.parkedEvents, s.setAsideDocuments, s.restores, s.uncertainVersions,
		s.sends, s.pausedQueues, s.mail, s.goLiveRequests, s.switchRequests, s.certificates, s.partnerWarnings, s.testFlagged,
	}) {
		if err := find(ctx); err != nil {
			return Problems{}, err
		}
	}
	if err := r.AddDueDates(ctx, s.undated); err != nil {
		return Problems{}, err
	}
	for _, w := range s.undated {
		s.shortlist.offer(w.Kind+" "+w.Cause, w)
	}
	items, truncated := s.shortlist.result()
	s.found.Items = items
	s.found.Truncated = s.found.Truncated || truncated
	return s.found, nil
}

// AddDueDates sets the due dates of the items about stored invoices.
func (r Reader) AddDueDates(ctx context.Context, items []Work) error {
	for page := range slices.Chunk(items, queuePage) {
		var refs documents.Refs
		for _, w := range page {
			if w.Invoice != uuid.Nil && w.DueDate == "" {
				refs = append(refs, documents.Ref{Partner: w.Partner, ID: w.Invoice})
			}
		}
		invoices, err := refs.Distinct().Load(ctx, r.Alerts.Pool, documents.Columns)
		if err != nil {
			return err
		}
		due := map[uuid.UUID]string{}
		for i := range invoices {
			due[invoices[i].ID] = invoices[i].DueDate
		}
		for i := range page {
			page[i].DueDate = cmp.Or(page[i].DueDate, due[page[i].Invoice])
		}
	}
	return nil
}

func (s *problemSearch) readAssignments(ctx context.Context) (err error) {
	s.assignees, err = s.Accounts.Assignments(ctx)
	s.found.Closed = maps.Clone(s.assignees)
	return err
}

func (s *problemSearch) readDismissals(ctx context.Context) error {
	filter := accounts.AuditFilter{Action: DismissalAction, Since: s.now.Add(-queueWindow), Limit: 1000}
	for {
		entries, err := s.Accounts.ListAudit(ctx, filter)
		for _, e := range entries {
			if e.At.After(s.dismissed[e.Subject]) {
				s.dismissed[e.Subject] = e.At
			}
		}
		if err != nil || len(entries) < filter.Limit {
			return err
		}
		filter.Before = &entries[len(entries)-1]
	}
}

func (s *problemSearch) isDismissed(id string) bool { return !s.dismissed[id].IsZero() }

// queueRecurring adds an item that covers all occurrences of a problem. A dismissal says nothing about later ones.
func (s *problemSearch) queueRecurring(w Work) {
	if w.Since.After(s.dismissed[w.ID]) {
		delete(s.dismissed, w.ID)
	}
	s.queue(w)
}

// itemID returns an ID that is the same in every process, for the values that identify one problem.
func itemID(identity ...any) string {
	sum := sha256.Sum256(fmt.Appendln(nil, identity...))
	return hexOf(sum)[:20]
}

// queue adds an item, unless it has been dismissed or is listed already.
func (s *problemSearch) queue(w Work) {
	if s.listed[w.ID] || w.Dismissible && s.isDismissed(w.ID) {
		return
	}
	s.listed[w.ID], w.Since = true, w.Since.UTC()
	key := w.AssignmentID()
	w.Assignee = s.assignees[key]
	delete(s.found.Closed, key)
	if partner := s.shortlist.filter.Partner; partner != "" && partner != w.Partner {
		return
	}
	s.found.Counts[w.Kind]++
	if w.Proposed != nil {
		s.found.Proposed[w.Kind]++
		if s.shortlist.filter.AllApprovals {
			w.Kind = api.QueueApproval
		}
	}
	if w.Risk == "critical" {
		s.found.Critical++
	}
	if w.PaymentChange {
		s.found.PaymentChanges++
	}
	if f := s.shortlist.filter; f.ByDueDate && w.Invoice != uuid.Nil && f.selects(w.QueueItem) {
		s.undated = append(s.undated, w)
	} else {
		s.shortlist.offer(w.Kind+" "+w.Cause, w)
	}
}
