package sftp

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"path"
	"slices"
	"time"

	"github.com/edigw/edigw/internal/platform/lease"
	"github.com/edigw/edigw/internal/transport/dropfolder"
)

const (
	// inPlacePeriod replaces dropfolder.QuietPeriod for a complete file that cannot be renamed. It is shorter because
	// such a file occupies its name, and is received again after every restart.
	inPlacePeriod = time.Hour

	// trackerTimeout bounds the time that a poll spends on files that have been processed.
	trackerTimeout = 10 * time.Second

	// Bounds of the delay before a failed file is tried again.
	minRetryDelay = time.Second
	maxRetryDelay = 15 * time.Minute

	// maxFailuresInRow ends a poll, because the cause is then probably not in the files.
	maxFailuresInRow = 5
)

// errLost reports a server that removes files when they are read. Polling on could lose more of them.
var errLost = errors.New("the server removed the file during the download, and the gateway did not store it. " +
	"Polling has stopped. Ask the partner to resend the file and to keep files on the server after they are " +
	"downloaded, then pause and resume the source")

// ErrPostponed marks an error of Poller.Receive that concerns only the sender of the file, so that the poll continues
// however many files get it.
var ErrPostponed = errors.New("left for later")

// File is a remote file that is passed to the gateway.
type File struct {
	Name    string    // as uploaded; untrusted
	Size    int64     // according to the directory listing
	ModTime time.Time // likewise
	Content io.Reader
	// Inspected must be called with the result of dropfolder.Inspect once Content has been read. If it returns an error,
	// the file must not be stored, and Receive must return that error.
	Inspected func(dropfolder.Completeness) error
	// Removed reports whether the server has removed the file because it was read. It ends the download.
	Removed func() bool
}

// Result is the gateway's final decision on a file.
type Result struct {
	Stored    bool                  // the gateway has a durable copy, so the file may be deleted
	Receipt   []byte                // of an accepted file
	Rejection *dropfolder.Rejection // nil if the file was accepted
}

// Poller receives the files of one directory. It is not safe for concurrent use, and only one Poller may work on a
// directory at a time.
type Poller struct {
	Account   *Account
	Directory string
	MoveTo    string // the directory in which archive/ and error/ are created
	Delete    bool   // delete stored files instead of moving them
	Settle    time.Duration
	Ready     bool // take only files that have a NAME.ready marker

	// Receive stores a file. After an error, the file is tried again later.
	Receive func(context.Context, File) (Result, error)
	Backlog func(files int)    // reports the number of files that are waiting
	Hook    func(point string) // fault injection; may be nil
	Now     func() time.Time
	Log     *slog.Logger

	scanner dropfolder.Scanner
	tracker dropfolder.Tracker
	pending map[string]*pendingFile // by current name
	kept    int                     // pending files that are kept
	lost    error                   // wraps errLost, and ends polling
}

// pendingFile is a settled file that has not been archived or deleted yet.
type pendingFile struct {
	dropfolder.Upload
	result   *Result // set once the gateway has decided, so that a file that stays is not delivered again
	complete bool    // according to its content or a marker
	ended    bool    // the upload cannot continue, according to a marker
	digest   []byte  // SHA-256 of the content; nil if it was not read
	kept     bool    // it is stored, and stays until due in case its upload continues
	err      error   // of the last attempt
	failures int
	due      time.Time
}

// Poll connects, and receives the complete files, oldest first. A file that fails does not block the others; it is
// retried with backoff, and Poll returns its error until it succeeds, changes or disappears.
func (p *Poller) Poll(ctx context.Context) error {
	if p.lost != nil {
		return p.lost
	}
	c, err := p.Account.connect(ctx)
	if err != nil {
		return err
	}
	defer c.close()
	files, err := p.scan(c)
	if err != nil {
		return err
	}
	failuresInRow := 0
	for _, f := range files {
		if c.broken() || failuresInRow == maxFailuresInRow {
			break
		}
		if p.Now().Before(f.due) {
			continue
		}
		if p.attempt(ctx, c, f); f.err == nil {
			failuresInRow = 0
		} else if f.result == nil && !errors.Is(f.err, ErrPostponed) {
			failuresInRow++
		}
		if errors.Is(f.err, errLost) {
			p.lost = fmt.Errorf("file %q: %w", f.Name, f.err)
			return p.lost
		}
		p.reportBacklog()
	}
	failed := slices.DeleteFunc(files, func(f *pendingFile) bool { return f.err == nil })
	switch {
	case len(failed) == 1:
		return fmt.Errorf("file %q: %w", failed[0].Name, failed[0].err)
	case len(failed) > 1:
		return fmt.Errorf("%d files failed, including %q: %w", len(failed), failed[0].Name, failed[0].err)
	}
	return p.tracker.Err()
}

// Check logs in and lists the directory, without receiving any file.
func (p *Poller) Check(ctx context.Context) error {
	c, err := p.Account.connect(ctx)
	if err != nil {
		return err
	}
	defer c.close()
	if _, err := c.ReadDir(p.Directory); err != nil {
		return fmt.Errorf("%w; check sftp.directory and the account's permissions", err)
	}
	return nil
}

