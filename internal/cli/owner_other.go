//go:build !linux && !darwin

package cli

import (
	"io/fs"
	"os"
)

// keepOwner gives the mode that was there; owners are not told apart by numbers here.
func keepOwner(_ *os.File, was fs.FileInfo) fs.FileMode { return was.Mode().Perm() }
