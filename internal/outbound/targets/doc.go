// Package targets implements outbound delivery to webhooks, Kafka, RabbitMQ, email and folders, and the egress policy
// that restricts their addresses.
//
// Each type provides an [outbox.Target] or an [outbox.Sink]. Leases, retries and delivery state belong to package
// outbox; this package contains no SQL.
package targets
