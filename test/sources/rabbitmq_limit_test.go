//go:build integration && long

package sources_test

import (
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/edigw/edigw/internal/testkit/broker"
)

func TestRabbitMQSourceKeepsWaitingMessagesWithinTheDeliveryLimit(t *testing.T) {
	t.Parallel()
	g, in := newGateway(t), createQueue(t, amqp.Table{"x-delivery-limit": 1})
	p := newProxy(t, broker.SharedRabbitMQ(t).Address)
	g.addRabbitSource(p.address, "prefetch: 2, queue: "+in)
	g.holdMessages(in, invoiceMessage(1), invoiceMessage(2), invoiceMessage(3))

	// A source that reconnected while it cannot store anything would make the broker drop the messages.
	for range 4 {
		p.cut()
		time.Sleep(time.Second)
	}
	awaitReady(t, in, 3)
	for range 3 { // nor may it subscribe after a pause or a restart
		g.whilePaused("queue", func() {})
		g.awaitSource("it waits for the partner", func(s sourceStatus) bool { return s.State == "failing" })
	}
	g.pausePartner(false)
	g.awaitCount(3, "document")
	g.awaitGaps()
}
