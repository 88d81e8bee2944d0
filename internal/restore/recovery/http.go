package recovery

import (
	"context"
	"net/http"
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

// Handler delays the response to a decision until the receipt log has it. If that fails, the response is still sent,
// because the decision has committed, and [Keeper.Pass] tries again.
func (k *Keeper) Handler(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodGet || r.Method == http.MethodHead {
			next.ServeHTTP(w, r)
			return
		}
		if !k.replayed.Load() { // the restore may have revived the caller's credentials
			_, _, _ = k.replayOnce(r.Context()) // Pass reports a failure, and no invoice is checked meanwhile
		}
		before := k.audited.Load()
		record := sync.OnceFunc(func() {
			if k.audited.Load() == before {
				return
			}
			ctx, cancel := context.WithTimeout(context.WithoutCancel(r.Context()), logTimeout)
			defer cancel()
			if err := k.logDecisions(ctx); err != nil {
				k.Gateway.Log.Error("failed to write a decision to the receipt log", "err", err)
			}
		})
		next.ServeHTTP(delayedWriter{w, record}, r)
		record()
	})
}

type delayedWriter struct {
	http.ResponseWriter
	before func()
}

func (w delayedWriter) WriteHeader(status int) {
	w.before()
	w.ResponseWriter.WriteHeader(status)
}

func (w delayedWriter) Write(b []byte) (int, error) {
	w.before()
	return w.ResponseWriter.Write(b)
}

// Unwrap supports http.ResponseController.
func (w delayedWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }
