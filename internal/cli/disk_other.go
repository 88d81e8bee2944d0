//go:build !linux && !darwin

package cli

import "errors"

func freeSpace(string) (uint64, error) { return 0, errors.New("cannot be told on this system") }

func space(string) (free, total uint64, err error) {
	return 0, 0, errors.New("cannot be told on this system")
}
