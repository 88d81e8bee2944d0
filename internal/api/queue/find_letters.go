package queue

import (
	"context"
	"fmt"
	"strings"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/store/stableid"
)

func findDeadLetters(ctx context.Context, s *Search) (err error) {
	for k := range Records(&err, func(last *dedup.Key) ([]*dedup.Key, error) {
		return s.Inbox.Dead(ctx, dedup.LetterFilter{After: last.Ref, Limit: PageSize})
	}) {
		item := Item{list: api.WithQuery("/deadletters", "partner", k.Partner), QueueItem: api.QueueItem{
			ID: stableid.ItemID("dead_letter", k.Partner, k.ID), Kind: api.QueueFailure, Cause: "dead_letter", Risk: "high",
			Partner: k.Partner, Since: k.LastAt, Page: api.WithQuery("/deadletters", "partner", k.Partner, "message_id", k.ID)}}
		dead := 0
		for _, v := range k.Variants {
			if n, _ := v.Dead(); n > 0 {
				dead += n
				item.Rejected = &dedup.Asked{Ref: k.Ref, SHA256: v.SHA256}
				item.Letter = gateway.Letter{Partner: k.Partner, MessageID: k.ID, Digest: v.SHA256[:]}
			}
		}
		item.Summary = locale.Count("queue.dead_letter", dead, k.ID[strings.LastIndexByte(k.ID, ':')+1:])
		s.Add(item)
	}
	return err
}

// findUncheckedAdoptions adds one item for all interchanges that an earlier release took for duplicates of imported keys
// and that have not been confirmed as such. The item leads to the oldest of them.
func findUncheckedAdoptions(ctx context.Context, s *Search) (err error) {
	var oldest *dedup.Key
	count, affected := 0, map[string]bool{}
	for k := range Records(&err, func(last *dedup.Key) ([]*dedup.Key, error) {
		return s.Inbox.UncheckedAdoptions(ctx, dedup.LetterFilter{After: last.Ref, Limit: PageSize})
	}) {
		count++
		affected[k.Partner] = true
		if oldest == nil || k.LastAt.Before(oldest.LastAt) {
			oldest = k
		}
	}
	if err != nil || oldest == nil {
		return err
	}
	s.Add(Item{QueueItem: api.QueueItem{ID: stableid.ItemID(uncheckedDuplicates), Kind: api.QueueFailure, Cause: "unchecked_duplicates",
		Risk: "high", Partner: sole(affected), Since: oldest.LastAt, Summary: locale.Count("queue.unchecked_duplicates", count),
		Remedy: locale.Say("queue.unchecked_duplicates.remedy"),
		Page:   api.WithQuery(api.Path("messages", oldest.Partner, oldest.ID), "sha256", fmt.Sprintf("%x", oldest.Variants[0].SHA256))}})
	return nil
}
