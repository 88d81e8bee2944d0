package targets

import (
	"context"
	"os"
	"path/filepath"
	"testing"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/store/outbox"
)

func TestExportWritesOnceAndStaysInItsRoot(t *testing.T) {
	t.Parallel()
	root, outside := t.TempDir(), t.TempDir()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	expectEntries := func(dir string, want int) {
		t.Helper()
		if entries, err := os.ReadDir(dir); err != nil || len(entries) != want {
			t.Errorf("%s has %v, want %d entries: %v", dir, entries, want, err)
		}
	}
	e := &Export{Root: root, Name: "erp", Content: func(context.Context, *outbox.Record) ([]byte, error) { return []byte("{}"), nil }}
	r := &outbox.Record{Partner: "acme", ID: uuid.New()}
	send := func() error { _, _, err := e.send(t.Context(), []*outbox.Record{r}); return err }

	must(e.Check())
	expectEntries(filepath.Join(root, "erp"), 0)
	must(send())
	dir, name := filepath.Join(root, "erp", "acme"), r.ID.String()+".json"
	must(os.Rename(filepath.Join(dir, name), filepath.Join(dir, taken, name)))
	must(send())
	expectEntries(dir, 1) // only "taken"

	must(os.Symlink(outside, filepath.Join(root, "link")))
	if e.Name = "link"; send() == nil || e.Check() == nil {
		t.Error("a symbolic link out of the root was followed")
	}
	expectEntries(outside, 0)
}
