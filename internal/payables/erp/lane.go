package erp

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/platform/lease"
)

const (
	// commitDelay is how long an update waits for those of the other jobs.
	commitDelay = 10 * time.Millisecond
	// laneBytes limits the content of a lane's running jobs. A larger invoice runs alone.
	laneBytes = 8 << 20
)

// lane runs the jobs of one destination for as long as it has any. It holds the destination's lease meanwhile, so the
// concurrency applies across gateways, and a job needs no lease of its own.
//
// Each job has a goroutine, which talks to the ERP. The lane's goroutine owns the fields below, and stores the jobs'
// updates in groups. A job frees its slot when it submits its result, so that result commits with or before the intent of
// the slot's next job. A crash therefore leaves at most one invoice for each slot in doubt.
type lane struct {
	*Dispatcher
	name  string
	quota int        // the number of jobs that may still start
	dueBy *time.Time // nil means now

	wake    chan struct{}
	updates chan *update
	done    chan *run

	orders orderLocks

	lease      uuid.UUID
	renewed    time.Time
	cancelJobs context.CancelFunc
	err        error // once it is set, no job starts
	held       bool  // outbound delivery is paused, with the same effect

	destination *Destination
	rotation    *rotation
	queue       []*run
	readAt      time.Time
	exhausted   bool               // the last read found all due jobs
	running     map[uuid.UUID]*run // by document
	slots       map[*run]bool      // the running jobs that may still use the ERP

	// These are nil unless the adapter shares requests.
	batch *adapter.Batch
	group *adapter.Group // the latest
}

func (d *Dispatcher) newLane(name string, quota int) *lane {
	shared, _ := d.rotations.LoadOrStore(name, &rotation{lastPartner: map[work]string{}})
	return &lane{
		Dispatcher: d, name: name, quota: quota, lease: d.store.NewID(), rotation: shared.(*rotation),
		wake: make(chan struct{}, 1), updates: make(chan *update), done: make(chan *run),
		running: map[uuid.UUID]*run{}, slots: map[*run]bool{},
	}
}

// run returns when no job is running and none can start. Jobs start until polling ends, and run until ctx ends.
func (l *lane) run(ctx, polling context.Context) error {
	if acquired, err := l.acquire(ctx); !acquired {
		return err
	}
	defer l.release(ctx)
	ctx, l.cancelJobs = context.WithCancel(ctx)
	defer l.cancelJobs()
	tick := time.NewTicker(min(dispatchPoll, l.term/6))
	defer tick.Stop()

	var group []*update
	var deadline <-chan time.Time
	overdue := false
	for {
		l.err = cmp.Or(l.err, l.renew(ctx))
		if l.err == nil && !l.held && polling.Err() == nil {
			l.err = l.startJobs(ctx)
		}
		if len(l.running) == 0 {
			return l.err
		}
		if overdue || len(group) == len(l.running) {
			l.commit(ctx, group)
			group, deadline, overdue = nil, nil, false
		}
		select {
		case u := <-l.updates:
			if len(group) == 0 {
				deadline = time.After(commitDelay)
			}
			group = append(group, u)
			if u.run.finished {
				delete(l.slots, u.run)
			}
		case r := <-l.done:
			l.rotation.ended(r)
			delete(l.slots, r)
			delete(l.running, r.document)
		case <-deadline:
			overdue = true
		case <-l.wake:
			l.exhausted = false
		case <-tick.C:
		}
	}
}

// startJobs fills the free slots. If the adapter shares requests, it starts jobs only in groups.
func (l *lane) startJobs(ctx context.Context) error {
	if l.group != nil && l.group.Busy() {
		return nil
	}
	l.group = nil
	started := make(chan struct{}) // no job may ask for a request before the group is complete
	defer close(started)
	for l.quota > 0 {
		capacity, err := l.capacity(ctx)
		if err != nil || len(l.slots) >= capacity {
			return err
		}
		if len(l.queue) == 0 && !l.exhausted || time.Since(l.readAt) > queueAge {
			if err := l.readQueue(ctx); err != nil {
				return err
			}
			continue // the settings may have changed
		}
		if len(l.queue) == 0 || !l.hasRoomFor(l.queue[0]) {
			return nil
		}
		r := l.queue[0]
		if r.permit, err = l.store.admit(ctx, l.destination, jobDeliver); r.permit == nil {
			return err
		}
		l.queue[0] = nil
		l.queue = l.queue[1:]
		l.quota--
		l.rotation.started(r)
		l.running[r.document] = r
		l.slots[r] = true
		ctx, leave, grouped := l.join(ctx, r)
		go func() {
			if grouped {
				<-started
			}
			r.do(ctx)
			leave()
			l.done <- r
		}()
	}
	return nil
}

