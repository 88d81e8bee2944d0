package detection

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/platform/durable"
)

// maxSlots is the number of gateways that can share a data directory.
const maxSlots = 16

// lockSlot locks the first free slot in the directory. The operating system releases the lock however the process ends.
func lockSlot(dir string) (*os.File, int, error) {
	if err := durable.MkdirAll(dir, 0o700); err != nil {
		return nil, 0, err
	}
	for slot := range maxSlots {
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
	return nil, 0, errNoFreeSlot
}

func (m *Mark) file(identity uuid.UUID) string {
	return filepath.Join(m.Dir, fmt.Sprintf("%s.%d.json", identity, m.slot))
}

// otherCheckpoints lists the checkpoint files in dir that belong to other databases.
func otherCheckpoints(dir string, identity uuid.UUID) (names []string, err error) {
	files, err := filepath.Glob(filepath.Join(dir, "*.json"))
	for _, f := range files {
		if name := filepath.Base(f); !strings.HasPrefix(name, identity.String()) {
			names = append(names, name)
		}
	}
	return names, err
}

// LastUnlogged returns the time of the latest checkpoint in dir whose process did not log decisions, because its receipt log
// was disabled or it ran an earlier release. It returns zero if there is none. Open replaces a checkpoint, so call this first.
func LastUnlogged(dir string) (last time.Time) {
	names, _ := otherCheckpoints(dir, uuid.Nil) // Open reports unreadable checkpoints
	for _, name := range names {
		if c, err := readCheckpoint(filepath.Join(dir, name)); err == nil && !c.Logged && c.MarkedAt.After(last) {
			last = c.MarkedAt
		}
	}
	return last
}

func readCheckpoint(file string) (c checkpoint, err error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return c, err
	}
	if err := json.Unmarshal(text, &c); err != nil {
		return c, err
	}
	if c.Node == uuid.Nil || c.Token == uuid.Nil || c.MarkedAt.IsZero() {
		return c, errors.New("the file is truncated or corrupt")
	}
	return c, nil
}

// writeCheckpoint replaces the file atomically, so that a power failure leaves either the old or the new checkpoint.
func writeCheckpoint(file string, c checkpoint) error {
	text, err := json.Marshal(c)
	if err != nil {
		return err
	}
	draft, err := os.OpenFile(file+".new", os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600) // a crash leaves at most one
	if err != nil {
		return err
	}
	return durable.Replace(file, draft, append(text, '\n'))
}

// HasLatestCheckpoint reports whether a database has the latest checkpoint in dir. Only the database of the gateway that
// is writing the checkpoints does; a copy falls behind within seconds. A standby may lag.
func HasLatestCheckpoint(ctx context.Context, pool *pgxpool.Pool, dir string) (has bool, err error) {
	names, err := otherCheckpoints(dir, uuid.Nil)
	if err != nil {
		return false, err
	}
	var latest checkpoint
	for _, name := range names {
		if c, err := readCheckpoint(filepath.Join(dir, name)); err == nil && c.MarkedAt.After(latest.MarkedAt) {
			latest = c
		}
	}
	err = pool.QueryRow(ctx, `select exists (select from node where node_id = $1 and (number >= $2 or pg_is_in_recovery()))`,
		latest.Node, latest.Number).Scan(&has)
	if failed, ok := errors.AsType[*pgconn.PgError](err); ok && failed.Code == "42P01" { // undefined_table
		return false, nil
	}
	return has, err
}

var errNoFreeSlot = errors.New("this data directory is already used by 16 gateways: use a separate directory for this gateway")
