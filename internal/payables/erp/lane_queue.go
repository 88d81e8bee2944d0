package erp

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// A lane reads up to queuePage jobs ahead, with their content if it has at most smallContent bytes. It reads them again
// after queueAge, so that a withdrawal or another partner's invoice does not wait for the whole page.
const (
	queuePage    = 64
	smallContent = 64 << 10
	queueAge     = 2 * time.Second
)

// rotation decides whose job is next at a destination. It outlives a lane, which ends with every failed probe.
type rotation struct {
	lastPartner      map[work]string // of the last delivery and the last withdrawal that started
	withdrawalFailed bool            // since the last delivery started
}

func (t *rotation) started(r *run) {
	t.lastPartner[r.next] = r.partner
	if r.next == deliver {
		t.withdrawalFailed = false
	}
}

func (t *rotation) ended(r *run) {
	if r.next == withdraw && r.failed {
		t.withdrawalFailed = true
	}
}

// dueJobsSQL returns up to $5 due jobs for each state in $7. The partners that have any share them equally, beginning after
// the partner in $8 and wrapping around. It visits at most $5 such partners, however long their backlogs are.
const dueJobsSQL = `
	select h.*, p.position, p.share
	from unnest($7::text[], $8::text[]) as wanted (name, after)
	cross join lateral (
		with recursive turn (partner, wrapped, position) as (
			select wanted.after collate "C", false, 0
			union all
			select n.*, t.position + 1 from turn t cross join lateral (
				(select partner_id, t.wrapped ` + fromDueJobs + ` and partner_id > t.partner order by partner_id, job_at limit 1)
				union all
				(select partner_id, true ` + fromDueJobs + ` and not t.wrapped order by partner_id, job_at limit 1)
				limit 1) as n
			where t.position < $5 and not (n.wrapped and n.partner_id > wanted.after))
		select partner, position, $5 / count(*) over () as share from turn where position > 0) as p
	cross join lateral (
		select * from (
			select ` + handoverColumns + `, coalesce(octet_length(content), octet_length(packed), 0),
				case when octet_length(coalesce(content, packed)) <= $6 then coalesce(content, packed) end
			` + fromDueJobs + ` and partner_id = p.partner
			order by job_at, document_id limit $5) as page -- the planner cannot estimate p.share
		limit p.share) as h`

const fromDueJobs = `from erp_handover
	where destination = $1 and state = wanted.name and job_at <= coalesce($2, greatest(now(), $3)) and document_id <> all ($4)`

// dueJob is a row of dueJobsSQL.
type dueJob struct {
	*run
	position int // of its partner in the rotation
	share    int // the limit for each partner
	round    int // 1 for its partner's oldest job
}

// readQueue reads the next jobs. It writes nothing.
func (l *lane) readQueue(ctx context.Context) error {
	if err := l.readDestination(ctx); err != nil {
		return err
	}
	jobs, err := l.readDueJobs(ctx)
	if err != nil {
		return fmt.Errorf("read the due jobs: %w", err)
	}
	withdrawals, moreWithdrawals := interleave(jobs, withdraw)
	deliveries, moreDeliveries := interleave(jobs, deliver)
	l.queue = nil
	// Otherwise withdrawals that keep failing would be every probe, and the destination would stay paused.
	if l.rotation.withdrawalFailed && len(deliveries) > 0 {
		l.queue = append(l.queue, deliveries[0])
		deliveries = deliveries[1:]
	}
	l.queue = append(l.queue, withdrawals...)
	if !moreWithdrawals {
		l.queue = append(l.queue, deliveries...)
	}
	l.readAt = time.Now()
	l.exhausted = !moreWithdrawals && !moreDeliveries
	return nil
}

func (l *lane) readDueJobs(ctx context.Context) ([]dueJob, error) {
	restored, err := outbound.LastRestore(ctx, l.store.Pool)
	if err != nil {
		return nil, err
	}
	running := []uuid.UUID{}
	for id := range l.running {
		running = append(running, id)
	}
	scan := func(row pgx.CollectableRow) (dueJob, error) {
		r := &run{store: l.store, lane: l, destination: l.destination}
		j := dueJob{run: r}
		h, err := scanHandoverWith(row, &r.size, &r.content, &j.position, &j.share)
		r.read(h, l.store.Now())
		r.document, r.partner = h.Document, h.Partner
		r.task, r.token = h.job.id, h.Run
		r.routine = h.State == Queued && h.Task == h.job.id && !h.InFlight && !h.doubtful() && h.Restore.Equal(restored) &&
			l.destination.Kind != ""
		return j, err
	}
	page := min(queuePage, 8*l.store.concurrency(l.destination))
	last := l.rotation.lastPartner
	query := strings.ReplaceAll(dueJobsSQL, "erp_handover", l.store.table())
	return pgrows.All(ctx, l.store.Pool, scan, query, l.name, l.dueBy, l.store.Now(), running, page, smallContent,
		[]string{string(Withdrawing), string(Queued)}, []string{last[withdraw], last[deliver]})
}

// interleave returns the jobs of one kind, one of each partner in turn, and reports whether more may be due.
func interleave(jobs []dueJob, kind work) (queue []*run, more bool) {
	var selected []dueJob
	rounds := map[string]int{}
	for _, j := range jobs {
		if j.next == kind {
			rounds[j.partner]++
			j.round = rounds[j.partner]
			more = more || j.round == j.share
			selected = append(selected, j)
		}
	}
	slices.SortFunc(selected, func(a, b dueJob) int { return cmp.Or(a.round-b.round, a.position-b.position) })
	for _, j := range selected {
		queue = append(queue, j.run)
	}
	return queue, more
}
