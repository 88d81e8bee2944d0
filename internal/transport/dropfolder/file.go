package dropfolder

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"io"
	"net/http"
	"path/filepath"
	"time"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/platform/lease"
	"github.com/edigw/edigw/internal/protocol/filetimes"
	"github.com/edigw/edigw/internal/transport/client"
)

// claimedFile is a file that this run has claimed.
type claimedFile struct {
	folder *folder
	name   string    // original name
	path   string    // current path, relative to the folder
	mtime  time.Time // modification time when it was claimed
	queued time.Time // when it was put in the folder; zero if another run claimed it
	sent   Content   // in the last attempt
	due    time.Time // time of the next attempt
	tries  int
}

// outcome is the result of one attempt to send a file.
type outcome int

const (
	outcomeArchived outcome = iota // accepted, now or earlier
	outcomeRejected                // the sender must correct it
	outcomeRetry                   // will be retried
)

// String returns the metric label value.
func (f outcome) String() string {
	switch f {
	case outcomeArchived:
		return "archived"
	case outcomeRejected:
		return "refused"
	}
	return "kept"
}

// fullPath returns the file's current path.
func (d *claimedFile) fullPath() string { return filepath.Join(d.folder.path, d.path) }

// process sends the file and moves it according to the response. After a failure the file stays claimed and is resent
// with the same ID.
func (d *claimedFile) process(w *watcher) outcome {
	begun := time.Now()
	result, s, err := d.attempt(w)
	log := w.log.With("partner", d.folder.partner, "file", d.name, "status", s.Status, "verdict", s.Verdict,
		"outcome", s.Outcome, "took", time.Since(begun))
	switch result {
	case outcomeArchived:
		log.Info("sent", "to", d.fullPath())
	case outcomeRejected:
		log.Warn("refused", "because", s.Error, "to", d.fullPath())
	default:
		log.Warn("kept", "because", err, "again_in", time.Until(d.due).Round(time.Millisecond))
	}
	return result
}

// attempt sends once.
func (d *claimedFile) attempt(w *watcher) (result outcome, s client.Result, err error) {
	s.File = filepath.Join(d.folder.path, d.name)
	d.due = time.Now().Add(d.retryDelay())
	if err := d.folder.connect(w); err != nil {
		return outcomeRetry, s, err
	}
	if err := d.folder.checkNoSymlinks(time.Now()); err != nil {
		return outcomeRetry, s, err
	}
	f, before, err := d.folder.openFile(d.path)
	if err != nil {
		return outcomeRetry, s, err
	}
	digest := sha256.New()
	if _, err := io.Copy(digest, f); err != nil {
		return outcomeRetry, s, errors.Join(err, f.Close())
	}
	w.hook("watch hashed")
	// The ID is derived from the content, so the same file is a duplicate under any name and after any crash, while
	// new content under an old name is a new message.
	d.sent = Content{Name: d.name, Size: before.Size(), ModTime: before.ModTime(), SHA256: digest.Sum(nil)}
	messageID := dedup.DroppedFileID(d.sent.SHA256)
	if w.options.Send { // the key that `edigw send` uses
		messageID = "sha256:" + hex.EncodeToString(d.sent.SHA256)
	}
	s.Times = filetimes.Times{Queued: d.queued, Modified: before.ModTime()}
	if d.queued.IsZero() {
		s.Times.Queued = before.ModTime()
	}
	p := edi.File(f, d.sent.Size)
	wait, err := d.folder.currentIngress().Post(w.sendCtx, p, messageID, &s)
	if e := p.Close(); e != nil {
		return outcomeRetry, s, e
	}
	if wait > 0 {
		d.due = time.Now().Add(max(wait, d.retryDelay()))
	}
	w.hook("watch answered")
	if after, e := d.folder.root.Lstat(d.path); e == nil &&
		(after.Size() != before.Size() || !after.ModTime().Equal(before.ModTime())) {
		d.due = time.Now().Add(max(d.folder.scanner.Settle, minRetryDelay))
		return outcomeRetry, s, errors.New("the file changed while it was being sent; its new content will be sent")
	}
	switch {
	case s.Accepted():
		if err := d.archive(w, s); err != nil {
			return outcomeRetry, s, err
		}
		return outcomeArchived, s, nil
	case !permanentlyRejected(s):
		if s.Status == http.StatusUnauthorized {
			d.folder.expireToken()
		}
		return outcomeRetry, s, err
	}
	s.Error = err.Error()
	if err := d.reject(w, s); err != nil {
		return outcomeRetry, s, err
	}
	return outcomeRejected, s, nil
}

// permanentlyRejected reports whether the response rejects the file itself, as opposed to the credentials, address or
// timing.
func permanentlyRejected(s client.Result) bool {
	switch s.Status {
	case http.StatusBadRequest, http.StatusForbidden, http.StatusRequestEntityTooLarge, http.StatusUnsupportedMediaType, http.StatusUnprocessableEntity:
		return s.Answer != nil
	}
	return false
}

// retryDelay returns an exponentially growing delay with jitter.
func (d *claimedFile) retryDelay() time.Duration {
	return lease.Backoff(d.tries+1, minRetryDelay, maxRetryDelay)
}

// destination returns the folder as a Dir that has the file tracked before it is moved.
func (d *claimedFile) destination(w *watcher) Dir {
	dir := d.folder.dir
	dir.BeforeMove = func(to string) {
		if !w.options.Ready {
			d.folder.tracker.Track(d.folder.dir, to, d.sent, time.Now())
		}
		w.hook("watch told")
	}
	return dir
}

// archive moves the file and its receipt to today's archive directory.
func (d *claimedFile) archive(w *watcher, s client.Result) error {
	to, err := d.destination(w).Archive(d.path, d.name, append(s.Answer, '\n'))
	return d.moved(w, to, err)
}

// reject moves the file to the error directory with an explanation.
func (d *claimedFile) reject(w *watcher, s client.Result) error {
	to, err := d.destination(w).Reject(d.path, d.name, Rejection{Status: s.Status, Problem: s.Answer, Reason: s.Error})
	return d.moved(w, to, err)
}

// moved records the file's new path and removes its empty slot, unless the move failed.
func (d *claimedFile) moved(w *watcher, to string, err error) error {
	if err != nil {
		return err
	}
	w.hook("watch moved")
	slot := filepath.Dir(d.path)
	d.path = to
	return d.folder.root.Remove(slot)
}
