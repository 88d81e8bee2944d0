package gateway

import (
	"cmp"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/store/journal"
)

// CauseSenderNotAllowed is the cause recorded for an interchange whose sender address the partner may not use.
const CauseSenderNotAllowed = "sender-not-allowed"

// The causes of dead letters.
const (
	causeHandler    = "handler-failed"    // mapping the message failed
	causeStorage    = "storage-failed"    // the database rejected the document
	causeProcessing = "processing-failed" // deferred processing failed as a whole
)

// noteFailure records why a message of p could not be processed. The first cause is kept.
func (p *part) noteFailure(cause string, message int, err error) {
	if p.failure == nil {
		p.failure = &journal.Diagnosis{Cause: cause, Detail: "message " + p.ic.Messages[message].Reference + ": " + firstLine(err)}
	}
}

// deadCause returns the cause of v's dead messages if they failed while p was processed, and nil otherwise.
func (p *part) deadCause(v *dedup.Variant) *journal.Diagnosis {
	if p == nil || p.failure == nil || v == nil || countDead(v) == 0 {
		return nil
	}
	return p.failure
}

// failureCause returns the first failure noted for the task's interchange, or nil.
func (x *reprocessing) failureCause() *journal.Diagnosis {
	if len(x.in.parts) == 0 {
		return nil
	}
	return x.in.parts[0].failure
}

// diagnosis returns the cause of a failed attempt. failure is used if no single message caused it.
func (x *deferredJob) diagnosis(failure string) *journal.Diagnosis {
	return cmp.Or(x.failureCause(), &journal.Diagnosis{Cause: causeProcessing, Detail: failure})
}
