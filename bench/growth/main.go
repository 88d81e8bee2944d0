// Command growth finds work that grows faster than its result. It runs every API route, console page and background job
// on a small installation, and on three that have ten times the partners, the stored documents, or the messages in one
// interchange. It counts statements, buffers, rows and allocations, which do not depend on the machine's load.
//
// It fails if an operation grows too much or cannot be run, unless exceptions.txt gives the reason.
//
// The dimension "inputs" instead compares the CPU time of a few demanding inputs with that of ordinary ones.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"net"
	"os"
	"os/signal"
	"regexp"
	"slices"
	"strings"
)

// size describes an installation.
type size struct {
	partners  int // each has sent one invoice
	documents int // the further invoices of the partner that the operations are about
	messages  int // in each interchange that the operations are about
}

var small = size{partners: 50, documents: 200, messages: 30}

// factor is the ratio of the two sizes.
const factor = 10

// dimension is a way in which an installation grows.
type dimension struct {
	name  string
	large size
}

var dimensions = []dimension{
	{"partners", size{factor * small.partners, small.documents, small.messages}},
	{"documents", size{small.partners, factor * small.documents, small.messages}},
	{"messages", size{small.partners, small.documents, factor * small.messages}},
}

var (
	grow    = flag.String("grow", "partners,documents,messages,inputs", "the `dimensions` to enlarge")
	only    = flag.String("only", "", "run only the routes, pages and inputs that match this `regexp`")
	trace   = flag.Bool("trace", false, "print the counts of every request to standard error")
	verbose = flag.Bool("v", false, "also print the known exceptions")
)

func main() {
	flag.Parse()
	// The API's examples and the console's forms name hosts, and none of them may be contacted.
	net.DefaultResolver = &net.Resolver{PreferGo: true, Dial: func(context.Context, string, string) (net.Conn, error) {
		return nil, errors.New("the benchmark resolves no names")
	}}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	err := run(ctx)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "growth:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context) error {
	selected, err := regexp.Compile(*only)
	if err != nil {
		return fmt.Errorf("-only: %w", err)
	}
	var chosen []dimension
	names := strings.Split(*grow, ",")
	for _, name := range names {
		if name == "inputs" {
			continue
		}
		i := slices.IndexFunc(dimensions, func(d dimension) bool { return d.name == name })
		if i < 0 {
			return fmt.Errorf("-grow: unknown dimension %q: expected partners, documents, messages or inputs", name)
		}
		chosen = append(chosen, dimensions[i])
	}
	if len(chosen) > 0 {
		err = compareCounts(ctx, chosen, selected)
	}
	if slices.Contains(names, "inputs") {
		err = errors.Join(err, compareCPUTimes(ctx, selected))
	}
	return err
}

// compareCounts fails if an operation grows too much in one of the dimensions.
func compareCounts(ctx context.Context, chosen []dimension, selected *regexp.Regexp) error {
	base, err := measureAll(ctx, small, selected, nil)
	if err != nil {
		return err
	}
	faults := reportRefusals(base)
	for _, d := range chosen {
		large, err := measureLarge(ctx, d, selected, base)
		if err != nil {
			return fmt.Errorf("more %s: %w", d.name, err)
		}
		faults += reportGrowth(d.name, base, large)
	}
	if faults > 0 {
		return fmt.Errorf("%d results are not explained in bench/growth/exceptions.txt", faults)
	}
	return nil
}

// measureLarge is like measureAll for the large installation of a dimension. The gateway parses the OpenAPI document again
// every minute, in whichever request comes next. If allocations seem to grow, the lower count of two runs therefore applies.
func measureLarge(ctx context.Context, d dimension, selected *regexp.Regexp, base map[string]cost) (map[string]cost, error) {
	large, err := measureAll(ctx, d.large, selected, base)
	if err != nil || !growsInAllocations(d.name, base, large) {
		return large, err
	}
	second, err := measureAll(ctx, d.large, selected, base)
	for name, c := range large {
		if again, measured := second[name]; measured && again.refusal == c.refusal {
			c.work[allocations] = min(c.work[allocations], again.work[allocations])
			large[name] = c
		}
	}
	return large, err
}

// measureAll builds an installation, and returns the cost of each operation by its name. base holds the costs of the
// small installation, if this is a large one.
func measureAll(ctx context.Context, s size, selected *regexp.Regexp, base map[string]cost) (_ map[string]cost, err error) {
	in, err := install(ctx, s)
	if err != nil {
		return nil, err
	}
	in.base = base
	defer func() { err = errors.Join(err, in.close(context.WithoutCancel(ctx))) }()
	for _, step := range []func(context.Context) error{in.fill, in.measureStart, in.measureReceiving, in.measureJobs, in.createSubjects} {
		if err := step(ctx); err != nil {
			return nil, err
		}
	}
	return in.costs, in.walk(ctx, selected)
}
