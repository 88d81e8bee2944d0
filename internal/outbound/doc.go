// Package outbound stores submitted documents and tracks them until the partner has accepted or rejected them. It
// promises one interchange per submission, the same identifiers and bytes on every attempt, and a status that claims
// no more than is known.
//
// Package submit, in internal/transport, recognises, envelopes and validates a submission. The further life of a
// [Message], by file:
//
//	accept.go    commits the idempotency key, the control numbers, the final bytes and the task together
//	key.go       recognises a repeated submission
//	duplicate.go holds a submission that repeats a document number
//	batch.go     collects submissions into one interchange
//	order.go     decides which messages wait for each other; queue.go reads and resumes the queues
//	numbers.go   assigns or checks the control numbers
//	route.go     decides when a changed carrier or header applies to a message
//	send.go      runs the task on a channel (package channel) through an outbox.Relay
//	attempt.go   records attempts and receipts, and decides whether a repeat is safe
//	answer*.go   match and record the partner's acknowledgements
//	status*.go   derive the outcome from all that evidence
//	replace.go   stops a reissue or correction if the partner has the original after all
//	restore.go   writes the receipt log, and holds what a restore has forgotten
//	monitor.go   applies acknowledgements and deadlines in the background
//	action.go    release, cancel, resend, reissue and close
//	purge.go     retention
//
// Every change of a stored message goes through Store.change, which derives the status and writes the event. Locks are
// taken in this order: the partner's queue (lockQueue), those of its hubs, the message, its task.
package outbound
