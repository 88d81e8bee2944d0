package folder_test

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/store/outbox"
)

func TestOnlyAFileThatIsKnownToBeUnreadCountsAsWithdrawn(t *testing.T) {
	open := func(r *rig, path string) int {
		file, err := os.Open(path)
		r.check(err)
		r.t.Cleanup(func() { r.check(file.Close()) })
		return int(file.Fd())
	}
	for name, c := range map[string]struct {
		prepare func(*rig)
		want    error
	}{
		"untouched": {func(*rig) {}, nil},
		"opened":    {func(r *rig) { open(r, r.file) }, outbox.ErrInconclusive},
		"linked":    {func(r *rig) { r.check(os.Link(r.file, filepath.Join(r.root, "import"))) }, outbox.ErrInconclusive},
		"no access times": {func(r *rig) {
			const noAccessTimes = 0x80 // FS_NOATIME_FL, which new files inherit
			dir := open(r, filepath.Dir(r.file))
			flags, err := unix.IoctlGetUint32(dir, unix.FS_IOC_GETFLAGS)
			r.check(err)
			r.check(unix.IoctlSetPointerInt(dir, unix.FS_IOC_SETFLAGS, int(flags|noAccessTimes)))
		}, outbox.ErrInconclusive},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t)
			r.check(r.deliver())
			c.prepare(r)
			for range 2 { // the check itself must not count as a read
				if err := r.Adapter.(adapter.Withdrawer).Withdraw(t.Context(), &r.invoice.Ref); !errors.Is(err, c.want) {
					t.Errorf("got %v, want %v", err, c.want)
				}
			}
			r.is(adapter.CannotTell)
		})
	}
}
