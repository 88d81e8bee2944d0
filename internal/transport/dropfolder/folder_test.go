package dropfolder

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/edigw/edigw/internal/testkit"
)

func TestGrowingFileIsNotClaimedUntilItSettles(t *testing.T) {
	t.Parallel()
	f, err := openFolder(t.TempDir(), "acme")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = f.root.Close() }() // nothing was written
	f.scanner.Settle = time.Second
	now := time.Now()
	at := func(after time.Duration, want ...string) {
		t.Helper()
		uploads, err := f.scanner.Scan(f.dir, now.Add(after))
		var names []string
		for _, u := range uploads {
			names = append(names, u.Name)
		}
		if diff := cmp.Diff(want, names); diff != "" || err != nil {
			t.Errorf("after %s: %v %s", after, err, diff)
		}
	}
	testkit.WriteFile(t, filepath.Join(f.path, "1.edi"), []byte("a"))
	at(0)
	at(900 * time.Millisecond)
	testkit.WriteFile(t, filepath.Join(f.path, "1.edi"), []byte("ab"))
	at(1100 * time.Millisecond)
	at(2 * time.Second)
	at(2100*time.Millisecond, "1.edi")
}

func TestSymlinkCreatedAfterClaimCannotEscape(t *testing.T) {
	t.Parallel()
	drops := t.TempDir()
	own, neighbour := filepath.Join(drops, "acme"), filepath.Join(drops, "h1")
	if err := errors.Join(os.Mkdir(own, 0o755), os.Mkdir(neighbour, 0o755), os.Symlink("../h1", filepath.Join(own, "error"))); err != nil {
		t.Fatal(err)
	}
	testkit.WriteFile(t, filepath.Join(own, "1.edi"), []byte("bad 1"))
	f, err := openFolder(own, "acme")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = f.root.Close() }() // nothing was written
	if err := f.root.Rename("1.edi", "error/1.edi"); err == nil {
		t.Error("it was moved out of the folder")
	}
	if _, err := f.dir.writeNew("error/1.edi.reason.txt", []byte("x")); err == nil {
		t.Error("a reason was written outside the folder")
	}
	if list, err := os.ReadDir(neighbour); err != nil || len(list) > 0 {
		t.Errorf("the neighbour has %v (%v)", list, err)
	}
}

func TestDestinationName(t *testing.T) {
	t.Parallel()
	long := strings.Repeat("ü", 125) + ".edi"
	for _, c := range []struct {
		name string
		n    int
		want string
	}{
		{"1.edi", 1, "1.edi"},
		{"1.edi", 2, "1-2.edi"},
		{strings.Repeat("n", 238) + ".edi", 1, strings.Repeat("n", 238) + ".edi"},
		{long, 1, strings.Repeat("ü", 110) + "-" + digestOf(long) + ".edi"},
		{long, 12, strings.Repeat("ü", 109) + "-" + digestOf(long) + "-12.edi"},
	} {
		got := destinationName(c.name, c.n, ".receipt.json")
		if diff := cmp.Diff(c.want, got); diff != "" || len(got)+len(".receipt.json") > 255 {
			t.Errorf("%d bytes: %s", len(got), diff)
		}
	}
	if destinationName("a"+long, 1, "") == destinationName("b"+long[1:], 1, "") {
		t.Error("two long names became one")
	}
}

// digestOf returns the digest that is appended to a shortened name.
func digestOf(name string) string {
	sum := sha256.Sum256([]byte(name))
	return hex.EncodeToString(sum[:8])
}
