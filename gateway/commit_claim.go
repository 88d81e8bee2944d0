package gateway

import (
	"context"
	"fmt"
	"slices"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/postgres/pgtx"
	"github.com/edigw/edigw/internal/store/journal"
)

// The lock order is: new keys, known keys, document numbers, document keys, each sorted. Every transaction follows it.

// claimKeys inserts the new keys of a plan. It returns errRestart if another transaction inserted one first.
func (g *Gateway) claimKeys(ctx context.Context, tx *pgtx.Tx, pl *plan) error {
	g.queueClaims(tx, pl)
	err := tx.Flush(ctx)
	switch {
	case pgtx.IsLockTimeout(err) && pl.lostClaim(): // otherwise the wait was for a document key
		return ErrBusy
	case err != nil:
		return fmt.Errorf("claim keys: %w", err)
	case pl.lostClaim():
		return errRestart
	}
	return nil
}

// queueClaims queues the first round trip of a transaction, for one plan or a group. Keys and document keys are each
// claimed in one sorted statement. A plan with known keys claims its document keys later, after it has locked those.
func (g *Gateway) queueClaims(tx *pgtx.Tx, plans ...*plan) {
	var keys []*dedup.Key
	var unknown []*plan
	// If two plans want the same key, the first gets it and the second sees a conflict.
	keyOf := map[dedup.Ref]*dedup.Key{}
	for _, pl := range plans {
		for _, k := range pl.claims {
			if keyOf[k.Ref] == nil {
				keys, keyOf[k.Ref] = append(keys, k), k
			}
		}
		if len(pl.in.knownRefs()) == 0 {
			unknown = append(unknown, pl)
		}
	}
	if len(keys) > 0 {
		slices.SortFunc(keys, func(a, b *dedup.Key) int { return a.Compare(b.Ref) })
		dedup.QueueClaim(tx.Batch, keys, func(r dedup.Ref) { keyOf[r].Claimed() })
	}
	queueCopyLookup(tx, plans...)
	tx.Check(g.queueDocumentKeys(tx.Batch, unknown...))
}

// lostClaim reports whether a new key of the plan was not inserted.
func (pl *plan) lostClaim() bool { return slices.ContainsFunc(pl.claims, (*dedup.Key).New) }

// conflicts reports whether the claims met existing rows. Such a plan needs more locks, so it cannot stay in a group.
func (pl *plan) conflicts() bool {
	return pl.lostClaim() || !pl.check.AllNew() || len(pl.in.copies) > 0
}

// maxCopies bounds the digests per interchange or payload that take part in copy detection.
const maxCopies = 1000

// queueCopyLookup looks for drift alerts that hold an interchange or a document that the plans process, and stores the
// matches in deliveryState.copies.
func queueCopyLookup(tx *pgtx.Tx, plans ...*plan) {
	type content struct {
		partner string
		digest  [32]byte
	}
	wanted := map[content][]*deliveryState{}
	var partners []string
	var digests [][]byte
	for _, pl := range plans {
		pl.in.copies = nil
		want := func(partner string, digest [32]byte) {
			c := content{partner, digest}
			if wanted[c] == nil {
				partners, digests = append(partners, partner), append(digests, digest[:])
			}
			if !slices.Contains(wanted[c], pl.in) {
				wanted[c] = append(wanted[c], pl.in)
			}
		}
		for _, r := range pl.results {
			if r.row == nil || !r.row.Effect.works() {
				continue
			}
			want(pl.in.Partner.ID, r.p.ic.PayloadSHA256)
			for _, i := range r.posts[:min(len(r.posts), maxCopies)] {
				if digest := r.p.ids.CopyDigest(int(i)); digest != ([32]byte{}) {
					want(r.p.owner.ID, digest)
				}
			}
		}
	}
	if len(wanted) == 0 {
		return
	}
	dedup.QueueCopiesOf(tx.Batch, partners, digests, func(partner string, c dedup.Copy) {
		for _, in := range wanted[content{partner, c.Content}] {
			in.copies = append(in.copies, foundCopy{Copy: c, partner: partner})
		}
	})
}

// lockRows locks the rows of sorted keys. It returns ErrBusy on a lock timeout, and errRestart if a key was purged.
func lockRows(ctx context.Context, tx *pgtx.Tx, refs []dedup.Ref) error {
	locked := 0
	dedup.QueueLock(tx.Batch, refs, func(dedup.Ref) { locked++ })
	switch err := tx.Flush(ctx); {
	case pgtx.IsLockTimeout(err):
		return ErrBusy
	case err != nil:
		return fmt.Errorf("lock keys: %w", err)
	case locked < len(refs):
		return errRestart
	}
	return nil
}

// lockAndRead locks sorted keys, then reads them with their variants, open alerts and stored acknowledgements. The
// read is a separate statement, because the locking statement sees the snapshot from before its wait.
func (in *deliveryState) lockAndRead(ctx context.Context, tx *pgtx.Tx, refs ...dedup.Ref) error {
	if err := lockRows(ctx, tx, refs); err != nil {
		return err
	}
	in.queueRead(tx.Batch, refs)
	dedup.QueueOpenDrifts(tx.Batch, refs, func(r dedup.Ref, a *dedup.Alert) { in.alerts[r] = append(in.alerts[r], a) })
	if err := tx.Flush(ctx); err != nil {
		return fmt.Errorf("read keys: %w", err)
	}
	// The transport key may have gained an interchange since the lookup, and that key is not locked.
	if slices.ContainsFunc(in.missingCarried(), func(r dedup.Ref) bool { return !slices.Contains(in.purged, r) }) {
		return errRestart
	}
	dedup.QueueMessages(tx.Batch, in.keys)
	journal.QueueReadAcknowledgements(tx.Batch, in.ackRefs(), in.acks)
	if tx.Flush(ctx) == nil {
		journal.QueueReadMoved(tx.Batch, in.ackRefs(), in.acks)
	}
	return wrap("read acknowledgements", tx.Flush(ctx))
}

// wrap adds the failed operation to err, unless err is nil.
func wrap(operation string, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%s: %w", operation, err)
}
