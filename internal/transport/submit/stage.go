package submit

import (
	"context"

	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/store/outbox"
)

// checkStage refuses a submission that could cross the boundary between a testing stage and production: a test that
// would be sent as real, or a real document that would be marked as a test.
func (j *job) checkStage(ctx context.Context, in *outbound.Prepared, r Request) error {
	switch to := j.recipient(); {
	case in.Test && in.Partner.Testing && !r.Test && j.bare != nil:
		hold, err := outbox.Outgoing{Pool: j.Store.Pool}.Standing(ctx)
		if err == nil && hold.Held && hold.By == "" {
			return notConfigured("Partner %s is in testing, but may have gone live since the backup that was restored. If so, take "+
				"it live again. Otherwise submit the document after `edigw outbound resume`.", in.Partner.ID)
		}
		return err
	case in.Test:
	case to != in.Partner && to.Testing:
		return invalid("The recipient is partner %s, which is in testing, but the interchange is not marked as test data. "+
			"Mark it (ISA15, UNB 0035), or submit it after the partner has gone live.", to.ID)
	case to.WasTestingAt(r.Queued), in.Partner.WasTestingAt(r.Queued):
		return invalid("The submission dates from %s, before partner %s went live, so it is probably a test. If it is real, "+
			"submit it again.", display.Time(r.Queued), to.ID)
	}
	return nil
}
