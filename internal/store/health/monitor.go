package health

import (
	"context"
	"sync"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
)

const (
	// cacheFor is how long a process may miss a failure that another has recorded.
	cacheFor = time.Second

	// After idleAfter without a write, nothing is known about a service. The first write then runs alone, so that an
	// outage leaves one job in doubt instead of a whole batch. Unless it is Unverifiable, the others follow after slowStart.
	idleAfter = 10 * time.Second
	slowStart = 2 * time.Second
)

// Job describes work for a service.
type Job struct {
	Service  string
	Revision string                    // identifies the service's settings; a change ends a pause
	Writes   bool                      // the job changes something at the service
	Backoff  func(n int) time.Duration // the delay after the nth consecutive failure

	// Unverifiable means that the result of a write cannot be looked up, so that an operator has to resolve any doubt.
	Unverifiable bool
}

// Monitor is one process's view of the states. The zero value is ready for concurrent use.
type Monitor struct {
	mu       sync.Mutex
	rows     map[string]*row
	readAt   time.Time
	services map[string]*activity
}

// activity is what this process has recently done at a service.
type activity struct {
	lastWrite  time.Time
	aloneUntil time.Time
	alone      *Permit // an Unverifiable first write that is still running
	// setAside holds the subjects that failed before another succeeded. Their further errors say nothing about the
	// service.
	setAside map[string]bool
}

// maxSetAside bounds activity.setAside, from which a subject that is never retried is not removed.
const maxSetAside = 10000

// with calls do with a service's activity, under the lock.
func (m *Monitor) with(service string, do func(*activity)) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.services == nil {
		m.services = map[string]*activity{}
	}
	if m.services[service] == nil {
		m.services[service] = &activity{setAside: map[string]bool{}}
	}
	do(m.services[service])
}

func (m *Monitor) invalidate() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.rows = nil
}

// cached returns a copy of a service's row, or nil if the service is healthy.
func (m *Monitor) cached(ctx context.Context, db *pgxpool.Pool, service string) (_ *row, err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.rows == nil || time.Since(m.readAt) >= cacheFor {
		if m.rows, err = readAll(ctx, db); err != nil {
			return nil, err
		}
		m.readAt = time.Now()
	}
	if m.rows[service] == nil {
		return nil, nil
	}
	r := *m.rows[service]
	r.now = r.now.Add(time.Since(m.readAt))
	return &r, nil
}

// current is like cached, but first resumes a service whose settings have changed.
func (m *Monitor) current(ctx context.Context, db *pgxpool.Pool, job Job) (*row, error) {
	r, err := m.cached(ctx, db, job.Service)
	if r == nil || r.Revision == job.Revision {
		return r, err
	}
	if err := m.write(ctx, db, `update service_health set revision = $2, `+reset+` where service = $1 and revision <> $2`,
		job.Service, job.Revision); err != nil {
		return nil, err
	}
	return m.cached(ctx, db, job.Service)
}

func (r *row) mayProbe(job Job) bool {
	return !r.probing && !r.now.Before(r.Due.Add(r.headStart(job)))
}

// Capacity returns how many jobs may run at once: 0 during a delay, 1 for a probe or a slow start, and otherwise limit.
// It reserves nothing; each job still needs [Monitor.Admit].
func (m *Monitor) Capacity(ctx context.Context, db *pgxpool.Pool, job Job, limit int) (int, error) {
	r, err := m.current(ctx, db, job)
	if err != nil {
		return 0, err
	}
	if r != nil && r.Limited {
		if !r.mayProbe(job) {
			return 0, nil
		}
		return min(limit, 1), nil
	}
	m.with(job.Service, func(a *activity) {
		if job.Writes && (a.alone != nil || time.Since(a.lastWrite) > idleAfter || time.Now().Before(a.aloneUntil)) {
			limit = min(limit, 1)
		}
	})
	return limit, nil
}

// Admit returns the permit for one job, or nil if the job has to wait. The caller must release the permit.
func (m *Monitor) Admit(ctx context.Context, db *pgxpool.Pool, job Job) (*Permit, error) {
	m.with(job.Service, func(a *activity) {
		// This process may be taking over the work of one that has just failed, which the cache would not show yet.
		if job.Writes && time.Since(a.lastWrite) > cacheFor {
			m.rows = nil
		}
	})
	r, err := m.current(ctx, db, job)
	if err != nil {
		return nil, err
	}
	p := &Permit{monitor: m, db: db, job: job}
	if r != nil && r.Limited {
		if !r.mayProbe(job) {
			return nil, nil
		}
		if claimed, err := p.claimProbe(ctx); !claimed {
			return nil, err
		}
	}
	if job.Writes {
		m.with(job.Service, func(a *activity) {
			if time.Since(a.lastWrite) > idleAfter {
				a.aloneUntil = time.Now().Add(slowStart)
				if job.Unverifiable {
					a.alone = p
				}
			}
			a.lastWrite = time.Now()
		})
	}
	return p, nil
}
