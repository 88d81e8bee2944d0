//go:build !linux && !darwin

package server

import "errors"

var errNoDiskSpace = errors.New("measuring disk space is not supported on this platform")

// FreeSpace is not supported on this platform.
func FreeSpace(string) (uint64, error) { return 0, errNoDiskSpace }

func diskSpace(string) (free, total uint64, err error) {
	return 0, 0, errNoDiskSpace
}
