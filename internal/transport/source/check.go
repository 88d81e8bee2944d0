package source

import (
	"context"
	"fmt"
	"log/slog"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/edigw/edigw/internal/protocol/rabbitmq"
)

// checker is a Connector that can test its settings.
type checker interface {
	// check logs in and looks up the configured topics, queues or directory. It neither receives nor writes anything.
	check(ctx context.Context) error
}

// Check tests a completed spec against its broker or server, without receiving anything. It returns a *RiskError if the
// connection works but the broker's settings can lose messages.
func (h *Host) Check(ctx context.Context, spec *Spec) error {
	env := &Env{Host: h, Spec: spec, Log: slog.New(slog.DiscardHandler)}
	connector, err := env.Open()
	if err != nil {
		return err
	}
	defer connector.Close()
	c, ok := connector.(checker)
	if !ok {
		return fmt.Errorf("a %s source cannot be tested", spec.Type())
	}
	if err := c.check(ctx); err != nil {
		return err
	}
	if risks := env.Health().Risks; len(risks) > 0 {
		return &RiskError{risks}
	}
	return nil
}

func (k *kafkaConnector) check(ctx context.Context) error {
	return k.checkTopics(ctx, k.spec.ReplyTopic)
}

func (q *rabbit) check(ctx context.Context) error {
	conn, err := q.dialer.Dial(ctx)
	if err != nil {
		return err
	}
	defer conn.Shutdown()
	c := &queueConsumer{rabbit: q, conn: conn}
	return c.request(ctx, func() error {
		for _, queue := range []string{q.spec.Queue, q.spec.DeadLetterQueue, q.spec.ReplyQueue} {
			if queue == "" {
				continue
			}
			// The user may be allowed to publish to a queue without being allowed to inspect it.
			if _, err := c.inspect(queue); err != nil && (queue == q.spec.Queue || !rabbitmq.HasCode(err, amqp.AccessRefused)) {
				return err
			}
		}
		c.describeQueues()
		return nil
	})
}

func (c *sftpConnector) check(ctx context.Context) error {
	if err := c.poller.Check(ctx); err != nil {
		return remoteError{err}
	}
	return nil
}
