package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/bench/site"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/store/receiptlog"
)

// drill is one run.
type drill struct {
	deliveries, failovers, rate int
	out                         io.Writer

	*cluster
	load    *load
	started time.Time
}

// failover records the course of one failover.
type failover struct {
	fault       string
	from        *host
	injected    time.Time
	promotion   promotion
	resumed     time.Time // a partner received the first receipt for a new invoice
	lastGateway time.Time // every gateway has accepted a new invoice
}

func (d *drill) printf(format string, args ...any) {
	fmt.Fprintf(d.out, "%4.0fs: %s\n", time.Since(d.started).Seconds(), fmt.Sprintf(format, args...))
}

func (d *drill) run(ctx context.Context, dir string) (err error) {
	d.started = time.Now()
	if d.cluster, err = newCluster(ctx, dir); err != nil {
		return err
	}
	d.load = &load{url: "https://" + d.endpoint(d.balancer, 443), plain: d.newClient(sendTimeout)}
	webhook := httptest.NewServer(d.load)
	defer webhook.Close()
	defer func() { err = errors.Join(err, d.stop()) }()
	if err := d.start(ctx); err != nil {
		return err
	}
	if err := d.configure(ctx, webhook.URL); err != nil {
		return err
	}
	d.printf("started HAProxy, 3 gateways and 3 hosts with PostgreSQL, Patroni and etcd")

	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	stop, stopped := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(stopped)
		d.load.run(ctx, d.rate, stop, cancel)
	}()
	var failovers []failover
	for i := range d.failovers {
		if err := d.awaitDeliveries(ctx, d.deliveries*(2*i+1)/(2*d.failovers)); err != nil {
			return err
		}
		f, err := d.failOver(ctx, faults[i%len(faults)])
		if err != nil {
			return fmt.Errorf("failover %d (%s): %w", i+1, f.fault, err)
		}
		failovers = append(failovers, f)
	}
	if err := d.awaitDeliveries(ctx, d.deliveries); err != nil {
		return err
	}
	close(stop)
	if err := d.await(ctx, "the last acknowledgements", func() error {
		select {
		case <-stopped:
			return context.Cause(ctx)
		default:
			return errors.New("deliveries are still being retried")
		}
	}); err != nil {
		return err
	}
	return d.verify(ctx, failovers)
}

// configure creates the partners and the subscription, and waits until every gateway knows them.
func (d *drill) configure(ctx context.Context, webhook string) error {
	certificate, err := newIdentity(partnerID(0), nil)
	if err != nil {
		return err
	}
	d.load.withClientCert = d.newClient(sendTimeout, certificate.Certificate)
	if err := d.onPrimary(ctx, func(pool *pgxpool.Pool) error {
		if err := (&site.Site{Pool: pool}).Connect(ctx, partnersYAML(certificate)); err != nil {
			return err
		}
		return pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error {
			_, err := outbox.PutTx(ctx, tx, outbox.Spec{Name: "erp", From: outbox.FromBeginning, Types: []string{"document.created"},
				Webhook: &outbox.WebhookSpec{URL: webhook, Secrets: []string{"hook"}}})
			return err
		})
	}); err != nil {
		return err
	}
	for _, h := range d.gateways {
		direct, probe := &load{url: "https://" + d.endpoint(h, 8443), plain: d.client}, nthDelivery(1)
		if err := d.await(ctx, h.name+" to load the partners", func() error {
			status, body, err := direct.post(ctx, probe)
			if err == nil && status >= http.StatusMultipleChoices {
				err = fmt.Errorf("%d %s", status, body)
			}
			return err
		}); err != nil {
			return err
		}
	}
	return nil
}

func (d *drill) onPrimary(ctx context.Context, use func(*pgxpool.Pool) error) error {
	primary, err := d.awaitHealthy(ctx)
	if err != nil {
		return err
	}
	return d.connect(ctx, primary, "edigw", use)
}

// awaitDeliveries waits until want deliveries are acknowledged. It times out only if there is no progress.
func (d *drill) awaitDeliveries(ctx context.Context, want int) error {
	for have := 0; have < want; {
		if err := d.await(ctx, "more acknowledgements", func() error {
			acks, _, _ := d.load.seen()
			if len(acks) < min(want, have+d.rate) {
				return fmt.Errorf("%d of %d deliveries are acknowledged", len(acks), want)
			}
			have = len(acks)
			return nil
		}); err != nil {
			return err
		}
	}
	return nil
}

