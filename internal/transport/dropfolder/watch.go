// Package dropfolder submits the files that partners upload to a directory, for example through an SFTP server.
//
// A file is claimed by an atomic rename, sent to the HTTP ingress with its SHA-256 as the message ID, and then moved
// to archive/ or error/. Several watchers can share a directory, and a crash at any step causes at most a duplicate
// delivery, which the gateway deduplicates.
//
// [Scanner], [Dir] and [Tracker] work on any [FS]. The SFTP source uses them and [Inspect] to find complete files, to
// archive them, and to notice an upload that continues afterwards.
package dropfolder

import (
	"context"
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/format/formats"
	"github.com/edigw/edigw/internal/platform/periodic"
	"github.com/edigw/edigw/internal/transport/client"
)

// Bounds of the retry delay.
const (
	minRetryDelay = time.Second
	maxRetryDelay = time.Minute
)

// metricsInterval is how often the metrics file is written.
const metricsInterval = 15 * time.Second

// recoveryInterval is how often the watcher looks for files of crashed watchers and retries failed scans.
const recoveryInterval = 30 * time.Second

// partnerDirPattern matches directory names that can be partner IDs.
var partnerDirPattern = regexp.MustCompile(`^[a-z0-9][a-z0-9._-]{0,39}$`)

// Options configure [Watch].
type Options struct {
	// Dir belongs to Ingress.Partner. If no partner is given, it contains one directory per partner ID.
	Dir     string
	Ingress client.IngressOptions
	// Send submits the files through Ingress.API for sending to the partner, one at a time and oldest first.
	Send bool

	Once    bool          // send the files that are present and return
	Retries int           // retries per file with Once; otherwise there is no limit
	Jobs    int           // concurrent uploads per partner
	Poll    time.Duration // interval between scans; must be positive
	Settle  time.Duration // how long a file's size and modification time must stay unchanged
	Ready   bool          // claim a file only when NAME.ready exists

	MetricsListen string // address that serves /metrics; may be empty
	MetricsFile   string // file for node_exporter's textfile collector; may be empty

	Log  *slog.Logger
	Hook func(point string) // fault injection; may be nil
}

// Summary counts the outcomes of a run.
type Summary struct {
	Archived int // files that the gateway accepted
	Failed   int // files that were rejected or are still pending, plus failed attempts to read a file or directory
}

// Watch submits files until ctx is cancelled or, with Options.Once, until the directory is drained.
func Watch(ctx context.Context, o Options) (_ Summary, err error) {
	w := &watcher{
		options: o, ctx: ctx, sendCtx: context.WithoutCancel(ctx), log: o.Log, id: uuid.NewString(), hook: o.Hook,
		metrics: newMetrics(o.MetricsFile), folders: map[string]*folder{}, retryOpenAt: map[string]time.Time{},
	}
	if w.hook == nil {
		w.hook = func(string) {}
	}
	if err := w.metrics.write(); err != nil { // report an unwritable file at once
		return Summary{}, err
	}
	if o.MetricsListen != "" {
		address, stop, listenErr := w.metrics.serve(o.MetricsListen)
		if listenErr != nil {
			return Summary{}, listenErr
		}
		defer func() { err = errors.Join(err, stop()) }()
		w.log.Info("metrics", "at", "http://"+address+"/metrics")
	}
	stray := &strayReporter{watcher: w}
	if o.Once {
		err = w.once()
		if w.reportsStrayFolders() {
			stray.update(ctx)
		}
	} else {
		w.log.Info("watching", "dir", o.Dir, "settle", o.Settle, "poll", o.Poll)
		background := periodic.NewGroup(ctx)
		background.Go(w.exportMetrics)
		if w.reportsStrayFolders() {
			background.Go(stray.run)
		}
		w.run()
		background.Stop()
	}
	return Summary{w.archived, w.rejected + w.pending + w.failures}, errors.Join(w.closeErr, err, w.metrics.write())
}

// watcher is the state of one run.
type watcher struct {
	options Options
	ctx     context.Context // ends the watch
	sendCtx context.Context // is never cancelled, so that uploads in progress finish at shutdown
	log     *slog.Logger
	id      string             // names this run's claim directories
	hook    func(point string) // fault injection
	metrics *metrics

	retryOpenAt map[string]time.Time // directories that could not be opened, and when to try again

	mu       sync.Mutex
	folders  map[string]*folder // followed folders, by path
	archived int
	rejected int
	pending  int
	failures int   // failed attempts to read a file or directory
	closeErr error // from closing folders
}

// locked runs change while holding the mutex.
func (w *watcher) locked(change func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	change()
}

// countFailure counts a failed attempt to read a partner's file or directory.
func (w *watcher) countFailure(partner string) {
	w.locked(func() { w.failures++ })
	w.metrics.failures.WithLabelValues(partner).Inc()
}

// run follows all partner directories, including new ones, until the context is cancelled.
func (w *watcher) run() {
	var followed sync.WaitGroup
	for w.ctx.Err() == nil {
		found, err := w.discover(time.Now())
		if err != nil {
			w.log.Error("failed to read the watched directory", "err", err)
		}
		for _, f := range found {
			followed.Go(func() { w.follow(f) })
		}
		w.sleep(w.options.Poll)
	}
	followed.Wait()
	w.log.Info("stopped", "archived", w.archived, "refused", w.rejected, "waiting", w.pending)
}

