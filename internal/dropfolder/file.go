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

// claimedFile is a file that was taken.
type claimedFile struct {
	folder *folder
	name   string    // under which it was dropped
	path   string    // where it is now, below the folder
	mtime  time.Time // its own time, when it was taken
	due    time.Time // when it is to be tried again
	tries  int
}

// outcome is what becomes of a file.
type outcome int

const (
	outcomeArchived outcome = iota // it was accepted, now or before
	outcomeRejected                // the sender has to change something
	outcomeRetry                   // it is to be tried again
)

// String is the fate's word in metrics.
func (f outcome) String() string {
	switch f {
	case outcomeArchived:
		return "archived"
	case outcomeRejected:
		return "refused"
	}
	return "kept"
}

// fullPath is where it is now.
func (d *claimedFile) fullPath() string { return filepath.Join(d.folder.path, d.path) }

// process sends a file and puts it where its answer says. Whatever breaks off
// leaves it where it is, and it is sent again under the same id.
func (d *claimedFile) process(w *watcher) outcome {
	begun := time.Now()
	fate, s, err := d.attempt(w)
	log := w.log.With("partner", d.folder.partner, "file", d.name, "status", s.Status, "verdict", s.Verdict, "outcome", s.Outcome, "took", time.Since(begun))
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
	// The id is the content's: the same file again is a repeat, under any name, and
	// after any crash; a file of the same name with other content is another one.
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
	if after, e := d.folder.root.Lstat(d.path); e == nil && (after.Size() != before.Size() || !after.ModTime().Equal(before.ModTime())) {
		d.due = time.Now().Add(max(d.folder.settle, minRetryDelay))
		return outcomeRetry, s, errors.New("it was written to while it was sent: what it holds now is sent again")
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

// permanentlyRejected reports whether an answer is about this file: not about who
// sends, where to, or when.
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

// archive puts the receipt, then the file, into the folder of the day. What has the
// name already keeps it.
func (d *claimedFile) archive(w *watcher, s client.Result) error {
	return d.moveTo(w, archiveDir(time.Now()), ".receipt.json", append(s.Answer, '\n'))
}

// reject puts the reason in words, then the file, into the folder error.
func (d *claimedFile) reject(w *watcher, s client.Result) error {
	return d.moveTo(w, rejectedDir, ".reason.txt", []byte(rejectionReport(d.name, s)))
}

// moveTo writes text into NAME and its ending, and moves the file beside it. The
// text is made first, and reserves the name: one that a run which died has made
// with the same bytes, and without its file, is this one.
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

// maxNameBytes is how long a name may be in the file systems that matter, in bytes.
const maxNameBytes = 255

// destinationName is the name a file gets beside its receipt or reason: its own, or NAME-2
// and so on before its extension. One that would be too long with the ending is cut,
// and has a digest of the whole name in it.
func destinationName(name string, n int, ending string) string {
	ext := filepath.Ext(name)
	if len(ext) > maxNameBytes/8 { // a full stop in a long sentence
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
