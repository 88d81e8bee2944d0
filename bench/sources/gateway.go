package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/bench/site"
	"github.com/edigw/edigw/internal/testkit/broker"
	"github.com/edigw/edigw/internal/transport/source"
	"github.com/edigw/edigw/internal/transport/source/store"
)

// startGateway starts a gateway that may connect to the brokers.
func startGateway(ctx context.Context, s *site.Site, program string) (*site.Gateway, error) {
	return s.Start(ctx, program, "EDIGW_ALLOW_TARGETS=127.0.0.1", "EDIGW_SECRET_BROKER="+broker.Password)
}

// addSource creates a topic or queue, and a source of the same name that consumes it.
func addSource(ctx context.Context, s *site.Site, b messageBroker, name string) error {
	blocks, err := b.create(ctx, name)
	if err != nil {
		return err
	}
	return pgx.BeginFunc(ctx, s.Pool, func(tx pgx.Tx) error {
		return store.PutTx(ctx, tx, source.Spec{Name: name, Partner: site.Partner, Blocks: blocks})
	})
}

// waitTimeout bounds every wait for a condition.
const waitTimeout = 5 * time.Minute

// await calls check until it returns nil. Errors are expected while the broker or the database recovers.
func await(ctx context.Context, interval time.Duration, check func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, waitTimeout)
	defer cancel()
	var last error
	for {
		err := check(ctx)
		if err == nil {
			return nil
		}
		if ctx.Err() != nil {
			return errors.Join(last, ctx.Err())
		}
		last = err
		time.Sleep(interval)
	}
}

// awaitDocuments waits until at least want documents are posted, and returns their number.
func awaitDocuments(ctx context.Context, s *site.Site, want int, interval time.Duration) (posted int, err error) {
	err = await(ctx, interval, func(ctx context.Context) error {
		n, err := s.Count(ctx, `select count(*) from document`)
		if posted = int(n); err == nil && posted < want {
			return fmt.Errorf("%d of %d invoices are posted", posted, want)
		}
		return err
	})
	return posted, err
}

// logTail returns the end of a gateway's log.
func logTail(g *site.Gateway) string {
	log := g.Log()
	return log[max(0, len(log)-3000):]
}
