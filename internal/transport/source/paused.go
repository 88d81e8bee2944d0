package source

import (
	"context"
	"fmt"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/partners"
)

// rescuedBytes is the size of the largest file that is stored as a rejected record because its server has removed it.
const rescuedBytes = 64 << 20

// postpone returns the error for a record that carrier delivers while it, or a sender behind it, is paused. The record
// waits in the source if it can. It becomes a rejected record if it is a broker message that would block other senders,
// or a file that is no longer on its server.
func (e *Env) postpone(ctx context.Context, r *Record, payload *edi.Payload, carrier *partners.Partner, paused *gateway.Paused) error {
	refused := &RefusedError{ReasonPartnerPaused, carrier.ID, paused.Error()}
	isBrokerMessage := r.Reader == nil
	hasOtherSenders := len(e.Spec.Partners) > 1 || carrier.CanDeliver()
	switch {
	case isBrokerMessage && hasOtherSenders:
		return refused
	case r.removed != nil && payload.Size() <= rescuedBytes && r.removed():
		content, err := payload.Slice(0, payload.Size())
		if err == nil {
			_, err = e.reject(ctx, &Record{Origin: r.Origin, Body: content}, refused)
		}
		if err != nil {
			return err
		}
		return refused
	}
	return fmt.Errorf("partner %s %w", paused.Partner, errPartnerUnavailable)
}
