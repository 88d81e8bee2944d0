// Command sources tests and measures receiving from real Kafka and RabbitMQ brokers.
//
//	go run ./bench/sources -what drill [-invoices 20000] [-brokers kafka,rabbitmq]
//
// sends invoices, of which 20% are repeated and 1% drift, through two gateways while the gateways, the broker and
// PostgreSQL are killed. Each invoice must be posted once and each drift must have an alert. It then rewinds Kafka to
// offset 0, which must change nothing.
//
//	go run ./bench/sources -what rate [-invoices 20000] [-rounds 3]
//
// measures how fast one gateway drains a backlog from each broker, relative to HTTP with 32 clients, and its peak
// memory.
//
// The exit status is 1 if a check fails. `test/install kafka rabbitmq` installs the brokers.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/edigw/edigw/bench/rate"
	"github.com/edigw/edigw/bench/site"
)

func main() {
	rate.Main(func([]byte) bool { return true }) // the status code and the document count are checked
	if err := run(); err != nil {
		fmt.Fprintln(os.Stderr, "sources:", err)
		os.Exit(1)
	}
}

func run() (err error) {
	what := flag.String("what", "drill", "drill or rate")
	list := flag.String("brokers", "kafka,rabbitmq", "comma-separated brokers")
	invoices := flag.Int("invoices", 20000, "distinct invoices per broker and round")
	rounds := flag.Int("rounds", 3, "rounds of the rate benchmark, and of the drill's list of kills")
	flag.Parse()
	if *what != "drill" && *what != "rate" {
		return fmt.Errorf("-what must be drill or rate, not %q", *what)
	}
	if *rounds < 1 || *invoices < 100**rounds {
		return errors.New("-rounds must be at least 1, and -invoices at least 100 per round")
	}
	brokers := strings.Split(*list, ",")
	for _, name := range brokers {
		if starters[name] == nil {
			return fmt.Errorf("-brokers must list kafka or rabbitmq, not %q", name)
		}
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	dir, err := os.MkdirTemp("", "edigw-sources-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	program := filepath.Join(dir, "edigw")
	if err := site.Build(ctx, program); err != nil {
		return err
	}
	if *what == "rate" {
		return (&benchmark{program: program, invoices: *invoices, rounds: *rounds}).run(ctx, brokers)
	}
	for _, name := range brokers {
		d := &drill{program: program, invoices: *invoices, rounds: *rounds, out: os.Stdout}
		if err := d.run(ctx, name); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	return nil
}
