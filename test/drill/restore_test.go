//go:build integration && long && linux

package drill_test

import (
	"context"
	"crypto/sha256"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"time"
)

// change is a step since the last backup that may have to be repeated. The zero value marks the end of a shift.
type change struct {
	files []*file
	plain *plainFile
	moved *supplier
	move  func(*supplier)
}

func (r *run) backUp(method func(context.Context) (restore func() error, err error)) {
	r.awaitReceipts()
	r.unsaved = nil
	r.subscribers.noteBackup()
	moved := maps.Clone(r.moved)
	restore, err := method(r.t.Context())
	must(r.t, err)
	r.restoreBackup = func() error {
		r.moved = moved // files are resent by their original route
		return restore()
	}
}

// dumpForNewCluster chooses a transaction counter inside the range of today's events for an odd seed, and below it otherwise.
func (r *run) dumpForNewCluster(ctx context.Context) (restore func() error, err error) {
	var counter int64
	if r.seed%2 == 1 {
		counter = r.count(`select percentile_disc(0.5) within group (order by xid::text::bigint) from outbox
			where created_at > now() - interval '1 day'`)
	}
	r.counts["dumps for a new cluster"]++
	return r.site.DumpForNewCluster(ctx, uint64(counter))
}

func (r *run) count(sql string) int64 {
	r.site.Pool.Reset() // a fault may have broken its connections
	n, err := r.site.Count(r.t.Context(), sql)
	must(r.t, err)
	return n
}

// replaceDatabase restores the backup, and starts the gateways on it.
func (r *run) replaceDatabase() {
	r.kill(r.gateways...)
	must(r.t, r.restoreBackup())
	r.exec(clockSQL(r.behind)) // the backup has the clock of its own day
	r.erp.tidy()
	r.start(r.gateways...)
	var outgoing struct{ Held bool }
	r.call(operator, http.MethodGet, "/outgoing", nil, &outgoing)
	if !outgoing.Held {
		r.report(fmt.Sprintf("day %d: outbound delivery is not paused after the restore", r.today))
	}
}

// awaitRecovery waits until the blocks are lifted that waited for resends.
func (r *run) awaitRecovery() {
	r.awaitProjections("recovery")
	r.awaitProjections("payment")
}

// restoreTodaysBackup has the suppliers resend everything since the backup, before or after the operator resumes outbound
// delivery.
func (r *run) restoreTodaysBackup(resumeFirst bool) {
	r.awaitReceipts()
	r.replaceDatabase()
	r.pages(http.MethodPost, "/archive/reindex?")
	if resumeFirst {
		r.confirm("/outgoing/confirm")
	}
	for _, c := range r.unsaved {
		if c.move != nil {
			r.awaitReceipts()
			c.move(c.moved)
		} else {
			r.resend(c, func([]byte) bool { return true })
		}
	}
	r.awaitReceipts()
	if !resumeFirst {
		r.confirm("/outgoing/confirm")
	}
	r.awaitRecovery()
	r.counts["restores of today's backup"]++
}

// restoreOldBackup restores a backup of the previous working day. The operator repeats the lost moves, and the suppliers resend
// only what the recovery report asks for.
func (r *run) restoreOldBackup(completeArchive bool) {
	r.awaitReceipts()
	if completeArchive {
		r.awaitArchive()
	}
	r.replaceDatabase()
	r.confirm("/retention/confirm-clock")
	asked := r.readRequests()
	moved := map[*supplier]bool{}
	for _, c := range r.unsaved {
		if c.move != nil {
			c.move(c.moved)
			moved[c.moved] = true
		}
	}
	for idle := 0; len(moved) > 0 && len(asked) > 0 && idle < 3; idle++ { // some originals can be replayed only after a move
		r.awaitProjections("recovery")
		asked = r.readRequests()
	}
	if completeArchive && len(asked) > 0 {
		r.report(fmt.Sprintf("day %d: partners are asked for %d messages although the archive is complete: %v",
			r.today, len(asked), slices.Compact(slices.Sorted(maps.Values(asked)))))
	}
	r.resendRequested(asked)
	r.confirm("/outgoing/confirm")
	r.resumeSubscriber()
	r.awaitRecovery()
	for _, files := range r.workdays[r.today].shifts[evening] {
		f := files[len(files)-1]
		r.unhindered[f.invoice.number] = !moved[f.from] // a repeated move blocks invoices until every gateway has loaded it
	}
	r.counts["restores of an old backup"]++
}

