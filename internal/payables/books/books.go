// Package books stores a copy of each ERP destination's own records, and finds those that bear on an invoice.
//
// An [Update] writes records from an adapter, the API or a file, and reports what depends on them. [Search] is the lookup
// for the payment decision and the hand-over. The rules are elsewhere: package billing compares invoices, and package
// matching compares them with orders and receipts.
package books

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/doc/ledger"
	"github.com/edigw/edigw/internal/postgres/pgpartition"
	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// MaxAge is how long a read of the ERP can justify a release.
const MaxAge = 15 * time.Minute

// CurrentFormat is the State.Format of a full read. Release 67662624 reads no packs, returns, down payments or billing
// policies, and removes the value.
const CurrentFormat = 1

// Books describes the copy of one destination's records. The zero value means that there is none.
type Books struct {
	Destination  string `json:"destination"`
	Organisation string `json:"organisation_id"`
	State        `json:"state"`
	WantedAt     time.Time `json:"wanted_at"`
	RefreshedAt  time.Time `json:"refreshed_at"` // see QueueRefresh
	IdleAt       time.Time `json:"idle_at"`
	LoadedRows   int       `json:"loaded_rows"`
	LoadingAt    time.Time `json:"loading_at"`
}

// State is the part of Books that an Update stores.
type State struct {
	ThreeWay bool                  `json:"three_way,omitempty"`
	Kinds    map[ledger.Kind]Count `json:"kinds,omitempty"` // the kinds that the ERP is known to record

	Entities []string `json:"entities,omitempty"` // see chain.Books
	Backlog  int      `json:"backlog,omitempty"`  // pages of changed orders that wait for matching

	// WholeBookings is false while invoices may remain that an earlier release stored row by row.
	WholeBookings bool `json:"whole_bookings,omitempty"`

	// ReceiptsFrom is the date from which the loaded receipts are complete; see chain.Purchase.
	ReceiptsFrom string `json:"receipts_from,omitempty"`

	// Expiry is how long a load by API or file can justify a release. Zero means no limit.
	Expiry time.Duration `json:"expiry,omitempty"`

	// Source identifies the ERP from which an adapter reads the records. It is empty if they are loaded by API or file.
	Source   string    `json:"source,omitempty"`
	ReadAt   time.Time `json:"read_at,omitzero"` // the start of the last successful read
	FullAt   time.Time `json:"full_at,omitzero"` // likewise, of all records
	Format   int       `json:"format,omitempty"` // of the records of that read; see CurrentFormat
	Failure  string    `json:"failure,omitempty"`
	FailedAt time.Time `json:"failed_at,omitzero"` // the first of the consecutive failures
	// OrdersUnread is set if that read has left out the orders and receipts, which Failure explains.
	OrdersUnread bool `json:"orders_unread,omitempty"`
}

// Count is the number of stored records of one kind, and the time of their last load.
type Count struct {
	Records int       `json:"records"`
	At      time.Time `json:"at"`
}

// InUse reports whether the books have records, or expect some.
func (s *State) InUse() bool { return s.Source != "" || len(s.Kinds) > 0 || s.Expiry > 0 }

// Outdated reports whether the books have to be read or loaded before an invoice is released. A read must be later than the
// receipt, because the order or a copy may have been entered moments before.
func (s *State) Outdated(received, now time.Time) bool {
	if s.Backlog > 0 {
		return true
	}
	if s.Source == "" {
		kind, _ := s.Expired(now)
		return kind != ""
	}
	return s.ReadAt.Before(received) || now.Sub(s.ReadAt) > MaxAge
}

// HasCurrentOrders reports whether the orders that an adapter has read can justify an assignment.
func (s *State) HasCurrentOrders(now time.Time) bool {
	return s.Format >= CurrentFormat && !s.OrdersUnread && now.Sub(s.ReadAt) <= MaxAge
}

// Expired returns a kind of records whose next load is overdue, or "". since is zero if nothing has ever been loaded.
func (s *State) Expired(now time.Time) (kind ledger.Kind, since time.Time) {
	if s.Expiry == 0 {
		return "", since
	} else if len(s.Kinds) == 0 {
		return ledger.Invoices, since
	}
	for _, kind := range ledger.Kinds {
		if n, recorded := s.Kinds[kind]; recorded && now.Sub(n.At) > s.Expiry {
			return kind, n.At.Add(s.Expiry)
		}
	}
	return "", since
}

func (s *State) requiresReceipts() bool {
	_, recorded := s.Kinds[ledger.Receipts]
	return s.ThreeWay && recorded
}

// Column is an SQL expression for the Books of the destination whose name is in the column "name".
const Column = `coalesce((select to_jsonb(b) from books b where b.destination = name), '{}')`

// InUse returns all books that are in use.
func InUse(ctx context.Context, q pgrows.Querier) ([]Books, error) {
	list, err := pgrows.All(ctx, q, pgx.RowTo[Books], `
		select to_jsonb(b) from books b where state ?| '{source,kinds,expiry}' order by destination`)
	if err != nil {
		return nil, fmt.Errorf("list the ERP books: %w", err)
	}
	return list, nil
}

// QueueRead asks for a read of the ERP that starts after the given time.
func QueueRead(b *pgx.Batch, destination string, after time.Time) {
	b.Queue(wantRead, destination, after)
}

const wantRead = `update books set wanted_at = greatest(wanted_at, $2) where destination = $1`

// WantRead is like QueueRead, but does nothing while the books are being updated. The caller may hold locks that the update
// needs, and has to ask again.
func WantRead(ctx context.Context, q pgpartition.Querier, destination string, after time.Time) error {
	if _, err := q.Exec(ctx, wantRead+` and destination in (select destination from books where destination = $1 for update skip locked)`,
		destination, after); err != nil {
		return fmt.Errorf("ask for a read of the books of %s: %w", destination, err)
	}
	return nil
}

// QueueRefresh is like QueueRead. That read also includes the orders of blocked invoices, because a change of a product
// leaves its orders unchanged.
func QueueRefresh(b *pgx.Batch, destination string, after time.Time) {
	b.Queue(`update books set wanted_at = greatest(wanted_at, $2), refreshed_at = $2 where destination = $1`, destination, after)
}

// Reserve keeps other processes from starting a read until the given time. It reports false if one has reserved the books
// since b was read.
func (b *Books) Reserve(ctx context.Context, q pgpartition.Querier, until time.Time) (bool, error) {
	until = until.Truncate(time.Microsecond)
	tag, err := q.Exec(ctx, `update books set idle_at = $3 where destination = $1 and coalesce(idle_at = $2, true)`,
		b.Destination, b.IdleAt, until)
	if err != nil {
		return false, fmt.Errorf("reserve the books of %s: %w", b.Destination, err)
	}
	b.IdleAt = until
	return tag.RowsAffected() > 0, nil
}

// ReportProgress publishes the number of rows that a load has read. q must not be the transaction of the load.
func ReportProgress(ctx context.Context, q pgpartition.Querier, destination, organisation string, rows int, now time.Time) error {
	_, err := q.Exec(ctx, `
		insert into books (destination, organisation_id, loaded_rows, loading_at) values ($1, $2, $3, $4)
		on conflict (destination) do update set loaded_rows = $3, loading_at = $4`, destination, organisation, rows, now)
	return err
}
