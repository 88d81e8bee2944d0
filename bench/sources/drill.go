package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"time"

	"github.com/edigw/edigw/bench/invoic"
	"github.com/edigw/edigw/bench/site"
	"github.com/edigw/edigw/internal/testkit/broker"
)

// drill is one run of the failure drill against one broker.
type drill struct {
	program  string
	invoices int
	rounds   int  // how often each kill is repeated
	short    bool // leaves out the kills that only repeat others on the second gateway
	out      io.Writer

	name     string // of the broker, the source and its topic or queue
	started  time.Time
	site     *site.Site
	broker   messageBroker
	gateways [2]*site.Gateway
}

// kill kills a process and starts it again.
type kill struct {
	victim string
	do     func(context.Context) error
}

func (d *drill) kills() []kill {
	gateways := func(indexes ...int) func(context.Context) error {
		return func(ctx context.Context) error {
			for _, i := range indexes {
				if err := d.gateways[i].Kill(); err != nil {
					return err
				}
				d.gateways[i] = nil
			}
			return d.startGateways(ctx)
		}
	}
	kills := []kill{
		{"gateway 1", gateways(0)},
		{"PostgreSQL", d.killDatabase},
		{"the broker", func(ctx context.Context) error {
			if err := d.broker.Kill(); err != nil {
				return err
			}
			return d.broker.Start(ctx)
		}},
	}
	if !d.short {
		kills = append(kills, kill{"gateway 2", gateways(1)}, kill{"both gateways", gateways(0, 1)})
	}
	return slices.Repeat(kills, d.rounds)
}

func (d *drill) killDatabase(ctx context.Context) error {
	if err := d.site.KillServer(); err != nil {
		return err
	}
	return await(ctx, 200*time.Millisecond, d.site.StartServer) // it refuses while an old backend is still exiting
}

func (d *drill) printf(format string, args ...any) {
	fmt.Fprintf(d.out, "%s %4.0fs: %s\n", d.name, time.Since(d.started).Seconds(), fmt.Sprintf(format, args...))
}

func (d *drill) run(ctx context.Context, name string) (err error) {
	d.name, d.started = name, time.Now()
	cleanup := context.WithoutCancel(ctx)
	if d.site, err = site.Open(ctx, map[string]string{"shared_buffers": "128MB"}); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, d.site.Close(cleanup)) }()
	if d.broker, err = starters[name](ctx, broker.Options{}); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, d.broker.Close()) }()
	defer func() {
		for i, g := range d.gateways {
			if g != nil { // only after a failure
				err = errors.Join(err, fmt.Errorf("log of gateway %d:\n%s", i+1, logTail(g)), g.Kill())
			}
		}
	}()
	if err := addSource(ctx, d.site, d.broker, name); err != nil {
		return err
	}
	if err := d.startGateways(ctx); err != nil {
		return err
	}
	kills := d.kills()
	for i, k := range kills {
		if err := d.sendAndKill(ctx, d.invoices*i/len(kills), d.invoices*(i+1)/len(kills), k); err != nil {
			return fmt.Errorf("kill %s: %w", k.victim, err)
		}
	}
	d.printf("draining")
	if err := d.drain(ctx); err != nil {
		return err
	}
	before, err := d.verify(ctx)
	if err != nil {
		return err
	}
	d.printf("ok: %d invoices posted once and %d drifts alerted, after %d kills", d.invoices, before.drifts, len(kills))
	if k, ok := d.broker.(kafka); ok {
		return d.rewind(ctx, k, before)
	}
	return nil
}

// Every 5th invoice is repeated and every 100th drifts.
const (
	repeatEvery = 5
	driftEvery  = 100
	// lag is the distance in invoices between an original and its late repeat or drift.
	lag = 50
)

func drifts(invoice int) bool { return invoice%driftEvery == 1 }

// drifted returns an invoice with the same control reference and number, but another order reference.
func drifted(invoice int) []byte {
	return bytes.Replace(invoic.TwentyLines(int64(invoice)), []byte(originalOrder), []byte(driftedOrder), 1)
}

const (
	originalOrder = "BE-2026-88213"
	driftedOrder  = "BE-2026-99999"
)

