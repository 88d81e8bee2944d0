package queue

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/api/status"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/store/stableid"
	"github.com/edigw/edigw/partners"
)

// No index lists unsent acknowledgements, so the search examines the latest journal rows of a partner.
const (
	unsentBudget   = 5000 // rows, divided among the partners
	minUnsentDepth = 10

	maxNewRows = 1000        // that one search reads to learn who has delivered
	commitLag  = time.Minute // from the start of a delivery to its commit
	// recheckAfter bounds the delay if a delivery was beyond those limits, or a hub's route has changed.
	recheckAfter = time.Hour
)

// unsentWatch remembers the partners that had no unsent acknowledgement, so that only their new deliveries are examined.
type unsentWatch struct {
	mu       sync.Mutex
	clean    map[string]int32 // the revision of each such partner
	examined time.Time        // the start of the last search
	recheck  time.Time        // when clean expires; zero while nothing has been delivered
}

// suspect makes the next search examine a partner in full.
func (w *unsentWatch) suspect(partner string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	delete(w.clean, partner)
}

// findUnsentAcknowledgements finds, for each partner, the latest functional acknowledgement and the latest MDN that were
// not sent.
func findUnsentAcknowledgements(ctx context.Context, s *Search) error {
	known, err := s.allPartners(ctx)
	if err != nil {
		return err
	}
	w := &s.queue.unsent
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.clean == nil || !w.recheck.IsZero() && s.Now.After(w.recheck) {
		w.clean = map[string]int32{}
		w.examined = s.Now
		w.recheck = time.Time{}
	}
	fresh, err := s.Journal.List(ctx, journal.Filter{Partners: slices.Collect(maps.Keys(known)), After: w.examined.Add(-commitLag), Limit: maxNewRows})
	if err != nil {
		return err
	}
	newRows, deepest := map[string]int{}, 0
	for _, d := range fresh {
		newRows[d.Partner]++
		deepest = max(deepest, newRows[d.Partner])
	}
	var unknown, active []*partners.Partner
	for id, p := range known {
		switch revision, clean := w.clean[id]; {
		case !p.Active:
		case !clean || revision != p.Revision:
			unknown = append(unknown, p)
		case newRows[id] > 0:
			active = append(active, p)
		}
	}
	depth := min(max(unsentBudget/max(len(known), 1), minUnsentDepth), status.MaxUnsentDepth)
	failures, err := s.unsentOf(ctx, unknown, depth)
	if err != nil {
		return err
	}
	more, err := s.unsentOf(ctx, active, min(deepest+minUnsentDepth, depth)) // further rows may have arrived meanwhile
	if err != nil {
		return err
	}
	for _, p := range unknown {
		w.clean[p.ID] = p.Revision
	}
	w.examined = later(w.examined, s.Now)
	if len(fresh) > 0 && w.recheck.IsZero() {
		w.recheck = s.Now.Add(recheckAfter)
	}
	for _, f := range slices.Concat(failures, more) {
		delete(w.clean, f.Partner)
		s.Add(itemOfUnsent(f))
	}
	return nil
}

// itemOfUnsent returns the item for a condition of the partner, whichever message is the latest.
func itemOfUnsent(f api.Failure) Item {
	item := itemOfFailure(f)
	item.ID = stableid.ItemID(f.Kind, f.Partner)
	if cause := f.Diagnosis.Cause; cause == edi.CodeNoAcknowledgement || cause == status.CauseMDNNotSent {
		item.ID = stableid.ItemID(f.Kind, f.Partner, cause)
	}
	item.Last = f.At
	item.Page = ""
	item.list = f.Page
	if f.Sendable {
		item.action = api.ActionAcknowledge
	}
	return item
}

func (s *Search) unsentOf(ctx context.Context, list []*partners.Partner, depth int) ([]api.Failure, error) {
	var acknowledged, overAS2 []string
	for _, p := range list {
		if p.Policy.Acknowledge != "none" {
			acknowledged = append(acknowledged, p.ID)
		}
		if len(p.AS2.Names) > 0 {
			overAS2 = append(overAS2, p.ID)
		}
	}
	functional, err := s.unsentFunctional(ctx, acknowledged, depth)
	if err != nil {
		return nil, err
	}
	mdns, err := s.unsentMDNs(ctx, overAS2, depth)
	return append(functional, mdns...), err
}

