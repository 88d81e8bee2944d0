package status

import (
	"context"

	"github.com/edigw/edigw/documents"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/payables/payment"
	"github.com/edigw/edigw/internal/projection"
)

// setAsideDocuments adds an item for each document that a background job has set aside.
func (s *problemSearch) setAsideDocuments(ctx context.Context) error {
	list, err := payment.OpenSetAside(ctx, s.Alerts.Pool)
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
	for i, d := range list {
		item := api.QueueItem{ID: SetAsideItemID(d), Kind: api.QueueFailure, Cause: api.CauseJobFailed,
			Risk: "high", Partner: d.Partner, Subject: subjects[refs[i]], Since: d.Since, Retryable: true,
			Summary: locale.Say("queue.job_failed", d.Job), Page: pageOfSetAside(d.Document)}
		if d.Due {
			item.Summary = locale.Say("queue.job_retrying", d.Job)
		}
		s.queue(Work{QueueItem: item, Detail: d.Error, SetAside: &d})
	}
	return nil
}

// SetAsideItemID returns the ID of the queue item about d.
func SetAsideItemID(d projection.SetAside) string { return itemID(api.CauseJobFailed, d.Job, d.ID) }

func pageOfSetAside(d projection.Document) string {
	switch d.Subject {
	case projection.Received:
		return api.Path("documents", d.ID)
	case projection.Sent:
		return api.Path("sent", d.ID)
	}
	return api.Path("partners", d.Partner)
}
