package gateway

import (
	"context"
	"errors"
	"runtime/debug"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/edigw/edigw/internal/inbound/doccheck"
	"github.com/edigw/edigw/internal/postgres/pgtx"
)

const (
	committersAtOnce = 2         // two groups keep the disk and two CPUs busy
	groupPayload     = 256 << 10 // maximum bytes of payload and evidence of a group member
	groupMessages    = 200       // maximum messages of a group member

	// excludeFor is how long a partner stays out of groups after a delivery that would have rolled one back.
	excludeFor = 2 * time.Second
)

// committers implements group commit: small deliveries with only new keys share one transaction, one statement per
// table and one COMMIT. A group neither waits for locks nor resolves conflicts. It rolls back instead, and each member
// retries in its own transaction.
type committers struct {
	batcher[*member]
	excluded sync.Map // partner ID to the time.Time until which it commits alone

	groups, members atomic.Uint64 // committed
}

func (c *committers) excludes(partner string) bool {
	until, ok := c.excluded.Load(partner)
	return ok && time.Now().Before(until.(time.Time))
}

// member is a delivery in a group, with its result.
type member struct {
	in      *deliveryState
	receipt *Receipt
	err     error

	followers []*member // the next deliveries of its Sequence, which commit with it or not at all
}

// commitInGroupOrAlone commits a prepared delivery in its turn, together with others if it is eligible.
func (g *Gateway) commitInGroupOrAlone(ctx context.Context, in *deliveryState) (*Receipt, error) {
	groupable := in.groupable()
	if groupable && !g.committers.excludes(in.Partner.ID) {
		if r, err := g.commitInGroup(ctx, in); !errors.Is(err, errAlone) {
			return r, err
		}
		in.discardPlan()
	}
	if in.assumedNew {
		return nil, errRestart
	}
	if err := in.Turn.Wait(ctx); err != nil {
		return nil, err
	}
	if !groupable {
		return g.commitAlone(ctx, in)
	}
	r, err := g.commitAlone(ctx, in)
	// Without this, a partner that resends known documents would roll back every group of the other partners.
	if in.metKnownDocument || len(in.copies) > 0 || errors.Is(err, ErrBusy) || errors.Is(err, errRestart) ||
		pgtx.SQLState(err) != "" && !pgtx.IsInfrastructure(err) {
		g.committers.excluded.Store(in.Partner.ID, time.Now().Add(excludeFor))
	}
	return r, err
}

// commitInGroup returns errAlone if no group committed the delivery.
func (g *Gateway) commitInGroup(ctx context.Context, in *deliveryState) (*Receipt, error) {
	m := &member{in: in, err: errAlone}
	item := &batchItem[*member]{partner: in.Partner.ID, size: in.Payload.Size(), value: m}
	if t := in.Turn; t != nil {
		if t.offer(ctx, m) {
			return m.receipt, m.err
		}
		if err := t.Wait(ctx); err != nil {
			return nil, err
		}
		size, release := t.lead(m)
		defer release()
		item.size += size
	}
	_ = g.committers.do(ctx, item, committersAtOnce, g.maxWait(), g.commitGroup) // m.err has the result
	<-item.done                                                                  // a group has its own timeout
	return m.receipt, m.err
}

// groupable reports whether a delivery is small, in memory, and had no known key at the lookup.
func (in *deliveryState) groupable() bool {
	if !in.smallEnoughForGroup() || len(in.keys)+len(in.alsoLock) > 0 || in.mode.isRecorded() {
		return false
	}
	messages := 0
	for _, p := range in.parts {
		if !p.prepared || !p.retained || p.owner.ID != in.Partner.ID {
			return false
		}
		messages += len(p.results)
	}
	return messages > 0 && messages <= groupMessages
}

func (in *deliveryState) smallEnoughForGroup() bool {
	_, inMemory := in.Payload.InMemory()
	return inMemory && in.Payload.Size()+in.evidenceSize() <= groupPayload
}

// discardPlan discards the keys and alerts that planning added to a delivery with no known keys.
func (in *deliveryState) discardPlan() {
	clear(in.keys)
	clear(in.alerts)
}

// commitGroup commits the members whose plans are simple, and leaves errAlone in the others.
func (g *Gateway) commitGroup(members []*member) {
	defer func() {
		if e := recover(); e != nil {
			g.Log.Error("group commit panicked; retrying its deliveries individually",
				"members", len(members), "err", e, "stack", string(debug.Stack()))
		}
	}()
	var grouped []*member
	var plans []*plan
	for _, leader := range members {
		for _, m := range append([]*member{leader}, leader.followers...) {
			pl, err := g.planDelivery(m.in)
			if err != nil || !pl.onlyFirstDeliveries() {
				break // the deliveries that follow it must not overtake it
			}
			if grouped, plans = append(grouped, m), append(plans, pl); len(leader.followers) > 0 && pl.overall() == ToldTryAgain {
				break
			}
		}
	}
	if len(plans) == 0 {
		return
	}
	sets, err := g.commitPlans(plans)
	if err == nil || errors.Is(err, pgtx.ErrUnknownCommit) || errors.Is(err, pgtx.ErrNotDurable) {
		g.committers.groups.Add(1)
		g.committers.members.Add(uint64(len(grouped)))
		for i, m := range grouped {
			m.receipt, m.err = sets[i].receipt, err
			m.in.trace.span.SetInt("edigw.group_size", int64(len(grouped)))
		}
	}
}

// onlyFirstDeliveries reports whether every interchange is new and processed normally, with no alert.
func (pl *plan) onlyFirstDeliveries() bool {
	return pl.drift == nil && len(pl.alerts) == 0 && !slices.ContainsFunc(pl.results, func(r *result) bool {
		return !r.row.is(ruleFirst) || len(r.key.Variants) != 1
	})
}

// commitPlans is the transaction of a group. It takes the same steps as commitAlone, without locking known keys.
func (g *Gateway) commitPlans(plans []*plan) ([]*rowSet, error) {
	ctx, cancel := context.WithTimeout(context.Background(), g.timeout(plans[0].in.Delivery))
	defer cancel()
	tx, err := g.begin(ctx)
	if err != nil {
		return nil, err
	}
	defer tx.End()
	tx.Point(ctx, "begin")
	tx.Batch.Queue("set local lock_timeout = '20ms'")
	formerKeys := queueFormerTransportKeys(tx.Batch, plans)
	g.queueClaims(tx, plans...)
	if tx.Flush(ctx) != nil || doccheck.Screen(ctx, tx, g.documentChecks(plans)...) != nil ||
		len(formerKeys) > 0 || slices.ContainsFunc(plans, (*plan).conflicts) {
		return nil, errAlone
	}
	// The writes wait for no key, but they may wait for another group that is extending the same table.
	tx.QueueResetLockTimeout()
	tx.Point(ctx, "claim")
	sets := make([]*rowSet, len(plans))
	for i, pl := range plans {
		if sets[i], err = g.completePlan(ctx, tx, pl); err != nil {
			return nil, errAlone
		}
	}
	g.write(ctx, tx, sets...)
	return sets, tx.Commit(ctx)
}
