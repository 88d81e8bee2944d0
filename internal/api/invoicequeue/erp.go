package invoicequeue

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/api/queue"
	"github.com/edigw/edigw/internal/api/status"
	"github.com/edigw/edigw/internal/payables/erp"
	"github.com/edigw/edigw/internal/store/stableid"
)

// destinations adds at most one item for each destination, however many invoices wait for it.
func destinations(ctx context.Context, s *queue.Search) error {
	if s.ERP == nil {
		return nil
	}
	list, err := s.ERP.Destinations(ctx)
	if err != nil {
		return err
	}
	states, err := s.ERP.Health(ctx, list...)
	for _, d := range list {
		w := queue.Item{Unfinished: true, QueueItem: api.QueueItem{Kind: api.QueueERP, Risk: "high", Page: "/erp", Subject: api.Subject{Supplier: d.Name}}}
		expired, since := d.Books.Expired(s.ERP.Now())
		switch state, load := states[d.Name], d.RegisterLoad(); {
		case state != nil && state.Paused:
			w.ID = stableid.ItemID("erp paused", d.Name)
			w.Cause = "paused"
			w.Since = state.Since
			w.Summary = locale.Say("queue.erp.paused", d.Name, locale.Word("queue.erp.cause", string(state.Cause)))
			w.Detail = state.Failure
		case d.Books.Failure != "" && state == nil:
			w.ID = stableid.ItemID("books failed", d.Name)
			w.Cause = "books-failed"
			w.Since = d.Books.FailedAt
			w.Summary = locale.Say("books.queue_failed", d.Name)
			w.Detail = d.Books.Failure
		case expired != "":
			w.ID = stableid.ItemID("books expired", d.Name)
			w.Cause = "books-expired"
			w.Since = cmp.Or(since, d.CreatedAt)
			w.Summary = locale.Say("books.queue_expired", string(expired), d.Name)
		case load.Failure != "" && state == nil:
			w.ID = stableid.ItemID("register failed", d.Name)
			w.Cause = "register-failed"
			w.Since = load.At
			w.Summary = locale.Say("queue.erp.register_failed", d.Name)
			w.Detail = load.Failure
		case len(load.Skipped) > 0:
			w.ID = stableid.ItemID("vendors skipped", d.Name, load.Skipped)
			w.Cause = "vendors-skipped"
			w.Risk = "medium"
			w.Unfinished = false
			w.Since = load.At
			w.Summary = locale.Say("queue.erp.vendors_skipped", d.Name)
			w.Detail = load.Skipped[0]
		default:
			continue
		}
		s.Add(w)
	}
	return err
}

// handovers adds the documents whose hand-over to an ERP destination needs a person.
func handovers(ctx context.Context, s *queue.Search) error {
	if s.ERP == nil {
		return nil
	}
	list, err := s.ERP.Destinations(ctx)
	if err != nil {
		return err
	}
	states, err := s.ERP.Health(ctx, list...)
	if err != nil {
		return err
	}
	paused := func(destination string) bool { return states[destination] != nil && states[destination].Paused }
	if err := destinationItems(ctx, s, slices.DeleteFunc(list, func(d *erp.Destination) bool { return paused(d.Name) })); err != nil {
		return err
	}
	return cmp.Or(handoversIn(ctx, s, s.ERP, paused), handoversIn(ctx, s, s.ERP.Advices(), paused))
}

func handoversIn(ctx context.Context, s *queue.Search, store *erp.Store, paused func(string) bool) (err error) {
	list := queue.Records(&err, func(last *erp.Handover) ([]*erp.Handover, error) {
		return store.List(ctx, erp.Filter{Attention: true, Before: last.Document, Limit: queue.PageSize})
	})
	for h := range list {
		if h.Problem == erp.Failing && paused(h.Destination) { // the destination has one item
			continue
		}
		item := api.QueueItem{ID: stableid.ItemID("erp", h.Document), Kind: api.QueueERP, Cause: string(h.Problem), Risk: "high", Partner: h.Partner,
			Since: h.Since, Summary: h.Detail, Page: api.Path("documents", h.Document), Subject: status.HandoverOf(h).Subject}
		switch p := h.Problem; {
		case h.Ref.Advice:
			item.Risk = "medium"
		case p.Critical():
			item.Risk = "critical"
		case p == erp.MissingValue, p == erp.Refused, p == erp.Failing, p == erp.ResumePayment:
			item.Risk = "medium"
		}
		s.Add(queue.Item{Unfinished: true, QueueItem: item, Invoice: h.Document})
	}
	return err
}

// destinationItems adds items for each destination that lacks earlier invoices, or has not confirmed documents in time.
// A paused destination is not being asked, and already has an item.
func destinationItems(ctx context.Context, s *queue.Search, running []*erp.Destination) error {
	for _, d := range running {
		if err := earlierInvoices(ctx, s, d.Name); err != nil {
			return err
		}
		u, err := s.ERP.Advices().Unconfirmed(ctx, d)
		if err != nil {
			return err
		}
		if u.Overdue > 0 {
			s.Add(queue.Item{Unfinished: true, QueueItem: api.QueueItem{
				ID: stableid.ItemID("advices-unconfirmed", d.Name), Kind: api.QueueERP, Cause: "advices-unconfirmed", Risk: "medium", Since: u.Since,
				Summary: fmt.Sprintf("The ERP has not confirmed %d of its despatch advices in time. Check its import.", u.Overdue),
				Subject: api.Subject{Supplier: d.Name},
				Page:    "/erp?advices=true&unconfirmed=true&destination=" + d.Name,
			}})
		}
		if u, err = s.ERP.Unconfirmed(ctx, d); err != nil {
			return err
		}
		if u.Overdue == 0 {
			continue
		}
		s.Add(queue.Item{Unfinished: true, QueueItem: api.QueueItem{
			ID: stableid.ItemID("erp-unconfirmed", d.Name), Kind: api.QueueERP, Cause: api.CauseUnconfirmed, Risk: "high", Since: u.Since,
			Summary: fmt.Sprintf("The ERP has not confirmed %d of its invoices in time. Check its import.", u.Overdue),
			Subject: api.Subject{Supplier: d.Name},
			Page:    "/erp?unconfirmed=true&destination=" + d.Name,
		}})
	}
	return nil
}

// earlierInvoices offers the backfill of a destination whose earlier invoices have gone nowhere. A dismissal says that
// they were booked by other means.
func earlierInvoices(ctx context.Context, s *queue.Search, destination string) error {
	earlier, err := s.ERP.Earlier(ctx, destination)
	if err != nil || earlier.Count == 0 {
		return err
	}
	summary := locale.Count("erp.earlier", earlier.Count, destination, earlier.Since.UTC().Format(time.DateOnly))
	if earlier.Count == erp.MaxEarlier {
		summary += " " + locale.Say("erp.earlier_more")
	}
	s.Add(queue.Item{QueueItem: api.QueueItem{
		ID: stableid.ItemID(api.CauseEarlier, destination, earlier.Newest), Kind: api.QueueERP, Cause: api.CauseEarlier,
		Risk: "high", Since: earlier.Since, Summary: summary,
		Subject: api.Subject{Supplier: destination}, Page: "/erp",
	}})
	return nil
}
