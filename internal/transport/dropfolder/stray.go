package dropfolder

import (
	"context"
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/edigw/edigw/internal/api/client"
	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/platform/periodic"
)

// How often the watcher looks for stray folders, and how often it repeats an unchanged report.
const (
	strayInterval = 10 * time.Second
	strayRefresh  = time.Hour
)

// maxStrayFolders is the number of folders that the API accepts in a report.
const maxStrayFolders = 100

// strayFolder is a directory with files that belongs to no partner.
type strayFolder struct {
	Name  string `json:"name"`
	Files int32  `json:"files"`
}

// strayReporter tells the gateway of the files in directories that belong to no partner, so that they enter its work queue.
type strayReporter struct {
	*watcher
	last     []strayFolder
	reported time.Time // zero at first, so that the first report replaces that of an earlier run
	failing  bool
}

// reportsStrayFolders reports whether the watcher receives files, and has access to the API.
func (w *watcher) reportsStrayFolders() bool { return !w.options.Send && w.options.Ingress.Token == "" }

func (r *strayReporter) run(ctx context.Context) {
	periodic.RunDelayed(ctx, strayInterval, func() { r.update(ctx) })
}

// update sends a report if one is due. A failure affects no upload, so it is only logged.
func (r *strayReporter) update(ctx context.Context) {
	err := r.report(ctx)
	if err != nil && !r.failing && ctx.Err() == nil {
		r.log.Warn("failed to report the directories that belong to no partner", "err", err)
	}
	r.failing = err != nil
}

func (r *strayReporter) report(ctx context.Context) error {
	gateway, err := client.New(r.options.Ingress.API)
	if err != nil {
		return err
	}
	folders, err := r.findStray(ctx, gateway)
	if err != nil || slices.Equal(folders, r.last) && time.Since(r.reported) < strayRefresh {
		return err
	}
	host, hostErr := os.Hostname()
	dir, err := filepath.Abs(r.options.Dir)
	if err := errors.Join(hostErr, err); err != nil {
		return err
	}
	report := map[string]any{"watched": host + ":" + dir, "folders": folders}
	if _, err := gateway.Call(ctx, http.MethodPost, "/queue/folders", nil, report, nil); err != nil {
		return err
	}
	r.last, r.reported = folders, time.Now()
	return nil
}

// findStray returns the directories that have files, and whose partner the gateway does not know.
func (r *strayReporter) findStray(ctx context.Context, gateway *client.Client) ([]strayFolder, error) {
	paths := map[string]string{r.options.Ingress.Partner: r.options.Dir}
	names := []string{r.options.Ingress.Partner}
	if r.options.Ingress.Partner == "" {
		entries, err := os.ReadDir(r.options.Dir)
		if err != nil {
			return nil, err
		}
		names = nil
		for _, e := range entries {
			if e.IsDir() && !strings.HasPrefix(e.Name(), ".") {
				names = append(names, e.Name())
				paths[e.Name()] = filepath.Join(r.options.Dir, e.Name())
			}
		}
	}
	folders := []strayFolder{}
	for _, name := range names {
		files := countUploads(paths[name])
		if files == 0 || len(folders) == maxStrayFolders {
			continue
		}
		if partnerDirPattern.MatchString(name) {
			_, err := gateway.Call(ctx, http.MethodGet, "/partners/"+name, nil, nil, nil)
			if err == nil {
				continue
			}
			if problem, ok := errors.AsType[*client.Problem](err); !ok || problem.Status != http.StatusNotFound {
				return nil, err
			}
		}
		name = display.Printable(name)
		folders = append(folders, strayFolder{Name: strings.ToValidUTF8(name[:min(len(name), 255)], ""), Files: files})
	}
	return folders, nil
}

// countUploads returns the number of files that a Scanner would consider. An unreadable directory, such as lost+found, has none.
func countUploads(path string) (n int32) {
	entries, _ := os.ReadDir(path)
	for _, e := range entries {
		if e.Type().IsRegular() && isCandidate(e.Name()) {
			n++
		}
	}
	return n
}
