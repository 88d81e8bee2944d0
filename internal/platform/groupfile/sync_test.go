package groupfile

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"testing"
)

// openLog records the names that are opened.
type openLog struct {
	Host
	names []string
}

func (l *openLog) OpenFile(name string, flag int, perm fs.FileMode) (*os.File, error) {
	l.names = append(l.names, name)
	return l.Host.OpenFile(name, flag, perm)
}

// A file in a partner's new directory is on disk only if the name of that directory is.
func TestMkdirAllSyncsTheParentOfEachNewDirectory(t *testing.T) {
	t.Parallel()
	top := t.TempDir()
	partner, taken := filepath.Join(top, "acme"), filepath.Join(top, "acme", "taken")
	for _, want := range [][]string{{partner, top, taken, partner}, nil} {
		var log openLog
		if err := MkdirAll(&log, taken); err != nil || !slices.Equal(log.names, want) {
			t.Errorf("opened %q, %v; want %q", log.names, err, want)
		}
	}
}