// NextSettled returns the time at which a file seen by the last poll will have settled, or zero if there is none.
func (p *Poller) NextSettled(polled time.Time) time.Time { return p.scanner.NextSettled(polled) }

func (p *Poller) uploads(c *conn) dropfolder.Dir {
	return dropfolder.Dir{FS: c, Path: p.Directory, Label: p.Directory}
}

func (p *Poller) archive(c *conn) dropfolder.Dir {
	return dropfolder.Dir{FS: c, Path: p.MoveTo, Label: p.MoveTo}
}

// scan lists the directory and returns the complete files in the order of processing.
func (p *Poller) scan(c *conn) ([]*pendingFile, error) {
	p.scanner.Settle, p.scanner.Ready = p.Settle, p.Ready
	p.tracker.Log, p.tracker.Timeout = p.Log, trackerTimeout
	p.tracker.Check(p.uploads(c), p.archive(c), p.Now())
	uploads, err := p.scanner.Scan(p.uploads(c), p.Now())
	if err != nil {
		return nil, fmt.Errorf("%w; check sftp.directory and the account's permissions", err)
	}
	defer p.reportBacklog()
	p.kept = 0
	current := make(map[string]*pendingFile, len(uploads))
	for _, u := range uploads {
		f := p.pending[u.Name]
		if f == nil || f.Size != u.Size || !f.ModTime.Equal(u.ModTime) || f.Marked != u.Marked && f.result == nil {
			f = &pendingFile{Upload: u}
		}
		if f.kept && u.Marked {
			f.Marked, f.complete, f.ended, f.kept, f.due = true, true, true, false, time.Time{}
		}
		if current[u.Name] = f; f.kept {
			p.kept++
		}
	}
	p.pending = current
	return slices.SortedFunc(maps.Values(current), func(a, b *pendingFile) int {
		// A file that keeps failing goes last, because it may take the connection down with it.
		return cmp.Or(cmp.Compare(a.failures/2, b.failures/2), a.ModTime.Compare(b.ModTime), cmp.Compare(a.Name, b.Name))
	}), nil
}

func (p *Poller) reportBacklog() {
	files, _ := p.scanner.Backlog()
	p.Backlog(max(0, files-p.kept))
}

// attempt receives and removes one file, and records the outcome in f.
func (p *Poller) attempt(ctx context.Context, c *conn, f *pendingFile) {
	f.err = p.receive(ctx, c, f)
	if f.err == nil && p.Delete && f.result.Stored && !f.complete && p.Now().Sub(f.Since) < dropfolder.QuietPeriod {
		p.keep(f, dropfolder.QuietPeriod) // under its name, so that an interrupted upload can be resumed
		p.Log.Warn("a file has no trailer, so it stays on the server in case its upload continues", "file", f.Name, "until", f.due)
		return
	}
	if f.err == nil {
		f.err = p.retire(c, f)
	}
	switch {
	case f.err == nil:
		p.scanner.Forget(f.Name)
		delete(p.pending, f.Name)
	case errors.Is(f.err, errChanged): // the next scan sees it as a new file
		f.err = nil
		delete(p.pending, f.Name)
	case errors.Is(f.err, errInPlace):
		f.err = nil
		p.keep(f, inPlacePeriod)
		p.Log.Info("a file cannot be renamed, so it stays in place in case its upload continues", "file", f.Name, "until", f.due)
	case errors.Is(f.err, errUnfinished):
		p.Log.Info("waiting for the rest of a file", "file", f.Name, "bytes", f.Size, "up_to", dropfolder.UnfinishedGrace)
		f.err = nil
		p.scanner.Await(f.Upload)
		delete(p.pending, f.Name)
	default:
		f.failures++
		f.due = p.Now().Add(lease.Backoff(f.failures, minRetryDelay, maxRetryDelay))
	}
}

// keep leaves a stored file in place, in case its upload continues, until it has been unchanged for period.
func (p *Poller) keep(f *pendingFile, period time.Duration) {
	f.kept, f.due = true, f.Since.Add(period)
	p.kept++
}

// receive passes f to the gateway, unless that has been done.
func (p *Poller) receive(ctx context.Context, c *conn, f *pendingFile) error {
	if f.result != nil {
		return nil
	}
	content := newDownload(c, path.Join(p.Directory, f.Name), f.Upload)
	inspected := func(state dropfolder.Completeness) error {
		f.complete = f.Marked || content.gone || state == dropfolder.Complete
		if !f.complete && state == dropfolder.Unfinished && !f.Overdue(p.Now()) {
			return errUnfinished
		}
		return nil
	}
	result, err := p.Receive(ctx, File{Name: dropfolder.UploadedName(f.Name), Size: f.Size, ModTime: f.ModTime, Content: content,
		Inspected: inspected, Removed: func() bool {
			content.close() // some servers remove a file only then
			return content.consumed()
		}})
	content.close()
	if stored := err == nil && result.Stored; !stored && !errors.Is(err, errChanged) && content.consumed() {
		return errLost
	}
	if err != nil {
		return err
	}
	f.result, f.digest, f.ended = &result, content.sum(), f.Marked
	p.reached("sftp committed")
	return nil
}

func (p *Poller) reached(point string) {
	if p.Hook != nil {
		p.Hook(point)
	}
}
