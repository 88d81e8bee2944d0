package keyimport

import (
	"slices"
	"testing"
)

func TestWindowsSystemFilesAreOmitted(t *testing.T) {
	t.Parallel()
	store := Store(func(visit func(File) error) (err error) {
		for _, name := range []string{"Thumbs.db", "a/1.edi", `a\thumbs.db`, "b/desktop.ini", "Thumbs.db.edi"} {
			if err = visit(File{Name: name}); err != nil {
				break
			}
		}
		return err
	})
	var names []string
	err := store.withoutSystemFiles()(func(f File) error {
		names = append(names, f.Name)
		return nil
	})
	if want := []string{"a/1.edi", "Thumbs.db.edi"}; err != nil || !slices.Equal(names, want) {
		t.Errorf("visited %q, want %q: %v", names, want, err)
	}
}
