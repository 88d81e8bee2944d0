package folder

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/platform/durable"
	"github.com/edigw/edigw/internal/platform/groupfile"
	"github.com/edigw/edigw/internal/store/outbox"
)

// The subfolders.
const (
	taken     = "taken"      // the ERP moves imported files here
	withdrawn = ".withdrawn" // its files have no extension, in case the ERP searches subfolders
)

// noteWithdrawing ties a file in the subfolder withdrawn to this attempt. A restore discards the note, and rightly so: the
// invoice may have been delivered again under another ID.
const noteWithdrawing = "withdrawing"

func (f *folder) path(elements ...string) string {
	return filepath.Join(f.root, f.name, filepath.Join(elements...))
}

func fileName(ref *adapter.Ref) string { return message(ref).UniqueFilename() }

func (f *folder) has(elements ...string) (bool, error) {
	_, err := os.Lstat(f.path(elements...))
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	return err == nil, err
}

// pickup returns Uncollected or Collected, or 0 if the file is in neither place.
func (f *folder) pickup(ref *adapter.Ref) (adapter.Pickup, error) {
	if waiting, err := f.has(fileName(ref)); waiting || err != nil {
		return adapter.Uncollected, err
	}
	if collected, err := f.has(taken, fileName(ref)); collected || err != nil { // second, because the file moves there
		return adapter.Collected, err
	}
	return 0, nil
}

// checkMounted must precede any conclusion from a missing file.
func (f *folder) checkMounted(ctx context.Context) error {
	// The channel checks the identity of the export directory. The note keeps it from searching for temporary files.
	_, err := f.Lookup(ctx, &adapter.Ref{Notes: []string{noteWithdrawing}})
	return err
}

// Statuses implements adapter.StatusReader. A missing file is misplaced if the ERP keeps other files in taken, or if it is
// in another subfolder. Otherwise the ERP deletes the files that it imports, and so never confirms one.
func (f *folder) Statuses(ctx context.Context, refs []*adapter.Ref) (map[uuid.UUID]adapter.Result, error) {
	if err := f.checkMounted(ctx); err != nil {
		return nil, err
	}
	results := make(map[uuid.UUID]adapter.Result, len(refs))
	survey := sync.OnceValues(f.survey)
	for _, ref := range refs {
		pickup, err := f.pickup(ref)
		if err != nil {
			return nil, adapter.Unavailable(err)
		}
		result := adapter.Result{Presence: adapter.Found, Pickup: pickup}
		if pickup == 0 {
			l, err := survey()
			if err != nil {
				return nil, adapter.Unavailable(err)
			}
			result.Presence = adapter.CannotTell
			if l.usesTaken || slices.ContainsFunc(l.subfolders, func(name string) bool {
				found, _ := f.has(name, fileName(ref)) // the gateway need not have access to the ERP's own subfolders
				return found
			}) {
				result.Pickup = adapter.Misplaced
			}
		}
		results[ref.ID] = result
	}
	return results, nil
}

// layout describes how the ERP uses the folder.
type layout struct {
	usesTaken  bool
	subfolders []string
}

func (f *folder) survey() (l layout, err error) {
	entries, err := os.ReadDir(f.path())
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return l, err
	}
	for _, e := range entries {
		if e.IsDir() && !strings.HasPrefix(e.Name(), ".") {
			l.subfolders = append(l.subfolders, e.Name())
		}
	}
	if !slices.Contains(l.subfolders, taken) {
		return l, nil
	}
	dir, err := os.Open(f.path(taken))
	if err != nil {
		return l, err
	}
	defer func() { _ = dir.Close() }() // read-only
	if _, err = dir.Readdirnames(1); errors.Is(err, io.EOF) {
		return l, nil
	}
	l.usesTaken = true
	return l, err
}

// Withdraw implements adapter.Withdrawer. Of this rename and the ERP's own, only one can succeed. An ERP that imports a
// file before it moves it is recognised by possibleImport.
func (f *folder) Withdraw(ctx context.Context, ref *adapter.Ref) error {
	if err := f.checkMounted(ctx); err != nil {
		return fmt.Errorf("%w: %w", adapter.ErrNotDone, err)
	}
	collected := fmt.Errorf("%w: the file is no longer in the folder, so the ERP may have imported it", adapter.ErrFinal)
	target := f.path(withdrawn, ref.ID.String())
	switch waiting, err := f.has(fileName(ref)); {
	case err != nil:
		return err
	case waiting:
		if err := errors.Join(groupfile.MkdirAll(groupfile.Host{}, f.path(withdrawn)), ref.Remember(ctx, []string{noteWithdrawing})); err != nil {
			return fmt.Errorf("%w: %w", adapter.ErrNotDone, err)
		}
		if err := os.Rename(f.path(fileName(ref)), target); errors.Is(err, fs.ErrNotExist) {
			return collected
		} else if err != nil {
			return err
		}
	case !slices.Contains(ref.Notes, noteWithdrawing):
		return collected
	}
	doubt, err := possibleImport(target)
	if errors.Is(err, fs.ErrNotExist) {
		return collected
	} else if err != nil {
		return fmt.Errorf("examine %s: %w", target, err)
	}
	if err := durable.Sync(f.path(withdrawn), f.path()); err != nil {
		return err
	}
	copied, err := f.has(taken, fileName(ref))
	if copied {
		doubt = "a copy is in the subfolder " + taken
	}
	if doubt != "" {
		return fmt.Errorf("%w: the file was taken back, but %s, so the ERP may have imported it", outbox.ErrInconclusive, doubt)
	}
	return err
}