// unsentFunctional finds the interchanges that came over a transport whose response cannot carry their acknowledgement, or
// for which no valid one exists.
func (s *Search) unsentFunctional(ctx context.Context, ids []string, depth int) (failures []api.Failure, err error) {
	if len(ids) == 0 {
		return nil, nil
	}
	rows, err := s.Journal.PossiblyUnacknowledged(ctx, ids, depth)
	found := map[string]bool{}
	for err == nil && len(rows) > 0 {
		var lines []api.JournalEntry
		for _, d := range rows[:min(len(rows), maxFailures)] {
			lines = append(lines, status.EntryOf(d))
		}
		if err := s.AddStates(ctx, lines); err != nil {
			return nil, err
		}
		for _, d := range lines {
			if f := s.unsentFailure(d); f.Diagnosis != nil && !found[d.Partner] {
				found[d.Partner] = true
				failures = append(failures, f)
			}
		}
		rows = slices.DeleteFunc(rows[len(lines):], func(d *journal.Delivery) bool { return found[d.Partner] })
	}
	return failures, err
}

// unsentFailure returns a failure without a diagnosis if no acknowledgement is missing.
func (s *Search) unsentFailure(d api.JournalEntry) api.Failure {
	f := failureOfDelivery("unsent_acknowledgement", d)
	if d.NoAcknowledgement != "" {
		f.Diagnosis = status.DiagnosisOf(&journal.Diagnosis{Cause: edi.CodeNoAcknowledgement, Detail: d.NoAcknowledgement})
		return f
	}
	route := s.partners[d.Partner].Route(partners.ForAcknowledgements, s.partners[d.DeliveredBy])
	sender := orZero(s.partners[cmp.Or(d.DeliveredBy, d.Partner)])
	// An HTTP partner fetches the acknowledgement of deferred processing by repeating its request.
	fetchesIt := d.Transport == "worker" && !route.Sends() && len(sender.AS2.Names) == 0 && sender.AS4 == nil
	if !d.AwaitsAcknowledgement() || route.Channel == "none" || fetchesIt {
		return api.Failure{}
	}
	f.Name = d.FunctionalType
	f.Diagnosis = status.DiagnosisOf(&journal.Diagnosis{Cause: "acknowledgement-not-sent"})
	if f.Sendable = route.Sends(); f.Sendable {
		f.Diagnosis.Remedy = locale.Say("status.functional.sendable")
	}
	return f
}

// unsentMDNs finds the partners that have recently asked for an asynchronous MDN at a URL that is still not allowed.
func (s *Search) unsentMDNs(ctx context.Context, ids []string, depth int) (failures []api.Failure, err error) {
	if len(ids) == 0 {
		return nil, nil
	}
	rows, err := s.Journal.UnsentReceipts(ctx, ids, depth)
	found := map[string]bool{}
	for _, d := range rows {
		if found[d.Partner] || !status.StillLacksMDN(s.partners[d.Partner], d, s.Now) {
			continue
		}
		found[d.Partner] = true
		f := failureOfDelivery("unsent_acknowledgement", status.EntryOf(d))
		f.Name = "MDN"
		f.Diagnosis = status.DiagnoseUnsentMDN(d)
		failures = append(failures, f)
	}
	return failures, err
}

// findFailingAcknowledgements finds the acknowledgements and receipts whose latest attempt failed.
func findFailingAcknowledgements(ctx context.Context, s *Search) error {
	list, err := s.SentAcknowledgements(ctx, outbox.AcknowledgementFilter{Undelivered: true, Partner: s.scope.Partner, Limit: api.MaxLimit})
	if len(list) == api.MaxLimit {
		s.incomplete[part{kind: s.kind.Name}] = true
	}
	for _, a := range list {
		cause := status.AcknowledgementCause(a)
		if cause == "" {
			continue
		}
		f := api.Failure{Kind: "acknowledgement", Partner: a.Partner, Name: a.Type, MessageID: a.MessageID, Transport: a.By, At: a.Created,
			Count: int64(a.Attempts), Diagnosis: status.DiagnosisOf(&journal.Diagnosis{Cause: cause, Detail: a.Failure}),
			Page: api.WithQuery("/acknowledgements", "partner", a.Partner, "message_id", a.MessageID)}
		f.Diagnosis.Remedy = status.AcknowledgementRemedy(a)
		item := itemOfFailure(f)
		item.Reason = cause
		item.Last = a.Created
		item.words = item.Summary
		item.list = api.WithQuery("/acknowledgements", "partner", a.Partner, "state", "undelivered")
		if cause == status.CauseUnconfirmed { // they are not repeated, so they are one item of the partner
			item.ID = stableid.ItemID(f.Kind, f.Partner, cause)
			item.Page = ""
		}
		s.Add(item)
	}
	return err
}
