package outbox

import (
	"context"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
)

// A webhook takes one event at a time. To commit the cursor after each would cost more than the request, so it is saved after
// a run of events. That run is repeated if the process crashes or loses its lease.
const (
	maxUnsaved     = 100
	maxUnsavedTime = time.Second
)

// progress is what a stream has sent since it last saved its cursor.
type progress struct {
	to    Place // every wanted event up to here has arrived
	sent  int
	log   []Attempt
	since time.Time // when the first of these events was about to be sent; zero if there is nothing to save
}

// add records a batch whose sending began at the given time.
func (p *progress) add(began time.Time, to Place, sent int, log []Attempt) {
	if p.since.IsZero() {
		p.since = began
	}
	p.to = to
	p.sent += sent
	p.log = append(p.log, log...)
}

// saveIfDue saves the progress unless the stream may send the next events first. The receiver of an original is a translator,
// which may not skip repeats, and the reader of a folder may have deleted the files.
func (l *leasedStream) saveIfDue(ctx context.Context) error {
	spec, p := &l.streams.Spec, &l.unsaved
	savesRuns := spec.Webhook != nil && !spec.Originals
	if savesRuns && p.sent < maxUnsaved && time.Since(p.since) < maxUnsavedTime {
		return nil
	}
	return l.save(ctx)
}

// save moves the cursor past the events that have arrived.
func (l *leasedStream) save(ctx context.Context) error {
	p := l.unsaved
	if p.since.IsZero() {
		return nil
	}
	var b pgx.Batch
	to := l.queuePassed(&b, p.to)
	lost := l.queueLeased(&b, `
		update subscription_stream set xid = $4, event_id = $5, sent = sent + $6, sent_at = case when $6 > 0 then now() else sent_at end,
			attempts = 0, refusals = 0, failure = '', failing_since = null
		where partner_id = $1 and subscription = $2 and lease_id = $3`, to.XID, to.ID, p.sent)
	l.queueForgetNotes(&b, p.log)
	l.queueLog(&b, p.log)
	if err := l.commit(ctx, &b, lost); err != nil {
		return err
	}
	l.cursor = to
	l.unsaved = progress{}
	if p.sent > 0 && l.streams.Sent != nil {
		l.streams.Sent(l.partner, p.sent)
	}
	return nil
}

const (
	dataAhead  = 20          // the number of events whose data is read together
	maxDataAge = time.Second // how long that data may be sent
)

// readDataAhead has the sink read the data of the next wanted events together, unless the first has its data already. A retry
// reads only its own event, since the others may not be sent at all.
func (l *leasedStream) readDataAhead(ctx context.Context, next []*Record) {
	isWanted := func(r *Record) bool { return r.Body != nil }
	read := l.streams.Sink.ReadAhead
	if read == nil || l.attempts > 0 || next[slices.IndexFunc(next, isWanted)].Data != nil {
		return
	}
	var wanted []*Record
	for _, r := range next {
		if isWanted(r) && len(wanted) < dataAhead {
			wanted = append(wanted, r)
		}
	}
	l.dataRead = time.Now()
	read(ctx, wanted)
}

func dropData(list []*Record) {
	for _, r := range list {
		r.Data, r.Ahead = nil, nil
	}
}
