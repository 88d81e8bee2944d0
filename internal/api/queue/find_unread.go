package queue

import (
	"context"
	"fmt"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/api/status"
	"github.com/edigw/edigw/internal/inbound/missing"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/internal/store/stableid"
)

// findUnreadFiles finds the files that came beside a document and were not read, until the same bytes have been accepted. A
// dismissal also covers later copies of the file.
func findUnreadFiles(ctx context.Context, s *Search) error {
	list, err := readKept[missing.File](ctx, s, s.scope.Partner)
	if err != nil || len(list) == 0 {
		return err
	}
	var partners []string
	var digests [][]byte
	for _, k := range list {
		partners = append(partners, k.Partner)
		digests = append(digests, k.entry.SHA256)
	}
	var place int
	accepted := map[int]bool{}
	if err := pgrows.Each(ctx, s.Journal.Pool, []any{&place}, func() { accepted[place] = true }, `
		select k.n - 1 from unnest($1::text[], $2::bytea[]) with ordinality as k (partner, digest, n)
		where exists (
			select from (
				select partner_id, delivered_by, payload_sha256, outcome from delivery
				where substr(payload_sha256, 1, 7) = substr(k.digest, 1, 7) offset 0) as d
			where k.partner in (d.partner_id, d.delivered_by) and d.payload_sha256 = k.digest and d.outcome in ('accepted', 'received'))`,
		partners, digests); err != nil {
		return fmt.Errorf("look for later deliveries of unread files: %w", err)
	}
	for i, k := range list {
		if accepted[i] {
			continue
		}
		diagnosis := &journal.Diagnosis{Cause: "unread-file"}
		if s.Who.SeesPayloads() {
			diagnosis.Detail = k.entry.Detail
		}
		delivery := api.JournalEntry{Delivery: &journal.Delivery{Partner: k.Partner, ID: k.entry.Delivery, Seq: k.entry.Seq}}
		s.Add(Item{records: []missing.Record{k.Record}, QueueItem: api.QueueItem{ID: stableid.ItemID(s.kind.Name, k.Partner, k.ID),
			Kind: api.QueueFailure, Cause: s.kind.Name, Risk: "medium", Partner: k.Partner, Since: k.First, Page: api.DeliveryPage(delivery),
			Summary: locale.Count("queue.row.unread_file", 1), Diagnoses: []api.Diagnosis{*status.DiagnosisOf(diagnosis)}}})
	}
	return nil
}
