package purge

import (
	"context"
	"errors"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/postgres/pgpartition"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/expiry"
)

// ErrNoLayer is returned by a Purger without a Layer, which could not tell which invoices are still undecided.
var ErrNoLayer = errors.New("the purge has no steps for accounts payable")

// Layer holds the purge steps of accounts payable, which this package does not import. All its functions are required.
type Layer struct {
	// OpenWork returns the reason to keep each of the expired documents that must stay. With lock, the others cannot gain
	// such a reason until the transaction ends.
	OpenWork func(ctx context.Context, q pgpartition.Querier, refs documents.Refs, lock bool) (map[uuid.UUID]string, error)
	// Forget precedes the deletion of documents, in the same transaction.
	Forget func(ctx context.Context, tx pgx.Tx, expired []documents.Due) error
	// ForgetSent does the same for a partner's outbound messages.
	ForgetSent func(ctx context.Context, tx pgpartition.Querier, partner string, messages []uuid.UUID) error
	// ExpireIndex deletes the entries in the invoice index that precede their partner's time. The zero time precedes everything.
	ExpireIndex func(ctx context.Context, pool *pgxpool.Pool, before map[string]time.Time) error
	// Records delete the layer's lasting records, in this order.
	Records []expiry.Func
	// ImportedNumbers and Accounts wrap the deletion of the core's records on which payment checks also rely.
	ImportedNumbers, Accounts func(expiry.Func) expiry.Func
}
