package source_test

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/outbound/targets"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/testkit/wait"
	"github.com/edigw/edigw/internal/transport/source"
)

// gapCauses collects the causes of the gaps that a source reports.
type gapCauses struct {
	source.GapStore
	causes []string
}

func (g *gapCauses) AddGap(_ context.Context, _ string, gap source.Gap) error {
	g.causes = append(g.causes, gap.Cause)
	return nil
}

func TestRabbitMQCancellationIsAGapUnlessItIsAConsumerTimeout(t *testing.T) {
	t.Parallel()
	returned, deleted := queueState{messages: 1}, queueState{deleted: true}
	r := newRig(t)
	guard, err := targets.NewGuard([]string{"127.0.0.1"})
	r.check(err)
	r.Guard = guard
	r.Secret = func(string) (string, error) { return "password", nil }

	for _, c := range []struct {
		name, version string
		idle, recent  bool         // the source holds no message, or one that is not overdue
		states        []queueState // of the queue, from the cancellation on
		timeout       bool
	}{
		{name: "timeout", version: "4.3.7", states: []queueState{returned}, timeout: true},
		{name: "timeout, and another gateway has the message", version: "5.0.0", states: []queueState{{consumers: 1}}, timeout: true},
		{name: "deleted", version: "4.3.7", states: []queueState{deleted}},
		{name: "deleted and declared at once", version: "4.3.7", states: []queueState{{}}},
		{name: "deleted, and refilled during the outage", version: "4.3.7", states: []queueState{deleted, returned}},
		{name: "deleted after a timeout", version: "4.3.7", states: []queueState{returned, deleted}},
		{name: "no message is overdue", version: "4.3.7", recent: true, states: []queueState{returned}},
		{name: "no message is held", version: "4.3.7", idle: true, states: []queueState{returned}},
		{name: "broker that closes the channel on a timeout", version: "4.2.9", states: []queueState{returned}},
		{name: "unknown version", states: []queueState{returned}},
	} {
		t.Run(c.name, func(t *testing.T) {
			message := invoice(1).Body
			if c.idle {
				message = nil
			}
			broker := newMockRabbit(t, c.version, message)
			gaps := &gapCauses{}
			outage := make(chan struct{})
			endOutage := sync.OnceFunc(func() { close(outage) })
			defer endOutage()
			var held atomic.Bool
			host := *r.Host
			host.Gaps = gaps
			host.Receive = func(ctx context.Context, d *gateway.Delivery) (*gateway.Receipt, error) {
				held.Store(true)
				<-outage
				return r.Gateway.Receive(ctx, d)
			}
			spec := &source.Spec{Name: "in", Partner: "acme"}
			spec.RabbitMQ = &source.RabbitMQSpec{
				Queue: "in", RabbitMQBroker: outbox.RabbitMQBroker{Brokers: []string{broker.address}, User: "edigw", Secret: "mq"},
			}
			if err := spec.Complete(); err != nil {
				t.Fatal(err)
			}
			env := host.NewEnv(spec)
			env.SetOverdueAfter(0)
			if c.recent {
				env.SetOverdueAfter(time.Hour)
			}
			connector, err := env.Open()
			if err != nil {
				t.Fatal(err)
			}
			defer connector.Close()
			ctx, stop := context.WithCancel(t.Context())
			defer stop()
			ended := make(chan error, 1)
			run := func() { ended <- connector.Run(ctx) }

			go run()
			wait.Until(t, "the source has subscribed", func() bool { return env.Health().Lag != nil && (c.idle || held.Load()) })
			broker.cancel(c.states)
			if c.timeout || len(c.states) > 1 {
				wait.Until(t, "the source has inspected the queue", func() bool {
					inspections, _ := broker.counts()
					return inspections > 0
				})
			}
			endOutage()
			err = wait.Receive(t, "the subscription has ended", ended)
			if err == nil || errors.Is(err, source.ErrConsumerTimeout) != c.timeout {
				t.Errorf("the subscription ended with %v; want a timeout: %t", err, c.timeout)
			}

			want := []string{source.GapQueueDeleted}
			if c.timeout {
				want = nil
				_, before := broker.counts()
				go run()
				wait.Until(t, "the redelivery is acknowledged", func() bool {
					_, acks := broker.counts()
					return acks > before
				})
				stop()
				if err := wait.Receive(t, "the source has stopped", ended); err != nil {
					t.Error(err)
				}
			}
			if !slices.Equal(gaps.causes, want) {
				t.Errorf("gaps %q, want %q", gaps.causes, want)
			}
		})
	}
	if posted := r.posted(); !slices.Equal(posted, []string{number(1)}) {
		t.Errorf("posted %q, want the invoice once", posted)
	}
}
