package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/edigw/edigw/bench/invoic"
	"github.com/edigw/edigw/bench/site"
)

const (
	loneInvoices = 2 * costPartners
	idleTime     = 10 * time.Second // a multiple of the intervals of the frequent background jobs
)

// countPass counts the work of one process.
type countPass func(*countRun, context.Context) ([]countStep, error)

// count prints the work per invoice of each program, in units that do not depend on the machine's speed.
func (b *bench) count(ctx context.Context, passes ...countPass) error {
	var results [][]countStep
	for i, program := range b.programs() {
		profiles := ""
		if b.profiles != "" {
			profiles = filepath.Join(b.profiles, strconv.Itoa(i+1))
			if err := os.MkdirAll(profiles, 0o755); err != nil {
				return err
			}
		}
		var steps []countStep
		for _, pass := range passes {
			counted, err := countWith(ctx, program, profiles, pass)
			if err != nil {
				return err
			}
			for i := range steps {
				counted[i].counts = counted[i].plus(1, steps[i].counts)
			}
			steps = counted
		}
		b.printHeading(i)
		if err := printCounts(os.Stdout, steps); err != nil {
			return err
		}
		results = append(results, steps)
	}
	if len(results) == 1 {
		return nil
	}
	fmt.Printf("\nInstructions relative to %s, without hashing\n", b.against)
	return printCountRatios(os.Stdout, results[0], results[1])
}

// countRun is one pass through the steps, in which either the gateway or the database is counted.
type countRun struct {
	costRun
	program   string
	callgrind callgrind
	profiles  string // the directory that keeps the dumps, or empty

	warm, beforeStep int64 // the invoices that had been stored after the warm-up, and before the current step
}

// countWith runs a pass on a new database. If program is empty, it builds the gateway.
func countWith(ctx context.Context, program, profiles string, pass countPass) (_ []countStep, err error) {
	r := &countRun{costRun: costRun{lenient: true}, program: program, profiles: profiles}
	partners := strings.ReplaceAll(partnersYAML(costPartners), "[INVOIC]\n", "[INVOIC]\ndocuments: {opt_in: [order]}\n")
	settings := map[string]string{"autovacuum": "off", "checkpoint_timeout": "1d", "shared_buffers": "128MB"}
	if r.site, err = site.OpenWith(ctx, site.Options{Partners: partners, Settings: settings, Program: program}); err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, r.site.Close(context.WithoutCancel(ctx))) }()
	if program == "" {
		if r.program, err = r.site.Build(ctx); err != nil {
			return nil, err
		}
	}
	if r.callgrind, err = newCallgrind(filepath.Join(r.site.Dir, "callgrind")); err != nil {
		return nil, err
	}
	return pass(r, ctx)
}

type stepKind int

const (
	warmUpStep    stepKind = iota // prepares and plans the statements, and pauses the background jobs
	idleStep                      // shows the polling that the other steps do not count
	receivingStep                 // sends invoices
	jobStep                       // lets one background job handle the invoices of the receiving steps
)

type step struct {
	name string
	kind stepKind
}

// runSteps passes each step to measure, which must call its work. The first receivingSteps that count are those of a
// lone delivery and of a group.
func (r *countRun) runSteps(ctx context.Context, sendGroups func() error, measure func(s step, work func() error) error) error {
	jobs, err := jobsOf(ctx, r.site)
	run := func(name string, kind stepKind, work func() error) {
		if err != nil {
			return
		}
		fmt.Fprintln(os.Stderr, "step:", name)
		r.beforeStep = r.stored()
		if err = measure(step{name, kind}, work); err != nil {
			err = fmt.Errorf("%s: %w", name, err)
		}
	}
	run("warm-up", warmUpStep, func() error {
		if err := errors.Join(r.sendOrders(ctx), r.send(1, costPartners), r.send(costPartners, 3*costPartners)); err != nil {
			return err
		}
		r.warm = r.stored()
		return errors.Join(r.await(ctx, jobs...), r.pause(ctx, jobs...))
	})
	run("idle", idleStep, func() error { time.Sleep(idleTime); return nil })
	run("lone delivery", receivingStep, func() error { return r.send(1, loneInvoices) })
	run("group", receivingStep, sendGroups)
	for _, j := range jobs {
		run(j.name, jobStep, func() error { return r.catchUp(ctx, j) })
	}
	return err
}

func (r *countRun) stored() int64 { return r.sent - r.skipped }

// invoicesOf returns the number of invoices that a step has just handled.
func (r *countRun) invoicesOf(s step) float64 {
	if s.kind == jobStep {
		return float64(r.stored() - r.warm)
	}
	return float64(r.stored() - r.beforeStep)
}

// keep returns the path under which to save the profile of a step, or "" if it is not wanted.
func (r *countRun) keep(step, process string) string {
	if r.profiles == "" {
		return ""
	}
	return filepath.Join(r.profiles, strings.Fields(step)[0]+"."+process)
}

// sendOrders gives each partner an order, because matching skips partners that have none.
func (r *countRun) sendOrders(ctx context.Context) error {
	for n := range costPartners {
		s := senderNumber(n)
		order := fmt.Sprintf("UNB+UNOC:3+%[1]s:14+%[2]s:14+261129:0915+O1'UNH+1+ORDERS:D:96A:UN:EAN008'BGM+220+ORDER-%[3]d+9'"+
			"DTM+137:20261103:102'NAD+BY+%[1]s::9'NAD+SU+%[2]s::9'LIN+1++9520001001017:EN'QTY+21:6'UNS+S'UNT+9+1'UNZ+1+O1'",
			s.address, invoic.Recipient, n)
		if err := r.deliver(ctx, http.DefaultClient, s, []byte(order)); err != nil {
			return err
		}
	}
	return nil
}

// deliver sends one new interchange.
func (r *costRun) deliver(ctx context.Context, client *http.Client, s sender, text []byte) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+r.gateway.Address+"/in/"+s.id, bytes.NewReader(text))
	if err != nil {
		return err
	}
	request.Header.Set("Authorization", "Bearer "+s.token)
	_, err = fetch(client, request, http.StatusCreated)
	return err
}

// fetch sends a request and returns the body of the response, which must have the given status.
func fetch(client *http.Client, request *http.Request, status int) ([]byte, error) {
	response, err := client.Do(request)
	if err != nil {
		return nil, err
	}
	text, err := io.ReadAll(response.Body)
	if response.StatusCode != status {
		err = fmt.Errorf("%s: status %d: %.400s", request.URL.Path, response.StatusCode, text)
	}
	return text, errors.Join(err, response.Body.Close())
}
