package dropfolder

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"slices"
	"time"
)

// sendResult is the outcome of an upload.
type sendResult struct {
	file    *claimedFile
	outcome outcome
}

// follow scans a folder and sends its files until the folder disappears or the watch ends. Each folder has its own
// goroutine, so that a slow one does not delay the others.
func (w *watcher) follow(f *folder) {
	defer w.release(f)
	var next time.Time
	for w.ctx.Err() == nil && f.exists() {
		if now := time.Now(); !now.Before(next) {
			w.scan(f, now)
			next = now.Add(w.options.Poll)
		}
		w.sendDue(f, time.Now())
		w.wait(f, time.Until(next))
	}
}

// drain claims the settled files and sends each until it is done or out of retries.
func (w *watcher) drain(f *folder) {
	defer w.release(f)
	w.scan(f, time.Now())
	if !w.options.Ready {
		w.sleep(w.options.Settle)
	}
	w.scan(f, time.Now())
	for w.ctx.Err() == nil {
		f.waiting = slices.DeleteFunc(f.waiting, func(d *claimedFile) bool {
			if d.tries <= w.options.Retries {
				return false
			}
			w.locked(func() { w.pending++ })
			return true
		})
		w.sendDue(f, time.Now())
		if f.sending == 0 && len(f.waiting) == 0 {
			return
		}
		pause := maxRetryDelay
		if f.sending < w.jobs() {
			for _, d := range f.waiting {
				pause = min(pause, time.Until(d.due))
			}
			if w.options.Send { // files that are due may be waiting behind a retry
				pause = max(pause, minRetryDelay/10)
			}
		}
		w.wait(f, pause)
	}
}

// release waits for uploads in progress and closes the folder. Files that are still waiting stay claimed, and the next
// watcher adopts them.
func (w *watcher) release(f *folder) {
	for f.sending > 0 {
		w.record(f, <-f.done)
	}
	err := f.close()
	if w.ctx.Err() == nil && !w.options.Once { // the folder is gone
		w.metrics.remove(f.partner)
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.pending += len(f.waiting)
	w.closeErr = errors.Join(w.closeErr, err)
	delete(w.folders, f.path)
}

// jobs returns the number of concurrent uploads per partner.
func (w *watcher) jobs() int {
	if w.options.Send {
		return 1
	}
	return max(1, w.options.Jobs)
}

// sendDue starts the uploads that are due, oldest first, up to the concurrency limit.
func (w *watcher) sendDue(f *folder, now time.Time) {
	slices.SortStableFunc(f.waiting, func(a,
		b *claimedFile) int {
		return cmp.Or(a.mtime.Compare(b.mtime), cmp.Compare(a.path, b.path))
	})
	if w.options.Send && slices.ContainsFunc(f.waiting, func(d *claimedFile) bool { return d.tries > 0 && d.due.After(now) }) {
		return // a later file must not overtake one that is being retried
	}
	f.waiting = slices.DeleteFunc(f.waiting, func(d *claimedFile) bool {
		if f.sending == w.jobs() || d.due.After(now) {
			return false
		}
		f.sending++
		go func() { f.done <- sendResult{d, d.process(w)} }()
		return true
	})
}

// wait waits up to d for an upload to finish.
func (w *watcher) wait(f *folder, d time.Duration) {
	select {
	case s := <-f.done:
		w.record(f, s)
	case <-time.After(d):
	case <-w.ctx.Done():
	}
}

// record counts an upload's outcome and schedules a retry if needed.
func (w *watcher) record(f *folder, s sendResult) {
	f.sending--
	w.metrics.files.WithLabelValues(f.partner, s.outcome.String()).Inc()
	if s.outcome != outcomeRetry {
		delete(f.claimed, s.file)
	}
	w.metrics.updateBacklog(f)
	switch s.outcome {
	case outcomeArchived:
		w.locked(func() { w.archived++ })
	case outcomeRejected:
		w.locked(func() { w.rejected++ })
	case outcomeRetry:
		s.file.tries++
		f.waiting = append(f.waiting, s.file)
	}
}

// scan claims the files that are ready, and backs off after an error.
func (w *watcher) scan(f *folder, now time.Time) {
	if now.Before(f.notBefore) {
		return
	}
	for range f.tracker.Check(f.dir, f.dir, now) {
		w.countFailure(f.partner)
	}
	err := w.claimFiles(f, now)
	w.metrics.scanned(f, now, err)
	if err != nil {
		f.notBefore = now.Add(recoveryInterval)
		w.countFailure(f.partner)
		w.log.Error("failed to scan a partner directory", "dir", f.path, "partner", f.partner, "err", err,
			"again_in", recoveryInterval)
	}
}

// exists reports whether the path still refers to the directory that was opened.
func (f *folder) exists() bool {
	named, err := os.Stat(f.path)
	if err != nil {
		return !errors.Is(err, fs.ErrNotExist)
	}
	opened, err := f.root.Stat(".")
	return err != nil || os.SameFile(named, opened)
}
