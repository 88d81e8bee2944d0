package gateway

import (
	"context"
	"errors"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgtx"
	"github.com/edigw/edigw/internal/store/journal"
)

// Notices detects commits that a synchronous standby did not confirm. Its zero value is ready to use.
type Notices pgtx.Notices

// Note records a notice from the server. Set it as the OnNotice handler of every connection in the pool.
func (n *Notices) Note(c *pgconn.PgConn, notice *pgconn.Notice) { (*pgtx.Notices)(n).Note(c, notice) }

// IsMomentary reports whether a database error is transient, so that repeating the same work may succeed.
func IsMomentary(err error) bool { return pgtx.IsMomentary(err) }

var (
	// errRestart means that something read without a lock has changed. The transaction is rolled back, and
	// restartOnConflict repeats the work from the lookup.
	errRestart = errors.New("the keys were changed concurrently")
	// errTooManyRestarts means that the work restarted maxAttempts times.
	errTooManyRestarts = errors.New("too many concurrent changes to the same keys; try again")
)

// restartOnConflict calls attempt until it returns something other than errRestart.
func restartOnConflict[T any](attempt func() (*T, error)) (*T, error) {
	for range maxAttempts {
		if result, err := attempt(); !errors.Is(err, errRestart) {
			return result, err
		}
	}
	return nil, errTooManyRestarts
}

// begin starts a transaction that is not counted against a partner's share of connections.
func (g *Gateway) begin(ctx context.Context) (*pgtx.Tx, error) {
	return pgtx.Begin(ctx, g.Pool, (*pgtx.Notices)(g.Notices), g.Hook)
}

// beginFor starts a transaction within the connection share of the delivery's partner.
func (g *Gateway) beginFor(ctx context.Context, in *deliveryState) (*pgtx.Tx, error) {
	release, err := g.acquire(ctx, in, transactionConn)
	if err != nil {
		return nil, err
	}
	tx, err := g.begin(ctx)
	if err != nil {
		release()
		return nil, err
	}
	tx.OnEnd = release
	return tx, nil
}

// commitAlone stores one delivery in its own transaction: claim new keys, lock known keys, classify, check document keys,
// write. With pgtx.ErrUnknownCommit it also returns the receipt that may have been committed.
func (g *Gateway) commitAlone(ctx context.Context, in *deliveryState) (*Receipt, error) {
	pl, err := g.planDelivery(in) // from the unlocked lookup, because a claim inserts the complete row of a new key
	if err != nil {
		return nil, err
	}
	tx, err := g.beginFor(ctx, in)
	if err != nil {
		return nil, err
	}
	defer tx.End()
	tx.Point(ctx, "begin")
	rows, err := g.planUnderLocks(ctx, tx, pl)
	if err != nil {
		return nil, err
	}
	if in.mode.isDryRun() {
		return rows.receipt, nil
	}
	g.write(ctx, tx, rows)
	return rows.receipt, g.isolateOnFailure(ctx, tx, rows.plan, tx.Commit(ctx))
}

// planUnderLocks claims the new keys of a plan, locks its known ones, and returns the rows to write.
func (g *Gateway) planUnderLocks(ctx context.Context, tx *pgtx.Tx, pl *plan) (_ *rowSet, err error) {
	in := pl.in
	if err := g.claimKeys(ctx, tx, pl); err != nil {
		return nil, err
	}
	if known := in.knownRefs(); len(known) > 0 {
		if err := in.lockAndRead(ctx, tx, known...); err != nil {
			return nil, err
		}
		if pl, err = g.replan(tx, pl); err != nil {
			return nil, err
		}
	}
	tx.Point(ctx, "claim")
	return g.completePlan(ctx, tx, pl)
}

// replan classifies a delivery again, from the keys as read under their locks, and takes over the earlier plan's claims.
func (g *Gateway) replan(tx *pgtx.Tx, claimed *plan) (*plan, error) {
	pl, err := g.planDelivery(claimed.in)
	if err != nil {
		return nil, err
	}
	return pl, pl.adopt(tx, claimed)
}

// completePlan runs the checks that follow the claim, renders the receipt and returns the rows to write.
func (g *Gateway) completePlan(ctx context.Context, tx *pgtx.Tx, pl *plan) (rows *rowSet, err error) {
	if pl.closed, err = pl.closeTransportDrifts(); err != nil {
		return nil, err
	}
	if err := g.checkDocumentKeys(ctx, tx, pl); err != nil {
		return nil, err
	}
	if err := pl.checkAgainstRecord(); err != nil {
		return nil, err
	}
	r, err := g.buildReceipt(pl)
	if err != nil {
		return nil, err
	}
	return g.deliveryRows(pl, r)
}

// confirmTimeout bounds confirmCommit.
const confirmTimeout = 3 * time.Second

// confirmCommit returns r if a delivery whose COMMIT went unanswered turns out to be committed and durable. A missing
// journal row proves nothing, because the COMMIT may still be running, so the partner has to retry in that case.
func (g *Gateway) confirmCommit(ctx context.Context, in *deliveryState, r *Receipt, lost error) (*Receipt, error) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), confirmTimeout)
	defer cancel()
	committed, err := journal.Committed(ctx, g.Pool, in.Partner.ID, in.id)
	if committed {
		err = g.awaitDurability(ctx, func(b *pgx.Batch) { journal.QueueCommitted(b, in.Partner.ID, in.id, &committed) })
	}
	if !committed || err != nil {
		return nil, errors.Join(lost, err)
	}
	return r, nil
}

// awaitDurability waits until every earlier commit is durable; see pgtx.Tx.AwaitDurability.
//
// After a failover, the record is committed on a server that may lack those commits. A caller that relies on a row
// must therefore read it again in the same transaction, by queueing the statement in reread, which may be nil.
func (g *Gateway) awaitDurability(ctx context.Context, reread func(*pgx.Batch)) error {
	tx, err := pgtx.Begin(ctx, g.Pool, (*pgtx.Notices)(g.Notices), nil)
	if err != nil {
		return err
	}
	defer tx.End()
	if reread != nil {
		reread(tx.Batch)
	}
	return tx.AwaitDurability(ctx)
}
