package queue

import (
	"context"
	"strings"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/projection"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/stableid"
)

func findArchiveProblems(ctx context.Context, s *Search) error {
	if s.Archive == nil {
		return nil
	}
	state, err := s.Archive.Status(ctx)
	item := api.QueueItem{Kind: api.QueueFailure, Cause: "archive", Risk: "high", Page: "/retention",
		Subject: api.Subject{Supplier: locale.Say("overview.check.archive")}}
	if state.Damaged > 0 {
		item.ID = stableid.ItemID("archive damaged")
		item.Summary = locale.Count("queue.archive.damaged", int(state.Damaged))
		s.Add(Item{QueueItem: item})
	}
	if state.Failure != "" {
		item.ID = stableid.ItemID("archive failing")
		item.Summary = locale.Say("queue.archive.failing")
		item.Since = orZero(state.FailingSince)
		s.Add(Item{QueueItem: item, Detail: strings.Join(strings.Fields(state.Failure), " ")})
	}
	return err
}

// findSetAside finds the documents that a background job has set aside.
func findSetAside(ctx context.Context, s *Search) error {
	list, err := s.OpenSetAside(ctx)
	if err != nil || len(list) == 0 {
		return err
	}
	var refs documents.Refs
	for _, d := range list {
		refs = append(refs, documents.Ref{Partner: d.Partner, ID: d.ID})
	}
	headers, err := refs.Distinct().Load(ctx, s.Alerts.Pool, documents.Columns)
	if err != nil {
		return err
	}
	subjects := map[documents.Ref]api.Subject{}
	for _, h := range headers {
		subjects[documents.Ref{Partner: h.Partner, ID: h.ID}] = api.Subject{Supplier: h.Supplier.Name, Number: h.Number}
	}
	for _, d := range list {
		item := api.QueueItem{ID: SetAsideItemID(d), Kind: api.QueueFailure, Cause: api.CauseJobFailed, Risk: "high", Partner: d.Partner,
			Subject: subjects[documents.Ref{Partner: d.Partner, ID: d.ID}], Since: d.Since, Retryable: true,
			Summary: locale.Say("queue.job_failed", d.Job), Page: pageOfSetAside(d.Document)}
		if d.Due {
			item.Summary = locale.Say("queue.job_retrying", d.Job)
		}
		s.Add(Item{QueueItem: item, Reason: d.Job, words: d.Job, Detail: d.Error, SetAside: &d})
	}
	return nil
}

// SetAsideItemID returns the ID of the queue item about d.
func SetAsideItemID(d projection.SetAside) string {
	return stableid.ItemID(api.CauseJobFailed, d.Job, d.ID)
}

func pageOfSetAside(d projection.Document) string {
	switch d.Subject {
	case projection.Received:
		return api.Path("documents", d.ID)
	case projection.Sent:
		return api.Path("sent", d.ID)
	}
	return api.Path("partners", d.Partner)
}