// join adds a routine delivery to the group that is being started. Any other job makes its own requests.
func (l *lane) join(ctx context.Context, r *run) (_ context.Context, leave func(), grouped bool) {
	a, err := l.store.open(l.destination) // the job reports a failure
	if err != nil || !r.routine || !adapter.Can(a, adapter.ShareRequests) {
		return ctx, func() {}, false
	}
	if l.batch == nil || l.batch.Expired() {
		l.batch = adapter.NewBatch()
	}
	if l.group == nil {
		l.group = l.batch.NewGroup()
	}
	ctx, leave = l.group.Join(ctx)
	return ctx, leave, true
}

func (l *lane) capacity(ctx context.Context) (int, error) {
	return l.store.capacity(ctx, l.destination, jobDeliver, l.store.concurrency(l.destination))
}

func (l *lane) hasRoomFor(next *run) bool {
	total := next.size
	for r := range l.slots {
		total += r.size
	}
	return total <= laneBytes || len(l.slots) == 0
}

func (l *lane) readDestination(ctx context.Context) error {
	d, err := l.store.Destination(ctx, l.name)
	if errors.Is(err, ErrNotFound) {
		d, err = &Destination{Name: l.name}, nil // its jobs end when they claim their hand-overs
	}
	if err != nil {
		return err
	}
	if l.destination != nil && l.destination.Revision != d.Revision {
		l.batch, l.group = nil, nil
	}
	l.destination = d
	return nil
}

// acquire takes the destination's lease, unless another gateway has it or the destination is paused.
func (l *lane) acquire(ctx context.Context) (bool, error) {
	if err := l.readDestination(ctx); err != nil {
		return false, err
	}
	if capacity, err := l.capacity(ctx); capacity == 0 {
		return false, err
	}
	l.renewed = time.Now()
	tag, err := l.store.Pool.Exec(ctx, `
		insert into erp_dispatch as d (destination, lease_id, expires_at) values ($1, $2, now() + $3)
		on conflict (destination) do update set lease_id = $2, expires_at = excluded.expires_at where d.expires_at <= now()`,
		l.store.channel(l.name), l.lease, l.term)
	if err != nil {
		return false, fmt.Errorf("acquire the lease: %w", err)
	}
	return tag.RowsAffected() == 1, nil
}

// renew extends the lease once a third of it has passed. If the lease has been lost, it cancels the running jobs.
func (l *lane) renew(ctx context.Context) error {
	if age(l.renewed) < l.term/3 {
		return nil
	}
	began := time.Now()
	ctx, cancel := context.WithTimeout(ctx, recordTimeout)
	defer cancel()
	tag, err := l.store.Pool.Exec(ctx, `
		update erp_dispatch set expires_at = now() + $3 where destination = $1 and lease_id = $2`, l.store.channel(l.name), l.lease, l.term)
	if err != nil {
		return fmt.Errorf("renew the lease: %w", err)
	}
	if tag.RowsAffected() == 0 {
		l.cancelJobs()
		return lease.ErrLost
	}
	l.renewed = began
	return nil
}

func (l *lane) release(ctx context.Context) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), recordTimeout)
	defer cancel()
	// If this fails, the lease expires.
	_, _ = l.store.Pool.Exec(ctx, `delete from erp_dispatch where destination = $1 and lease_id = $2`, l.store.channel(l.name), l.lease)
}

// age is like time.Since, but also counts a suspension of the machine, during which the monotonic clock may stop.
func age(t time.Time) time.Duration { return max(time.Since(t), time.Since(t.Round(0))) }
