// Package archive keeps originals beyond the life of their payload rows.
//
// Originals are stored in packs: ZIP files of up to [PackSize] originals of one partner and month, with their evidence,
// acknowledgements and a manifest (pack.go, docs/reference/archive.md). A pack enters the catalogue (catalogue.go) after
// it has been read back. Its name contains its digest, so writing it again after a crash or a restore, or from two
// processes, never replaces other content.
//
// With a bucket or folder, a [Worker] archives every original in the background. Without one, the purge packs the
// originals into the database just before their rows expire. In both cases the purge deletes rows only
// after a [Guard] has read their copies, and [Archive.Payload] and its siblings then read from the packs.
package archive

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/platform/objects"
	"github.com/edigw/edigw/internal/projection"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/journal"
)

// Database is the location of packs that are stored in PostgreSQL.
const Database = "database"

// Archive reads and writes packs. Only Pool is required.
type Archive struct {
	Pool     *pgxpool.Pool
	Location string                                       // as configured for this process; empty if none is
	Open     func(location string) (objects.Store, error) // opens any location other than Database
	TempDir  string
	Hook     func(point string) // fault injection in tests; otherwise nil

	// Reindexed, if not nil, gets the received invoices of a pack that the catalogue lacks.
	Reindexed func(context.Context, []documents.Stored) error
	// Describe, if not nil, is the DescribeInvoices method of a gateway that reads purged payloads with Original.
	Describe func(context.Context, string, *dedup.Variant, func(int) bool, func(int, [32]byte, *model.Document) error) error

	mu     sync.Mutex
	stores map[string]objects.Store
	recent []*pack // opened for reading, oldest first

	unread atomic.Pointer[unreadObject]
}

var (
	// ErrOtherLocation means that this process is not configured with the location that the gateways use.
	ErrOtherLocation = errors.New("this process has a different --archive setting")
	// ErrUnavailable wraps the failure of a store.
	ErrUnavailable = errors.New("the archive is unavailable")
)

// Damage reports that an object is missing or is not what was written.
type Damage struct {
	Object string
	Reason string // missing or altered
}

func (d *Damage) Error() string { return "archive object " + d.Object + " is " + d.Reason }

// IsFailure reports whether err means that the store could not be read, or has lost or changed an object.
func IsFailure(err error) bool { return errors.Is(err, ErrUnavailable) || isDamage(err) }

func isDamage(err error) bool {
	_, ok := errors.AsType[*Damage](err)
	return ok
}

func unavailable(object string, err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, objects.ErrNotFound):
		return &Damage{object, "missing"}
	}
	return fmt.Errorf("%w: %s: %w", ErrUnavailable, object, err)
}

func (a *Archive) location() string { return cmp.Or(a.Location, Database) }

func (a *Archive) external() bool { return a.location() != Database }

func (a *Archive) journal() journal.Reader { return journal.Reader{Pool: a.Pool} }

func (a *Archive) store(location string) (objects.Store, error) {
	if location == Database {
		return databaseStore{a.Pool}, nil
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	if s := a.stores[location]; s != nil {
		return s, nil
	}
	if a.Open == nil {
		return nil, fmt.Errorf("%w: %s is not configured", ErrUnavailable, location)
	}
	s, err := a.Open(location)
	if err != nil {
		return nil, unavailable(location, err)
	}
	if a.stores == nil {
		a.stores = map[string]objects.Store{}
	}
	a.stores[location] = s
	return s, nil
}

// withTimeout bounds requests to a store that transfer the given number of bytes.
func withTimeout(ctx context.Context, bytes int64) (context.Context, context.CancelFunc) {
	const slowest = 128 << 10 // bytes per second
	limit := time.Minute + time.Duration(bytes/slowest)*time.Second
	projection.Extend(ctx, limit) // a slow store is not the fault of an original
	return context.WithTimeout(ctx, limit)
}

// Activate makes the location of this process that of all gateways. Without a configured location it does nothing, so
// that a forgotten setting cannot move the archive.
func (a *Archive) Activate(ctx context.Context) error {
	if a.Location == "" {
		return nil
	}
	if _, err := a.Pool.Exec(ctx, `
		update archive set location = $1, lease_until = null, current_at = now(), failure = '' where location <> $1`, a.Location); err != nil {
		return fmt.Errorf("record the location of the archive: %w", err)
	}
	return nil
}

func (a *Archive) activeLocation(ctx context.Context) (location string, err error) {
	if err := a.Pool.QueryRow(ctx, `select location from archive`).Scan(&location); err != nil {
		return "", fmt.Errorf("read the location of the archive: %w", err)
	}
	return location, nil
}

func (a *Archive) checkLocation(ctx context.Context) error {
	active, err := a.activeLocation(ctx)
	if err == nil && active != a.location() {
		return fmt.Errorf("%w than the gateway that started last: restart it with --archive %s", ErrOtherLocation, active)
	}
	return err
}
