package payables

import (
	"context"
	"time"

	"github.com/edigw/edigw/internal/payables/payment"
	"github.com/edigw/edigw/internal/projection/indexes"
)

// ReceiptLog keeps payment statuses outside the database; see recovery.Keeper.
type ReceiptLog interface {
	// Ready fails while the log has yet to be replayed after a restore.
	Ready(ctx context.Context) error
	LogInvoice(at time.Time, record any)
}

func (l *Layer) paymentPass(log ReceiptLog) func(context.Context) (bool, error) {
	p := &payment.Projection{Store: l.Payments, Matcher: l.NewMatcher(), IndexHeld: indexes.Indexer{Gateway: l.Gateway}.HeldNumbers,
		Grace: 10 * time.Second, Log: func(r *payment.Record) { log.LogInvoice(r.At, r) }}
	return func(ctx context.Context) (bool, error) {
		if err := log.Ready(ctx); err != nil {
			return false, err
		}
		return p.Pass(ctx)
	}
}
