package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"text/tabwriter"
	"time"
)

// pipelineCase is one workload of -what pipeline.
type pipelineCase struct {
	name     string
	partners int
	delay    time.Duration // of the ERP
	earlier  int           // invoices that reach the ERP before the measurement
}

var pipelineCases = []pipelineCase{
	{name: "1", partners: 1},
	{name: "20", partners: 20},
	{name: "500", partners: 500},
	{name: "slow", partners: 1, delay: 300 * time.Millisecond},
	{name: "10k", partners: 1, earlier: 10_000},
	{name: "100k", partners: 1, earlier: 100_000},
}

// pipelineResult is the consumption from the first request until the ERP has the last invoice.
type pipelineResult struct {
	pipelineCase
	resources
	elapsed            time.Duration
	statements, stored int64
	peak               int64 // the gateway's resident size in bytes
}

func (r pipelineResult) rate() float64 { return float64(r.invoices) / r.elapsed.Seconds() }

func (r pipelineResult) each(total int64) float64 { return float64(total) / float64(r.invoices) }

// cpu returns the milliseconds per invoice in the gateway and the database.
func (r pipelineResult) cpu() float64 { return r.each(int64(r.gateway+r.database)) / 1e6 }

// pipeline measures the named cases with each program, each time on a new database.
func (b *bench) pipeline(ctx context.Context, cases string, invoices int64) (err error) {
	if invoices < 100 {
		return fmt.Errorf("-invoices %d: at least 100 are needed", invoices)
	}
	programs, remove, err := b.builtPrograms(ctx)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, remove()) }()
	results := make([][]pipelineResult, len(programs))
	for name := range strings.SplitSeq(cases, ",") {
		at := slices.IndexFunc(pipelineCases, func(c pipelineCase) bool { return c.name == name })
		if at < 0 {
			return fmt.Errorf("-cases %q: expected 1, 20, 500, slow, 10k or 100k", name)
		}
		for i, program := range programs {
			r := &pipelineRun{pipelineCase: pipelineCases[at], program: program, invoices: invoices}
			if r.delay > 0 {
				r.invoices /= 5
			}
			if i == 0 {
				r.profiles = b.profiles
			}
			result, err := r.measure(ctx)
			if err != nil {
				return fmt.Errorf("case %s with %s: %w", name, program, err)
			}
			fmt.Fprintf(os.Stderr, "case %s with %s: %.1f invoices a second\n", name, program, result.rate())
			results[i] = append(results[i], result)
		}
	}
	w := tabwriter.NewWriter(os.Stdout, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprintln(w, "From the first request to the last invoice in the ERP; costs are per invoice")
	printPipeline(w, results[0])
	if b.against != "" {
		fmt.Fprintf(w, "\nThe same with %s\n", b.against)
		printPipeline(w, results[1])
		fmt.Fprintf(w, "\nRelative to %s\n\npartners\tERP\trate\tCPU\t\n", b.against)
		for i, r := range results[0] {
			other := results[1][i]
			fmt.Fprintf(w, "%d\t%s\t%.2f\t%.2f\t\n", r.partners, r.delay, r.rate()/other.rate(), r.cpu()/other.cpu())
		}
	}
	return w.Flush()
}

func printPipeline(w io.Writer, results []pipelineResult) {
	fmt.Fprintln(w, "\npartners\tERP\tinvoices\tper second\tgateway, ms\tdatabase, ms\tstatements\tWAL, kB\tstored, kB\tpeak, MiB\t")
	cpu := map[string]float64{}
	for _, r := range results {
		fmt.Fprintf(w, "%d\t%s\t%d\t%.1f\t%.2f\t%.2f\t%.1f\t%.1f\t%.1f\t%d\t\n", r.partners, r.delay, r.invoices, r.rate(),
			r.each(int64(r.gateway))/1e6, r.each(int64(r.database))/1e6, r.each(r.statements),
			r.each(r.wal)/1e3, r.each(r.stored)/1e3, r.peak>>20)
		cpu[r.name] = r.cpu()
	}
	if cpu["500"] > 0 && cpu["20"] > 0 {
		fmt.Fprintf(w, "\nCPU time with 500 partners, relative to 20: %.2f\n", cpu["500"]/cpu["20"])
	}
	if cpu["100k"] > 0 && cpu["10k"] > 0 {
		fmt.Fprintf(w, "\nCPU time after 100,000 earlier invoices, relative to 10,000: %.2f\n", cpu["100k"]/cpu["10k"])
	}
}
