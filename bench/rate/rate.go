// Package rate measures how fast programs receive distinct, pre-generated messages. It reports edigw's rate as a
// fraction of an upper bound. The bound is the rate that would be reached if each message required only its
// cryptographic operations and the minimum database writes (see package limit).
//
// Rounds are interleaved so that background load affects all receivers equally, and medians are reported. A negative
// response aborts the run. A benchmark must call Main first.
package rate

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"regexp"
	"runtime"
	"slices"
	"sync"
	"time"

	"github.com/edigw/edigw/bench/limit"
	"github.com/edigw/edigw/bench/site"
)

// Receiver is a program under test.
type Receiver struct {
	Name  string
	URL   string
	Fresh bool // the program closes each connection after responding, without notifying the client
	// CPU returns the CPU time used so far by the program and by its database.
	CPU func() (program, database time.Duration, err error)
	// Checkpoint is called before each measurement of a build of edigw. It is nil for a peer.
	Checkpoint func(context.Context) error
	// NoJIT excludes the program from the warm-up rounds. Like all receivers, it gets one unrecorded round of each load.
	NoJIT bool
	// Validates marks a peer that also parses and validates invoices. It gets only loads of mapped invoices. It shares its
	// process with another peer, which would recognise a repeated message, so its messages have numbers of their own.
	Validates bool
}

func (r Receiver) isPeer() bool { return r.Checkpoint == nil }

// Peer returns a receiver that runs as process pid and has no database.
func Peer(name, url string, pid int) Receiver {
	return Receiver{Name: name, URL: url, CPU: func() (program, database time.Duration, err error) {
		program, err = site.CPU(pid)
		return program, 0, err
	}}
}

// Gateway returns the receiver at the given path of a running edigw.
func Gateway(name, path string, k *site.Keyed) Receiver {
	return Receiver{Name: name, URL: "http://" + k.Running.Address + path, CPU: k.Site.CPU(k.Running), Checkpoint: k.Site.Checkpoint,
		NoJIT: true}
}

// Load is one kind of message.
type Load struct {
	Name     string
	Messages int // per round
	Lines    int // lines per invoice, used to measure the database limit; 0 unless the load is of mapped invoices
	Invoices int // invoices per message
	// Make returns message n, which differs from all other messages. It is called concurrently.
	Make func(n int) (Message, error)
	// Crypto performs only the cryptographic operations needed for one message. It is called concurrently.
	Crypto func() error
	// Bounded also measures the upper bound: the rate that the bare cryptography and the least database work allow.
	Bounded bool
	// Bar and Times were targets, and are no longer checked. A positive Bar implies Bounded.
	Bar, Times float64
}

// Clients is the number of concurrent clients.
const Clients = 8

// Bench describes a benchmark run.
type Bench struct {
	Receivers []Receiver // the first receiver is edigw
	Limit     limit.Program
	Rounds    int
	Warm      int    // number of warm-up rounds, which use the first load even if it is not selected
	Only      string // a regular expression that selects loads by name; "" selects all
	Out       io.Writer
	// Checkpoint, if set, replaces the first receiver's Checkpoint.
	Checkpoint func(context.Context) error
}

// cryptoMessages are how many messages' cryptography each core does for a figure.
const cryptoMessages = 100

// Run measures each load and prints a table of its results.
func (b *Bench) Run(ctx context.Context, loads []Load) error {
	only, err := regexp.Compile(b.Only)
	if err != nil {
		return fmt.Errorf("-load: %w", err)
	}
	if b.Checkpoint != nil {
		b.Receivers[0].Checkpoint = b.Checkpoint
	}
	first := loads[0]
	if loads = slices.DeleteFunc(slices.Clone(loads), func(l Load) bool { return !only.MatchString(l.Name) }); len(loads) == 0 {
		return fmt.Errorf("-load %q matches no workload", b.Only)
	}
	number := 1
	// A JVM needs many messages to compile its code, so the warm-up does not depend on the selection.
	for range b.Warm {
		fmt.Fprintln(os.Stderr, "warming up")
		if err := b.round(ctx, first, b.receiversOf(first), &number, true, nil); err != nil {
			return fmt.Errorf("warm up: %w", err)
		}
	}
	for _, l := range loads {
		l.Bounded = l.Bounded || l.Bar > 0
		receivers := b.receiversOf(l)
		r := &result{load: l, receivers: make([]measurements, len(receivers))}
		for round := range 1 + b.Rounds { // round 0 is not recorded
			fmt.Fprintf(os.Stderr, "%s: round %d of %d\n", l.Name, round, b.Rounds)
			if err := b.round(ctx, l, receivers, &number, round == 0, r); err != nil {
				return fmt.Errorf("%s: %w", l.Name, err)
			}
		}
		if err := r.print(b.Out, receivers); err != nil {
			return err
		}
	}
	return nil
}

