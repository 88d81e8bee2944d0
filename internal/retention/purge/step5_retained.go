package purge

import (
	"context"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/postgres/pgpartition"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/internal/store/outbox"
)

// retained is a set of one partner's rows that must be kept although their month has ended.
type retained struct {
	partner string
	reason  string
	key     *dedup.Placed // the key that points to the rows, if any
	rows    []pgpartition.Row
	to      time.Time // the partition to move them to
}

// relocatedPartners returns the partners whose rows may be in another month than their keys record, because their
// periods have changed or all their data has been under legal hold.
func (r *run) relocatedPartners() (list []string) {
	for _, id := range r.partnerIDs() {
		relocated := r.rescheduled[id]
		for _, periods := range r.rules.Partners[id].Ever() {
			relocated = relocated || periods.LegalHold
		}
		if relocated {
			list = append(list, id)
		}
	}
	return list
}

// eachKeyPage passes the keys that read returns to each, one page at a time.
func eachKeyPage(read func(after dedup.Ref) ([]dedup.Placed, error), each func([]dedup.Placed) error) error {
	for after := (dedup.Ref{}); ; {
		keys, err := read(after)
		if err != nil || len(keys) == 0 {
			return err
		}
		after = keys[len(keys)-1].Ref
		if err := each(keys); err != nil || len(keys) < pageSize {
			return err
		}
	}
}

// eachHeldKeyPage passes the keys that moveHeldPayloads covers to each, one page at a time.
func eachHeldKeyPage(ctx context.Context, q pgpartition.Querier, month time.Time, relocated []string, each func([]dedup.Placed) error) error {
	return eachKeyPage(func(after dedup.Ref) ([]dedup.Placed, error) {
		return dedup.HeldIn(ctx, q, month, relocated, after, pageSize)
	}, each)
}

// eachRetained passes the rows of a partition that must be kept to each, one page at a time, except for the payloads
// that moveHeldPayloads covers. The callback may move the rows or, in a preview, leave them.
func (r *run) eachRetained(ctx context.Context, q pgpartition.Querier, kind string, p pgpartition.Partition, each func([]retained) error) error {
	// First, every row of the partners that are under legal hold.
	for _, partner := range r.partnerIDs() {
		if !r.rules.legalHold(partner) {
			continue
		}
		if err := eachRowPage(ctx, q, p.Table, partner, p.Month, pageSize, func(rows []pgpartition.Row) error {
			return each([]retained{{partner: partner, reason: LegalHold, rows: rows, to: pgpartition.Held}})
		}); err != nil {
			return err
		}
	}
	if p.Table == outbox.Table {
		return r.eachUndeliveredEvent(ctx, q, p, each)
	}
	if err := r.eachUnderLegalHold(ctx, q, kind, p, each); err != nil || !isPayloadKind(kind) {
		return err
	}
	return r.eachOwedPayload(ctx, q, p, each)
}

// eachUndeliveredEvent finds the events that have not been delivered yet. They move to the current month, in which
// step 6 examines them.
func (r *run) eachUndeliveredEvent(ctx context.Context, q pgpartition.Querier, p pgpartition.Partition, each func([]retained) error) error {
	var partner string
	var after uuid.UUID
	for {
		needed, err := outbox.NeededIn(ctx, q, p.Month, r.partnerIDs(), partner, after, pageSize)
		if err != nil {
			return err
		}
		var page []retained
		for _, n := range needed {
			partner, after = n.Partner, n.ID
			if r.rules.legalHold(n.Partner) {
				continue
			}
			page = append(page, retained{partner: n.Partner, reason: n.Reason, to: pgpartition.Of(r.rules.Now, 0),
				rows: []pgpartition.Row{{ID: n.ID, Month: p.Month, Has: pgpartition.Has{Rows: 1, Bytes: n.Bytes}}}})
		}
		if len(page) > 0 {
			if err := each(page); err != nil {
				return err
			}
		}
		if len(needed) < pageSize {
			return nil
		}
	}
}

// eachUnderLegalHold finds the rows of messages under legal hold, including messages whose key has been purged.
func (r *run) eachUnderLegalHold(ctx context.Context, q pgpartition.Querier, kind string, p pgpartition.Partition, each func([]retained) error) error {
	read := func(after dedup.Ref) ([]dedup.Placed, error) { return dedup.HeldLegally(ctx, q, after, pageSize) }
	return eachKeyPage(read, func(keys []dedup.Placed) (err error) {
		owned := map[dedup.Ref][]uuid.UUID{}
		for i := range keys {
			k := &keys[i]
			switch {
			case r.rules.legalHold(k.Partner): // already covered by eachRetained
			case kind == kindAcknowledgements:
				owned[k.Ref] = k.Acks
			case kind == kindDeliveries:
				owned[k.Ref], err = journal.DeliveriesOf(ctx, q, k.Partner, k.ID, p.Month)
			case k.Gone:
				owned[k.Ref], err = journal.PayloadsOf(ctx, q, k.Partner, k.ID)
			default:
				owned[k.Ref] = k.Payloads
			}
			if err != nil {
				return err
			}
		}
		page, err := r.rowsOfKeys(ctx, q, p.Table, p.Month, keys, func(k *dedup.Placed) []uuid.UUID { return owned[k.Ref] })
		if err != nil || len(page) == 0 {
			return err
		}
		return each(page)
	})
}

