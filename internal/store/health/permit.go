package health

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/platform/breaker"
	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// probeTerm is how long the probe of a process that has died delays the next one.
const probeTerm = 10 * time.Second

// Permit allows one job to run. It is not safe for concurrent use.
type Permit struct {
	monitor *Monitor
	db      *pgxpool.Pool
	job     Job

	// These are set only for a probe.
	probe        uuid.UUID
	before       breaker.Count
	stopRenewing context.CancelFunc
}

// claimProbe makes this job the only one that runs, across all processes.
func (p *Permit) claimProbe(ctx context.Context) (bool, error) {
	defer p.monitor.invalidate()
	id := uuid.New()
	err := p.db.QueryRow(ctx, `
		update service_health set probe = $2, probe_until = now() + $3
		where service = $1 and due_at <= now() and (probe is null or probe_until <= now())
		returning failures, abandoned`, p.job.Service, id, probeTerm).Scan(&p.before.Failures, &p.before.Abandoned)
	if errors.Is(err, pgx.ErrNoRows) {
		return false, nil
	}
	if err != nil {
		return false, fmt.Errorf("start a probe of %s: %w", p.job.Service, err)
	}
	p.probe = id
	ctx, p.stopRenewing = context.WithCancel(ctx)
	go p.renew(ctx, id)
	return true, nil
}

func (p *Permit) renew(ctx context.Context, probe uuid.UUID) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-time.After(probeTerm / 3):
		}
		// If this keeps failing, the only effect is a second probe.
		_ = p.monitor.write(ctx, p.db, `update service_health set probe_until = now() + $3 where service = $1 and probe = $2`,
			p.job.Service, probe, probeTerm)
	}
}

// Release ends the job. Without a result, the next probe may start at once. It does nothing if p is nil or released.
func (p *Permit) Release(ctx context.Context) {
	if p == nil {
		return
	}
	p.monitor.with(p.job.Service, func(a *activity) {
		if a.alone == p {
			a.alone = nil
		}
	})
	if p.probe == uuid.Nil {
		return
	}
	p.stopRenewing()
	// If this fails, the probe expires.
	_ = p.monitor.write(ctx, p.db, `update service_health set probe = null, probe_until = null where service = $1 and probe = $2`,
		p.job.Service, p.probe)
	p.probe = uuid.Nil
}

// Succeed records that the service has worked, and releases the permit. Only a probe ends a delay, because any other
// job started before the failure.
func (p *Permit) Succeed(ctx context.Context, subject string) error {
	defer p.Release(ctx)
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), writeTimeout)
	defer cancel()
	r, err := p.monitor.cached(ctx, p.db, p.job.Service)
	conclusive := r != nil && (p.job.Writes || !r.Writing)
	recovered := p.probe != uuid.Nil || conclusive && !r.Limited
	p.monitor.with(p.job.Service, func(a *activity) {
		if p.job.Writes {
			a.lastWrite = time.Now()
			a.aloneUntil = time.Time{}
		}
		if recovered && conclusive && r.Cause == Errors {
			if len(a.setAside) >= maxSetAside {
				clear(a.setAside)
			}
			for _, witness := range r.Witnesses {
				a.setAside[witness] = true
			}
		}
		delete(a.setAside, subject)
	})
	if !recovered {
		return err
	}
	return p.monitor.write(ctx, p.db, `
		delete from service_health where service = $1 and (not limited or probe = $2 and due_at <= now())`, p.job.Service, p.probe)
}

// Fail records a failure, and releases the permit.
func (p *Permit) Fail(ctx context.Context, f Failure) error {
	defer p.Release(ctx)
	var setAside bool
	p.monitor.with(p.job.Service, func(a *activity) { setAside = a.setAside[f.Subject] })
	if setAside && f.Cause == Errors && !f.Abandoned {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), writeTimeout)
	defer cancel()
	// The lock keeps this process from admitting further jobs until the failure is stored.
	p.monitor.mu.Lock()
	defer p.monitor.mu.Unlock()
	p.monitor.rows = nil
	err := pgx.BeginFunc(ctx, p.db, func(tx pgx.Tx) error {
		r, err := pgrows.One(ctx, tx, scan, `
			insert into service_health (service, since, due_at) values ($1, now(), now())
			on conflict (service) do update set service = $1
			returning `+columns, p.job.Service)
		if err != nil {
			return err
		}
		r.fail(p.job, p.before, f, r.now)
		_, err = tx.Exec(ctx, `
			update service_health set revision = $2, failures = $3, abandoned = $4, witnesses = $5, writing = $6,
				limited = $7, paused = $8, cause = $9, failure = left($10, 1000), due_at = $11
			where service = $1`,
			r.Service, r.Revision, r.Failures, r.Abandoned, r.Witnesses, r.Writing, r.Limited, r.Paused, r.Cause, r.Failure, r.Due)
		return err
	})
	if err != nil {
		return fmt.Errorf("save the health of %s: %w", p.job.Service, err)
	}
	return nil
}
