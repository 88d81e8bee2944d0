package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"text/tabwriter"

	"github.com/edigw/edigw/bench/site"
)

// programs returns the binaries to measure: -program, which may be empty, and -against if it is set.
func (b *bench) programs() []string {
	if b.against == "" {
		return []string{b.program}
	}
	return []string{b.program, b.against}
}

// builtPrograms is like programs, but builds this tree if -program is empty. The returned function removes that build.
func (b *bench) builtPrograms(ctx context.Context) (programs []string, remove func() error, err error) {
	programs = b.programs()
	if programs[0] != "" {
		return programs, func() error { return nil }, nil
	}
	dir, err := os.MkdirTemp("", "edigw-build-")
	if err != nil {
		return nil, nil, err
	}
	remove = func() error { return os.RemoveAll(dir) }
	programs[0] = filepath.Join(dir, "edigw")
	if err := site.Build(ctx, programs[0]); err != nil {
		return nil, nil, errors.Join(err, remove())
	}
	return programs, remove, nil
}

// printHeading labels the results of programs()[i]. The first program's results have no label.
func (b *bench) printHeading(i int) {
	if i > 0 {
		fmt.Printf("\nThe same rounds with %s\n", b.against)
	}
}

// inTurn returns the sides in the order for a round, so that none always goes first.
func inTurn[T any](sides []T, round int) []T {
	first := round % len(sides)
	return slices.Concat(sides[first:], sides[:first])
}

// withSides starts and warms up a gateway for each program, each with its own database server, and calls do. plain
// is as in [site.Options].
func (b *bench) withSides(ctx context.Context, plain bool, do func(sides []*bench) error) (err error) {
	var sides []*bench
	for _, program := range b.programs() {
		s := &bench{program: program}
		if s.site, err = site.OpenWith(ctx, site.Options{Program: program, Plain: plain}); err != nil {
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
		if s.next, err = s.warm(ctx); err != nil {
			return err
		}
		sides = append(sides, s)
	}
	return do(sides)
}

// compare measures only new invoices against another build, such as the previous release. The builds take turns, and
// each round gives one ratio, so that changes in the machine's speed cancel out.
func (b *bench) compare(ctx context.Context) error {
	if b.against == "" {
		return errors.New("-what compare needs -against, the path of the other edigw binary")
	}
	return b.withSides(ctx, !b.checks, func(sides []*bench) error {
		for round := range b.rounds {
			for _, n := range b.clients {
				if err := b.measureNew(ctx, inTurn(sides, round), n); err != nil {
					return err
				}
			}
		}
		return b.printComparison(sides)
	})
}

// printComparison prints the first side's figures for new invoices as ratios to those of the second.
func (b *bench) printComparison(sides []*bench) error {
	fmt.Printf("New invoices, relative to %s; medians of %d rounds\n\n", b.against, b.rounds)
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
