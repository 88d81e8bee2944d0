//go:build linux || darwin

package server

import "syscall"

// FreeSpace gives the bytes that this user may still write below dir.
func FreeSpace(dir string) (uint64, error) {
	free, _, err := diskSpace(dir)
	return free, err
}

// diskSpace gives the bytes that this user may still write below dir, and those of its volume.
func diskSpace(dir string) (free, total uint64, err error) {
	var st syscall.Statfs_t
	if err := syscall.Statfs(dir, &st); err != nil {
		return 0, 0, err
	}
	return st.Bavail * uint64(st.Bsize), st.Blocks * uint64(st.Bsize), nil
}
