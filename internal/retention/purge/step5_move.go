package purge

import (
	"context"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/postgres/pgpartition"
	"github.com/edigw/edigw/internal/store/journal"
)

// moveOutRetained moves every row that must be kept out of a partition.
func (r *run) moveOutRetained(ctx context.Context, kind string, p pgpartition.Partition) error {
	if err := r.refreshRules(ctx); err != nil {
		return err
	}
	if isPayloadKind(kind) {
		if err := r.moveHeldPayloads(ctx, p.Month, r.relocatedPartners()); err != nil {
			return err
		}
	}
	return r.eachRetained(ctx, r.Pool, kind, p, func(page []retained) error { return r.movePage(ctx, kind, page) })
}

// moveHeldPayloads moves the payloads and evidence of keys that have a hold to the held partition. It covers the keys
// that point into the given month, and all keys of the relocated partners. The keys then point to the held partition,
// so the check before the drop has to find only the keys that gained a hold later.
func (r *run) moveHeldPayloads(ctx context.Context, month time.Time, relocated []string) error {
	return eachHeldKeyPage(ctx, r.Pool, month, relocated, func(keys []dedup.Placed) error {
		err := r.inBatches(ctx, func(tx pgx.Tx, t tally) (bool, error) {
			batch, err := r.limitKeys(ctx, tx, keys)
			if err != nil {
				return false, err
			}
			r.onCommit = func() { keys = keys[len(batch):] }
			return len(batch) < len(keys), r.movePayloadsOf(ctx, tx, t, batch)
		})
		if err == nil {
			r.hook("moved")
		}
		return err
	})
}

// limitKeys returns the leading keys whose payloads and evidence fit in maxBatchBytes, but at least one.
func (r *run) limitKeys(ctx context.Context, q pgpartition.Querier, keys []dedup.Placed) ([]dedup.Placed, error) {
	bytes := map[dedup.Ref]int64{}
	for _, kind := range []string{kindPayloads, kindEvidence} {
		page, err := r.rowsOfKeys(ctx, q, tableOf(kind), time.Time{}, keys, payloadsOf)
		if err != nil {
			return nil, err
		}
		for _, k := range page {
			for _, row := range k.rows {
				bytes[k.key.Ref] += row.Bytes
			}
		}
	}
	var sum int64
	for i := range keys {
		if sum += bytes[keys[i].Ref]; sum > maxBatchBytes && i > 0 {
			return keys[:i], nil
		}
	}
	return keys, nil
}

// movePayloadsOf moves the payloads and evidence of the keys to the held partition, and updates the keys, even those
// whose rows no longer exist. It skips a key that another transaction has locked; the check before the drop finds that
// key again.
func (r *run) movePayloadsOf(ctx context.Context, tx pgx.Tx, t tally, keys []dedup.Placed) error {
	locked, err := dedup.LockPlaced(ctx, tx, keys, false)
	if err != nil {
		return err
	}
	for _, kind := range []string{kindPayloads, kindEvidence} {
		page, err := r.rowsOfKeys(ctx, tx, tableOf(kind), time.Time{}, keys, func(k *dedup.Placed) []uuid.UUID {
			if !locked[k.Ref] {
				return nil
			}
			return k.Payloads
		})
		if err != nil {
			return err
		}
		for _, k := range page {
			if err := r.moveAndCount(ctx, tx, t, kind, k); err != nil {
				return err
			}
		}
	}
	return r.repointKeys(ctx, tx, keys, locked, func(k *dedup.Placed) (payloads, acks []uuid.UUID) { return k.Payloads, nil })
}

// repointKeys makes the locked keys point to the held partition for the rows that moved returns.
func (r *run) repointKeys(ctx context.Context, tx pgx.Tx, keys []dedup.Placed, locked map[dedup.Ref]bool, moved func(*dedup.Placed) (payloads, acks []uuid.UUID)) error {
	for i := 0; i < len(keys); {
		partner := keys[i].Partner
		var names []string
		var payloads, acks []uuid.UUID
		for ; i < len(keys) && keys[i].Partner == partner; i++ {
			if !locked[keys[i].Ref] {
				continue
			}
			p, a := moved(&keys[i])
			names, payloads, acks = append(names, keys[i].ID), append(payloads, p...), append(acks, a...)
		}
		if err := dedup.Keeps(ctx, tx, partner, names, payloads, acks); err != nil {
			return err
		}
	}
	return nil
}

// moveAndCount moves rows to k.to. Rows that leave an expired month are reported as kept.
func (r *run) moveAndCount(ctx context.Context, tx pgx.Tx, t tally, kind string, k retained) error {
	from := map[time.Time][]uuid.UUID{}
	for _, row := range k.rows {
		if row.Month.Equal(k.to) {
			continue
		}
		if r.hasPassed(row.Month) {
			t.add(k.partner, kind, k.reason, row.Has)
		}
		from[row.Month] = append(from[row.Month], row.ID)
	}
	for month, ids := range from {
		if err := moveRows(ctx, tx, kind, k.partner, ids, month, k.to); err != nil {
			return err
		}
	}
	return nil
}

// movePage moves a page of rows in transactions of at most maxBatchBytes.
func (r *run) movePage(ctx context.Context, kind string, page []retained) error {
	var batch []retained
	var bytes int64
	for _, k := range page {
		rest := k.rows
		for len(rest) > 0 {
			n := rowsWithin(rest, maxBatchBytes-bytes)
			if n == 0 && len(batch) > 0 {
				if err := r.moveBatch(ctx, kind, batch); err != nil {
					return err
				}
				batch, bytes = nil, 0
				continue
			}
			n = max(n, 1)
			part := k
			part.rows, rest = rest[:n], rest[n:]
			for _, row := range part.rows {
				bytes += row.Bytes
			}
			batch = append(batch, part)
		}
	}
	if len(batch) == 0 {
		return nil
	}
	return r.moveBatch(ctx, kind, batch)
}

// moveBatch moves rows in one transaction, and updates the keys that point to them under their locks. Evidence moves
// with its payload.
func (r *run) moveBatch(ctx context.Context, kind string, page []retained) error {
	err := r.inBatches(ctx, func(tx pgx.Tx, t tally) (bool, error) {
		var keys []dedup.Placed
		own := map[dedup.Ref][]uuid.UUID{}
		for _, k := range page {
			if k.key != nil && (isPayloadKind(kind) || kind == kindAcknowledgements) {
				keys, own[k.key.Ref] = append(keys, *k.key), append(own[k.key.Ref], idsOf(k.rows)...)
			}
		}
		locked, err := dedup.LockPlaced(ctx, tx, keys, true)
		if err != nil {
			return false, err
		}
		for _, k := range page {
			if err := r.moveAndCount(ctx, tx, t, kind, k); err != nil {
				return false, err
			}
			if kind != kindPayloads || k.key == nil {
				continue
			}
			evidence, err := journal.EvidenceTable.In(ctx, tx, k.partner, idsOf(k.rows), time.Time{})
			if err != nil {
				return false, err
			}
			if err := r.moveAndCount(ctx, tx, t, kindEvidence, retained{partner: k.partner, reason: k.reason, rows: evidence, to: k.to}); err != nil {
				return false, err
			}
		}
		return false, r.repointKeys(ctx, tx, keys, locked, func(k *dedup.Placed) (payloads, acks []uuid.UUID) {
			switch kind {
			case kindPayloads:
				return own[k.Ref], nil
			case kindAcknowledgements:
				return nil, own[k.Ref]
			}
			return nil, nil
		})
	})
	if err == nil {
		r.hook("moved")
	}
	return err
}
