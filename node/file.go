package node

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/google/uuid"
)

// slots are the gateways that may share a data folder.
const slots = 16

// takeSlot takes the first place in the folder that no process has. The operating system
// gives it back when the process ends, however it ends.
func takeSlot(dir string) (*os.File, int, error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, 0, err
	}
	for slot := range slots {
		f, err := os.OpenFile(filepath.Join(dir, fmt.Sprintf("%d.lock", slot)), os.O_RDWR|os.O_CREATE, 0o600)
		if err != nil {
			return nil, 0, err
		}
		err = syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
		if err == nil {
			return f, slot, nil
		}
		if closed := f.Close(); closed != nil || !errors.Is(err, syscall.EWOULDBLOCK) {
			return nil, 0, errors.Join(err, closed)
		}
	}
	return nil, 0, errMany
}

func (m *Mark) file(identity uuid.UUID) string {
	return filepath.Join(m.Dir, fmt.Sprintf("%s.%d.json", identity, m.slot))
}

// otherMarks lists the marks in a folder of databases other than this one.
func otherMarks(dir string, identity uuid.UUID) (names []string, err error) {
	files, err := filepath.Glob(filepath.Join(dir, "*.json"))
	for _, f := range files {
		if name := filepath.Base(f); !strings.HasPrefix(name, identity.String()) {
			names = append(names, name)
		}
	}
	return names, err
}

func readMark(file string) (at mark, err error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return at, err
	}
	if err := json.Unmarshal(text, &at); err != nil {
		return at, err
	}
	if at.Node == uuid.Nil || at.Token == uuid.Nil || at.MarkedAt.IsZero() {
		return at, errors.New("the file is truncated or corrupt")
	}
	return at, nil
}

// writeMark replaces the file, so that a power cut leaves the one before or this one.
func writeMark(file string, at mark) (err error) {
	text, err := json.Marshal(at)
	if err != nil {
		return err
	}
	f, err := os.OpenFile(file+".new", os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	_, err = f.Write(append(text, '\n'))
	if err == nil {
		err = f.Sync()
	}
	if err := errors.Join(err, f.Close()); err != nil {
		return err
	}
	return os.Rename(file+".new", file)
}
