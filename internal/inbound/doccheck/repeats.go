package doccheck

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/doc/lineage"
	"github.com/edigw/edigw/internal/doc/posting"
	"github.com/edigw/edigw/internal/store/documents"
)

// Rejected is a message that only the partner's checks reject.
type Rejected struct {
	Interchange *Interchange
	Index       int
	Repeats     bool // set by FindRepeats
}

// Batcher sends statements outside a transaction.
type Batcher interface {
	SendBatch(context.Context, *pgx.Batch) pgx.BatchResults
}

// FindRepeats marks each message that its own key absorbs, and each whose content may be known under another key or
// digest because the reading rules have changed. It takes no locks, so only Check.Decide can confirm the result.
func FindRepeats(ctx context.Context, db Batcher, host Host, list []Rejected) error {
	messages, refs := make([]*message, len(list)), make([]lineage.Ref, len(list))
	var numbers []string
	var probes []lineage.Ref
	var numberOf, probeOf []int // indexes into list
	for k, w := range list {
		x, err := post{w.Interchange, w.Index}.message()
		if err != nil {
			return err
		}
		if messages[k], refs[k] = x, x.ownRef(); !x.facts.Numbered() {
			continue
		}
		for _, number := range x.facts.Lookups() {
			numbers, numberOf = append(numbers, number), append(numberOf, k)
		}
		for partner := range x.partners {
			for _, key := range x.importProbes() {
				probes, probeOf = append(probes, lineage.Ref{Partner: partner, Key: key}), append(probeOf, k)
			}
		}
	}
	guards := map[lineage.Ref]*lineage.Lineage{}
	var b pgx.Batch
	dedup.QueueGuardRead(&b, slices.Compact(slices.SortedFunc(slices.Values(refs), lineage.Ref.Compare)), guards)
	dedup.QueueImported(&b, probes, func(i int) { list[probeOf[i]].Repeats = true })
	documents.QueueCandidates(&b, numbers, func(i int, d *documents.Candidate) {
		x := messages[numberOf[i]]
		scope, ok := scopeOf(host, x.Owner, d.Partner)
		if ok && posting.MayBeMisread(newCandidate(host, d).Facts, x.facts, scope) {
			list[numberOf[i]].Repeats = true
		}
	})
	if err := db.SendBatch(ctx, &b).Close(); err != nil {
		return fmt.Errorf("look up rejected documents: %w", err)
	}
	b = pgx.Batch{}
	if queueEnds(&b, guards); b.Len() > 0 {
		if err := db.SendBatch(ctx, &b).Close(); err != nil {
			return fmt.Errorf("read document states: %w", err)
		}
	}
	for k, x := range messages {
		if gd := guards[refs[k]]; gd != nil && (gd.Imported || slices.Contains(gd.Contents, x.content)) {
			subject := x.subject()
			list[k].Repeats = subject.AbsorbedBy(gd)
		}
	}
	return nil
}
