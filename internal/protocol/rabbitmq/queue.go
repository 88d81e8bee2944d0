package rabbitmq

import (
	"errors"
	"fmt"
	"regexp"
	"strconv"

	amqp "github.com/rabbitmq/amqp091-go"
)

// Declaration holds the properties with which a queue was declared. It does not reflect policies.
type Declaration struct {
	Queue               string
	Durable, AutoDelete bool
	Arguments           amqp.Table
}

// inequivalent matches the broker's response to a declaration that differs from the existing queue.
var inequivalent = regexp.MustCompile(
	`inequivalent arg '([a-z_-]+)' .* but current is (?:none|(?:the value )?'(.*?)'(?: of type '(\w+)')?)$`)

// guard is an argument with an invalid value. It keeps a declaration from creating a queue that has just been deleted.
// The broker compares it after all arguments that matter here.
const guard = "x-queue-leader-locator"

// Describe finds out how an existing queue was declared. AMQP has no such query, but the broker rejects a differing
// declaration and names the first difference. Describe returns false if it cannot tell, as it does without the
// configure permission. It changes nothing.
func (c *Conn) Describe(queue string) (Declaration, bool) {
	d := Declaration{Queue: queue, Durable: true, Arguments: amqp.Table{guard: false}}
	for range 20 {
		ch, err := c.Channel()
		if err != nil {
			break
		}
		if _, err = ch.QueueDeclare(queue, d.Durable, d.AutoDelete, false, false, d.Arguments); err == nil {
			return d, ch.Close() == nil
		}
		var m []string
		if e, ok := errors.AsType[*amqp.Error](err); ok && e.Code == amqp.PreconditionFailed {
			m = inequivalent.FindStringSubmatch(e.Reason)
		}
		if m == nil {
			break
		}
		switch name, value, kind := m[1], m[2], m[3]; {
		case name == guard:
			return d, true
		case name == "durable":
			d.Durable = value == "true"
		case name == "auto_delete":
			d.AutoDelete = value == "true"
		case kind == "bool":
			d.Arguments[name] = value == "true"
		default:
			d.Arguments[name] = value
			if n, err := strconv.ParseInt(value, 10, 64); err == nil && kind != "longstr" {
				d.Arguments[name] = n
			}
		}
	}
	return d, false
}

// HasDefaultLimit reports whether the queue is a quorum queue that sets neither a delivery limit nor a dead-letter
// exchange. Since RabbitMQ 4.0, such a queue discards a message that is returned too often.
func (d Declaration) HasDefaultLimit() bool {
	return d.Arguments["x-queue-type"] == "quorum" && d.Arguments["x-delivery-limit"] == nil &&
		d.Arguments["x-dead-letter-exchange"] == nil
}

// Risks describes the properties that can discard messages, each with its remedy.
func (d Declaration) Risks() (risks []string) {
	add := func(applies bool, text string) {
		if applies {
			risks = append(risks, fmt.Sprintf("queue %s %s", d.Queue, text))
		}
	}
	has := func(name string) bool { return d.Arguments[name] != nil }
	const replace, deadLetter = "; use a quorum queue without that setting", "; give it a dead-letter exchange"
	add(!d.Durable, "is not durable, so a restart of the broker deletes it"+replace)
	add(d.AutoDelete, "is auto-delete, so it is deleted when the source disconnects"+replace)
	add(has("x-expires"), "has x-expires, so it is deleted during a long pause"+replace)
	if !has("x-dead-letter-exchange") {
		limit, limited := d.Arguments["x-delivery-limit"].(int64)
		rejects := d.Arguments["x-overflow"] != nil && d.Arguments["x-overflow"] != "drop-head"
		add(has("x-message-ttl"), "discards unread messages after x-message-ttl"+deadLetter)
		add(limited && limit >= 0 && limit < 1000, "discards messages at x-delivery-limit"+deadLetter)
		add((has("x-max-length") || has("x-max-length-bytes")) && !rejects,
			"discards its oldest messages when it is full; declare it with x-overflow=reject-publish")
	}
	return risks
}
