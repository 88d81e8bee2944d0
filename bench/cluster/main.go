// Command cluster runs the configuration in deploy/cluster on the loopback interface and fails PostgreSQL over under
// load.
//
//	go run ./bench/cluster [-deliveries 50000] [-failovers 10] [-rate 180] [-keep]
//
// Eight partners send invoices, 40% of them repeats, through HAProxy to three gateways. Meanwhile the primary's host is
// killed or frozen, PostgreSQL alone is killed, or Patroni is asked to switch over. The exit status is 1 if an
// acknowledged document or its event is lost, a document is doubled, outbound delivery is held, or a gateway needs more
// than 15 seconds after a promotion to accept invoices again.
//
// The drill needs Linux. `test/install cluster` installs HAProxy, Patroni and etcd.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"syscall"
)

func main() {
	if err := run(); err != nil {
		fmt.Fprintln(os.Stderr, "cluster:", err)
		os.Exit(1)
	}
}

func run() (err error) {
	d := &drill{out: os.Stdout}
	flag.IntVar(&d.deliveries, "deliveries", 50000, "minimum number of acknowledged deliveries, including repeats")
	flag.IntVar(&d.failovers, "failovers", 10, "number of failovers")
	flag.IntVar(&d.rate, "rate", 180, "maximum deliveries per second")
	keep := flag.Bool("keep", false, "keep the logs and data even if the drill passes")
	flag.Parse()
	if d.deliveries < 1 || d.failovers < 1 || d.rate < 1 {
		return errors.New("-deliveries, -failovers and -rate must be at least 1")
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM, syscall.SIGHUP, syscall.SIGPIPE)
	defer stop()
	dir, err := os.MkdirTemp("", "edigw-cluster-")
	if err != nil {
		return err
	}
	if err = d.run(ctx, dir); err != nil || *keep {
		fmt.Fprintln(os.Stderr, "The logs and data are in", dir)
		return err
	}
	return os.RemoveAll(dir)
}
