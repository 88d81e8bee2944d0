package gateway

import (
	"context"
	"slices"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/postgres/pgtx"
	"github.com/edigw/edigw/internal/store/journal"
)

// answerDuplicate returns the stored receipt if every interchange of the delivery is accepted or superseded (rule I2),
// and nil otherwise. This is the only rule that may be applied without locks, because acceptance is final.
func (g *Gateway) answerDuplicate(ctx context.Context, in *deliveryState) (*Receipt, error) {
	if len(in.alsoLock) > 0 || !in.isAcceptedDuplicate() || in.bringsOriginal() {
		return nil, nil
	}
	ctx, cancel := context.WithTimeout(ctx, pgtx.AcquireTimeout)
	defer cancel()
	standby := false
	err := g.query(ctx, func(b *pgx.Batch) {
		journal.QueueReadAcknowledgements(b, in.ackRefs(), in.acks)
		b.Queue("select current_setting('synchronous_standby_names') <> ''").QueryRow(func(row pgx.Row) error { return row.Scan(&standby) })
	})
	if err == nil {
		err = g.query(ctx, func(b *pgx.Batch) { journal.QueueReadMoved(b, in.ackRefs(), in.acks) })
	}
	if err == nil && standby { // the original is visible even if its wait for the standby was cancelled
		err = g.confirmOriginal(ctx, in)
	}
	if err != nil {
		return nil, wrap("read acknowledgements", err)
	}
	r, err := g.repeatReceipt(ctx, in, keptParts(in.acks, in.variant(in.key, in.SHA256)))
	if r != nil {
		g.cacheResponse(in)
	}
	return r, err
}

// confirmOriginal waits until the accepted variants that the delivery repeats are durable. It fails if a failover has
// lost one since it was read; the partner's next attempt is then a first delivery.
func (g *Gateway) confirmOriginal(ctx context.Context, in *deliveryState) error {
	asked, keys := in.digestsByKey(), map[dedup.Ref]*dedup.Key{}
	if err := g.awaitDurability(ctx, func(b *pgx.Batch) { dedup.QueueReadFor(b, in.refs(), asked, keys) }); err != nil {
		return err
	}
	for _, a := range asked {
		read := in.variant(a.Ref, a.SHA256)
		if read == nil || read.State != dedup.Accepted && read.State != dedup.Superseded {
			continue
		}
		var now *dedup.Variant
		if k := keys[a.Ref]; k != nil {
			now = k.Find(a.SHA256)
		}
		if now == nil || now.State != dedup.Accepted && now.State != dedup.Superseded {
			return pgtx.ErrNotDurable
		}
	}
	return nil
}

// isAcceptedDuplicate reports whether rules T3 and I2 cover the whole delivery.
func (in *deliveryState) isAcceptedDuplicate() bool {
	if t := in.variant(in.key, in.SHA256); in.key.ID != "" && (t == nil || t.State != dedup.Accepted) {
		return false
	}
	return len(in.parts) > 0 && !slices.ContainsFunc(in.parts, func(p *part) bool {
		v := in.variant(p.key, p.ic.PayloadSHA256)
		return v == nil || !Judge(&p.arrival, in.keys[p.key]).is(ruleAcceptedDuplicate) || Answer(v.Answer) == ToldTryAgain
	})
}

// matchesFirstVariants reports whether, under each of its keys, the delivery equals the first variant and that variant
// was accepted. Further variants then make no difference and need not be read.
func (in *deliveryState) matchesFirstVariants() bool {
	matches := func(r dedup.Ref, digest [32]byte) bool {
		v := in.variant(r, digest)
		return v != nil && v == in.keys[r].Variants[0] && (v.State == dedup.Accepted || v.State == dedup.Superseded)
	}
	return (in.key.ID == "" || matches(in.key, in.SHA256)) &&
		!slices.ContainsFunc(in.parts, func(p *part) bool { return !matches(p.key, p.ic.PayloadSHA256) })
}

// variant returns the variant with the given digest under a key that was read, or nil.
func (in *deliveryState) variant(r dedup.Ref, digest [32]byte) *dedup.Variant {
	if k := in.keys[r]; k != nil {
		return k.Find(digest)
	}
	return nil
}

// ackRefs returns the stored acknowledgements that the delivery may have to repeat.
func (in *deliveryState) ackRefs() (refs []journal.AckRef) {
	add := func(r dedup.Ref, digest [32]byte) {
		if v := in.variant(r, digest); v != nil && v.Ack.ID != uuid.Nil {
			refs = append(refs, journal.AckRef{Partner: r.Partner, ID: v.Ack.ID, Month: v.Ack.Month})
		}
	}
	add(in.key, in.SHA256)
	for _, p := range in.parts {
		if k := in.keys[p.key]; k != nil && p.arrival.hasSBDH && k.Find(p.ic.PayloadSHA256) == nil && k.Current() != nil {
			add(p.key, k.Current().SHA256) // for rule I8c
		}
		add(p.key, p.ic.PayloadSHA256)
	}
	return refs
}

// repeatReceipt builds the receipt of an accepted duplicate from stored acknowledgements, and queues its journal rows
// to be written after the response. It returns nil if an interchange got a newer response than the one in the transport
// ID's stored receipt, whose items are kept.
func (g *Gateway) repeatReceipt(ctx context.Context, in *deliveryState, kept []storedPart) (*Receipt, error) {
	pl := &plan{in: in, kept: kept}
	for _, p := range in.parts {
		k, v := in.keys[p.key], in.variant(p.key, p.ic.PayloadSHA256)
		pl.results = append(pl.results, &result{
			p: p, row: Judge(&p.arrival, k), verdict: Duplicate, key: k, variant: v, answer: Answer(v.Answer), stored: true})
	}
	if in.key.ID != "" {
		pl.transportKey, pl.transportVariant, pl.transport = in.keys[in.key], in.variant(in.key, in.SHA256), transportRule(ruleKnownPayload)
		if pl.fromStore = pl.sameAnswers(); !pl.fromStore {
			return nil, nil
		}
	}
	r, err := g.buildReceipt(pl)
	if err != nil {
		return nil, err
	}
	if err := g.resendAsyncReceipt(ctx, in, r); err != nil {
		return nil, err
	}
	g.Later.Add(pl.journalRows(r)...)
	return r, nil
}
