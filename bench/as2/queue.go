package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/edigw/edigw/bench/invoic"
	"github.com/edigw/edigw/bench/site"
)

// The conditions of the queue benchmark.
const (
	endpointDelay   = 300 * time.Millisecond
	manyInFlight    = 16
	despatchTimeout = 20 * time.Second // far less than the backlog takes, which the advice must overtake
)

const despatchAdvice = "UNH+1+DESADV:D:96A:UN'BGM+351+LS-%d+9'DTM+137:20261128:102'RFF+ON:URGENT-%[1]d'CPS+1'" +
	"LIN+1++9520000001018:EN'QTY+12:1:PCE'UNT+8+1'"

// measureQueue queues r.backlog invoices for an endpoint that answers after 300 ms. It then measures the rate at which
// they leave, and the time that a despatch advice takes, first with one message in flight and then with 16.
func (r *run) measureQueue(ctx context.Context) error {
	return r.withSink(ctx, func(g *gateway, submitter *site.Submitter, s *sink) error {
		s.delay.Store(int64(endpointDelay))
		began := time.Now()
		if err := submitInvoices(ctx, submitter, r.backlog); err != nil {
			return err
		}
		fmt.Fprintf(r.Out, "%d invoices were submitted in %.1f s\n", r.backlog, time.Since(began).Seconds())
		var rates []float64
		for _, inFlight := range []int{1, manyInFlight} {
			if err := r.allowInFlight(ctx, g, s, inFlight); err != nil {
				return err
			}
			rate, err := g.sendingRate(ctx, r.window)
			if err != nil {
				return err
			}
			waiting, err := g.count(ctx, `select count(*) from outbound_message where status = 'queued'`)
			if err != nil {
				return err
			}
			if waiting == 0 {
				return errors.New("the queue ran empty during the measurement; raise -backlog or shorten -window")
			}
			began = time.Now()
			id, err := submitter.Submit(ctx, sinkPartner, fmt.Sprint("despatch-", inFlight), strings.NewReader(fmt.Sprintf(despatchAdvice, inFlight)))
			if err == nil {
				_, err = submitter.Delivered(ctx, id, despatchTimeout)
			}
			if err != nil {
				return fmt.Errorf("despatch advice: %w", err)
			}
			lag := time.Since(began)
			r.Says(fmt.Sprintf("%2d in flight: %.1f messages/s; a despatch advice behind %d invoices was delivered in %.1f s",
				inFlight, rate, waiting, lag.Seconds()), nil)
			rates = append(rates, rate)
		}
		r.Says(fmt.Sprintf("%d in flight reach %.1f times the rate of one", manyInFlight, rates[1]/rates[0]), nil)
		digests, _ := s.reset()
		repeats := 0
		for _, n := range digests {
			repeats += n - 1
		}
		r.Says(fmt.Sprintf("%d messages have arrived, each once", len(digests)), unless(repeats == 0, "some arrived twice"))
		return nil
	})
}

func submitInvoices(ctx context.Context, submitter *site.Submitter, count int) error {
	var clients sync.WaitGroup
	errs := make([]error, submitters)
	for c := range submitters {
		clients.Go(func() {
			for i := c; i < count && errs[c] == nil; i += submitters {
				_, errs[c] = submitter.Submit(ctx, sinkPartner, fmt.Sprint("invoice-", i), bytes.NewReader(invoic.Small(nil, 1, int64(i+1))))
			}
		})
	}
	clients.Wait()
	return errors.Join(errs...)
}

// allowInFlight sets send.in_flight, and gives the gateway time to load the setting.
func (r *run) allowInFlight(ctx context.Context, g *gateway, s *sink, n int) error {
	certificate, err := os.ReadFile(filepath.Join(r.keys, sender+".cert.pem"))
	if err != nil {
		return err
	}
	yaml := strings.Replace(documentPartner(sinkPartner, invoic.Recipient, fmt.Sprintf("url: %q", s.URL), certificate),
		"by: as2,", fmt.Sprintf("by: as2, in_flight: %d,", n), 1)
	file := filepath.Join(r.work, "in-flight.yaml")
	if err := os.WriteFile(file, []byte(yaml), 0o600); err != nil {
		return err
	}
	if err := g.Apply(ctx, file); err != nil {
		return err
	}
	time.Sleep(2 * time.Second)
	return nil
}

// sendingRate returns the messages per second whose MDN is committed during the next window.
func (g *gateway) sendingRate(ctx context.Context, window time.Duration) (float64, error) {
	const delivered = `select count(*) from outbound_message where status = 'delivered'`
	before, err := g.count(ctx, delivered)
	if err != nil {
		return 0, err
	}
	began := time.Now()
	time.Sleep(window)
	after, err := g.count(ctx, delivered)
	return float64(after-before) / time.Since(began).Seconds(), err
}
