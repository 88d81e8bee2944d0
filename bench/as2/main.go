// Command as2 has other people's AS2 speak with ours, over real sockets and as
// processes of their own, and says of every combination whether it holds:
//
//   - pyas2lib (PyPI), in every combination of signing, encryption, compression and the
//     ways to ask for an MDN; phase2 and Apache Camel (Maven), libas2 (npm), openssl and OpenAS2
//     (Maven, the whole server), in what they add; and a connection that is cut before the MDN;
//   - what a receiver has understood is held against what was sent, byte for byte, and
//     its MDN by the sender's own check of signature and MIC;
//   - edigw sends to the receivers of phase2, pyas2lib, OpenAS2 and libas2, and judges
//     their MDNs; functional acknowledgements leave by themselves, and the receivers bring
//     their MDNs to edigw's /as2;
//   - documents submitted through the API reach OpenAS2, phase2, pyas2lib and Camel, and OpenSSL
//     verifies the stored MDNs;
//   - OpenAS2 sends for one supplier to two organisations, and gets an 824 from each.
//
// Usage:
//
//	go run ./bench/as2 [-peers-only] [-short] [-by pyas2] [-dir bin/peers]
//	go run ./bench/as2 -cutover [-short]
//	go run ./bench/as2 -onboarding
//	go run ./bench/as2 -renewal
//	go run ./bench/as2 -rate [-rounds 5] [-compare NAME=PATH]
//	go run ./bench/as2 -send-rate [-rounds 5] [-messages 400]
//	go run ./bench/as2 -send-bytes 1073741824
//	go run ./bench/as2 -backlog 21000 [-window 9s]
//
// With -peers-only the peers receive, which shows that they and their keys are as
// they should be before anyone is measured with them. With -short a few combinations
// stand for the others (few.go), as every change has to pass; libas2 is
// not fetched then. With -rate edigw, phase2, OpenAS2 and pyas2lib receive the same messages by
// turns (package rate). With -send-rate edigw and OpenAS2 send the same documents to one
// receiver. With -send-bytes edigw sends one large interchange, and its peak memory is reported.
// With -cutover, edigw replaces OpenAS2 (package cutover). -short includes a small cut-over.
// With -onboarding, only OpenAS2 sends, to partners from `partners add`. The full run includes that.
// With -renewal, only OpenAS2 sends, with an unannounced certificate (package renewal). The full run includes that too.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"time"

	"github.com/edigw/edigw/bench/peers"
	"github.com/edigw/edigw/bench/rate"
)

func main() {
	rate.Main(isProcessed)
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	r := run{Tally: peers.Tally{Out: os.Stdout, Columns: 92}}
	flag.StringVar(&r.dir, "dir", "bin/peers", "where the peers are fetched to")
	peersOnly := flag.Bool("peers-only", false, "the peers with each other")
	flag.BoolVar(&r.short, "short", false, "the few combinations that stand for the others")
	flag.BoolVar(&r.cutover, "cutover", false, "test only the migration from OpenAS2 to edigw")
	flag.BoolVar(&r.onboarding, "onboarding", false, "test only asynchronous MDNs to OpenAS2 as a newly added partner")
	flag.BoolVar(&r.renewal, "renewal", false, "test only an unannounced renewal of OpenAS2's certificate")
	flag.StringVar(&r.by, "by", "", "only what this sender sends: pyas2, phase2, camel, libas2, openssl, openas2 or edigw")
	flag.BoolVar(&r.rate, "rate", false, "measure how fast edigw, phase2, OpenAS2 and pyas2lib receive the same messages")
	flag.IntVar(&r.rounds, "rounds", 5, "rounds of which -rate shows the medians")
	flag.IntVar(&r.messages, "messages", 400, "messages of 6 KB that -rate sends in a round, and a sixteenth of 1 MB")
	flag.StringVar(&r.limit, "limit", "", "external program that measures the database limit (default: built in)")
	flag.IntVar(&r.warm, "warm", 8, "warm-up rounds of -rate")
	flag.StringVar(&r.program, "edigw", "", "edigw binary to test (default: build the working tree)")
	flag.Var(&r.compared, "compare", "`NAME=PATH` of another edigw binary for -rate to measure; may be repeated")
	flag.StringVar(&r.load, "load", "", "regular expression that selects the workloads of -rate by name, such as '6 KB'")
	flag.BoolVar(&r.sendRate, "send-rate", false, "measure how fast edigw and OpenAS2 send the same documents")
	flag.Int64Var(&r.bigSize, "send-bytes", 0, "measure the memory that edigw needs to send an interchange of this size")
	flag.IntVar(&r.backlog, "backlog", 0, "measure how fast this many queued invoices leave for a slow endpoint")
	flag.DurationVar(&r.window, "window", 9*time.Second, "duration of each measurement of -backlog")
	flag.Parse()
	part := r.withGateway
	switch {
	case r.cutover:
		part = func(ctx context.Context) error { return r.cutOver(ctx, r.program) }
	case r.onboarding:
		part = func(ctx context.Context) error { return r.onboard(ctx, r.program) }
	case r.renewal:
		part = func(ctx context.Context) error { return r.renew(ctx, r.program) }
	case r.rate:
		part = r.measureRates
	case r.sendRate:
		part = r.measureSending
	case r.bigSize > 0:
		part = r.measureBigSending
	case r.backlog > 0:
		part = r.measureQueue
	case *peersOnly:
		part = r.peersOnly
	}
	if r.short && !r.cutover {
		r.Choice = peers.Chosen(few)
	}
	if r.short && (*peersOnly || r.onboarding || r.renewal || r.rate || r.sendRate || r.bigSize > 0 || r.backlog > 0 || r.by != "") {
		fmt.Fprintln(os.Stderr, "as2: -short is one choice of what is done, -peers-only, -rate and -by are others: give one of them")
		os.Exit(2)
	}
	if err := r.do(ctx, part); err != nil {
		fmt.Fprintln(os.Stderr, "as2:", err)
		os.Exit(1)
	}
	if r.Failed() {
		os.Exit(1)
	}
}

type run struct {
	peers.Tally
	load       string // selects the workloads of -rate
	dir        string // of the peers
	by         string // the only sender, "" all
	short      bool   // those of few alone, which are chosen
	work, keys string // folders of this run
	rounds     int    // of -rate
	warm       int    // warm-up rounds of -rate
	program    string // edigw binary; "" builds it
	compared   rate.Builds
	messages   int    // in one of them
	limit      string // path of pg-limit
	rate       bool
	cutover    bool
	onboarding bool
	renewal    bool
	sendRate   bool
	bigSize    int64 // bytes that -send-bytes sends
	backlog    int   // invoices that are queued for a slow endpoint
	window     time.Duration
}

// do fetches the peers, makes keys and plays a part.
func (r *run) do(ctx context.Context, part func(context.Context) error) (err error) {
	c := exec.CommandContext(ctx, "bench/as2/fetch", r.fetched()...)
	c.Stdout, c.Stderr = os.Stderr, os.Stderr
	if err := c.Run(); err != nil {
		return fmt.Errorf("fetch the peers into %s: %w", r.dir, err)
	}
	if r.work, err = os.MkdirTemp("", "interop-as2-"); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(r.work)) }()
	r.keys = filepath.Join(r.work, "keys")
	if err := os.Mkdir(r.keys, 0o700); err != nil {
		return err
	}
	if err := makeKeys(ctx, r.keys); err != nil {
		return err
	}
	if err := part(ctx); err != nil {
		return err
	}
	return r.End()
}