// awaitArchive waits until the archive has every original of the last two working days.
func (r *run) awaitArchive() {
	r.exec(`update archive set lease_until = null`) // the lease of a killed gateway would last two minutes
	unarchived := fmt.Sprintf(`
		select count(*) from payload
		where payload_id > '%012x00000000000000000000' and payload_id not in (select unnest(items) from archive_pack)`,
		r.workdays[r.today-1].date.Add(-time.Hour).UnixMilli()) // an ID begins with its time
	r.await(func() string {
		if n := r.count(unarchived); n > 0 {
			return fmt.Sprint(n, " originals are not archived")
		}
		return ""
	})
}

// readRequests returns the partner of each message that a gateway's recovery report asks for, by the message's digest.
func (r *run) readRequests() map[string]string {
	asked := map[string]string{}
	for _, api := range r.clients[operator] {
		var report struct {
			Partners []struct {
				Partner  string
				Messages []struct {
					Interchanges []struct {
						SHA256 string `json:"payload_sha256"`
					}
				}
			}
		}
		r.await(func() string {
			_, err := api.Call(r.t.Context(), http.MethodGet, "/recovery", nil, nil, &report)
			if hasStatus(err, http.StatusConflict) || hasStatus(err, http.StatusServiceUnavailable) {
				return fmt.Sprint("the replay has reached ", r.count(`select count(*) from document`), " documents")
			}
			must(r.t, err)
			return ""
		})
		for _, p := range report.Partners {
			for _, m := range p.Messages {
				for _, i := range m.Interchanges {
					asked[i.SHA256] = p.Partner
				}
			}
		}
	}
	return asked
}

// resendRequested resends files until the report, which lists a limited number at a time, asks for nothing.
func (r *run) resendRequested(asked map[string]string) {
	for len(asked) > 0 {
		r.counts["requested resends"] += len(asked)
		for _, c := range r.unsaved {
			r.resend(c, func(text []byte) bool { return asked[fmt.Sprintf("%x", sha256.Sum256(text))] != "" })
		}
		r.awaitReceipts()
		for s := range r.moved {
			if slices.Contains(slices.Collect(maps.Values(asked)), s.id()) { // its resends have gone to the successor
				r.closeWait(s.id())
			}
		}
		before := asked
		if asked = r.readRequests(); maps.Equal(asked, before) {
			r.report(fmt.Sprintf("day %d: the recovery report still asks for %v", r.today, asked))
			return
		}
	}
}

func (r *run) closeWait(partner string) {
	r.await(func() string {
		err := r.try(operator, http.MethodPost, "/recovery/partners/"+partner+"/close", nil, nil)
		if hasStatus(err, http.StatusConflict) {
			return "the resends are being checked"
		}
		must(r.t, err)
		return ""
	})
	r.counts["closed waits"]++
}

// resend repeats the wanted files of a change. For one without files, it waits for the earlier files instead.
func (r *run) resend(c change, wanted func(text []byte) bool) {
	files := slices.DeleteFunc(slices.Clone(c.files), func(f *file) bool { return !wanted(f.text()) })
	switch {
	case len(files) > 0:
		r.send(files)
	case c.plain != nil && wanted(c.plain.text):
		c.plain.receipt = nil // it may have been lost with the file
		r.sendPlain(c.plain)
	case c.files == nil && c.plain == nil:
		r.awaitReceipts()
	}
}

// blockedByRestore describes the new ordinary invoices that wait for evidence although nothing is missing.
func (r *run) blockedByRestore() (problems []string) {
	if len(r.unhindered) == 0 {
		return nil
	}
	for _, p := range r.list("/payments?status=blocked&reason=evidence-lost") {
		if r.unhindered[p.Number] {
			problems = append(problems, r.describe(r.byNumber[p.Number], "is new, but is blocked because of the restore"))
		}
	}
	return problems
}
