package source

import (
	"errors"

	"github.com/edigw/edigw/outbox"
	"github.com/edigw/edigw/targets"
)

// CheckEgress returns a *SpecError if the egress policy visibly forbids an address of a completed spec. Host names are
// checked when they are dialled.
func (s *Spec) CheckEgress(guard *targets.Guard) error {
	t := s.sourceType()
	if !t.set {
		return nil
	}
	if refused, ok := errors.AsType[*outbox.SpecFault](t.block.checkEgress(guard)); ok {
		return &SpecError{s.Name, refused.Key, refused.Text}
	}
	return nil
}
