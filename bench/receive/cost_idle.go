package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"text/tabwriter"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/bench/site"
	"github.com/edigw/edigw/internal/outbound/targets"
)

// idleStatements returns the statements a minute that each run's gateway executes without work, and lists those of the
// first run on standard error. It counts for the given time, after a sixth of it in which earlier work can end.
func idleStatements(ctx context.Context, runs []*costRun, idle time.Duration) ([]float64, error) {
	for _, r := range runs {
		if _, err := r.site.Pool.Exec(ctx, `create extension if not exists pg_stat_statements`); err != nil { // a write
			return nil, err
		}
	}
	if err := sleep(ctx, idle/6); err != nil {
		return nil, err
	}
	for _, r := range runs {
		if _, err := r.site.Pool.Exec(ctx, `select pg_stat_statements_reset()`); err != nil {
			return nil, err
		}
	}
	if err := sleep(ctx, idle); err != nil {
		return nil, err
	}
	rates := make([]float64, len(runs))
	for i, r := range runs {
		rows, err := r.site.Pool.Query(ctx, `
			select calls, left(trim(regexp_replace(query, '\s+', ' ', 'g')), 110) from pg_stat_statements
			where query !~ 'pg_stat_statements' order by calls desc, 2`)
		if err != nil {
			return nil, err
		}
		var calls int64
		var statement string
		if _, err := pgx.ForEachRow(rows, []any{&calls, &statement}, func() error {
			rates[i] += float64(calls) / idle.Minutes()
			if i == 0 {
				fmt.Fprintf(os.Stderr, "%6d %s\n", calls, statement)
			}
			return nil
		}); err != nil {
			return nil, err
		}
	}
	return rates, nil
}

// idling measures and prints only the idle statements and the latency of first documents.
func (b *bench) idling(ctx context.Context, p costPlan) (err error) {
	if p.idle <= 0 {
		return errors.New("-what idle needs a positive -idle")
	}
	programs, remove, err := b.builtPrograms(ctx)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, remove()) }()
	p.programs, p.plain, p.rounds = programs, !b.checks, b.rounds
	results := make([]costs, len(programs))
	if err := p.measureIdle(ctx, results); err != nil {
		return err
	}
	if err := p.measureERP(ctx, results); err != nil {
		return err
	}
	w := tabwriter.NewWriter(os.Stdout, 0, 0, 2, ' ', 0)
	for i, c := range results {
		fmt.Fprintf(w, "\n%s: %.0f idle statements a minute, %.0f with an ERP\n", filepath.Base(programs[i]), c.idle, c.idleWithERP)
		fmt.Fprintf(w, "%d first documents, ms\tfastest\tmedian\tslowest\n", p.rounds)
		for route, name := range []string{"one gateway", "through a second gateway"} {
			printSpread(w, name+", subscriber", c.first[route].subscriber)
			printSpread(w, name+", ERP", c.first[route].erp)
		}
	}
	return w.Flush()
}

func printSpread(to io.Writer, name string, samples []float64) {
	fmt.Fprintf(to, "%s\t%.0f\t%.0f\t%.0f\n", name, slices.Min(samples), median(samples), slices.Max(samples))
}

// measureIdle counts the statements of gateways without an ERP that have received a few invoices.
func (p costPlan) measureIdle(ctx context.Context, results []costs) (err error) {
	runs := make([]*costRun, len(p.programs))
	for i, program := range p.programs {
		r := &costRun{}
		runs[i] = r
		defer func() { err = errors.Join(err, r.close()) }()
		o := site.Options{Partners: partnersYAML(costPartners), Settings: meteredSettings, Program: program, Plain: p.plain}
		if err := r.start(ctx, o); err != nil {
			return err
		}
		if err := r.send(1, costPartners); err != nil {
			return err
		}
	}
	idle, err := idleStatements(ctx, runs, p.idle)
	for i, rate := range idle {
		results[i].idle = rate
	}
	return err
}

func sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(d):
		return nil
	}
}

// latency holds the milliseconds from the request until the arrival of each first document.
type latency struct{ subscriber, erp []float64 }

// erpSide is one program's part in measureERP.
type erpSide struct {
	pipelineRun
	first    *latency
	events   chan time.Time // when the subscriber got each document
	prepared [][]byte       // invoices whose orders have been received
}

