package gateway

import (
	"fmt"
	"math"
	"time"

	"github.com/edigw/edigw/internal/admission"
	"github.com/edigw/edigw/partners"
)

// ErrCrowded reports that the partner's share of this process, or the whole process, stayed busy for longer than the
// delivery could wait. Nothing was stored, and the sender should retry (503).
var ErrCrowded = admission.ErrOverloaded

// TooFast reports a delivery that exceeds its partner's rate limit. Nothing was stored. It wraps ErrCrowded.
type TooFast struct {
	Rate partners.Rate
	Wait time.Duration // until the limit allows the next delivery
}

// Error implements error.
func (e *TooFast) Error() string {
	return fmt.Sprintf("partner exceeded its rate limit of %s per process", e.Rate)
}

// Unwrap returns ErrCrowded.
func (e *TooFast) Unwrap() error { return ErrCrowded }

// Seconds returns Wait rounded up to at least one whole second, for Retry-After.
func (e *TooFast) Seconds() int { return max(1, int(math.Ceil(e.Wait.Seconds()))) }

// NoRoom reports a delivery that was refused because a volume is low on space. Nothing was stored, and the sender
// should retry.
type NoRoom struct {
	Volume      string // "database" or "spool"
	Free, Until uint64 // free bytes now, and free bytes at which deliveries resume
}

// Error implements error. The text also appears in /readyz.
func (e *NoRoom) Error() string {
	return fmt.Sprintf("the %s volume has only %d bytes free; deliveries resume at %d: free some space or lower --disk-low",
		e.Volume, e.Free, e.Until)
}

// checkDisk calls an optional low-disk check.
func checkDisk(check func() error) error {
	if check == nil {
		return nil
	}
	return check()
}
