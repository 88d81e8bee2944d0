package gateway

import (
	"context"
	"slices"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/inbound/missing"
	"github.com/edigw/edigw/internal/postgres/pgtx"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/internal/store/outbox"
)

// write is the only writer of documents, for deliveries, groups, deferred jobs, replays and operator decisions. It
// combines the row sets into one statement per table where it can. Most statements stay queued and travel with COMMIT;
// errors surface at the next Flush or Commit.
func (g *Gateway) write(ctx context.Context, tx *pgtx.Tx, sets ...*rowSet) {
	var all rowSet
	plans, results := make([]*plan, 0, len(sets)), make([]*result, 0, len(sets))
	for _, s := range sets {
		tx.Check(s.checkVersionOrder(ctx, tx))
		dedup.QueueChanges(tx.Batch, s.changedKeys())
		tx.Check(dedup.WriteMessages(ctx, tx.Conn, s.in.keys))
		plans, results = append(plans, s.plan), append(results, s.results...)
		all.jobs, all.acks = append(all.jobs, s.jobs...), append(all.acks, s.acks...)
		all.redelivered, all.resend = append(all.redelivered, s.redelivered...), append(all.resend, s.resend...)
	}
	dedup.QueueJobs(tx.Batch, all.jobs)
	all.queueDuplicateEffects(tx.Batch)
	events := g.writeDocuments(ctx, tx, plans)
	writePayloads(ctx, tx, plans)
	var notLive []missing.Record
	for _, s := range sets {
		s.writeAlerts(ctx, tx)
		notLive = append(notLive, s.missingRecords()...)
		events = append(events, g.events(s.plan)...) // after the documents, so that event IDs follow causal order
		if s.receipt != nil && !s.answered {
			tx.Check(g.queueAsyncReceipt(ctx, tx, s.plan, s.receipt))
		} else if s.receipt != nil {
			events = appendEvent(events, g.asyncReceiptEvent(s.in, s.receipt))
		}
		for _, d := range s.deliveries {
			d.Took, all.deliveries = s.in.took(), append(all.deliveries, d)
		}
	}
	journal.QueueAcknowledgements(tx.Batch, all.acks)
	tx.Point(ctx, "acknowledgement")
	tx.Check(outbox.QueueEvents(tx.Batch, events))
	queueSupersessions(tx.Batch, results, events)
	tx.Check(queueAnswers(tx.Batch, results))
	queueDocumentAnswers(tx.Batch, results)
	journal.QueueDeliveries(tx.Batch, all.deliveries)
	missing.QueueAdd(tx.Batch, notLive)
}

// changedKeys returns the existing keys that the plan changed, sorted.
func (pl *plan) changedKeys() (keys []*dedup.Key) {
	for _, k := range pl.in.keys {
		if k.Changed() {
			keys = append(keys, k)
		}
	}
	slices.SortFunc(keys, func(a, b *dedup.Key) int { return a.Compare(b.Ref) })
	return keys
}

// writeAlerts queues the plan's changes to alerts. If the plan joins an alert that no longer exists, the transaction
// fails with errRestart.
func (pl *plan) writeAlerts(ctx context.Context, tx *pgtx.Tx) {
	joins, joined := 0, 0
	count := func(tag pgconn.CommandTag) error { joined += int(tag.RowsAffected()); return nil }
	queue := func(d *driftChange, copies [][]byte) {
		switch a := d.alert; {
		case d.opened:
			dedup.QueueAlert(tx.Batch, a)
		case d.joined:
			joins++
			dedup.QueueAlertReception(tx.Batch, a.Partner, a.ID).Exec(count)
		case d.added:
			joins++
			dedup.QueueAlertDigest(tx.Batch, a.Partner, a.ID, a.Digests[0], a.Class, a.Severity, a.Headline, a.Proposal).Exec(count)
			dedup.QueueAlertChanges(tx.Batch, a.Partner, a.ID, d.changes)
			if d.fingerprint != "" {
				dedup.QueueAlertFingerprint(tx.Batch, a.Partner, a.ID, d.fingerprint)
			}
		}
		if len(copies) > 0 { // digests by which later deliveries recognise the quarantined content
			dedup.QueueCopy(tx.Batch, d.alert.Partner, d.alert.ID, copies)
		}
	}
	if pl.drift != nil {
		queue(pl.drift, pl.quarantinedInterchanges())
	}
	for _, r := range pl.results {
		if r.drift != nil && r.drift != pl.drift {
			queue(r.drift, r.quarantinedDocuments())
		}
	}
	for _, a := range pl.alerts {
		dedup.QueueAlert(tx.Batch, a)
	}
	for _, c := range pl.closed {
		dedup.QueueAlertClose(tx.Batch, pl.in.Partner.ID, c.Alert, "resolved", "its interchange was processed as part of delivery "+pl.in.id.String())
	}
	for _, a := range pl.released {
		dedup.QueueAlertClose(tx.Batch, a.Partner, a.ID, "resolved", "rule "+a.rule+": it is not a drift under the current settings")
	}
	for _, c := range pl.in.copies {
		if c.reported {
			dedup.QueueCopySeen(tx.Batch, c.partner, c.Alert, pl.in.messageID())
		}
	}
	if joins > 0 && tx.Flush(ctx) == nil && joined < joins {
		tx.Check(errRestart)
	}
}

// quarantinedInterchanges returns the digests of the interchanges in a payload with transport drift.
func (pl *plan) quarantinedInterchanges() (digests [][]byte) {
	for i := 0; pl.transport.Then == TransportDrift && i < min(len(pl.in.parts), maxCopies); i++ {
		digests = append(digests, pl.in.parts[i].ic.PayloadSHA256[:])
	}
	return digests
}

// quarantinedDocuments returns the copy digests of the documents in a newly quarantined interchange.
func (r *result) quarantinedDocuments() (digests [][]byte) {
	if r.p == nil || r.drift.joined || r.row.Effect != Quarantine {
		return nil
	}
	for i := range min(len(r.p.results), maxCopies) {
		if digest := r.p.ids.CopyDigest(i); digest != ([32]byte{}) {
			digests = append(digests, digest[:])
		}
	}
	return digests
}
