package main

import (
	"context"
	"fmt"
	"time"

	"github.com/edigw/edigw/bench/site"
)

// backgroundJob is a projection that works on every invoice. It is paused by renaming its tables, which needs no support
// from the measured binary.
type backgroundJob struct {
	name   string
	tables []string // that a pass needs; a binary has the job if its schema has the first
	done   string   // an SQL condition: the job has handled every invoice
}

const (
	matchingJob = "matching"
	paymentJob  = "payment status"
)

// backgroundJobs are in the order in which they depend on each other.
var backgroundJobs = []backgroundJob{
	{matchingJob, []string{"match_cursor"}, `not exists (
		select from outbox o left join match_cursor c using (partner_id)
		where o.type = 'document.created' and (c.xid is null or (o.xid, o.event_id) > (c.xid, c.event_id))
			and partner_id in (select partner_id from document where class = 'order' and not test))`},
	{paymentJob, []string{"payment_cursor", "match_cursor"},
		`(select count(*) from payment where not due) = (select count(*) from document where class = 'invoice')`},
	{"reporting", []string{"report_cursor", "report_recount"},
		`exists (select from report_cursor where counted_to > (select max(received_at) from delivery))`},
	{"seller index", []string{"document_seller_cursor"}, `exists (select from document_seller_cursor c
		where pass = 'newest' and not exists (select from document where document_id > c.document_id))`},
}

// jobsOf returns the background jobs that run on a site.
func jobsOf(ctx context.Context, s *site.Site) (jobs []backgroundJob, err error) {
	for _, j := range backgroundJobs {
		if s.Plain() && (j.name == matchingJob || j.name == paymentJob) {
			continue
		}
		if n, err := s.Count(ctx, `select count(to_regclass('`+j.tables[0]+`'))`); err != nil {
			return nil, err
		} else if n > 0 {
			jobs = append(jobs, j)
		}
	}
	return jobs, nil
}

// await waits until the jobs have handled every invoice.
func (r *costRun) await(ctx context.Context, jobs ...backgroundJob) error {
	end := time.Now().Add(10 * time.Minute)
	for len(jobs) > 0 {
		switch done, err := r.site.Count(ctx, `select (`+jobs[0].done+`)::int`); {
		case err != nil:
			return err
		case done == 1:
			jobs = jobs[1:]
		case time.Now().After(end):
			return fmt.Errorf("%s has not caught up after ten minutes: %s", jobs[0].name, r.gateway.Log())
		default:
			time.Sleep(500 * time.Millisecond)
		}
	}
	return nil
}

// pause stops the jobs.
func (r *costRun) pause(ctx context.Context, jobs ...backgroundJob) error {
	return r.rename(ctx, jobs, "", "_paused")
}

// catchUp runs a paused job until it has handled every invoice.
func (r *costRun) catchUp(ctx context.Context, j backgroundJob) error {
	if err := r.rename(ctx, []backgroundJob{j}, "_paused", ""); err != nil {
		return err
	}
	if err := r.await(ctx, j); err != nil {
		return err
	}
	return r.pause(ctx, j)
}

// rename changes the suffix of the jobs' tables. Jobs may share a table.
func (r *costRun) rename(ctx context.Context, jobs []backgroundJob, from, to string) error {
	for _, j := range jobs {
		for _, table := range j.tables {
			if _, err := r.site.Pool.Exec(ctx, `alter table if exists `+table+from+` rename to `+table+to); err != nil {
				return err
			}
		}
	}
	return nil
}
