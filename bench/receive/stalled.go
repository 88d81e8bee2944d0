package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/edigw/edigw/bench/site"
)

const (
	stalledUploads = 200
	stalledBytes   = 400_000
	// stalledTarget is the highest acceptable ratio of CPU per delivery with and without the stalled uploads.
	stalledTarget = 1.2
	// stalledSeconds caps a measurement, which must end before the gateway times the uploads out after 30 seconds.
	stalledSeconds = 15
)

// stalled measures how much one partner's unfinished uploads raise the gateway's CPU time per delivery of another
// partner. Each round uses a fresh process, and measures before and during the uploads.
func (b *bench) stalled(ctx context.Context) (err error) {
	if b.site, err = site.OpenWith(ctx, site.Options{Partners: partnersYAML(2), Plain: !b.checks}); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, b.site.Close(context.WithoutCancel(ctx))) }()
	program := b.program
	if program == "" {
		if program, err = b.site.Build(ctx); err != nil {
			return err
		}
	}
	var before, during, ratios []float64
	next := int64(1)
	for round := range b.rounds {
		fmt.Fprintf(os.Stderr, "stalled uploads, round %d of %d\n", round+1, b.rounds)
		if b.gateway, err = b.site.Start(ctx, program); err != nil {
			return err
		}
		calm, loaded, err := b.stalledRound(ctx, &next)
		if err = errors.Join(err, b.gateway.Stop()); err != nil {
			return fmt.Errorf("stalled uploads: %w", err)
		}
		before, during, ratios = append(before, calm), append(during, loaded), append(ratios, loaded/calm)
	}
	fmt.Printf("\nstalled uploads: %d of %d bytes by one partner, %d clients of another\n", stalledUploads, stalledBytes, limitClients)
	fmt.Printf("  gateway CPU per delivery: %.0f µs without, %.0f µs with; ratio %.2f (target below %.1f; %.2f to %.2f)\n",
		median(before), median(during), median(ratios), stalledTarget, slices.Min(ratios), slices.Max(ratios))
	return nil
}

// stalledRound returns the gateway's CPU microseconds per delivery without and with the stalled uploads.
func (b *bench) stalledRound(ctx context.Context, next *int64) (before, during float64, err error) {
	cpu := func(seconds float64, most int64) (float64, error) {
		m, err := b.measure(ctx, load{Address: b.gateway.Address, Clients: limitClients, Seconds: seconds, Most: most,
			From: *next, Status: http.StatusCreated, Senders: 1, First: 0})
		*next += m.Messages + limitClients
		return perMessage(m.gateway, m.Messages), err
	}
	seconds := min(b.seconds, stalledSeconds)
	if _, err := cpu(60, 1000); err != nil { // warm up
		return 0, 0, err
	}
	if before, err = cpu(seconds, 0); err != nil {
		return 0, 0, err
	}
	from := senderNumber(1)
	request := fmt.Appendf(nil, "POST /in/%s HTTP/1.1\r\nHost: %s\r\nAuthorization: Bearer %s\r\nContent-Length: %d\r\n\r\n%s",
		from.id, b.gateway.Address, from.token, stalledBytes, strings.Repeat("x", stalledBytes-1))
	var uploads []net.Conn
	for range stalledUploads {
		conn, err := net.Dial("tcp", b.gateway.Address)
		if err != nil {
			return 0, 0, err
		}
		defer func() { _ = conn.Close() }() // abandons the upload
		if _, err := conn.Write(request); err != nil {
			return 0, 0, err
		}
		uploads = append(uploads, conn)
	}
	time.Sleep(time.Second) // lets the gateway drain its socket buffers, which is not part of the measurement
	if during, err = cpu(seconds, 0); err != nil {
		return 0, 0, err
	}
	for _, conn := range uploads {
		if err := conn.SetReadDeadline(time.Now().Add(time.Millisecond)); err != nil {
			return 0, 0, err
		}
		if _, err := conn.Read(make([]byte, 1)); !errors.Is(err, os.ErrDeadlineExceeded) {
			return 0, 0, errors.New("the gateway ended an upload during the measurement")
		}
	}
	return before, during, nil
}