// pollingJitter varies the moment of a first document, so that it does not always meet the same phase of a poller.
const pollingJitter = 2 * time.Second

// measureERP measures an idle gateway with payment checks and an ERP destination: its statements, and then how soon it
// delivers a first document. In another installation of each program, a second gateway receives the documents. All of
// them idle at the same time.
func (p costPlan) measureERP(ctx context.Context, results []costs) (err error) {
	var sides []*erpSide
	var alone []*costRun
	for i, program := range p.programs {
		for route := range results[i].first {
			s := &erpSide{pipelineRun: pipelineRun{pipelineCase: pipelineCase{partners: 1}, program: program}, first: &results[i].first[route]}
			sides = append(sides, s)
			defer func() { err = errors.Join(err, s.close()) }()
			if err := s.prepare(ctx, p.rounds); err != nil {
				return err
			}
			if route == 0 {
				alone = append(alone, &s.costRun)
			} else if s.gateway, err = s.startGateway(ctx, program); err != nil {
				return err
			}
		}
	}
	idle, err := idleStatements(ctx, alone, p.idle)
	if err != nil {
		return err
	}
	for i, rate := range idle {
		results[i].idleWithERP = rate
	}
	for _, s := range sides {
		if err := s.subscribe(ctx); err != nil {
			return err
		}
	}
	return p.firstDocuments(ctx, sides)
}

// firstDocuments measures each side's latencies.
func (p costPlan) firstDocuments(ctx context.Context, sides []*erpSide) error {
	for round := range p.rounds {
		if err := sleep(ctx, p.quiet); err != nil {
			return err
		}
		for _, s := range inTurn(sides, round) {
			time.Sleep(rand.N(pollingJitter))
			if err := s.timeDocument(ctx, s.first); err != nil {
				return fmt.Errorf("%s: %w", s.program, err)
			}
		}
	}
	return nil
}

// prepare starts the gateway, prepares the given number of invoices, and hands over another one to warm up.
func (s *erpSide) prepare(ctx context.Context, invoices int) error {
	if err := s.open(ctx, "EDIGW_SECRET_HOOK="+targets.NewWebhookSecret()); err != nil {
		return err
	}
	var orders [][]byte
	for n := range int64(1 + invoices) {
		order, invoice := orderedInvoice(senderNumber(0).address, n+1)
		orders = append(orders, order)
		s.prepared = append(s.prepared, invoice)
	}
	if err := s.post(ctx, orders); err != nil {
		return err
	}
	_, err := s.handOverNext(ctx)
	return err
}

func (s *erpSide) handOverNext(ctx context.Context) (time.Duration, error) {
	return s.handOver(ctx, s.prepared[s.sent:][:1])
}

func (s *erpSide) subscribe(ctx context.Context) error {
	s.events = make(chan time.Time, 1)
	server := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
		select {
		case s.events <- time.Now():
		default: // a repeat
		}
	}))
	s.onClose(func() error {
		server.Close()
		return nil
	})
	file := filepath.Join(s.site.Dir, "subscription.yaml")
	yaml := fmt.Appendf(nil, "name: bench\ntypes: [document.created]\nwebhook: {url: %q, secrets: [hook]}\n", server.URL)
	if err := os.WriteFile(file, yaml, 0o600); err != nil {
		return err
	}
	return s.command(ctx, nil, "subscriptions", "apply", "-f", file)
}

// timeDocument sends one invoice, and adds the times until the subscriber and the ERP have it to l.
func (s *erpSide) timeDocument(ctx context.Context, l *latency) error {
	if len(s.events) > 0 {
		return errors.New("the subscriber got an event without a new document")
	}
	began := time.Now()
	took, err := s.handOverNext(ctx)
	if err != nil {
		return err
	}
	select {
	case at := <-s.events:
		l.subscriber = append(l.subscriber, milliseconds(at.Sub(began)))
		l.erp = append(l.erp, milliseconds(took))
		return nil
	case <-time.After(stallTimeout):
		return fmt.Errorf("the subscriber got no event: %s", s.gateway.Log())
	case <-ctx.Done():
		return ctx.Err()
	}
}
