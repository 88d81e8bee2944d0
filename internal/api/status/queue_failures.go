package status

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/journal"
	"github.com/edigw/edigw/outbox"
)

// maxRejectionsRead limits the journal rows that are examined for each kind of rejection.
const maxRejectionsRead = 2000

func (s *problemSearch) deadLetters(ctx context.Context) error {
	var err error
	keys := records(&err, func(last *dedup.Key) ([]*dedup.Key, error) {
		return s.Inbox.Dead(ctx, dedup.LetterFilter{After: last.Ref, Limit: queuePage})
	})
	for k := range keys {
		dead := 0
		var payload *dedup.Asked
		for _, v := range k.Variants {
			n, _ := v.Dead()
			if dead += n; n > 0 {
				payload = &dedup.Asked{Ref: k.Ref, SHA256: v.SHA256}
			}
		}
		s.queue(Work{Rejected: payload, QueueItem: api.QueueItem{ID: itemID("dead_letter", k.Partner, k.ID), Kind: api.QueueFailure,
			Cause: "dead_letter", Risk: "high", Partner: k.Partner, Since: k.LastAt,
			Summary: locale.Count("queue.dead_letter", dead, k.ID[strings.LastIndexByte(k.ID, ':')+1:]),
			Page:    api.WithQuery("/deadletters", "partner", k.Partner, "message_id", k.ID)}})
	}
	return err
}

// rejectionID identifies a rejected payload, so that the partner's retries are one item. Anyone can send requests that
// fail verification, so those are one item for each partner, cause and day.
func rejectionID(d *journal.Delivery) string {
	if d.Verdict == "refused" {
		return itemID("refused", d.Partner, d.Outcome, d.Received.UTC().YearDay())
	}
	return itemID("rejection", d.Partner, d.MessageID, d.SHA256)
}

// openRejections finds the recent rejections that have been neither dismissed, re-evaluated nor corrected.
func (s *problemSearch) openRejections(ctx context.Context) error {
	if err := s.rejectionsOf(ctx, s.ids); err != nil {
		return err
	}
	// Anyone can cause a rejection, so only the latest are read. Those of other partners must not hide the selected one's.
	if partner := s.shortlist.filter.Partner; s.found.Truncated && slices.Contains(s.ids, partner) {
		return s.rejectionsOf(ctx, []string{partner})
	}
	return nil
}

func (s *problemSearch) rejectionsOf(ctx context.Context, partners []string) error {
	var lines []api.JournalEntry
	seen := map[string]bool{}
	for _, f := range []journal.Filter{{Outcome: "rejected"}, {Outcome: "partly"}, {Verdict: "refused"}} {
		f.Partners, f.After, f.Limit = partners, s.now.Add(-queueWindow), maxRejectionsRead
		rows, err := s.Journal.List(ctx, f)
		if err != nil {
			return err
		}
		s.found.Truncated = s.found.Truncated || len(rows) == maxRejectionsRead
		for _, d := range rows {
			if id := rejectionID(d); !seen[id] && !s.isDismissed(id) && !isProbe(d) {
				seen[id], lines = true, append(lines, EntryOf(d))
			}
		}
	}
	for page := range slices.Chunk(lines, queuePage) {
		if err := s.queueRejections(ctx, page); err != nil {
			return err
		}
	}
	return nil
}

func (s *problemSearch) queueRejections(ctx context.Context, lines []api.JournalEntry) error {
	if err := s.AddStates(ctx, lines); err != nil {
		return err
	}
	corrected, err := s.corrected(ctx, lines)
	if err != nil {
		return err
	}
	for _, d := range lines {
		if d.States.Validation == "valid" || d.Diagnosed == nil || d.States.Processing == "superseded" || corrected[d.Delivery] {
			continue
		}
		w := Work{QueueItem: api.QueueItem{ID: rejectionID(d.Delivery), Kind: api.QueueFailure, Cause: "rejection",
			Risk: "medium", Partner: d.Partner, Since: d.Received, Summary: d.Diagnosed.Summary, Dismissible: true,
			Page: cmp.Or(api.MessagePage(d), api.DeliveryPage(d))}}
		if len(d.DocumentNumbers) > 0 {
			w.Number, w.More = d.DocumentNumbers[0], len(d.DocumentNumbers)-1
		}
		if d.Verdict != "refused" && d.Key != "" {
			w.Rejected = new(d.Content())
		}
		s.queue(w)
	}
	return nil
}

// dismissibleCauses are the failures of connections that need not clear by themselves.
var dismissibleCauses = []string{"source-paused", "source-gap"}

