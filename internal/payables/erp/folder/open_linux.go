package folder

import (
	"errors"
	"os"

	"golang.org/x/sys/unix"
)

// mayBeOpen reports whether the kernel denies a write lease, as it does while the file has another descriptor (see
// F_SETLEASE in fcntl(2)). It reports false if leases are not available.
func mayBeOpen(path string) (bool, error) {
	file, err := os.Open(path)
	if err != nil {
		return false, err
	}
	_, err = unix.FcntlInt(file.Fd(), unix.F_SETLEASE, unix.F_WRLCK)
	return errors.Is(err, unix.EAGAIN), file.Close() // closing ends the lease
}