// receiversOf returns the receivers that get a load.
func (b *Bench) receiversOf(l Load) []Receiver {
	return slices.DeleteFunc(slices.Clone(b.Receivers), func(to Receiver) bool { return to.Validates && l.Lines == 0 })
}

// round measures every receiver once, and adds the measurements to r unless warms is set. r is nil during the warm-up.
func (b *Bench) round(ctx context.Context, l Load, receivers []Receiver, number *int, warms bool, r *result) error {
	list, err := l.made(*number)
	if err != nil {
		return err
	}
	*number += l.Messages
	if !warms && l.Bounded {
		crypto, err := l.cryptography()
		if err != nil {
			return err
		}
		b.Limit.Lines = l.Lines
		m, err := b.Limit.Measure(ctx)
		if err != nil {
			return err
		}
		r.crypto, r.single, r.least = append(r.crypto, crypto), append(r.single, m.Rates[limit.Single]), append(r.least, m.CPU)
	}
	for i, to := range receivers {
		if r == nil && to.NoJIT {
			continue
		}
		messages := list
		if to.Validates {
			if messages, err = l.made(*number); err != nil {
				return err
			}
			*number += l.Messages
		}
		m, err := b.measure(ctx, to, messages)
		if err != nil {
			return fmt.Errorf("%s: %w", to.Name, err)
		}
		if to.isPeer() { // these figures level off when the peer is warm
			fmt.Fprintf(os.Stderr, "  %s: %.1f ms of CPU time a message\n", to.Name, milli(m.cpu()))
		}
		if !warms {
			r.receivers[i] = append(r.receivers[i], m)
		}
	}
	return nil
}

// cryptography is the processor time that the cryptography of a message takes where all
// cores do nothing else: a core of which each half is busy takes longer for each.
func (l Load) cryptography() (time.Duration, error) {
	workers := runtime.NumCPU()
	errs := make([]error, workers)
	before, err := site.OwnCPU()
	if err != nil {
		return 0, err
	}
	var wg sync.WaitGroup
	for worker := range workers {
		wg.Go(func() {
			for range cryptoMessages {
				if errs[worker] = l.Crypto(); errs[worker] != nil {
					return
				}
			}
		})
	}
	wg.Wait()
	after, err := site.OwnCPU()
	return (after - before) / time.Duration(workers*cryptoMessages), errors.Join(append(errs, err)...)
}

// made are the messages of a round, numbered from that on.
func (l Load) made(from int) ([]Message, error) {
	list, errs := make([]Message, l.Messages), make([]error, l.Messages)
	var wg sync.WaitGroup
	for worker := range Clients {
		wg.Go(func() {
			for i := worker; i < l.Messages; i += Clients {
				list[i], errs[i] = l.Make(from + i)
			}
		})
	}
	wg.Wait()
	return list, errors.Join(errs...)
}

// measurement is what one posting came to, with the processor time of each part.
type measurement struct {
	figures
	program, database time.Duration
}

func (b *Bench) measure(ctx context.Context, to Receiver, list []Message) (m measurement, err error) {
	for _, build := range b.Receivers { // so that no database writes in the background
		if build.isPeer() {
			continue
		}
		if err := build.Checkpoint(ctx); err != nil {
			return m, err
		}
	}
	program, database, err := to.CPU()
	if err != nil {
		return m, err
	}
	if m.figures, err = (posting{URL: to.URL, Fresh: to.Fresh, Clients: Clients, Messages: list}).posted(ctx); err != nil {
		return m, err
	}
	m.program, m.database, err = to.CPU()
	m.program, m.database = m.program-program, m.database-database
	return m, err
}

// cores is how many messages can be worked on at the same moment.
func cores() float64 { return float64(runtime.NumCPU()) }
