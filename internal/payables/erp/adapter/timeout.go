package adapter

import (
	"errors"
	"time"
)

// ErrSettling is the error of a lookup that comes too soon after an attempt to prove that the invoice is absent.
var ErrSettling = errors.New("the ERP does not have the invoice yet, but may still be processing the last attempt")

// SlowConfirmer is an adapter whose protocol allows the ERP more than Timeout to confirm a delivery. The adapter must
// still finish sending within Timeout.
type SlowConfirmer interface {
	// ConfirmationTime returns how much longer than Timeout a call of Deliver may take.
	ConfirmationTime() time.Duration
}

// DeliveryTimeout returns the limit for a call of a.Deliver.
func DeliveryTimeout(a Adapter) time.Duration {
	if slow, ok := a.(SlowConfirmer); ok {
		return Timeout + slow.ConfirmationTime()
	}
	return Timeout
}
