package owner

import (
	"errors"
	"os"
	"runtime"
	"syscall"
	"testing"
)

func TestShareGoesOnlyWhereTheUserCannotChangeThePath(t *testing.T) {
	t.Parallel()
	service := User{UID: 4242, GID: 4242}
	given := service
	if !service.ServedByRoot() { // only root can give a directory away
		given = Current()
	}
	dir, outside := t.TempDir(), t.TempDir()
	if err := errors.Join(os.Chmod(dir, 0o700), os.Mkdir(dir+"/empty", 0o700), os.Mkdir(dir+"/open", 0o700), os.Chmod(dir+"/open", 0o777),
		os.Symlink(outside, dir+"/open/link"), os.Symlink("open/link", dir+"/indirect"), os.Symlink("empty", dir+"/trusted"),
		os.Mkdir(dir+"/owned", 0o700), os.Symlink(outside, dir+"/owned/link"), os.Chown(dir+"/owned", given.UID, given.GID)); err != nil {
		t.Fatal(err)
	}
	for _, path := range []string{"/open/link", "/open/link/new", "/indirect/new", "/owned/link", "/owned/link/new"} {
		given.Share(dir+path, true)
	}
	if left, err := os.ReadDir(outside); err != nil || len(left) > 0 || Of(outside) != Current() {
		t.Errorf("the link's target belongs to %s, and contains %v (%v)", Of(outside), left, err)
	}
	for path, want := range map[string]User{"": Current(), "/trusted": given, "/new/below": given} {
		if got := Of(service.Share(dir+path, true)); got != want || Of(dir+path) != want {
			t.Errorf("%q belongs to %s, want %s", path, got, want)
		}
	}
}

func TestShareLeavesNothingWhereRootIsSquashed(t *testing.T) {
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
	User{UID: 4242, GID: 4242}.Share(dir+"/backup", true)
	if err := os.Remove(dir); err != nil {
		t.Error(err)
	}
}
