//go:build !linux && !darwin

package server

import "errors"

func FreeSpace(string) (uint64, error) { return 0, errors.New("cannot be told on this system") }

func diskSpace(string) (free, total uint64, err error) {
	return 0, 0, errors.New("cannot be told on this system")
}
