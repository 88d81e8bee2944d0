//go:build integration && linux

// Package crash_test kills the gateway, cuts its connections and stops its database, then resends as a partner
// would. It uses real processes and a PostgreSQL with production durability, and checks the invariants of
// docs/architecture/testing.md: one effect per message, the committed acknowledgement, and no trace of uncommitted work.
//
// Failures are injected through the build tag "faults". Each case runs once; `make crash` runs each 20 times.
package crash_test

import (
	"flag"
	"fmt"
	"os"
	"sync/atomic"
	"testing"
)

// runs is how often each case is run.
var runs = flag.Int("runs", 1, "how often each case is run")

var ran, failed atomic.Int64

func TestMain(m *testing.M) {
	flag.Parse()
	// The tests wait more than they work.
	if err := flag.Set("test.parallel", "4"); err != nil {
		fmt.Println(err)
		os.Exit(2)
	}
	code := m.Run()
	fmt.Printf("%d runs, %d ok, %d failed\n", ran.Load(), ran.Load()-failed.Load(), failed.Load())
	os.Exit(code)
}

// run is one case, run once: it counts.
func run(t *testing.T, name string, f func(t *testing.T)) {
	t.Run(name, func(t *testing.T) {
		t.Cleanup(func() {
			ran.Add(1)
			if t.Failed() {
				failed.Add(1)
			}
		})
		f(t)
	})
}
