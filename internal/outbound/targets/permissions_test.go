package targets_test

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/outbound/targets"
	"github.com/edigw/edigw/internal/store/outbox"
)

func deliverOriginal(t *testing.T, root string) error {
	folder := targets.OriginalsFolder{Root: root, Name: "translator", Original: func(context.Context, *outbox.Record) (*targets.Original, error) {
		return &targets.Original{Name: "1.edi", Size: 3, Open: func() io.Reader { return strings.NewReader("UNB") }, Close: func() {}}, nil
	}}
	sink, _ := folder.Open() // it cannot fail
	_, _, err := sink.Send(t.Context(), []*outbox.Record{{Partner: "acme", ID: uuid.New(),
		Posting: &outbox.Posting{Remember: func(context.Context, string) error { return nil }}}})
	_, missing := os.Stat(filepath.Join(root, "translator/acme/1.edi"))
	return errors.Join(err, missing, folder.Check())
}

// The umask belongs to the process, so this test is not parallel.
func TestTheGroupCanCollectEveryFileUnderAnyUmask(t *testing.T) {
	defer syscall.Umask(syscall.Umask(0))
	for _, umask := range []int{0o077, 0o022, 0} {
		syscall.Umask(umask)
		root := t.TempDir()
		if err := os.Chmod(root, fs.ModeSetgid|0o775); err != nil {
			t.Fatal(err)
		}
		export := targets.Export{Root: root, Name: "json", Content: func(context.Context, *outbox.Record) ([]byte, error) { return []byte("{}"), nil }}
		sink, _ := export.Open() // it cannot fail
		_, _, err := sink.Send(t.Context(), []*outbox.Record{{Partner: "acme", ID: uuid.New()}})
		folder := targets.Folder{Dir: filepath.Join(root, "tasks"), Content: func(context.Context, *outbox.Step) ([]byte, error) { return []byte("{}"), nil }}
		step := outbox.NewStep(outbox.Effect{Partner: "acme", Event: uuid.New()}, outbox.Caused{}, nil)
		if err := errors.Join(err, deliverOriginal(t, root), folder.Open(), folder.Target().Send(t.Context(), step)); err != nil {
			t.Fatal(err)
		}
		files := 0
		err = filepath.Walk(root, func(path string, info fs.FileInfo, err error) error {
			if err != nil || path == root {
				return err
			}
			want := fs.FileMode(0o770)
			if !info.IsDir() {
				want = 0o660
				files++
			}
			if info.Mode().Perm() != want {
				t.Errorf("umask %03o: %s has mode %s, want %s", umask, path, info.Mode(), want)
			}
			return nil
		})
		if after := syscall.Umask(umask); err != nil || files != 5 || after != umask {
			t.Errorf("umask %03o: %d files, want three deliveries and two IDs; the umask is now %03o; %v", umask, files, after, err)
		}
	}
}

// Release 0.6 left such a directory on a file system without hard links.
func TestOriginalsUseAStagingDirectoryThatHasNoID(t *testing.T) {
	root := t.TempDir()
	if err := errors.Join(os.MkdirAll(filepath.Join(root, "translator/.staging"), 0o770), deliverOriginal(t, root)); err != nil {
		t.Error(err)
	}
}

// otherGroup returns a group that this process may assign, if possible not its primary one.
func otherGroup() int {
	if os.Getuid() == 0 {
		return 4242
	}
	groups, _ := os.Getgroups() // without any, the primary group remains
	for _, group := range groups {
		if group != os.Getgid() {
			return group
		}
	}
	return os.Getgid()
}

func TestANewFileHasTheGroupOfItsFolder(t *testing.T) {
	writers := map[string]func(root string) error{
		"translator/acme": func(root string) error { return deliverOriginal(t, root) },
		"json/acme": func(root string) error {
			export := targets.Export{Root: root, Name: "json", Content: func(context.Context, *outbox.Record) ([]byte, error) { return []byte("{}"), nil }}
			sink, _ := export.Open() // it cannot fail
			_, _, err := sink.Send(t.Context(), []*outbox.Record{{Partner: "acme", ID: uuid.New()}})
			return err
		},
		"tasks/acme": func(root string) error {
			folder := targets.Folder{Dir: filepath.Join(root, "tasks"), Content: func(context.Context, *outbox.Step) ([]byte, error) { return []byte("{}"), nil }}
			step := outbox.NewStep(outbox.Effect{Partner: "acme", Event: uuid.New()}, outbox.Caused{}, nil)
			return errors.Join(folder.Open(), folder.Target().Send(t.Context(), step))
		},
	}
	for name, write := range writers {
		for _, mode := range []fs.FileMode{0o770, fs.ModeSetgid | 0o770} {
			root := t.TempDir()
			dir := filepath.Join(root, name)
			if err := errors.Join(os.MkdirAll(dir, 0o770), os.Chown(dir, -1, otherGroup()), os.Chmod(dir, mode), write(root)); err != nil {
				t.Fatal(err)
			}
			entries, err := os.ReadDir(dir)
			if err != nil || len(entries) == 0 {
				t.Fatalf("%s is empty: %v", name, err)
			}
			for _, e := range entries {
				info, err := e.Info()
				if err != nil {
					t.Fatal(err)
				}
				if group := int(info.Sys().(*syscall.Stat_t).Gid); group != otherGroup() || strings.HasPrefix(e.Name(), ".") {
					t.Errorf("%s with mode %s has %s of group %d, want a visible entry of group %d", name, mode, e.Name(), group, otherGroup())
				}
			}
			if left, _ := filepath.Glob(filepath.Join(root, "*/.staging/*.part*")); len(left) > 0 {
				t.Errorf("%s leaves %v", name, left)
			}
		}
	}
}
