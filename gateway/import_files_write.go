package gateway

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/doc/lineage"
	"github.com/edigw/edigw/internal/inbound/doccheck"
	"github.com/edigw/edigw/internal/postgres/pgtx"
	"github.com/edigw/edigw/partners"
)

const (
	// maxPendingDocumentKeys bounds the document keys that a batch keeps in memory.
	maxPendingDocumentKeys = 20_000
	// maxImportedVariants bounds the variants that an import leaves under one key, because a delivery reads them all.
	maxImportedVariants = 100
)

// ImportTx stores the keys of the batch and the progress of the import. It locks the import, the inbox keys and the
// document keys, in that order. last says that the import ends with this batch. The errors are those of
// Importer.ImportTx.
func (x *FileImport) ImportTx(ctx context.Context, tx pgx.Tx, last bool) (dedup.Import, []ImportNote, error) {
	im, err := dedup.LockImportTx(ctx, tx, x.id)
	if err != nil {
		return im, nil, err
	}
	if err := checkNextRow(im, x.first); err != nil {
		return im, nil, err
	}
	if err = x.writeInterchanges(ctx, tx); err == nil {
		err = x.writeDocumentKeys(ctx, tx)
	}
	if err != nil {
		return im, nil, x.writeError(err)
	}
	im.Rows += int64(len(x.files))
	for _, result := range x.files {
		result.count(&im.Counts)
	}
	if last {
		im.Finished = x.now
	}
	slices.SortStableFunc(x.notes, func(a, b ImportNote) int { return cmp.Compare(a.Row, b.Row) })
	return im, x.notes, im.ProgressTx(ctx, tx)
}

func (x *FileImport) writeError(err error) error {
	if pgtx.IsLockTimeout(err) { // a delivery holds one of the keys
		return ErrBusy
	}
	return wrap(fmt.Sprintf("import the files starting at file %d", x.first), err)
}

// writeInterchanges inserts the new keys, and adds an interchange whose key exists as a further variant.
func (x *FileImport) writeInterchanges(ctx context.Context, tx pgx.Tx) error {
	keys, err := x.claimKeys(ctx, tx)
	if err != nil {
		return err
	}
	var further []*dedup.Key
	for _, ic := range x.interchanges {
		k, v := keys[ic.key.Ref], ic.key.Variants[0]
		switch {
		case k == ic.key:
			x.record(ic.file, rowAdded)
		case v.NoDigest, k.Find(v.SHA256) != nil:
			x.record(ic.file, rowKnown)
		case len(k.Variants) >= maxImportedVariants:
			detail := fmt.Sprintf("over %d interchanges have the key %s", maxImportedVariants, k.ID)
			x.noteOn(ic.file, noteRepeatedReference, k.Partner, detail)
		default:
			result := rowDiffers
			if len(k.Variants) == 1 && k.Variants[0].NoDigest {
				result = rowAdded
			}
			x.record(ic.file, result)
			k.Add(v)
			further = append(further, ic.key)
		}
	}
	if x.dryRun || len(further) == 0 {
		return nil
	}
	var b pgx.Batch
	dedup.QueueImportedVariants(&b, further)
	return tx.SendBatch(ctx, &b).Close()
}

// claimKeys returns all keys of the batch: the stored one, which it locks, or else that of the first interchange, which
// it inserts. A dry run only reads.
func (x *FileImport) claimKeys(ctx context.Context, tx pgx.Tx) (map[dedup.Ref]*dedup.Key, error) {
	keys := map[dedup.Ref]*dedup.Key{}
	var claims []*dedup.Key
	for _, ic := range x.interchanges {
		if keys[ic.key.Ref] == nil {
			keys[ic.key.Ref] = ic.key
			claims = append(claims, ic.key)
		}
	}
	slices.SortFunc(claims, func(a, b *dedup.Key) int { return a.Compare(b.Ref) })
	inserted := map[dedup.Ref]bool{}
	if !x.dryRun && len(claims) > 0 {
		var b pgx.Batch
		dedup.QueueImportedKeys(&b, claims, func(r dedup.Ref) { inserted[r] = true })
		if err := tx.SendBatch(ctx, &b).Close(); err != nil {
			return nil, err
		}
	}
	var others []dedup.Ref
	for _, k := range claims {
		if !inserted[k.Ref] {
			others = append(others, k.Ref)
		}
	}
	if len(others) == 0 {
		return keys, nil
	}
	var b pgx.Batch
	locked := 0
	if !x.dryRun {
		dedup.QueueLock(&b, others, func(dedup.Ref) { locked++ })
	}
	dedup.QueueRead(&b, others, keys)
	if err := tx.SendBatch(ctx, &b).Close(); err != nil {
		return nil, err
	}
	if !x.dryRun && locked < len(others) { // a purge has just deleted one
		return nil, ErrBusy
	}
	return keys, nil
}

// addDocumentKeys adds keys to the batch. When there are too many, it commits them ahead of the batch. That is safe,
// because each key is a true statement about an old file, and a repeated batch inserts it again without effect.
func (x *FileImport) addDocumentKeys(ctx context.Context, owner *partners.Partner, keys ...[32]byte) error {
	if x.dryRun {
		return nil
	}
	purge := doccheck.KeyPurgeDate(x.now, owner.Retention.DedupWindow) // only earlier releases purge by this date
	for _, key := range keys {
		ref := lineage.Ref{Partner: owner.ID, Key: key}
		x.documentKeys = append(x.documentKeys, &lineage.Lineage{Ref: ref, Imported: true, PurgeOn: purge})
		if len(x.documentKeys) < maxPendingDocumentKeys {
			continue
		}
		if err := pgx.BeginFunc(ctx, x.g.Pool, func(tx pgx.Tx) error { return x.writeDocumentKeys(ctx, tx) }); err != nil {
			return x.writeError(err)
		}
	}
	return nil
}

// writeDocumentKeys inserts the pending document keys. Their retention starts now, so a wrong date cannot shorten it.
func (x *FileImport) writeDocumentKeys(ctx context.Context, tx pgx.Tx) error {
	slices.SortFunc(x.documentKeys, func(a, b *lineage.Lineage) int { return a.Compare(b.Ref) })
	guards := slices.CompactFunc(x.documentKeys, func(a, b *lineage.Lineage) bool { return a.Ref == b.Ref })
	x.documentKeys = nil
	if len(guards) == 0 {
		return nil
	}
	var b pgx.Batch
	dedup.QueueImportedGuards(&b, guards, slices.Repeat([]time.Time{x.now}, len(guards)), func(lineage.Ref) {})
	return tx.SendBatch(ctx, &b).Close()
}