// connectionFailures adds the failures that GET /failures lists, except those that the queue lists one by one.
func (s *problemSearch) connectionFailures(ctx context.Context) error {
	for _, find := range []func(context.Context) error{s.failingPartners, s.unknownSenders, s.unsentAcknowledgements,
		s.failingAcknowledgements, s.failingSubscriptions, s.stalledSources} {
		if err := find(ctx); err != nil {
			return err
		}
	}
	s.found.Truncated = s.found.Truncated || s.Counts["acknowledgement"] >= api.MaxLimit
	for _, f := range s.Items {
		if f.Diagnosis == nil || f.Kind == "partner" && f.Count == 0 { // a journal row, which openRejections covers
			continue
		}
		item := api.QueueItem{Kind: api.QueueFailure, Cause: f.Kind, Risk: "medium", Partner: f.Partner, Since: f.At,
			Summary: f.Diagnosis.Summary, Page: f.Page, Dismissible: true}
		identity := []any{f.Kind, f.Partner, f.Name, f.MessageID, f.Diagnosis.Cause, f.Diagnosis.From}
		switch f.Kind {
		case "unknown_sender":
			item.Risk, item.Supplier, item.Page = "low", f.Diagnosis.From, api.WithQuery("/failures", "kind", f.Kind)
		case "unsent_acknowledgement":
			// It is one condition of the partner, whichever message is the latest.
			item.Page, identity = api.WithQuery("/failures", "kind", f.Kind), []any{f.Kind, f.Partner}
			if f.Diagnosis.Cause == edi.CodeNoAcknowledgement || f.Diagnosis.Cause == causeMDNNotSent { // each has its own dismissal
				identity = append(identity, f.Diagnosis.Cause)
			}
		case "acknowledgement":
			if f.Diagnosis.Cause == causeUnconfirmed { // likewise
				item.Page = api.WithQuery("/failures", "kind", f.Kind)
				identity = []any{f.Kind, f.Partner, f.Diagnosis.Cause}
			}
		case "subscription", "source":
			item.Risk, item.Supplier = "high", f.Name
			if item.Dismissible = slices.Contains(dismissibleCauses, f.Diagnosis.Cause); item.Dismissible {
				identity = append(identity, f.At.UnixMicro()) // another gap or pause is another item
			}
		}
		item.ID = itemID(identity...)
		if f.Diagnosis.Cause == causeUnconfirmed || f.Diagnosis.Cause == causeMDNNotSent {
			s.queueRecurring(Work{QueueItem: item})
		} else {
			s.queue(Work{QueueItem: item})
		}
	}
	return nil
}

func (s *problemSearch) stuckTasks(ctx context.Context) error {
	var err error
	tasks := records(&err, func(last *outbox.Effect) ([]*outbox.Effect, error) {
		filter := outbox.EffectFilter{States: []outbox.State{outbox.GivenUp, outbox.Unknown}, Limit: queuePage}
		if last.Target != "" {
			filter.Before = &outbox.EffectRef{Partner: last.Partner, Event: last.Event, Target: last.Target}
		}
		return s.Effects.List(ctx, filter)
	})
	for t := range tasks {
		if t.Kind.IsReply() { // listed as a failing acknowledgement
			continue
		}
		s.queue(Work{QueueItem: api.QueueItem{ID: itemID("task", t.Partner, t.Event, t.Target), Kind: api.QueueFailure,
			Cause: "stuck_task", Risk: "high", Partner: t.Partner, Since: t.Created,
			Summary: locale.Say("queue.task."+t.State.String(), t.Target), Page: api.WithQuery("/outbox", "partner", t.Partner)}})
	}
	return err
}

func (s *problemSearch) parkedEvents(ctx context.Context) error {
	streams, err := s.Subscriptions.Streams(ctx, "")
	if err != nil {
		return err
	}
	uncertain, err := s.Subscriptions.Uncertain(ctx)
	if err != nil {
		return err
	}
	withheld := map[[2]string]int{} // they have an item of their own
	for _, u := range uncertain {
		withheld[[2]string{u.Subscription, u.Partner}] = u.Count
	}
	for _, t := range streams {
		t.SetAside -= withheld[[2]string{t.Subscription, t.Partner}]
		if t.SetAside <= 0 {
			continue
		}
		item := api.QueueItem{ID: itemID("parked", t.Partner, t.Subscription), Kind: api.QueueFailure,
			Cause: "parked_events", Risk: "high", Partner: t.Partner,
			Summary: locale.Count("queue.parked", t.SetAside, t.Subscription),
			Page:    api.Path("outbox", "subscriptions", t.Subscription)}
		d, err := s.parkedDocument(ctx, t.Subscription, t.Partner)
		if err != nil {
			return err
		}
		if d != nil {
			item.Subject = api.Subject{Supplier: d.SellerName(), Number: d.Number, Amount: d.Amount, Currency: d.Currency}
			item.Summary = locale.Count("queue.parked_document", t.SetAside, t.Subscription)
		}
		s.queue(Work{QueueItem: item})
	}
	return nil
}

// maxParkedRead limits the events of one stream that are read to name a document.
const maxParkedRead = 10

// parkedDocument returns the document of the latest parked event of a stream that has one, or nil.
func (s *problemSearch) parkedDocument(ctx context.Context, subscription, partner string) (*api.DocumentItem, error) {
	list, err := s.Subscriptions.Asides(ctx, outbox.AsideFilter{Partner: partner, Subscription: subscription, Limit: maxParkedRead})
	for _, a := range list {
		if a.State == outbox.SetAside {
			if e, err := s.ParkedEventOf(ctx, a); err != nil || e.Document != nil {
				return e.Document, err
			}
		}
	}
	return nil, err
}
