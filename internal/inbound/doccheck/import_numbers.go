package doccheck

import (
	"context"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/doc/lineage"
)

// importsPerBatch bounds the messages whose imported keys are read at once.
const importsPerBatch = 1000

// AllImported reports whether each of the given mapped messages has an imported number. A number that only resembles one
// does not count, and neither does a correction, which has the number of another message. The year suffices as the date,
// and the issuer may be missing, because the caller has also found the interchange's key. It takes no locks.
func AllImported(ctx context.Context, db Batcher, r *Interchange, indexes []int) (bool, error) {
	for chunk := range slices.Chunk(indexes, importsPerBatch) {
		var messages []*message
		var probes []lineage.Ref
		for _, i := range chunk {
			x, err := post{r, i}.message()
			if err != nil || !x.facts.Numbered() || x.revises() {
				return false, err
			}
			messages = append(messages, x)
			as := x.importedAs()
			for partner := range x.partners {
				for _, key := range slices.Concat(as.BySender, x.fileProbes(), [][32]byte{as.AnyIssuer, x.key, x.profile.Key()}) {
					probes = append(probes, lineage.Ref{Partner: partner, Key: key})
				}
			}
		}
		imported := map[lineage.Ref]bool{}
		var b pgx.Batch
		dedup.QueueImported(&b, probes, func(i int) { imported[probes[i]] = true })
		if err := db.SendBatch(ctx, &b).Close(); err != nil {
			return false, wrap("look up imported document numbers", err)
		}
		if slices.ContainsFunc(messages, func(x *message) bool { return !x.isAmong(imported) }) {
			return false, nil
		}
	}
	return true, nil
}

// isAmong reports whether the imported keys include the message's number or content.
func (x *message) isAmong(imported map[lineage.Ref]bool) bool {
	as := x.importedAs()
	for partner := range x.partners {
		has := func(key [32]byte) bool { return imported[lineage.Ref{Partner: partner, Key: key}] }
		if x.hasListedNumber(as, has) || x.repeatsImportedFile(has) {
			return true
		}
	}
	return false
}
