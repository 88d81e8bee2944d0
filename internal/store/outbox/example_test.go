package outbox_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"log/slog"
	"os"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/internal/platform/lease"
	"github.com/edigw/edigw/internal/store/outbox"
)

// A target classifies each failure, and the relay derives the task's next state from the class. The same "connection
// refused" proves that nothing was delivered only if no earlier attempt may have arrived.
func ExampleStep_End() {
	refused := errors.New("connection refused")
	step := outbox.NewStep(outbox.Effect{Partner: "acme"}, outbox.Caused{}, nil)
	fmt.Println("certainly not delivered:", errors.Is(step.End(refused, outbox.TryOn), outbox.ErrNotDone))

	step.Doubtful = true // the relay sets this after a timeout or a crash
	fmt.Println("certainly not delivered:", errors.Is(step.End(refused, outbox.TryOn), outbox.ErrNotDone))
	// Output:
	// certainly not delivered: true
	// certainly not delivered: false
}

// printTarget is a channel that prints functional acknowledgements.
var printTarget = outbox.Target{
	Name: "print",
	Send: func(_ context.Context, s *outbox.Step) error {
		var body outbox.AcknowledgementBody
		if err := json.Unmarshal(s.Body, &body); err != nil {
			return s.End(err, outbox.Refused) // a retry cannot help
		}
		_, err := fmt.Printf("%s for %s: %s\n", body.Type, s.Partner, body.Bytes())
		return s.End(err, outbox.Lost)
	},
	// A repeat is harmless, so an attempt with an unknown result is made again.
	Ask: func(context.Context, *outbox.Step) (outbox.Outcome, error) { return outbox.NotDone, nil },
}

// A target can be tested without a database.
func ExampleNewStep() {
	event := outbox.Caused{Type: outbox.AcknowledgementDue, Body: []byte(`{"type": "997", "content": "AK9*A*1*1*1~"}`)}
	step := outbox.NewStep(outbox.Effect{Partner: "acme", Kind: outbox.TaskAcknowledgement}, event, nil)
	if err := printTarget.Send(context.Background(), step); err != nil {
		log.Fatal(err)
	}
	// Output: 997 for acme: AK9*A*1*1*1~
}

// This example queues a 997 and runs a relay that sends it. It needs a migrated database.
func ExampleRelay() {
	ctx := context.Background()
	pool, err := pgxpool.New(ctx, os.Getenv("EDIGW_DATABASE_URL"))
	if err != nil {
		log.Fatal(err)
	}
	defer pool.Close()
	newID := func() uuid.UUID { return uuid.Must(uuid.NewV7()) }

	var b pgx.Batch // normally part of the transaction that stores the interchange
	err = outbox.QueueEvents(&b, []outbox.Event{{
		Partner: "acme", ID: newID(), Month: time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC),
		Kind: outbox.KindAcknowledgement, Type: outbox.AcknowledgementDue, Targets: []string{printTarget.Name},
		Data: outbox.AcknowledgementBody{Type: "997", Syntax: "x12", Content: "AK9*A*1*1*1~"},
	}})
	if err == nil {
		err = pool.SendBatch(ctx, &b).Close()
	}
	if err != nil {
		log.Fatal(err)
	}

	relay := &outbox.Relay{Pool: pool, Target: printTarget, NewID: newID, Log: slog.Default()}
	workers := &lease.Workers{Source: relay.Source(), Count: 1, Log: slog.Default()}
	workers.Start()
	defer workers.Stop(ctx)
	time.Sleep(time.Second) // a server runs until it is shut down
}

func ExampleSpec_Complete() {
	spec := outbox.Spec{Name: "erp", Types: []string{"document.*"},
		Webhook: &outbox.WebhookSpec{URL: "https://erp.example/edigw"}}
	if fault, ok := errors.AsType[*outbox.SpecFault](spec.Complete()); ok {
		fmt.Println("invalid setting:", fault.Key)
	}
	spec.Webhook.Secrets = []string{"erp-2026"}
	fmt.Println(spec.Complete(), spec.Wants(), spec.Webhook.Timeout)
	// Output:
	// invalid setting: webhook.secrets
	// <nil> [document.created document.superseded] 15s
}
