package source

import (
	"cmp"
	"context"
	"fmt"
	"reflect"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/platform/lease"
	"github.com/edigw/edigw/internal/platform/periodic"
)

const (
	// syncInterval is how often a process reads the configuration and reports a changed status.
	syncInterval = time.Second
	// A process repeats an unchanged status every reportInterval, and counts as gone after reportTerm.
	reportInterval = 10 * time.Second
	reportTerm     = 3 * reportInterval
	// storeTimeout bounds one query for configuration or status.
	storeTimeout = 5 * time.Second

	// Delays between attempts to connect.
	firstReconnect = 500 * time.Millisecond
	lastReconnect  = 30 * time.Second
)

// Runner runs the configured sources in one process. It starts, restarts and stops them as their configuration
// changes, and leaves them running while the database is unreachable.
type Runner struct {
	Host  *Host
	Store Store
	Term  time.Duration // of the lease on an exclusive source; 0 means the default of lease.Workers

	Changes periodic.Changes // if not nil, the configuration is read only after a change

	open      func(*Env) (Connector, error) // replaces Env.Open in tests
	interval  time.Duration                 // replaces syncInterval in tests
	running   sync.WaitGroup
	mu        sync.Mutex
	instances map[string]*instance
}

// instance is one revision of a source in this process. A paused one does not run, but still sends replies.
type instance struct {
	*Source
	id      uuid.UUID // identifies it in status reports and leases
	env     *Env
	ctx     context.Context
	stop    context.CancelFunc
	stopped chan struct{}

	use       sync.RWMutex // held for reading while a reply is sent
	connector Connector    // nil if it could not be opened, and after it is closed
}

// Run runs the sources until ctx is done and all have stopped.
func (r *Runner) Run(ctx context.Context) {
	failing := false
	periodic.Follow(ctx, cmp.Or(r.interval, syncInterval), r.Changes, nil, func(bool) (again bool) {
		err := r.sync(ctx)
		if err != nil && !failing && ctx.Err() == nil {
			r.Host.Log.Warn("failed to reload the source configuration; the previous configuration remains in use", "err", err)
		}
		failing = err != nil
		return failing
	})
	r.running.Wait()
}

// sync makes the instances match the stored configuration.
func (r *Runner) sync(ctx context.Context) error {
	query, cancel := context.WithTimeout(ctx, storeTimeout)
	defer cancel()
	list, err := r.Store.List(query)
	if err != nil {
		return err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	next := make(map[string]*instance, len(list))
	for _, s := range list {
		if old := r.instances[s.Name]; old != nil && old.matches(s) {
			next[s.Name] = old
		} else {
			next[s.Name] = r.start(ctx, s, old)
		}
	}
	for name, old := range r.instances {
		if next[name] != old {
			old.stop()
		}
	}
	r.instances = next
	return nil
}

func (in *instance) matches(s *Source) bool {
	return in.Revision == s.Revision && in.Created.Equal(s.Created) && (in.Paused == nil) == (s.Paused == nil)
}

// start creates an instance, which runs once its predecessor, if any, has stopped.
func (r *Runner) start(ctx context.Context, s *Source, predecessor *instance) *instance {
	in := &instance{Source: s, id: uuid.New(), env: r.Host.NewEnv(&s.Spec), stopped: make(chan struct{})}
	in.env.Created = s.Created
	in.ctx, in.stop = context.WithCancel(ctx)
	open := r.open
	if open == nil {
		open = (*Env).Open
	}
	if connector, err := open(in.env); err != nil {
		in.env.Fail(err)
	} else {
		in.connector = connector
	}
	r.running.Go(func() {
		defer close(in.stopped)
		defer in.close()
		if predecessor != nil {
			<-predecessor.stopped
		}
		switch {
		case s.Paused != nil:
			<-in.ctx.Done()
		case s.Traits().Exclusive:
			r.runExclusively(in)
		default:
			r.run(in.ctx, in)
		}
	})
	return in
}

func (in *instance) close() {
	in.use.Lock()
	defer in.use.Unlock()
	if in.connector != nil {
		in.connector.Close()
		in.connector = nil
	}
}

// run keeps the source connected and reports its status until ctx is done.
func (r *Runner) run(ctx context.Context, in *instance) {
	in.env.Log.Info("source started", "type", in.Type(), "address", in.Traits().Address)
	defer in.env.Log.Info("source stopped")
	reports := periodic.NewGroup(ctx)
	reports.Go(func(ctx context.Context) { r.report(ctx, in) })
	defer reports.Stop()
	for failures := 0; in.connector != nil && ctx.Err() == nil; {
		started := time.Now()
		err := in.connector.Run(ctx)
		if ctx.Err() != nil {
			return
		}
		if failures++; time.Since(started) > lastReconnect {
			failures = 1
		}
		if err != nil {
			in.env.Fail(err)
		}
		sleep(ctx, lease.Backoff(failures, firstReconnect, lastReconnect))
	}
	<-ctx.Done()
}

// report writes the health of an instance until ctx is done, and then withdraws it. It starts with the first success
// or failure, so that an active source is one that has connected.
func (r *Runner) report(ctx context.Context, in *instance) {
	write := func(ctx context.Context, h Health, term time.Duration) error {
		ctx, cancel := context.WithTimeout(ctx, storeTimeout)
		defer cancel()
		err := r.Store.Report(ctx, in.Source, in.id, h, term)
		if err != nil { // Run has logged that the database is unreachable
			in.env.Log.Debug("failed to report the source status", "err", err)
		}
		return err
	}
	var last Health
	var lastAt time.Time
	periodic.Run(ctx, cmp.Or(r.interval, syncInterval)/2, func() {
		h := in.env.Health()
		if !h.Started || reflect.DeepEqual(h, last) && time.Since(lastAt) < reportInterval {
			return
		}
		if write(ctx, h, reportTerm) == nil {
			last, lastAt = h, time.Now()
		}
	})
	_ = write(context.WithoutCancel(ctx), in.env.Health(), 0) // the last report expires by itself
}

// runExclusively runs the source whenever this process holds its lease.
func (r *Runner) runExclusively(in *instance) {
	job := &leasedSource{r, in}
	workers := &lease.Workers{Count: 1, Term: r.Term, Poll: r.interval, Log: in.env.Log, Source: lease.Source{
		Name: "source " + in.Name,
		Due:  func(context.Context) ([]string, error) { return []string{in.Name}, nil },
		Take: func(ctx context.Context, _ string, term time.Duration) (lease.Piece, error) {
			if held, err := job.Renew(ctx, term); !held {
				return nil, err
			}
			return job, nil
		},
	}}
	workers.Start()
	<-in.ctx.Done()
	workers.Stop(in.ctx)
}

// leasedSource is an exclusive source as a lease.Piece that never finishes.
type leasedSource struct {
	runner   *Runner
	instance *instance
}

// Do runs the source until the lease is lost or the instance stops.
func (l *leasedSource) Do(ctx context.Context) error {
	l.runner.run(ctx, l.instance)
	return context.Cause(ctx)
}

// Renew acquires or extends the lease.
func (l *leasedSource) Renew(ctx context.Context, term time.Duration) (bool, error) {
	return l.runner.Store.Lease(ctx, l.instance.Name, l.instance.id, term)
}

// Return releases the lease.
func (l *leasedSource) Return(ctx context.Context) error {
	_, err := l.Renew(ctx, 0)
	return err
}

// String identifies the source in logs.
func (l *leasedSource) String() string { return fmt.Sprint("source ", l.instance.Name) }
