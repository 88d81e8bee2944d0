package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"text/tabwriter"

	"github.com/edigw/edigw/bench/site"
)

// compare measures the gateway against another build of it, such as the previous release. Each has its own database
// server. They take turns, and each round gives one ratio, so that changes in the machine's speed cancel out.
func (b *bench) compare(ctx context.Context, against string) (err error) {
	if against == "" {
		return errors.New("-what compare needs -against, the path of the other edigw binary")
	}
	sides := [2]*bench{{program: b.program}, {program: against}}
	var next [2]int64
	for i, s := range sides {
		if s.site, err = site.Open(ctx, nil); err != nil {
			return err
		}
		defer func() { err = errors.Join(err, s.site.Close(context.WithoutCancel(ctx))) }()
		if s.program == "" {
			if s.program, err = s.site.Build(ctx); err != nil {
				return err
			}
		}
		if s.gateway, err = s.site.Start(ctx, s.program); err != nil {
			return err
		}
		defer func() { err = errors.Join(err, s.gateway.Stop()) }()
		if next[i], err = s.warm(ctx); err != nil {
			return err
		}
	}
	for round := range b.rounds {
		for _, n := range b.clients {
			for turn := range sides {
				i := (round + turn) % len(sides) // neither always goes first
				s := sides[i]
				m, err := s.measure(ctx, load{Address: s.gateway.Address, Clients: n, Seconds: b.seconds, From: next[i], Status: 201})
				if err != nil {
					return fmt.Errorf("%s, %d clients: %w", s.program, n, err)
				}
				next[i] += m.Messages + int64(n)
				s.result.fresh.add(n, m)
			}
		}
	}

	fmt.Printf("New invoices, relative to %s; medians of %d rounds\n\n", against, b.rounds)
	t := tabwriter.NewWriter(os.Stdout, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprintln(t, "clients\trate\tp50\tp99\tCPU per invoice\tgateway\tdatabase\t")
	for _, n := range b.clients {
		fmt.Fprintf(t, "%d\t", n)
		for _, figure := range []func(measurement) float64{
			func(m measurement) float64 { return float64(m.Messages) / m.Seconds },
			func(m measurement) float64 { return milliseconds(m.P50) },
			func(m measurement) float64 { return milliseconds(m.P99) },
			func(m measurement) float64 { return perMessage(m.gateway+m.database, m.Messages) },
			func(m measurement) float64 { return perMessage(m.gateway, m.Messages) },
			func(m measurement) float64 { return perMessage(m.database, m.Messages) },
		} {
			var ratios []float64
			for round, m := range sides[0].result.fresh[n] {
				ratios = append(ratios, figure(m)/figure(sides[1].result.fresh[n][round]))
			}
			fmt.Fprintf(t, "%.2f\t", median(ratios))
		}
		fmt.Fprintln(t)
	}
	return t.Flush()
}
