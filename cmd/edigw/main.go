// Command edigw runs the EDI gateway and provides its command-line tools. See package internal/cli for the commands.
package main

import (
	"context"
	"os"
	"os/signal"
	"runtime/debug"
	"syscall"

	"github.com/edigw/edigw/internal/cli"
	"github.com/edigw/edigw/internal/format/unwrap/pdf"
	"github.com/edigw/edigw/internal/inbound/admission"
	"github.com/edigw/edigw/internal/platform/tracing/otlp"
)

// version is the commit or release tag, set at link time with -X main.version=VERSION.
var version string

// gcPercent trades memory below the limit for CPU. At Go's default of 100, collection takes an eighth of the CPU.
const gcPercent = 600

func main() {
	pdf.Isolate()
	tuneGC()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	// The first signal starts a graceful shutdown. Restoring the default handler lets a second one end the process.
	context.AfterFunc(ctx, stop)
	code := cli.Main(ctx, version, otlp.Open)
	stop()
	os.Exit(code)
}

// tuneGC applies the defaults for GOMEMLIMIT and GOGC. The memory limit is soft: a burst is collected more often, not
// rejected.
func tuneGC() {
	if _, set := os.LookupEnv("GOMEMLIMIT"); !set {
		debug.SetMemoryLimit(admission.DefaultMemory)
	}
	if _, set := os.LookupEnv("GOGC"); !set {
		debug.SetGCPercent(gcPercent)
	}
}
