// Command flood measures how clearing a flood of drifts scales. For each cause, it clears a number of drifts and then ten
// times as many, each on a new database, while another partner keeps sending. It fails if the time grows too much, or if
// the other partner is not served.
//
//	go run ./bench/flood -drifts 10000
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/edigw/edigw/bench/site"
)

// maxGrowth bounds the ratio of the times for ten times the drifts.
const maxGrowth = 12

// cause is a way to turn an interchange into a drift.
type cause struct {
	name  string
	edits *strings.Replacer
	posts int // documents for each drift
}

var causes = []cause{
	{"reformatted", strings.NewReplacer("QTY+47:14:", "QTY+47:14.00:"), 0},
	{"counter_reset", strings.NewReplacer("+261128:", "+261130:", "+RE-", "+NEW-", "+ON:", "+ON:N"), 1},
}

func main() {
	drifts := flag.Int("drifts", 10_000, "the `number` of drifts in the larger flood")
	program := flag.String("program", "", "the edigw `binary`; by default it is built")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	err := run(ctx, *program, *drifts)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "flood:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, program string, drifts int) (exceeded error) {
	if drifts < 10 || drifts%10 != 0 {
		return errors.New("-drifts must be a positive multiple of 10")
	}
	fmt.Printf("%d cores; limit of growth: %d\n\n", runtime.GOMAXPROCS(0), maxGrowth)
	fmt.Printf("| Cause | %d drifts | %d drifts | Growth | Without the preview | Other deliveries | Median | Slowest |\n"+
		"|---|--:|--:|--:|--:|--:|--:|--:|\n", drifts/10, drifts)
	for _, c := range causes {
		small, err := measure(ctx, program, c, drifts/10)
		if err != nil {
			return err
		}
		large, err := measure(ctx, program, c, drifts)
		if err != nil {
			return err
		}
		growth := large.total.Seconds() / small.total.Seconds()
		slices.Sort(large.waits)
		slowest := slices.Max(large.waits)
		fmt.Printf("| `%s` | %.1f s | %.1f s | %.1f | %.1f | %d | %d ms | %d ms |\n", c.name, small.total.Seconds(), large.total.Seconds(),
			growth, large.reevaluation.Seconds()/small.reevaluation.Seconds(), len(large.waits),
			large.waits[len(large.waits)/2].Milliseconds(), slowest.Milliseconds())
		if growth > maxGrowth {
			exceeded = errors.Join(exceeded, fmt.Errorf("%s: ten times the drifts take more than %d times as long", c.name, maxGrowth))
		}
	}
	return exceeded
}

type result struct {
	total        time.Duration   // of `edigw drift resolve`, whose preview has a fixed limit
	reevaluation time.Duration   // from the change of the setting until the last drift was closed
	waits        []time.Duration // of the other partner's deliveries
}

// measure opens n drifts with a cause, clears them, and checks the outcome.
func measure(ctx context.Context, program string, c cause, n int) (r result, err error) {
	k, err := site.OpenKeyed(ctx, program, configuration())
	if err != nil {
		return r, err
	}
	defer func() { err = errors.Join(err, k.Close(context.WithoutCancel(ctx))) }()
	if err := k.Start(ctx); err != nil {
		return r, err
	}
	if err := flooder.openDrifts(ctx, k.Running, c, n); err != nil {
		return r, err
	}
	cleared, served := make(chan struct{}), make(chan error)
	go func() { served <- bystander.keepSending(ctx, k.Running, cleared, &r.waits) }()
	began := time.Now()
	_, err = k.Run(ctx, "--data-dir", k.Running.DataDir(), "drift", "resolve", flooder.id, c.name)
	r.total = time.Since(began)
	close(cleared)
	if err := errors.Join(err, <-served); err != nil {
		return r, err
	}
	var closed, documents int
	err = k.Site.Pool.QueryRow(ctx, `
		select count(*), max(updated_at) - (select applied_at from partner where partner_id = $1),
			(select count(*) from document where partner_id = $1)
		from drift_alert where state = 'resolved'`, flooder.id).Scan(&closed, &r.reevaluation, &documents)
	if want := n + n*c.posts; err == nil && (closed != n || documents != want) {
		err = fmt.Errorf("%s: %d of %d drifts are closed, and there are %d documents instead of %d", c.name, closed, n, documents, want)
	}
	return r, err
}
