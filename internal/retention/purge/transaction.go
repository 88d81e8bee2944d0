package purge

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/postgres/pgpartition"
	"github.com/edigw/edigw/partners"
)

// errRulesChanged makes inBatches repeat a transaction whose rules were outdated, or that met a new hold.
var errRulesChanged = errors.New("a retention setting changed during the run")

// inBatches runs do in one transaction after another, until it reports that no more work is left.
func (r *run) inBatches(ctx context.Context, do func(tx pgx.Tx, t tally) (more bool, err error)) error {
	for {
		more := false
		err := r.inTransaction(ctx, func(tx pgx.Tx, t tally) (err error) {
			more, err = do(tx, t)
			return err
		})
		if u, ok := errors.AsType[*unsecured](err); ok {
			if err = r.secure(ctx, u); err == nil {
				continue
			}
		}
		switch {
		case errors.Is(err, errRulesChanged):
			continue
		case err != nil:
			return err
		case !more:
			return nil
		}
		if err := ctx.Err(); err != nil {
			return err
		}
	}
}

// batchTries limits the attempts at a transaction that meets a lock timeout or deadlock.
const batchTries = 10

// inTransaction runs do in one transaction, and retries after a lock timeout or deadlock. The counts that do adds to t
// are committed to the report together with its changes.
func (r *run) inTransaction(ctx context.Context, do func(tx pgx.Tx, t tally) error) error {
	for try := 1; ; try++ {
		err := r.tryTransaction(ctx, do)
		if err == nil || !pgpartition.Busy(err) || try == batchTries || ctx.Err() != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(50*time.Millisecond + rand.N(200*time.Millisecond)):
		}
	}
}

// setTimeouts keeps the purge from delaying deliveries for long.
const setTimeouts = `set local statement_timeout = '60s'; set local lock_timeout = '1s'`

// tryTransaction renews the lease, locks the settings against changes and runs do. After the commit it sleeps as long
// as Purger.Rest requires.
func (r *run) tryTransaction(ctx context.Context, do func(tx pgx.Tx, t tally) error) error {
	t, began := tally{}, time.Now()
	// The rules are read on another connection, so read them before taking one for the transaction.
	if err := r.refreshRules(ctx); err != nil {
		return err
	}
	r.onCommit = nil
	if err := pgx.BeginFunc(ctx, r.Pool, func(tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, setTimeouts); err != nil {
			return fmt.Errorf("begin a batch: %w", err)
		}
		if err := r.renewLease(ctx, tx, r.id); err != nil {
			return err
		}
		if counter, err := partners.CounterLocked(ctx, tx); err != nil {
			return err
		} else if counter != r.rules.Counter {
			return errRulesChanged
		}
		if err := do(tx, t); err != nil {
			return err
		}
		if err := t.save(ctx, tx, r.id); err != nil {
			return err
		}
		r.hook("batch")
		return nil
	}); err != nil {
		return err
	}
	if r.onCommit != nil {
		r.onCommit()
	}
	r.notifyDeleted(t)
	r.hook("committed")
	if r.Rest == 0 {
		return nil
	}
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(min(time.Duration(r.Rest)*time.Since(began), maxRest)):
		return nil
	}
}

// maxRest keeps the sleep between transactions well below leaseTerm.
const maxRest = 10 * time.Second

// notifyDeleted passes the deletions of a committed transaction to p.Gone.
func (p *Purger) notifyDeleted(t tally) {
	if p.Gone == nil {
		return
	}
	for _, s := range t.steps() {
		if s.Reason == "" {
			p.Gone(s)
		}
	}
}
