package scan

import (
	"context"
	"runtime"
	"sync"
	"sync/atomic"
)

// workers runs loops on all cores. Loops may be nested, so that one large archive gets the cores that other files leave idle.
type workers struct {
	ctx  context.Context
	busy chan struct{} // has an element for each goroutine that is working
}

func newWorkers(ctx context.Context) *workers {
	w := &workers{ctx, make(chan struct{}, runtime.GOMAXPROCS(0))}
	w.busy <- struct{}{} // the caller
	return w
}

// each calls do for each number below n, and waits for the calls. It stops early if the context ends.
func (w *workers) each(n int, do func(i int)) {
	var next atomic.Int64
	var others sync.WaitGroup
	var work func()
	work = func() {
		for i := int(next.Add(1)) - 1; i < n && w.ctx.Err() == nil; i = int(next.Add(1)) - 1 {
			select {
			case w.busy <- struct{}{}:
				others.Go(work)
			default:
			}
			do(i)
		}
		<-w.busy
	}
	work()
	others.Wait()
	w.busy <- struct{}{}
}
