package dedup

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"
	"github.com/jackc/pgx/v5/pgxpool"
)

// Job is the deferred processing of a payload. Its row exists for as long as the payload has pending messages.
type Job struct {
	Ref
	SHA256   [32]byte
	Lease    uuid.UUID     // the current lease; zero if there is none
	DueAt    time.Time     // time of the next attempt, or of the lease's expiry while the job is running
	DueIn    time.Duration // time until DueAt by the database clock; negative if overdue
	Failures int           // failed runs
	Passing  int           // consecutive transient failures, which do not count as attempts
	Lost     int           // leases that expired because the worker died
	Failure  string        // description of the last failure
	Since    time.Time

	Traceparent string // W3C trace context of the delivery that queued the job; "" if it was not traced
}

// QueueJobs creates jobs that are due immediately, and run in the given order. The caller must have locked or claimed
// their keys.
func QueueJobs(b *pgx.Batch, jobs []Job) {
	n := len(jobs)
	if n == 0 {
		return
	}
	partner, message, sha := make([]string, n), make([]string, n), make(pgtype.FlatArray[[]byte], n)
	var traceparent []string // stays nil, which unnest pads with nulls, unless a job has a trace
	for i := range jobs {
		partner[i], message[i], sha[i] = jobs[i].Partner, jobs[i].ID, jobs[i].SHA256[:]
		if jobs[i].Traceparent != "" {
			if traceparent == nil {
				traceparent = make([]string, n)
			}
			traceparent[i] = jobs[i].Traceparent
		}
	}
	b.Queue(`
		insert into job (partner_id, message_id, payload_sha256, traceparent, since)
		select partner_id, message_id, payload_sha256, nullif(traceparent, ''), now() + (place - 1) * interval '1 microsecond'
		from unnest($1::text[], $2::text[], $3::bytea[], $4::text[])
			with ordinality as j (partner_id, message_id, payload_sha256, traceparent, place)`,
		partner, message, sha, traceparent)
}

// QueueJobLock locks a job and, if the job exists, passes it to the "found" callback. The caller must lock the job's
// key first. Because Jobs.Take skips locked rows, this statement waits at most for a lease renewal to finish.
func QueueJobLock(b *pgx.Batch, r Ref, sha [32]byte, found func(*Job)) {
	b.Queue(`
		select `+jobColumns+` from job j
		where j.partner_id = $1 and j.message_id = $2 and j.payload_sha256 = $3
		for update`, r.Partner, r.ID, sha[:],
	).Query(func(rows pgx.Rows) error {
		jobs, err := pgx.CollectRows(rows, scanJob)
		for _, j := range jobs {
			found(j)
		}
		return err
	})
}

// QueueJobEnd deletes a locked job.
func QueueJobEnd(b *pgx.Batch, r Ref, sha [32]byte) {
	b.Queue(`delete from job where partner_id = $1 and message_id = $2 and payload_sha256 = $3`, r.Partner, r.ID, sha[:])
}

// QueueJobFailed increments the failure count of a locked job and reschedules the job. The last argument is the new
// value of Job.Passing, the number of consecutive transient failures.
func QueueJobFailed(b *pgx.Batch, r Ref, sha [32]byte, after time.Duration, failure string, passing int) {
	b.Queue(`
		update job set due_at = now() + $4, lease_id = null, failures = failures + 1, failure = left($5, 1000), passing = least($6::int, 32767)
		where partner_id = $1 and message_id = $2 and payload_sha256 = $3`, r.Partner, r.ID, sha[:], after, failure, passing)
}

// jobColumns are the columns of job j that scanJob reads.
const jobColumns = `j.partner_id, j.message_id, j.payload_sha256, j.lease_id, j.due_at, j.due_at - now(), j.failures, j.passing, j.lost, j.failure, j.since,
	coalesce(j.traceparent, '')`

func scanJob(row pgx.CollectableRow) (*Job, error) {
	var j Job
	var sha []byte
	var lease pgtype.UUID
	err := row.Scan(&j.Partner, &j.ID, &sha, &lease, &j.DueAt, &j.DueIn, &j.Failures, &j.Passing, &j.Lost, &j.Failure, &j.Since,
		&j.Traceparent)
	if err != nil {
		return nil, err
	}
	j.SHA256, j.Lease = [32]byte(sha), lease.Bytes
	return &j, nil
}

// Jobs is the queue of deferred processing.
type Jobs struct {
	Pool *pgxpool.Pool
}

// Due returns the IDs of the partners that have a job due, in sorted order. It performs one index lookup for each
// partner that has jobs.
func (s Jobs) Due(ctx context.Context) ([]string, error) {
	rows, err := s.Pool.Query(ctx, `
		with recursive first (partner_id, due_at) as (
			(select partner_id, due_at from job order by partner_id, due_at limit 1)
			union all
			select n.partner_id, n.due_at
			from first f cross join lateral (
				select j.partner_id, j.due_at from job j where j.partner_id > f.partner_id order by j.partner_id, j.due_at limit 1) as n)
		select partner_id from first where due_at <= now()`)
	if err != nil {
		return nil, fmt.Errorf("find due jobs: %w", err)
	}
	list, err := pgx.CollectRows(rows, pgx.RowTo[string])
	if err != nil {
		return nil, fmt.Errorf("find due jobs: %w", err)
	}
	return list, nil
}

