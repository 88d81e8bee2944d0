package main

import (
	"context"
	"errors"
	"net/http"
	"sync"
	"time"
)

// smallInvoices measures the CPU time of a 20-line invoice until the background jobs have caught up.
func (b *bench) smallInvoices(ctx context.Context, sides []*side) error {
	receive := func(s *side, invoices int64) error {
		jobs, err := jobsOf(ctx, s.site)
		if err := errors.Join(err, s.send(costClients, invoices)); err != nil {
			return err
		}
		return s.await(ctx, jobs...)
	}
	totals := map[*side]*resources{}
	for _, s := range sides {
		totals[s] = &resources{}
		if err := receive(s, b.scaled(500)); err != nil {
			return err
		}
	}
	err := inRounds(b.rounds, sides, func(s *side) error {
		n, total := b.scaled(2000), totals[s]
		before := *total
		err := s.meter(ctx, total, n, func() error { return receive(s, n) })
		gateway, database := total.gateway-before.gateway, total.database-before.database
		s.record("CPU for a 20-line invoice at 32 clients, ms", milliseconds(gateway+database)/float64(n))
		s.record("  gateway", milliseconds(gateway)/float64(n))
		s.record("  database", milliseconds(database)/float64(n))
		return err
	})
	if err != nil {
		return err
	}
	return inRounds(1, sides, func(s *side) error {
		err := s.meterAutovacuum(ctx, totals[s])
		s.record("  mean of all rounds, with autovacuum's next pass", totals[s].cpuEach())
		return err
	})
}

// flood measures a partner with eight clients while another sends new invoices from 256.
func (b *bench) flood(ctx context.Context, sides []*side) error {
	calm := load{Clients: limitClients, First: quiet}
	return inRounds(b.rounds, sides, func(s *side) error {
		alone, _, err := b.deliveryRates(ctx, s, calm)
		if err != nil {
			return err
		}
		rates, refused, err := b.deliveryRates(ctx, s, calm, load{Clients: stormClients, First: stormy})
		s.record("A quiet partner's share of deliveries beside a flood", rates[quiet]/(rates[quiet]+rates[stormy]))
		s.record("  part of its rate that it keeps", rates[quiet]/alone[quiet])
		s.record("  its refused requests", float64(refused))
		s.record("  invoices a second of both partners", rates[quiet]+rates[stormy])
		return err
	})
}

// deliveryRates runs loads at the same time. It returns the invoices a second of the partners quiet and stormy while all
// loads are running, and the refused requests of the first load.
func (b *bench) deliveryRates(ctx context.Context, s *side, loads ...load) (rates [2]float64, refused int64, err error) {
	const lead, tail = 700 * time.Millisecond, 200 * time.Millisecond
	window := time.Duration(b.seconds * float64(time.Second))
	results, errs := make([]figures, len(loads)), make([]error, len(loads))
	var wg sync.WaitGroup
	for i, l := range loads {
		l.Address, l.Senders, l.Status, l.Lenient = s.gateway.Address, 1, http.StatusCreated, true
		l.Seconds = (lead + window + tail).Seconds()
		l.From, l.Most = s.payloads+1, 200_000
		s.payloads += l.Most
		wg.Go(func() { results[i], errs[i] = b.generated(ctx, l) })
	}
	var counts [2][2]float64
	var at [2]time.Time
	for i, pause := range []time.Duration{lead, window} {
		time.Sleep(pause)
		err = errors.Join(err, s.site.Pool.QueryRow(ctx, `
			select now(), count(*) filter (where partner_id = $1), count(*) filter (where partner_id <> $1) from document`,
			senderNumber(quiet).id).Scan(&at[i], &counts[i][quiet], &counts[i][stormy]))
	}
	wg.Wait()
	for _, f := range results {
		s.sent += f.Messages
	}
	for partner := range rates {
		rates[partner] = (counts[1][partner] - counts[0][partner]) / at[1].Sub(at[0]).Seconds()
	}
	return rates, results[0].TryAgain, errors.Join(append(errs, err)...)
}