func payloadsOf(k *dedup.Placed) []uuid.UUID { return k.Payloads }

// rowsOfKeys returns the rows of a table that belong to the keys, which must be grouped by partner. The ids function
// lists a key's rows; a row that several keys share is returned under the first. A zero month means all months.
func (r *run) rowsOfKeys(ctx context.Context, q pgpartition.Querier, table pgpartition.Table, month time.Time, keys []dedup.Placed, ids func(*dedup.Placed) []uuid.UUID) (page []retained, err error) {
	for i := 0; i < len(keys); {
		var all []uuid.UUID
		end := i
		for ; end < len(keys) && keys[end].Partner == keys[i].Partner; end++ {
			all = append(all, ids(&keys[end])...)
		}
		var rows []pgpartition.Row
		if len(all) > 0 {
			if rows, err = table.In(ctx, q, keys[i].Partner, all, month); err != nil {
				return nil, err
			}
		}
		of := map[uuid.UUID][]pgpartition.Row{}
		for _, row := range rows {
			of[row.ID] = append(of[row.ID], row)
		}
		for ; i < end; i++ {
			k := retained{partner: keys[i].Partner, reason: r.holdReason(&keys[i]), key: &keys[i], to: pgpartition.Held}
			for _, id := range ids(&keys[i]) {
				k.rows = append(k.rows, of[id]...)
				delete(of, id)
			}
			if len(k.rows) > 0 {
				page = append(page, k)
			}
		}
	}
	return page, nil
}

// holdReason returns the reason for keeping a key's rows.
func (r *run) holdReason(k *dedup.Placed) string {
	if k.Legal || r.rules.legalHold(k.Partner) {
		return LegalHold
	}
	return dedup.HeldFor(k.Hold)
}

// hasRetainedRows reports whether a row has come to be needed since moveOutRetained, because its key gained a hold or
// its event was queued for a resend. It runs under the lock for the drop, when nobody can write to the partition. New
// legal holds and settings are detected by the version instead.
func (r *run) hasRetainedRows(ctx context.Context, tx pgx.Tx, kind string, p pgpartition.Partition) (bool, error) {
	switch kind {
	case kindEvents:
		needed, err := outbox.NeededIn(ctx, tx, p.Month, r.partnerIDs(), "", uuid.Nil, 1)
		return len(needed) > 0, err
	case kindPayloads, kindEvidence:
		held, err := dedup.HeldElsewhere(ctx, tx, p.Month, r.relocatedPartners())
		if err != nil {
			return false, err
		}
		for partner, ids := range held {
			has, err := p.Table.CountOf(ctx, tx, partner, ids, p.Month)
			if err != nil || has.Rows > 0 {
				return has.Rows > 0, err
			}
		}
	}
	return false, nil
}

// checkNoneRetained returns errRetained if any of the rows must be kept.
func (r *run) checkNoneRetained(ctx context.Context, q pgpartition.Querier, partner, kind string, ids []uuid.UUID) error {
	if isPayloadKind(kind) {
		if err := r.addNewlyOwed(ctx, q, partner); err != nil {
			return err
		}
	}
	keep, err := r.neededRows(ctx, q, partner, kind, ids)
	if err == nil && len(keep) > 0 {
		return errRetained
	}
	return err
}

// retainedIDs returns those of a partner's rows that a hold keeps, or that are undelivered events; see also neededRows.
func (r *run) retainedIDs(ctx context.Context, q pgpartition.Querier, partner, kind string, ids []uuid.UUID) (map[uuid.UUID]bool, error) {
	switch kind {
	case kindEvents:
		return outbox.NeededOf(ctx, q, partner, true, ids)
	case kindDeliveries:
		return r.deliveriesUnderLegalHold(ctx, q, partner, ids)
	}
	keep, err := dedup.HeldOf(ctx, q, partner, ids)
	if err != nil || !isPayloadKind(kind) {
		return keep, err
	}
	// A legal hold also covers the payloads of a message whose key has been purged.
	messages, err := dedup.LegallyHeld(ctx, q, partner)
	if err != nil {
		return nil, err
	}
	for _, m := range messages {
		owned, err := journal.PayloadsOf(ctx, q, partner, m)
		if err != nil {
			return nil, err
		}
		for _, id := range owned {
			if slices.Contains(ids, id) {
				keep[id] = true
			}
		}
	}
	return keep, nil
}

func (r *run) deliveriesUnderLegalHold(ctx context.Context, q pgpartition.Querier, partner string, ids []uuid.UUID) (map[uuid.UUID]bool, error) {
	kept := map[uuid.UUID]bool{}
	messages, err := dedup.LegallyHeld(ctx, q, partner)
	if err != nil || len(messages) == 0 {
		return kept, err
	}
	list, err := journal.OfMessages(ctx, q, partner, messages, ids)
	for _, id := range list {
		kept[id] = true
	}
	return kept, err
}
