// Command consumer is an example service that copies each invoice from edigw into its own ledger exactly once. It
// imports nothing from edigw, so you can use it as a starting point.
//
// edigw delivers events at least once. consume.go stores each event ID in the same transaction as the event's effect,
// and ignores IDs that it already has. It books each invoice under its document key, which survives a restore of the
// gateway; see "Book each invoice once" in docs/erp/events.md. feed.go polls the event feed and stores its cursor in those transactions.
// webhook.go is the alternative: it receives events and verifies their Standard Webhooks signature.
package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
)

const usage = `consumer copies invoices from edigw into the "payable" table. It reads these environment variables:

  DATABASE_URL      the consumer's own PostgreSQL database
  EDIGW_API         edigw's operations listener, such as http://127.0.0.1:8081
  EDIGW_TOKEN       an API token with the viewer role
  LISTEN            address for webhooks, such as 127.0.0.1:9000; if unset, the feed is polled
  WEBHOOK_SECRETS   webhook secrets, separated by spaces (two during a rotation)
`

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := run(ctx, os.Getenv); err != nil {
		slog.Error("consumer failed", "err", err)
		os.Exit(1)
	}
}

// run consumes events until ctx is cancelled.
func run(ctx context.Context, env func(string) string) error {
	for _, needed := range []string{"DATABASE_URL", "EDIGW_API", "EDIGW_TOKEN"} {
		if env(needed) == "" {
			return fmt.Errorf("%s is not set\n%s", needed, usage)
		}
	}
	pool, err := pgxpool.New(ctx, env("DATABASE_URL"))
	if err != nil {
		return err
	}
	defer pool.Close()
	if err := prepare(ctx, pool); err != nil {
		return err
	}
	gateway := &gateway{url: env("EDIGW_API"), token: env("EDIGW_TOKEN"), http: newClient()}
	c := &consumer{pool: pool, document: gateway.document}
	if env("LISTEN") == "" {
		slog.Info("polling the feed", "at", gateway.url)
		return follow(ctx, c, gateway)
	}
	secrets, err := readSecrets(env("WEBHOOK_SECRETS"))
	if err != nil {
		return err
	}
	ln, err := net.Listen("tcp", env("LISTEN"))
	if err != nil {
		return err
	}
	slog.Info("listening for webhooks", "at", ln.Addr())
	server := &http.Server{Handler: &webhook{consumer: c, secrets: secrets, now: time.Now}, ReadTimeout: time.Minute}
	unhook := context.AfterFunc(ctx, func() {
		last, cancel := context.WithTimeout(context.WithoutCancel(ctx), 10*time.Second)
		defer cancel()
		_ = server.Shutdown(last) // edigw redelivers any interrupted event
	})
	defer unhook()
	if err := server.Serve(ln); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}