// failOver injects a fault and ends it only when every gateway has recovered without the old primary.
func (d *drill) failOver(ctx context.Context, fault fault) (f failover, err error) {
	f.fault = fault.name
	if f.from, err = d.awaitHealthy(ctx); err != nil {
		return f, err
	}
	f.injected = time.Now()
	repair, err := fault.inject(d.cluster, ctx, f.from)
	if err != nil {
		return f, err
	}
	if err := d.await(ctx, "a promotion", func() error {
		list, err := d.promotions(f.injected)
		if len(list) == 0 {
			return errors.Join(err, errors.New("no standby was promoted"))
		}
		f.promotion = list[0]
		return nil
	}); err != nil {
		return f, err
	}
	if err := d.await(ctx, "receiving to resume", func() error { return d.resumed(&f) }); err != nil {
		return f, err
	}
	acks, _, _ := d.load.seen()
	d.printf("%s on %s: %s promoted, receiving resumed %.1f s later; %d deliveries so far",
		f.fault, f.from.name, f.promotion.host.name, f.resumed.Sub(f.promotion.at).Seconds(), len(acks))
	if err := repair(); err != nil {
		return f, err
	}
	return f, d.connect(ctx, f.promotion.host, "edigw", func(pool *pgxpool.Pool) error { return notHeld(ctx, pool) })
}

// resumed records when receiving resumed after the promotion, or returns an error if it has not yet on every gateway.
func (d *drill) resumed(f *failover) error {
	acks, _, _ := d.load.seen()
	i := slices.IndexFunc(acks, func(a acknowledgement) bool { return a.first && a.at.After(f.promotion.at) })
	if i < 0 {
		return errors.New("no new invoice was accepted")
	}
	f.resumed, f.lastGateway = acks[i].at, acks[i].at
	for _, h := range d.gateways {
		var first time.Time
		if err := receiptlog.Last(h.path("/var/lib/edigw/receipts"), f.promotion.at, func(e *receiptlog.Entry) {
			if first.IsZero() && e.Verdict == string(gateway.First) {
				first = e.At
			}
		}); err != nil {
			return err
		}
		if first.IsZero() {
			return fmt.Errorf("%s has accepted no new invoice", h.name)
		}
		if first.After(f.lastGateway) {
			f.lastGateway = first
		}
	}
	return nil
}

// notHeld returns an error if outbound delivery is waiting for an operator.
func notHeld(ctx context.Context, pool *pgxpool.Pool) error {
	hold, err := outbox.Outgoing{Pool: pool}.Standing(ctx)
	if err == nil && hold.Held {
		err = errors.New("outbound delivery is held: " + hold.Reason)
	}
	return err
}

// verify waits for the remaining events, prints the results and returns the violations.
func (d *drill) verify(ctx context.Context, failovers []failover) error {
	errs := []error{d.await(ctx, "the remaining events", func() error {
		acks, arrivals, _ := d.load.seen()
		if _, pending := eventsDelivered(acks, arrivals, time.Now()); pending > 0 {
			return fmt.Errorf("%d events have not arrived", pending)
		}
		return nil
	})}
	var stored []document
	if err := d.onPrimary(ctx, func(pool *pgxpool.Pool) error {
		errs = append(errs, notHeld(ctx, pool))
		rows, err := pool.Query(ctx, `select number, document_id::text from document`)
		if err == nil {
			stored, err = pgx.CollectRows(rows, pgx.RowToStructByPos[document])
		}
		return err
	}); err != nil {
		return errors.Join(append(errs, err)...)
	}
	promotions, err := d.promotions(d.started)
	acks, arrivals, retries := d.load.seen()
	errs = append(errs, err, check(acks, stored, arrivals))

	const row = "%2v  %-17v  %9v  %9v  %12v  %16v\n"
	fmt.Fprintln(d.out, "\nSeconds from the fault to the promotion, and from the promotion to the rest:")
	fmt.Fprintf(d.out, row, "", "Fault", "Promotion", "Receiving", "All gateways", "Events caught up")
	for i, f := range failovers {
		after := func(t time.Time) string { return fmt.Sprintf("%.1f", t.Sub(f.promotion.at).Seconds()) }
		events := "never"
		if last, pending := eventsDelivered(acks, arrivals, f.resumed); pending == 0 {
			events = after(last)
		}
		fmt.Fprintf(d.out, row, i+1, f.fault, fmt.Sprintf("%.1f", f.promotion.at.Sub(f.injected).Seconds()),
			after(f.resumed), after(f.lastGateway), events)
	}
	fmt.Fprintln(d.out)
	d.printf("%d deliveries acknowledged, %d attempts retried, %d documents stored, %d events received, %d promotions",
		len(acks), retries, len(stored), len(arrivals), len(promotions))
	if err := errors.Join(errs...); err != nil {
		return err
	}
	d.printf("ok: no document or event lost, no document doubled, outbound delivery never held")
	return nil
}
