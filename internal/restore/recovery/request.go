package recovery

import (
	"context"
	"sync"
	"time"
)

const logTimeout = 30 * time.Second

// Audited implements accounts.Store.Audited.
func (k *Keeper) Audited(action string) {
	if r := rules[action]; r.ignored == "" && !r.frequent {
		k.audited.Add(1)
	}
}

// BeginRequest precedes a request that may make a decision. The caller must call record before it responds, so that the
// receipt log has the decision. A failure is only logged, because the decision has committed, and [Keeper.Pass] tries again.
func (k *Keeper) BeginRequest(ctx context.Context) (record func()) {
	if !k.replayed.Load() { // the restore may have revived the caller's credentials
		_, _, _ = k.replayOnce(ctx) // Pass reports a failure, and no invoice is checked meanwhile
	}
	before := k.audited.Load()
	return sync.OnceFunc(func() {
		if k.audited.Load() == before {
			return
		}
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), logTimeout)
		defer cancel()
		if err := k.logDecisions(ctx); err != nil {
			k.Gateway.Log.Error("failed to write a decision to the receipt log", "err", err)
		}
	})
}
