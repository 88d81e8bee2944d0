//go:build unix

package embeddedpg

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
)

// spare is the space that an upgrade needs besides the copy: a new cluster, its write-ahead log and the schema dump.
const spare = 256 << 20

// room checks that a copy of the cluster fits, and returns the cluster's size.
func (m *move) room() (int64, error) {
	used, err := used(m.data)
	if err != nil {
		return 0, err
	}
	free, err := m.Free(m.dir)
	if err != nil {
		return used, err
	}
	need := uint64(used) + spare
	m.Say(fmt.Sprintf("%d MB to copy, %d MB free", used>>20, free>>20))
	if free < need {
		return used, fmt.Errorf("%d MB are needed in %s, but only %d MB are free; nothing was changed: free some space and retry", need>>20, m.dir, free>>20)
	}
	return used, nil
}

// used returns the size of a cluster without its write-ahead log, which is not copied.
func used(data string) (sum int64, err error) {
	err = filepath.WalkDir(data, func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if d.IsDir() && path == filepath.Join(data, "pg_wal") {
			return filepath.SkipDir
		}
		st, err := d.Info()
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		if err == nil && st.Mode().IsRegular() {
			sum += st.Size()
		}
		return err
	})
	return sum, err
}

func freeSpace(dir string) (uint64, error) {
	var st syscall.Statfs_t
	if err := syscall.Statfs(dir, &st); err != nil {
		return 0, err
	}
	return uint64(st.Bavail) * uint64(st.Bsize), nil
}

func readAll(f *os.File) ([]byte, error) {
	b, err := io.ReadAll(f)
	return b, errors.Join(err, f.Close())
}
