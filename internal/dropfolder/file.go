package dropfolder

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"path/filepath"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/client"
	"github.com/edigw/edigw/lease"
)

// claimedFile is a file that this run has claimed.
type claimedFile struct {
	folder *folder
	name   string    // original name
	path   string    // current path, relative to the folder
	mtime  time.Time // modification time when it was claimed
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
	fate, s, err := d.attempt(w)
	log := w.log.With("partner", d.folder.partner, "file", d.name, "status", s.Status, "verdict", s.Verdict,
		"outcome", s.Outcome, "took", time.Since(begun))
	switch fate {
	case outcomeArchived:
		log.Info("sent", "to", d.fullPath())
	case outcomeRejected:
		log.Warn("refused", "because", s.Error, "to", d.fullPath())
	default:
		log.Warn("kept", "because", err, "again_in", time.Until(d.due).Round(time.Millisecond))
	}
	return fate
}

// attempt sends once.
func (d *claimedFile) attempt(w *watcher) (fate outcome, s client.Result, err error) {
	s.File = d.fullPath()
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
	messageID := "file-" + hex.EncodeToString(digest.Sum(nil))
	p := edi.File(f, before.Size())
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
		d.due = time.Now().Add(max(d.folder.settle, minRetryDelay))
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

// archive moves the file and its receipt to today's archive directory, without overwriting anything.
func (d *claimedFile) archive(w *watcher, s client.Result) error {
	return d.moveTo(w, archiveDir(time.Now()), ".receipt.json", append(s.Answer, '\n'))
}

// reject moves the file to the error directory with an explanation.
func (d *claimedFile) reject(w *watcher, s client.Result) error {
	return d.moveTo(w, rejectedDir, ".reason.txt", []byte(rejectionReport(d.name, s)))
}

// moveTo writes text to NAME plus ending in dir and moves the file next to it. Writing the text first reserves the
// name. An identical text without a file was left by a crashed run and is reused.
func (d *claimedFile) moveTo(w *watcher, dir, ending string, text []byte) error {
	f := d.folder
	if err := f.mkdirs(dir, 0o755); err != nil {
		return err
	}
	for n := 1; ; n++ {
		to := filepath.Join(dir, destinationName(d.name, n, ending))
		_, err := f.root.Lstat(to)
		if err == nil {
			continue
		}
		if !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		made, err := f.writeNew(to+ending, text)
		if err != nil {
			return err
		}
		if !made {
			continue
		}
		w.hook("watch told")
		if err := f.root.Rename(d.path, to); err != nil {
			return err
		}
		w.hook("watch moved")
		place := filepath.Dir(d.path)
		d.path = to
		return f.root.Remove(place)
	}
}

// maxNameBytes is the file name limit of common file systems.
const maxNameBytes = 255

// destinationName returns name, with -2, -3 and so on before the extension if n > 1. If the result plus ending would
// be too long, the stem is truncated and a digest of the full name is appended.
func destinationName(name string, n int, ending string) string {
	ext := filepath.Ext(name)
	if len(ext) > maxNameBytes/8 { // too long to be an extension
		ext = ""
	}
	stem := strings.TrimSuffix(name, ext)
	if n > 1 {
		ext = fmt.Sprintf("-%d%s", n, ext)
	}
	most := maxNameBytes - len(ext) - len(ending)
	if len(stem) > most {
		digest := sha256.Sum256([]byte(name))
		mark := "-" + hex.EncodeToString(digest[:8])
		end := most - len(mark)
		for end > 0 && !utf8.RuneStart(stem[end]) {
			end--
		}
		stem = stem[:end] + mark
	}
	return stem + ext
}