// once drains every partner directory.
func (w *watcher) once() error {
	found, err := w.discover(time.Now())
	if err != nil {
		return err
	}
	var drained sync.WaitGroup
	for _, f := range found {
		drained.Go(func() { w.drain(f) })
	}
	drained.Wait()
	w.log.Info("done", "archived", w.archived, "refused", w.rejected, "kept", w.pending)
	return nil
}

func (w *watcher) sleep(d time.Duration) {
	select {
	case <-time.After(d):
	case <-w.ctx.Done():
	}
}

// discover opens the partner directories that are not followed yet.
func (w *watcher) discover(now time.Time) (found []*folder, err error) {
	if w.options.Ingress.Partner != "" {
		f, err := w.track(w.options.Dir, w.options.Ingress.Partner)
		if f != nil {
			found = append(found, f)
		}
		return found, err
	}
	entries, err := os.ReadDir(w.options.Dir)
	if err != nil {
		return nil, err
	}
	for _, e := range entries {
		path := filepath.Join(w.options.Dir, e.Name())
		if !e.IsDir() || !partnerDirPattern.MatchString(e.Name()) || now.Before(w.retryOpenAt[path]) {
			continue
		}
		f, err := w.track(path, e.Name())
		if err != nil {
			w.retryOpenAt[path] = now.Add(recoveryInterval)
			w.countFailure(e.Name())
			w.log.Error("failed to open a partner directory", "partner", e.Name(), "err", err, "again_in", recoveryInterval)
			continue
		}
		if f != nil {
			found = append(found, f)
		}
	}
	return found, nil
}

// track opens a partner directory, or returns nil if it is already followed.
func (w *watcher) track(path, partner string) (*folder, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.folders[path] != nil {
		return nil, nil
	}
	f, err := openFolder(path, partner)
	if err != nil {
		return nil, err
	}
	f.id, f.scanner = w.id, Scanner{Ready: w.options.Ready, Settle: w.options.Settle}
	f.tracker.Log = w.log.With("partner", partner)
	w.metrics.add(partner)
	w.folders[path] = f
	return f, nil
}

// openFolder opens a partner directory as a root that no path can escape.
func openFolder(path, partner string) (*folder, error) {
	root, err := os.OpenRoot(path)
	if err != nil {
		return nil, err
	}
	return &folder{path: path, partner: partner, root: root, dir: Dir{FS: rootFS{root}, Path: ".", Label: path},
		claimed: map[*claimedFile]time.Time{}, done: make(chan sendResult)}, nil
}

// claimFiles claims the settled files and adopts those of crashed watchers. If the partner cannot send, its files stay
// in place.
func (w *watcher) claimFiles(f *folder, now time.Time) error {
	uploads, err := f.scanner.Scan(f.dir, now)
	if err != nil {
		return err
	}
	adopt := now.Sub(f.adopted) >= recoveryInterval
	if len(uploads) == 0 && !(adopt && f.hasForeignClaims()) {
		return nil
	}
	if err := errors.Join(f.checkNoSymlinks(now), f.connect(w)); err != nil {
		return err
	}
	if err := f.openClaimDir(); err != nil {
		return err
	}
	if adopt {
		f.adopted = now
		found, err := f.adopt()
		for _, d := range found {
			w.log.Info("adopted a file from a crashed watcher", "partner", f.partner, "file", d.name)
		}
		for _, d := range found {
			f.enqueue(d, now)
		}
		if err != nil {
			w.countFailure(f.partner)
			w.log.Error("failed to take over the files of a crashed watcher", "dir", f.path, "partner", f.partner, "err", err,
				"again_in", recoveryInterval)
		}
	}
	for _, u := range uploads {
		d, err := w.claimIfFinished(f, u, now)
		if err != nil { // continue with the other files
			f.scanner.Postpone(u, now.Add(recoveryInterval))
			w.countFailure(f.partner)
			w.log.Error("failed to claim a file", "partner", f.partner, "file", u.Name, "err", err, "again_in", recoveryInterval)
		}
		if d != nil { // otherwise it is unfinished, or another watcher was faster
			w.hook("watch taken")
			f.enqueue(d, u.Since)
		}
	}
	return nil
}

// claimIfFinished claims a file, unless its upload may have stalled.
func (w *watcher) claimIfFinished(f *folder, u Upload, now time.Time) (*claimedFile, error) {
	// A single run cannot observe a file for the grace period, so it has to trust the modification time.
	if u.Marked || u.Overdue(now) || w.options.Once && now.Sub(u.ModTime) >= UnfinishedGrace {
		return f.claim(u)
	}
	file, st, err := f.openFile(u.Name)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	state, err := Inspect(edi.File(file, st.Size()), formats.All(nil))
	if state == Text && !w.options.Send { // the partner may be allowed to send unparsed files, which have no trailer
		state = Unfinished
	}
	switch err := errors.Join(err, file.Close()); {
	case err != nil:
		return nil, err
	case state != Unfinished && u.Matches(st):
		return f.claim(u)
	}
	f.scanner.Await(u)
	w.log.Info("waiting for the rest of a file", "partner", f.partner, "file", u.Name, "bytes", u.Size, "up_to", UnfinishedGrace)
	if w.options.Once {
		w.locked(func() { w.pending++ })
	}
	return nil, nil
}
