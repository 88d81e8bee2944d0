package source

import (
	"context"
	"fmt"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/edigw/edigw/internal/rabbitmq"
)

// checker is a Connector that can test its settings.
type checker interface {
	// check logs in and looks up the configured topics, queues or directory. It neither receives nor writes anything.
	check(ctx context.Context) error
}

// Check tests a completed spec against its broker or server, without receiving anything.
func (h *Host) Check(ctx context.Context, spec *Spec) error {
	connector, err := (&Env{Host: h, Spec: spec, Log: h.Log}).Open()
	if err != nil {
		return err
	}
	defer connector.Close()
	c, ok := connector.(checker)
	if !ok {
		return fmt.Errorf("a %s source cannot be tested", spec.Type())
	}
	return c.check(ctx)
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
			if _, err := c.ready(queue); err != nil && (queue == q.spec.Queue || !rabbitmq.HasCode(err, amqp.AccessRefused)) {
				return err
			}
		}
		return nil
	})
}

func (c *sftpConnector) check(ctx context.Context) error {
	if err := c.poller.Check(ctx); err != nil {
		return remoteError{err}
	}
	return nil
}
