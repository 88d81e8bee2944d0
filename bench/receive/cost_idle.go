package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"time"

	"github.com/edigw/edigw/targets"
)

// idleStatements returns the statements a minute that each run's gateway executes without work. It counts for the given
// time, after a sixth of it in which earlier work can end.
func idleStatements(ctx context.Context, runs []*costRun, idle time.Duration) ([]float64, error) {
	if err := sleep(ctx, idle/6); err != nil {
		return nil, err
	}
	for _, r := range runs {
		if _, err := r.site.Pool.Exec(ctx, `create extension if not exists pg_stat_statements; select pg_stat_statements_reset()`); err != nil {
			return nil, err
		}
	}
	if err := sleep(ctx, idle); err != nil {
		return nil, err
	}
	rates := make([]float64, len(runs))
	for i, r := range runs {
		n, err := r.site.Count(ctx, `select coalesce(sum(calls), 0)::bigint from pg_stat_statements where query !~ 'pg_stat_statements'`)
		if err != nil {
			return nil, err
		}
		rates[i] = float64(n) / idle.Minutes()
	}
	return rates, nil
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
	*costs
	events   chan time.Time // when the subscriber got each document
	prepared [][]byte       // invoices whose orders have been received
}

// pollingJitter varies the moment of a first document, so that it does not always meet the same phase of a poller.
const pollingJitter = 2 * time.Second

// measureERP measures an idle gateway with payment checks and an ERP destination: its statements, and then how soon it
// delivers a first document. It repeats the latter with a second gateway that receives the documents.
func (p costPlan) measureERP(ctx context.Context, results []costs) (err error) {
	sides := make([]*erpSide, len(p.programs))
	runs := make([]*costRun, len(sides))
	for i, program := range p.programs {
		s := &erpSide{pipelineRun: pipelineRun{pipelineCase: pipelineCase{partners: 1}, program: program}, costs: &results[i]}
		sides[i], runs[i] = s, &s.costRun
		defer func() { err = errors.Join(err, s.close()) }()
		if err := s.prepare(ctx, len(s.first)*p.rounds); err != nil {
			return err
		}
	}
	idle, err := idleStatements(ctx, runs, p.idle)
	if err != nil {
		return err
	}
	for i, s := range sides {
		s.idleWithERP = idle[i]
		if err := s.subscribe(ctx); err != nil {
			return err
		}
	}
	if err := p.firstDocuments(ctx, sides, 0); err != nil {
		return err
	}
	for _, s := range sides {
		if s.gateway, err = s.startGateway(ctx, s.program); err != nil {
			return err
		}
	}
	return p.firstDocuments(ctx, sides, 1)
}

// firstDocuments fills element i of each side's latencies.
func (p costPlan) firstDocuments(ctx context.Context, sides []*erpSide, i int) error {
	for round := range p.rounds {
		if err := sleep(ctx, p.quiet); err != nil {
			return err
		}
		for _, s := range inTurn(sides, round) {
			time.Sleep(rand.N(pollingJitter))
			if err := s.timeDocument(ctx, &s.first[i]); err != nil {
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
