// Command outgoing holds what leaves the gateway against receivers of every kind, each
// a process of its own: Apache Kafka's own broker in KRaft mode, a webhook receiver that
// loses answers, and a mail server. Transactions that write events are committed out of
// order and rolled back while two gateways relay them, and every one of these processes
// is killed and started again in the middle. In the end each receiver must have every
// event that was committed and no other, each partner's in order.
//
//	go run ./bench/outgoing [-events 3000]
//
// The output ends with "N combinations, N ok, 0 failed, 0 skipped".
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"time"

	"github.com/edigw/edigw/bench/site"
	"github.com/edigw/edigw/internal/testkit/broker"
)

func main() {
	if len(os.Args) == 5 && os.Args[1] == receiverWord {
		fail(receive(os.Args[2], os.Args[3], os.Args[4]))
		return
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	r := run{}
	flag.IntVar(&r.events, "events", 3000, "events that are written")
	flag.Parse()
	fail(r.faults(ctx))
	if r.failed > 0 {
		os.Exit(1)
	}
}

func fail(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, "outgoing:", err)
		os.Exit(1)
	}
}

// run is one run with all that it started.
type run struct {
	events int

	site       *site.Site
	broker     *broker.Kafka
	ok, failed int
}

// open starts the database and the broker.
func (r *run) open(ctx context.Context) (err error) {
	if r.site, err = site.OpenWith(ctx, site.Options{Partners: partnersYAML}); err != nil {
		return err
	}
	r.broker, err = broker.StartKafka(ctx, broker.Options{Benchmark: true})
	return err
}

func (r *run) close() error {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	var errs []error
	if r.broker != nil {
		errs = append(errs, r.broker.Close())
	}
	if r.site != nil {
		errs = append(errs, r.site.Close(ctx))
	}
	return errors.Join(errs...)
}

const partnersYAML = `kind: Organisation
id: north
identifiers: [{qualifier: "14", id: "9520002000019"}]
---
kind: Partner
id: acme
organisation: north
identifiers: [{qualifier: "14", id: "9520001000010"}]
---
kind: Partner
id: bolt
organisation: north
identifiers: [{qualifier: "14", id: "9520001000027"}]
---
kind: Partner
id: cord
organisation: north
identifiers: [{qualifier: "14", id: "9520001000034"}]
`

var partnerIDs = []string{"acme", "bolt", "cord"}
