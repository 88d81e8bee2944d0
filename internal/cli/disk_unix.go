//go:build linux || darwin

package cli

import "syscall"

// freeSpace gives the bytes that this user may still write below dir.
func freeSpace(dir string) (uint64, error) {
	free, _, err := space(dir)
	return free, err
}

// space gives the bytes that this user may still write below dir, and those of its volume.
func space(dir string) (free, total uint64, err error) {
	var st syscall.Statfs_t
	if err := syscall.Statfs(dir, &st); err != nil {
		return 0, 0, err
	}
	return st.Bavail * uint64(st.Bsize), st.Blocks * uint64(st.Bsize), nil
}
