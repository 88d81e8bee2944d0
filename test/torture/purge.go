package main

import (
	"context"
	"net/http"
	"time"

	"github.com/jackc/pgx/v5"
)

// purged is where it stands which keys may be gone: the checker has to know.
const purged = `
	create schema torture;
	create table torture.purged (partner_id text collate "C" not null, message_id text collate "C" not null)`

// purge has a gateway purge keys, which grow old at once. Those of which nothing keeps them
// may be gone then; false: no run came to its end in time. A gateway may be killed in the
// middle, or lose its database, and another one takes its run.
func (r *run) purge(kept bool, keys ...ref) bool {
	for range 6 {
		for _, k := range keys {
			r.ledger.ask(&act{key: k, person: "purge", decision: "purge", asked: time.Now()}) // its end is not known: status 0
		}
		since, err := r.age(kept, keys)
		if err == nil {
			var asked act
			_, _ = r.ask(&asked, "/retention/purge", nil, administrator) // where none is begun one is at work, or the next try begins it
			if r.ranToItsEnd(since) {
				return true
			}
		}
		select {
		case <-r.ctx.Done():
			return false
		case <-time.After(100 * time.Millisecond):
		}
	}
	return false
}

// age makes keys as old as no window is, and says by the database's clock when.
func (r *run) age(kept bool, keys []ref) (at time.Time, err error) {
	ctx, cancel := context.WithTimeout(r.ctx, 5*time.Second)
	defer cancel()
	err = pgx.BeginFunc(ctx, r.machine.site.Pool, func(tx pgx.Tx) error {
		for _, k := range keys {
			if !kept {
				if _, err := tx.Exec(ctx, `insert into torture.purged (partner_id, message_id) values ($1, $2)`, k.partner, k.id); err != nil {
					return err
				}
			}
			if _, err := tx.Exec(ctx, `
				update inbox set first_at = first_at - interval '900 days', last_at = last_at - interval '900 days', purge_on = purge_on - 900
				where partner_id = $1 and message_id = $2`, k.partner, k.id); err != nil {
				return err
			}
		}
		return tx.QueryRow(ctx, `select clock_timestamp()`).Scan(&at)
	})
	return at, err
}

// leaseEnds is after what time the lease of a run is taken from it, as if it had ended: the
// gateway that has it may be dead, or at work still.
const leaseEnds = 10 * time.Second

// ranToItsEnd waits for a run that began after a time.
func (r *run) ranToItsEnd(since time.Time) bool {
	pool := r.machine.site.Pool
	for end := time.Now().Add(leaseEnds); r.ctx.Err() == nil; time.Sleep(100 * time.Millisecond) {
		ctx, cancel := context.WithTimeout(r.ctx, 2*time.Second)
		var done, running bool
		err := pool.QueryRow(ctx, `
			select exists (select from purge_run where state = 'done' and started_at > $1), exists (select from purge_run where state = 'running')`, since).Scan(&done, &running)
		late := time.Now().After(end)
		if err == nil && running && late {
			_, err = pool.Exec(ctx, `update purge set lease_until = now() - interval '1 second'`)
		}
		cancel()
		switch {
		case err == nil && done:
			return true
		case err == nil && !running, late:
			return false
		}
	}
	return false
}

// hold has a person hold a message, and says whether he was told that it is.
func (r *run) hold(k ref) bool {
	for range 6 {
		var asked act
		_, err := r.ask(&asked, "/retention/holds", map[string]string{"partner": k.partner, "message_id": k.id, "reason": "audit"}, administrator)
		if err == nil && (asked.status == http.StatusOK || asked.status == http.StatusConflict) {
			return true // Conflict: it was held by a try whose answer was lost
		}
		select {
		case <-r.ctx.Done():
			return false
		case <-time.After(100 * time.Millisecond):
		}
	}
	return false
}

// drain has the workers do what is still pending, without waiting for the times
// to which it was put off, and says so if it does not end.
func (r *run) drain() error {
	ctx, cancel := context.WithTimeout(r.ctx, patience)
	defer cancel()
	left := -1
	for {
		err := r.machine.site.Pool.QueryRow(ctx, `
			with hurried as (update job set due_at = now() where due_at > now() and lease_id is null)
			select count(*) from job`).Scan(&left)
		if err == nil && left == 0 {
			return nil
		}
		select {
		case <-r.ctx.Done():
			return r.ctx.Err()
		case <-ctx.Done():
			r.findings.add("liveness", ref{}, "%d deferred payloads are still pending after %v", left, patience)
			return nil
		case <-time.After(200 * time.Millisecond):
		}
	}
}
