package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"slices"
	"strconv"
	"text/tabwriter"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/bench/internal/realistic"
	"github.com/edigw/edigw/bench/rate"
	"github.com/edigw/edigw/bench/site"
	"github.com/edigw/edigw/internal/testkit/broker"
	"github.com/edigw/edigw/internal/transport/source/store"
)

const httpClients = 32

// benchmark measures each channel with a new gateway process and empty tables. Channels alternate within a round, so
// that background load affects them equally.
type benchmark struct {
	program          string
	invoices, rounds int

	site    *site.Site
	brokers map[string]messageBroker
}

// sample is one measurement of one channel.
type sample struct {
	rate   float64 // invoices per second
	cpu    float64 // microseconds per invoice in the gateway and the database
	memory int64   // the gateway's peak resident size
}

func (b *benchmark) run(ctx context.Context, brokers []string) (err error) {
	if b.site, err = site.Open(ctx, nil); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, b.site.Close(context.WithoutCancel(ctx))) }()
	b.brokers = map[string]messageBroker{}
	for _, name := range brokers {
		started, failure := starters[name](ctx, broker.Options{Benchmark: true})
		if failure != nil {
			return failure
		}
		defer func() { err = errors.Join(err, started.Close()) }()
		b.brokers[name] = started
	}
	channels := append([]string{"http"}, brokers...)
	samples := map[string][]sample{}
	for round := range b.rounds {
		for _, channel := range channels {
			s, err := b.measure(ctx, channel, round)
			if err != nil {
				return fmt.Errorf("%s: %w", channel, err)
			}
			fmt.Fprintf(os.Stderr, "round %d, %s: %.0f invoices/s\n", round+1, channel, s.rate)
			samples[channel] = append(samples[channel], s)
		}
	}
	return b.report(channels, samples)
}

func (b *benchmark) measure(ctx context.Context, channel string, round int) (s sample, err error) {
	list := make([]message, b.invoices)
	for n := range list {
		list[n] = message{n, "m-" + strconv.Itoa(n), realistic.Ordinary(int64(n))}
	}
	if from := b.brokers[channel]; from != nil {
		name := channel + "-" + strconv.Itoa(round)
		if err := addSource(ctx, b.site, from, name); err != nil {
			return s, err
		}
		defer func() {
			err = errors.Join(err, pgx.BeginFunc(ctx, b.site.Pool, func(tx pgx.Tx) error { return store.DeleteTx(ctx, tx, name) }))
		}()
		if err := from.publish(ctx, name, list); err != nil {
			return s, err
		}
	}
	if err := b.site.Empty(ctx); err != nil {
		return s, err
	}
	before, err := site.TreeCPU(b.site.Postmaster())
	if err != nil {
		return s, err
	}
	g, err := startGateway(ctx, b.site, b.program)
	if err != nil {
		return s, err
	}
	defer func() { err = errors.Join(err, g.Stop()) }()
	if channel == "http" {
		if err := post(ctx, g, list); err != nil {
			return s, err
		}
	}
	if _, err := awaitDocuments(ctx, b.site, b.invoices, time.Second); err != nil {
		return s, fmt.Errorf("%w\n%s", err, logTail(g))
	}
	gateway, database, err := b.site.CPU(g)()
	if err != nil {
		return s, err
	}
	s.cpu = float64((gateway + database - before).Microseconds()) / float64(b.invoices)
	if s.memory, err = site.PeakMemory(g.Pid); err != nil {
		return s, err
	}
	// The first tenth covers connecting, joining the group and warming up.
	const timed = `
		select (count(*) - 1) / extract(epoch from max(received_at) - min(received_at))::float8
		from (select received_at from document order by received_at offset $1) d`
	err = b.site.Pool.QueryRow(ctx, timed, b.invoices/10).Scan(&s.rate)
	return s, err
}

func post(ctx context.Context, g *site.Gateway, list []message) error {
	requests := make([]rate.Message, len(list))
	for i, m := range list {
		requests[i] = rate.Message{Body: m.body, Header: http.Header{
			"Authorization": {"Bearer " + site.Token}, "Idempotency-Key": {strconv.Quote(m.id)}, "Content-Type": {"application/EDIFACT"},
		}}
	}
	return rate.Post(ctx, "http://"+g.Address+"/in/"+site.Partner, httpClients, requests)
}

// report prints medians and the highest memory use.
func (b *benchmark) report(channels []string, samples map[string][]sample) error {
	fmt.Printf("\n%d invoices of %d bytes from one partner, medians of %d rounds\n", b.invoices, realistic.OrdinarySize(), b.rounds)
	fmt.Printf("HTTP with %d clients, Kafka with %d partitions, RabbitMQ with one quorum queue\n\n", httpClients, partitions)
	table := tabwriter.NewWriter(os.Stdout, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprintln(table, "\tinvoices/s\tratio to HTTP\tgateway and database CPU µs\tpeak MiB\t")
	for _, channel := range channels {
		var rates, ratios, cpu []float64
		var memory int64
		for round, s := range samples[channel] {
			rates, ratios = append(rates, s.rate), append(ratios, s.rate/samples["http"][round].rate)
			cpu, memory = append(cpu, s.cpu), max(memory, s.memory)
		}
		ratio := median(ratios)
		fmt.Fprintf(table, "%s\t%.0f\t%.2f\t%.0f\t%d\t\n", channel, median(rates), ratio, median(cpu), memory>>20)
	}
	return table.Flush()
}

func median(values []float64) float64 {
	slices.Sort(values)
	return values[len(values)/2]
}
