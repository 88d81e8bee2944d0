//go:build integration && long && linux

// Package drill_test runs the whole product through three simulated years. docs/architecture/testing.md describes it.
//
// A history (history_test.go, stories_test.go) says what is owed, sent and decided. A run (run_test.go) plays it against two
// gateways, with or without disturbances (disturbances_test.go). The oracle (oracle_test.go) judges what the ERP books.
// An organisation without payment checks (plain_test.go) and two subscribers (subscribers_test.go) have their own oracles.
// A separate scenario (consumers*_test.go) follows the documents into the programs behind the gateway.
package drill_test

import (
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/edigw/edigw/bench/site"
	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/internal/testkit/planted"
)

var (
	firstSeed   = flag.Uint64("seed", 1, "the first seed")
	seedCount   = flag.Uint64("seeds", 1, "the number of seeds")
	fullSize    = flag.Bool("full", false, "run TestDrill at its full size")
	twice       = flag.Bool("twice", false, "also run each short history without disturbances, and compare")
	withPlanted = flag.Bool("planted", false, "require TestDrill to find each bug in the directory planted")
	binary      = flag.String("program", "", "the edigw binary to test, instead of a build of the working tree")
	keep        = flag.String("keep", "", "an existing directory for each run's database dump and gateway logs; by default, only a failed run saves them, in the temporary directory")
)

var (
	full  = size{invoices: 20_000, suppliers: 20, days: 12, unusual: 10, faults: 100, restores: 5}
	short = size{invoices: 240, suppliers: 8, days: 4, unusual: 80, faults: len(faults), restores: 2}
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// TestDrill is `make drill`. With -twice, its short form is also the property test.
func TestDrill(t *testing.T) {
	program := *binary
	if program == "" {
		program = testkit.Binary(t)
	}
	t.Run("consumers", func(t *testing.T) {
		t.Parallel()
		invoices := short.invoices
		if *fullSize {
			invoices = full.invoices / 10
		}
		playConsumers(t, program, invoices, true, allLosses...).judge()
	})
	if *withPlanted {
		findPlanted(t)
		return
	}
	for seed := *firstSeed; seed < *firstSeed+*seedCount; seed++ {
		t.Run(fmt.Sprint("seed", seed), func(t *testing.T) {
			switch {
			case *fullSize:
				play(t, newHistory(seed, full), program, true).judge()
			case *twice:
				playTwice(t, newHistory(seed, short), program)
			default:
				play(t, newHistory(seed, short), program, true).judge()
			}
		})
	}
}

// consumerBugs has the bugs that the consumers' scenario must find, with the restores that it needs for each.
var consumerBugs = map[string][]loss{"consumer-gets-a-resend-again": {{dataDirectory: true}}, "consumer-skips-purged-events": nil}

// findPlanted removes one fix at a time. Only a violation counts as finding it; a run that breaks down fails the test.
func findPlanted(t *testing.T) {
	bugs, err := planted.Read(os.DirFS(testkit.Root(t, "test/drill")))
	must(t, err)
	for _, bug := range bugs {
		t.Run(bug.Name, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			overlay, err := bug.Overlay(dir)
			must(t, err)
			program := filepath.Join(dir, "edigw")
			must(t, site.Build(t.Context(), program, "-overlay", overlay))
			var r *run
			if losses, ok := consumerBugs[bug.Name]; ok {
				r = playConsumers(t, program, short.invoices, false, losses...).run
			} else {
				r = play(t, newHistory(*firstSeed, short), program, true)
			}
			if len(r.violations) == 0 {
				t.Fatalf("the drill passes although %s", bug.Description)
			}
			t.Logf("%s: %d violations, such as %s", bug.Description, len(r.violations), r.violations[0])
		})
	}
}

func playTwice(t *testing.T, h *history, program string) {
	var runs [2]*run
	var playing sync.WaitGroup
	for n, name := range []string{"calm", "disturbed"} {
		playing.Go(func() {
			t.Run(name, func(t *testing.T) {
				runs[n] = play(t, h, program, n == 1)
				runs[n].judge()
			})
		})
	}
	playing.Wait()
	if !t.Failed() && runs[0] != nil && runs[1] != nil { // -run can select one
		compare(t, runs[0], runs[1])
	}
}

// compare checks that disturbances release nothing more, and reports how many further invoices need a person.
func compare(t *testing.T, calm, disturbed *run) {
	for x, count := range disturbed.released {
		if count > calm.released[x] {
			t.Errorf("%+v (%s) is released %d times, but %d times without disturbances",
				x, calm.byNumber[x.number].debt.Kind, count, calm.released[x])
		}
	}
	further, ordinary := 0, 0
	causes := map[string]int{}
	for number, i := range calm.byNumber {
		hasEntry := func(e *entry) bool { return e.invoice == i }
		if slices.ContainsFunc(disturbed.entries[i.debt], hasEntry) && !slices.ContainsFunc(calm.entries[i.debt], hasEntry) {
			t.Error(disturbed.describe(i, "is booked only with disturbances"))
		}
		if disturbed.queued[number] != "" && calm.queued[number] == "" {
			further++
			causes[i.debt.Kind+": "+disturbed.queued[number]]++
			if i.debt.Kind == "ordinary" {
				ordinary++
			}
		}
	}
	t.Logf("of %d invoices, %d need a person without disturbances, and %d further ones with them (%d ordinary):\n%s",
		len(calm.byNumber), len(calm.queued), further, ordinary, tabulate(causes))
}

// judge reports a run's figures and violations.
func (r *run) judge() {
	ordinary, booked := 0, 0
	for i := range r.sent {
		switch {
		case !i.owed:
			r.counts["invoices not owed"]++
		case r.live(i) != nil:
			r.counts["invoices owed and booked"]++
		default:
			r.counts["invoices owed and in the queue: "+r.queued[i.number]]++
		}
		if i.debt.Kind == "ordinary" {
			ordinary++
			if r.live(i) != nil {
				booked++
			}
		}
	}
	r.t.Logf("%d invoices; %d of %d ordinary ones are booked\n%s", len(r.sent), booked, ordinary, tabulate(r.counts))
	if n := len(r.violations); n > 0 {
		r.t.Fatalf("%d violations:\n%s", n, strings.Join(r.violations[:min(n, 50)], "\n"))
	}
	for _, kind := range purgedKinds {
		if r.counts["purges"] > 0 && r.counts["purged "+kind] == 0 {
			r.t.Errorf("the drill has shown too little: no %s were purged", kind)
		}
	}
	if booked < ordinary*3/4 { // a gateway that blocked everything would satisfy the oracle
		r.t.Error("too few ordinary invoices are booked")
	}
}

func tabulate(counts map[string]int) string {
	var lines []string
	for _, name := range slices.Sorted(maps.Keys(counts)) {
		lines = append(lines, fmt.Sprintf("%6d %s", counts[name], name))
	}
	return strings.Join(lines, "\n")
}