// Take leases the partner's oldest job for the given term. It returns nil if that job is running or not due, so a
// partner's jobs run one at a time, and a correction is processed after its original.
//
// A job that has failed keeps its place for two retries. After that, later jobs pass it while it waits or runs. They pass
// further failed jobs at once for as long as it exists, so that the delays of many failures do not add up.
func (s Jobs) Take(ctx context.Context, partner string, lease uuid.UUID, term time.Duration) (*Job, error) {
	rows, err := s.Pool.Query(ctx, `
		with next as materialized (
			select message_id, payload_sha256 from job, lateral (select failures::int + passing + lost) as n (setbacks)
			where partner_id = $1 and (due_at <= now() or setbacks = 0
				or setbacks <= 2 and since = (select min(since) from job where partner_id = $1))
			order by since, message_id limit 1),
		due as materialized ( -- once, whatever the plan: a subquery may be run again for each row
			select message_id, payload_sha256 from job
			where partner_id = $1 and (message_id, payload_sha256) = (select * from next) and due_at <= now()
			for update skip locked)
		update job as j set lease_id = $2, due_at = now() + $3, lost = least(j.lost + (j.lease_id is not null)::int, 32767)
		from due
		where j.partner_id = $1 and j.message_id = due.message_id and j.payload_sha256 = due.payload_sha256
		returning `+jobColumns, partner, lease, term)
	if err != nil {
		return nil, fmt.Errorf("lease job of %s: %w", partner, err)
	}
	j, err := pgx.CollectExactlyOneRow(rows, scanJob)
	if errors.Is(err, pgx.ErrNoRows) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("lease job of %s: %w", partner, err)
	}
	return j, nil
}

// Renew extends j's lease to the current time plus term, and reports whether the caller still holds the lease. If the
// job's row is locked, the job is being completed, so its lease does not need to be extended.
func (s Jobs) Renew(ctx context.Context, j *Job, term time.Duration) (kept bool, err error) {
	var b pgx.Batch
	b.Queue(`
		update job set due_at = now() + $5
		where (partner_id, message_id, payload_sha256) in (
			select partner_id, message_id, payload_sha256 from job
			where partner_id = $1 and message_id = $2 and payload_sha256 = $3 and lease_id = $4
			for update skip locked)`, j.Partner, j.ID, j.SHA256[:], j.Lease, term)
	b.Queue(`
		select exists (select from job where partner_id = $1 and message_id = $2 and payload_sha256 = $3 and lease_id = $4)`,
		j.Partner, j.ID, j.SHA256[:], j.Lease).QueryRow(func(row pgx.Row) error { return row.Scan(&kept) })
	if err := s.Pool.SendBatch(ctx, &b).Close(); err != nil {
		return false, fmt.Errorf("renew the lease on job %s: %w", j.ID, err)
	}
	return kept, nil
}

// PutOff releases a job after a transient failure and reschedules it. It does nothing if the lease was lost.
func (s Jobs) PutOff(ctx context.Context, j *Job, after time.Duration, failure string) error {
	_, err := s.Pool.Exec(ctx, `
		update job set due_at = now() + $5, lease_id = null, passing = least(passing + 1, 32767), failure = left($6, 1000)
		where partner_id = $1 and message_id = $2 and payload_sha256 = $3 and lease_id = $4`, j.Partner, j.ID, j.SHA256[:], j.Lease, after, failure)
	if err != nil {
		return fmt.Errorf("reschedule job for %s: %w", j.ID, err)
	}
	return nil
}

// Return releases an unfinished job and makes it due immediately, without counting a failure. It does nothing if the
// lease was lost.
func (s Jobs) Return(ctx context.Context, j *Job) error {
	_, err := s.Pool.Exec(ctx, `
		update job set due_at = now(), lease_id = null
		where partner_id = $1 and message_id = $2 and payload_sha256 = $3 and lease_id = $4`, j.Partner, j.ID, j.SHA256[:], j.Lease)
	if err != nil {
		return fmt.Errorf("release job for %s: %w", j.ID, err)
	}
	return nil
}

// Drop deletes a job whose payload has no pending messages. It reports whether the job still existed and was held under
// j's lease.
func (s Jobs) Drop(ctx context.Context, j *Job) (bool, error) {
	tag, err := s.Pool.Exec(ctx, `delete from job where partner_id = $1 and message_id = $2 and payload_sha256 = $3 and lease_id = $4`,
		j.Partner, j.ID, j.SHA256[:], j.Lease)
	if err != nil {
		return false, fmt.Errorf("delete job for %s: %w", j.ID, err)
	}
	return tag.RowsAffected() > 0, nil
}

// Of returns a partner's jobs for the given keys.
func (s Jobs) Of(ctx context.Context, partner string, messageIDs []string) ([]*Job, error) {
	rows, err := s.Pool.Query(ctx, `
		select `+jobColumns+` from job j
		where j.partner_id = $1 and j.message_id = any($2)
		order by j.message_id, j.payload_sha256`, partner, messageIDs)
	if err != nil {
		return nil, fmt.Errorf("read jobs of %s: %w", partner, err)
	}
	jobs, err := pgx.CollectRows(rows, scanJob)
	if err != nil {
		return nil, fmt.Errorf("read jobs of %s: %w", partner, err)
	}
	return jobs, nil
}

// Waiting is the backlog of one partner.
type Waiting struct {
	Partner string
	Jobs    int
	Failed  int           // jobs that have failed at least once
	Oldest  time.Duration // age of the oldest job
}

// Waiting returns the backlog of each partner that has jobs.
func (s Jobs) Waiting(ctx context.Context) ([]Waiting, error) {
	rows, err := s.Pool.Query(ctx, `
		select partner_id, count(*), count(*) filter (where failures > 0 or passing > 0), now() - min(since)
		from job group by partner_id order by partner_id`)
	if err != nil {
		return nil, fmt.Errorf("count jobs: %w", err)
	}
	list, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (w Waiting, err error) {
		return w, row.Scan(&w.Partner, &w.Jobs, &w.Failed, &w.Oldest)
	})
	if err != nil {
		return nil, fmt.Errorf("count jobs: %w", err)
	}
	return list, nil
}
