package source

import (
	"errors"

	"github.com/edigw/edigw/internal/outbound/targets"
	"github.com/edigw/edigw/internal/store/outbox"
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
