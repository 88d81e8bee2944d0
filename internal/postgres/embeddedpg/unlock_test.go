//go:build unix

package embeddedpg

import (
	"syscall"
	"testing"
)

func TestAnInheritedDescriptorDoesNotKeepTheLock(t *testing.T) {
	dir := t.TempDir()
	for range 2 {
		lock, err := lockDir(dir)
		if err != nil {
			t.Fatal(err)
		}
		inherited, err := syscall.Dup(int(lock.Fd()))
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = syscall.Close(inherited) })
		if err := unlockDir(lock); err != nil {
			t.Fatal(err)
		}
	}
}
