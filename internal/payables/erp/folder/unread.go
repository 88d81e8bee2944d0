package folder

import (
	"errors"
	"os"
	"time"

	"golang.org/x/sys/unix"
)

// possibleImport returns why the ERP may import, or may have imported, a file that has been moved out of its sight. It
// returns "" if the file is known to be unread. A rename affects neither open descriptors nor other links.
func possibleImport(path string) (string, error) {
	open, err := mayBeOpen(path) // first, because a reader that has closed the file has set its access time
	if err != nil {
		return "", err
	}
	var info unix.Stat_t
	switch err := unix.Stat(path, &info); {
	case err != nil:
		return "", err
	case info.Atim.Nano() > info.Mtim.Nano():
		return "it had already been read", nil
	case open:
		return "another program may have it open", nil
	case info.Nlink > 1:
		return "it has another hard link", nil
	case !recordsReads(path + ".probe"):
		return "its volume does not record access times", nil
	}
	return "", nil
}

// recordsReads reports whether reading a temporary file at path is seen to advance its access time.
func recordsReads(path string) bool {
	defer func() { _ = os.Remove(path) }() // a leftover is harmless
	past := time.Now().Add(-48 * time.Hour)
	if errors.Join(os.WriteFile(path, []byte{0}, 0o600), os.Chtimes(path, past, past)) != nil {
		return false
	}
	var info unix.Stat_t
	_, err := os.ReadFile(path)
	return err == nil && unix.Stat(path, &info) == nil && info.Atim.Nano() > info.Mtim.Nano()
}
