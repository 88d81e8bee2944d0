package queue

import (
	"context"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/api/status"
	"github.com/edigw/edigw/internal/inbound/missing"
	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/internal/store/stableid"
)

// findRefusedSubmissions finds the documents that a source or drop folder could not submit, until a submission with
// the same idempotency key or content has been accepted. The program that wrote them gets no response, so it takes them for sent.
func findRefusedSubmissions(ctx context.Context, s *Search) error {
	list, err := readKept[missing.Submission](ctx, s, s.scope.Partner)
	if err != nil || len(list) == 0 {
		return err
	}
	awaited := make([]outbound.Awaited, len(list))
	for i, k := range list {
		awaited[i] = outbound.Awaited{Partner: k.entry.Recipient, Key: k.entry.Key, SHA256: k.entry.SHA256, Since: k.First}
	}
	accepted, err := s.Submissions.Store.Submitted(ctx, awaited)
	if err != nil {
		return err
	}
	for i, k := range list {
		if accepted[i] {
			continue
		}
		diagnosis := &journal.Diagnosis{Cause: "refused-submission"}
		if s.Who.SeesPayloads() {
			diagnosis.Detail = k.entry.Detail
		}
		item := Item{records: []missing.Record{k.Record}, Reason: "from " + k.entry.Source, QueueItem: api.QueueItem{
			ID: stableid.ItemID(s.kind.Name, k.Partner, k.ID), Kind: api.QueueFailure, Cause: s.kind.Name, Risk: "high",
			Partner: k.Partner, Since: k.First, Diagnoses: []api.Diagnosis{*status.DiagnosisOf(diagnosis)}}}
		item.title = "queue.row.refused_in_folder"
		if name := k.entry.Source; name != "" {
			item.title = "queue.row.refused_in_source"
			item.words = name
			item.Page = api.Path("connections", "sources", name)
		}
		item.Summary = locale.Count(item.title, 1, item.words)
		s.Add(item)
	}
	return nil
}