// messages returns invoices from to to-1 with their repeats and drifts. Repeats follow the original either at once, to
// race with it, or later. Repeats and drifts alternate between the original's message ID and a new one.
func messages(from, to int) (list []message) {
	late := map[int][]message{}
	for n := from; n < to; n++ {
		original := message{n, "m-" + strconv.Itoa(n), invoic.TwentyLines(int64(n))}
		list = append(list, original)
		again, at := original, min(n+lag, to-1)
		switch {
		case drifts(n):
			if again.body = drifted(n); n/driftEvery%2 == 1 {
				again.id += "-changed"
			}
		case n%repeatEvery == 0:
			if n/repeatEvery%2 == 1 {
				again.id += "-again"
			}
			if n/repeatEvery%4 < 2 {
				at = n
			}
		default:
			at = -1
		}
		if at >= 0 {
			late[at] = append(late[at], again)
		}
		list = append(list, late[n]...)
	}
	return list
}

// sendAndKill publishes invoices from to to-1, and kills as soon as the gateways are working on them.
func (d *drill) sendAndKill(ctx context.Context, from, to int, k kill) error {
	before, err := awaitDocuments(ctx, d.site, 0, 100*time.Millisecond)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	published := make(chan error, 1)
	go func() { // like any producer, it sends everything again if the broker has not confirmed it
		published <- await(ctx, 500*time.Millisecond, func(ctx context.Context) error {
			return d.broker.publish(ctx, d.name, messages(from, to))
		})
	}()
	posted, err := awaitDocuments(ctx, d.site, before+(to-from)/4, 10*time.Millisecond)
	if err != nil {
		return err
	}
	d.printf("killing %s with %d of %d invoices posted", k.victim, posted, to)
	if err := k.do(ctx); err != nil {
		return err
	}
	return <-published
}

// startGateways starts the gateways that are not running.
func (d *drill) startGateways(ctx context.Context) (err error) {
	for i, g := range d.gateways {
		if g != nil {
			continue
		}
		if d.gateways[i], err = startGateway(ctx, d.site, d.program); err != nil {
			return err
		}
	}
	return nil
}

// drain waits until the broker has an acknowledgement for every message, and leaves the gateways stopped. RabbitMQ
// reveals unacknowledged messages only when their consumers are gone, so this may take several attempts.
func (d *drill) drain(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 2*waitTimeout)
	defer cancel()
	var pending int64
	awaitBroker := func(done func(consumers bool) bool) error {
		return await(ctx, 200*time.Millisecond, func(ctx context.Context) (err error) {
			var consumers bool
			if pending, consumers, err = d.broker.pending(ctx, d.name); err == nil && !done(consumers) {
				return fmt.Errorf("%d messages are pending; consumers attached: %t", pending, consumers)
			}
			return err
		})
	}
	for pause := 200 * time.Millisecond; ; pause *= 2 {
		if err := d.startGateways(ctx); err != nil {
			return err
		}
		if _, err := awaitDocuments(ctx, d.site, d.invoices, 200*time.Millisecond); err != nil {
			return err
		}
		if err := awaitBroker(func(bool) bool { return pending == 0 }); err != nil {
			return err
		}
		time.Sleep(pause)
		for i, g := range d.gateways {
			if err := g.Stop(); err != nil {
				return fmt.Errorf("stop gateway %d: %w", i+1, err)
			}
			d.gateways[i] = nil
		}
		if err := awaitBroker(func(consumers bool) bool { return !consumers }); err != nil || pending == 0 {
			return err
		}
	}
}

// rewind makes the gateways consume the whole topic again.
func (d *drill) rewind(ctx context.Context, k kafka, before totals) error {
	if err := await(ctx, 200*time.Millisecond, func(ctx context.Context) error { return k.rewind(ctx, d.name) }); err != nil {
		return fmt.Errorf("rewind: %w", err)
	}
	replayed, _, err := k.pending(ctx, d.name)
	if err != nil {
		return err
	}
	if sent := len(messages(0, d.invoices)); replayed < int64(sent) {
		return fmt.Errorf("rewinding left %d records to consume, but %d were sent", replayed, sent)
	}
	if err := d.drain(ctx); err != nil {
		return err
	}
	after, err := d.verify(ctx)
	if err != nil {
		return fmt.Errorf("after rewinding: %w", err)
	}
	if after != before {
		return fmt.Errorf("rewinding changed the totals from %+v to %+v", before, after)
	}
	d.printf("ok: rewinding to offset 0 replayed %d records and posted nothing", replayed)
	return nil
}
