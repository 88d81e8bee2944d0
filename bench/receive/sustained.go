package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"text/tabwriter"
	"time"
)

// sustainedCase is one workload of -what sustained.
type sustainedCase struct {
	name     string
	partners int
	checks   bool // the payment checks are on
	compared bool // with -against
}

// Only the first case goes on to drain backlogs.
var sustainedCases = []sustainedCase{
	{name: "20", partners: costPartners, compared: true},
	{name: "hub", partners: 1},
	{name: "checks", partners: costPartners, checks: true, compared: true},
}

// sustainedResult is the outcome of one case with one program.
type sustainedResult struct {
	label    string
	baseline *sustainedResult // of the other program, if any

	load                  resources
	rate                  float64 // invoices a second at the webhook
	firstFifth, lastFifth float64 // the same for parts of the time
	longestDelay          time.Duration
	limit                 float64 // of pg-limit, on the same server
	peak, peakWithLarge   int64   // the gateway's resident size in bytes
	pending               int64   // invoices without a payment status when the load ends
	drain                 resources
	drainRate             float64
	stored                int64    // invoices, when the backlog is drained
	replanned             []string // the statements whose planning takes more than maxPlanningShare
}

// sustained measures the rate that reaches a webhook, each time on a new database.
func (b *bench) sustained(ctx context.Context, cases string, duration time.Duration, stored int64) (err error) {
	programs, remove, err := b.builtPrograms(ctx)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, remove()) }()
	var results []*sustainedResult
	for name := range strings.SplitSeq(cases, ",") {
		at := slices.IndexFunc(sustainedCases, func(c sustainedCase) bool { return c.name == name })
		if at < 0 {
			return fmt.Errorf("-cases %q: expected 20, hub or checks", name)
		}
		for i, program := range programs {
			if i > 0 && !sustainedCases[at].compared {
				break
			}
			r := &sustainedRun{sustainedCase: sustainedCases[at], bench: b, duration: duration}
			r.program = program
			r.label = name
			if i == 0 {
				r.profiles = b.profiles
			} else {
				r.label += ", " + program
				results[len(results)-1].baseline = &r.sustainedResult
			}
			if at == 0 {
				r.stored = max(stored, 1)
			}
			if err := r.measure(ctx); err != nil {
				return fmt.Errorf("case %s: %w", r.label, err)
			}
			fmt.Fprintf(os.Stderr, "case %s: %.0f invoices a second\n", r.label, r.rate)
			results = append(results, &r.sustainedResult)
		}
	}
	return printSustained(results)
}

func printSustained(results []*sustainedResult) error {
	w := tabwriter.NewWriter(os.Stdout, 0, 0, 2, ' ', tabwriter.AlignRight)
	each := func(r resources) string {
		return fmt.Sprintf("%.2f\t%.2f", milliseconds(r.gateway)/float64(r.invoices), milliseconds(r.database)/float64(r.invoices))
	}
	fmt.Fprintln(w, "sustained\tper second\tlast fifth / first\tlongest delay, s\tpg-limit\tgateway, ms\tdatabase, ms\tpeak, MiB\tpending\t")
	for _, r := range results {
		fmt.Fprintf(w, "%s\t%.0f\t%.2f\t%.1f\t%.0f\t%s\t%d\t%d\t\n", r.label, r.rate, r.lastFifth/r.firstFifth, r.longestDelay.Seconds(),
			r.limit, each(r.load), r.peak>>20, r.pending)
	}
	drained := slices.DeleteFunc(slices.Clone(results), func(r *sustainedResult) bool { return r.stored == 0 })
	if len(drained) > 0 {
		fmt.Fprintln(w, "\nbacklog\tper second\tstored invoices\tgateway, ms\tdatabase, ms\tpeak with 1 MB invoices, MiB\t")
	}
	for _, r := range drained {
		fmt.Fprintf(w, "%s\t%.0f\t%d\t%s\t%d\t\n", r.label, r.drainRate, r.stored, each(r.drain), r.peakWithLarge>>20)
	}
	for _, r := range results {
		if r.baseline == nil {
			continue
		}
		fmt.Fprintf(w, "\nCase %s, relative to the other program: sustained rate %.2f, CPU time %.2f\n",
			r.label, r.rate/r.baseline.rate, r.load.cpuEach()/r.baseline.load.cpuEach())
		if r.stored > 0 {
			fmt.Fprintf(w, "CPU time for a backlog: %.2f\n", r.drain.cpuEach()/r.baseline.drain.cpuEach())
		}
	}
	var behind error
	for _, r := range results {
		if r.longestDelay > maxDelay {
			behind = errors.Join(behind, fmt.Errorf("case %s fell more than %s behind, so its rate is too high", r.label, maxDelay))
		}
		fmt.Fprintf(w, "\nCase %s: planning takes over %.0f%% of the database's time in %d statements\n", r.label, 100*maxPlanningShare, len(r.replanned))
		for _, line := range r.replanned {
			fmt.Fprintln(w, line)
		}
	}
	return errors.Join(w.Flush(), behind)
}
