package main

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"
)

// measureStart measures the background work that has no name: every loop runs at the start, and the workers after a
// delivery. It then stops all background work.
func (in *installation) measureStart(ctx context.Context) (err error) {
	const firstPasses = 5 * time.Second
	if in.costs["start"], err = in.measure(ctx, func() (int, string, error) {
		err := in.start(ctx)
		time.Sleep(firstPasses)
		return 1, "", err
	}); err != nil {
		return err
	}
	batch := in.delivery(0, in.interchange(0, in.messages))
	if in.costs["all jobs, until a webhook has the invoices"], err = in.measure(ctx, func() (int, string, error) {
		_, err := in.must(ctx, batch)
		for end := time.Now().Add(5 * time.Minute); err == nil && in.events.Load() < int64(in.messages); time.Sleep(50 * time.Millisecond) {
			if err = ctx.Err(); time.Now().After(end) {
				err = errors.New("the webhook has not received every invoice")
			}
		}
		return in.messages, "", err
	}); err != nil {
		return err
	}
	in.jobs = in.gateway.TakeOverJobs(ctx)
	return nil
}

// changed returns an interchange with another quantity in every invoice.
func changed(interchange string) string { return strings.ReplaceAll(interchange, ":PCE'", ":KGM'") }

func (in *installation) measureReceiving(ctx context.Context) error {
	batch := in.interchange(0, in.messages)
	in.subjects = map[string]string{"message_id": messageID(in.references), "number": invoiceNumber(in.numbers)}
	again := in.renumbered(batch)
	for _, delivery := range []struct{ name, payload string }{
		{"receive an interchange", batch},
		{"receive a duplicate", batch},
		{"receive a drift", changed(batch)},
		{"receive known invoices in a new interchange", again},
		{"receive many interchanges", in.interchanges(in.messages)},
	} {
		if err := in.require(ctx, delivery.name, in.delivery(0, delivery.payload)); err != nil {
			return err
		}
	}
	return nil
}

// measureJobs measures each projection on the deliveries so far, and then with nothing to do.
func (in *installation) measureJobs(ctx context.Context) (err error) {
	if err := in.setClockBehind(ctx, 0); err != nil {
		return err
	}
	for _, pass := range []struct {
		name     string
		messages int
	}{{"job ", in.messages}, {"idle job ", 0}} {
		for _, name := range slices.Sorted(maps.Keys(in.jobs)) {
			job := func() (int, string, error) { return pass.messages, "", in.jobs[name](ctx) }
			if in.costs[pass.name+name], err = in.measure(ctx, job); err != nil {
				return err
			}
		}
	}
	return nil
}
