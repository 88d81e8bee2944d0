package owner

import (
	"errors"
	"os"
	"runtime"
	"syscall"
	"testing"
)

var service = User{UID: 4242, GID: 4242}

func TestGiveAllFollowsNoLink(t *testing.T) {
	t.Parallel()
	dir, outside := t.TempDir(), t.TempDir()
	if err := errors.Join(os.WriteFile(dir+"/file", nil, 0o600), os.Symlink(outside, dir+"/link")); err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(service.GiveAll(dir+"/link"), service.GiveAll(dir+"/link/"), service.GiveAll(dir)); err != nil {
		t.Fatal(err)
	}
	want := Current()
	if service.ServedByRoot() {
		want = service
	}
	if Of(dir) != want || Of(dir+"/file") != want || Of(outside) != Current() {
		t.Errorf("the directory belongs to %s, its file to %s, and the link's target to %s", Of(dir), Of(dir+"/file"), Of(outside))
	}
}

func TestGiveAllAcceptsAFileSystemThatSquashesRoot(t *testing.T) {
	t.Parallel()
	if os.Geteuid() == 0 {
		runtime.LockOSThread() // the thread ends with the test
		if err := syscall.Setfsuid(65534); err != nil {
			t.Fatal(err)
		}
	}
	dir, err := os.MkdirTemp("/tmp", "squashed-")
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(service.GiveAll(dir), os.Remove(dir)); err != nil {
		t.Error(err)
	}
}
