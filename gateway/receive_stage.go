package gateway

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/store/stagekey"
	"github.com/edigw/edigw/partners"
)

// An interchange that arrives during a partner's testing stage gets a key of that stage. The key, not the partner's
// present stage, makes its documents test data, so deferred work, replays and decisions treat them so after going live.
//
// A transport ID names one transmission, so both stages share those keys: a retry after going live gets the response of
// the testing stage. The same interchange under another ID, or under none, is production data.

// codeTestingStage is the code of the note that tells the sender that nothing is posted.
const codeTestingStage = "testing-stage"

// isTest reports whether the documents of p are test data.
func (p *part) isTest() bool { return p.ic.Test || stagekey.Is(p.key.ID) }

// assignKey gives p its key in production or in the testing stage.
func (p *part) assignKey(testing bool) {
	p.key = dedup.Ref{Partner: p.owner.ID, ID: dedup.InterchangeKey(p.ic, keyShape(p.owner.Policy))}
	if testing {
		p.key.ID = stagekey.Of(p.key.ID)
	}
}

// inStageOf moves keys to the stage of p's key.
func (p *part) inStageOf(refs []dedup.Ref) []dedup.Ref {
	if !stagekey.Is(p.key.ID) {
		return refs
	}
	for i := range refs {
		refs[i].ID = stagekey.Of(refs[i].ID)
	}
	return slices.DeleteFunc(refs, func(r dedup.Ref) bool { return r == p.key })
}

// noteStage tells the sender if p was received in the testing stage.
func (p *part) noteStage() {
	if stagekey.Is(p.key.ID) {
		p.ic.Errors = append(p.ic.Errors, &edi.Error{Code: codeTestingStage, Severity: edi.SeverityNote,
			Text: "The connection is being tested, so these documents are test data and have no business effect. " +
				"After going live, send real documents again under a new message ID."})
	}
}

// separateContentID moves a transport ID that is a digest of the payload, as those of a drop folder are, to the testing
// stage. Its sender could not otherwise send the same file again after going live.
func (in *deliveryState) separateContentID() {
	if in.hasTestingPart() && in.hasContentID() {
		in.TransportID = stagekey.Of(in.TransportID)
	}
}

func (in *deliveryState) hasTestingPart() bool {
	return slices.ContainsFunc(in.parts, func(p *part) bool { return stagekey.Is(p.key.ID) })
}

// hasContentID reports whether the transport ID names the content of the payload, and not one transmission of it.
func (in *deliveryState) hasContentID() bool {
	return strings.Contains(strings.ToLower(in.TransportID), hexOf(in.SHA256))
}

// sentInTesting returns the rejection of a delivery that has been in a broker, mailbox or folder since a testing stage that has
// ended, or nil. It is probably a test that is read late or again, but a clock may be wrong or going live may have been
// repeated after a restore, so it is neither posted nor acknowledged as test data.
func (in *deliveryState) sentInTesting() *Rejection {
	for _, p := range in.parts {
		if p.key.ID == "" || stagekey.Is(p.key.ID) {
			continue
		}
		for _, partner := range []*partners.Partner{p.owner, in.Partner} {
			if times := []time.Time{in.Queued, in.Modified}; slices.ContainsFunc(times, partner.WasTestingAt) {
				return &Rejection{ToldUnreadable, stagekey.SentInTesting, fmt.Sprintf("The message dates from %s, before partner %s "+
					"went live, so it is probably a test. If it is real, have it sent again, or submit it with `edigw ingest`.",
					display.Time(times[slices.IndexFunc(times, partner.WasTestingAt)]), partner.ID)}
			}
		}
	}
	return nil
}

// checkStageIsCurrent defers test data until an operator has resumed outbound delivery after a restore. The partner may
// have gone live since the backup, and its real invoices would then be acknowledged and never posted.
func (g *Gateway) checkStageIsCurrent(ctx context.Context, in *deliveryState) error {
	if !in.hasTestingPart() {
		return nil
	}
	hold, err := outbox.Outgoing{Pool: g.Pool}.Standing(ctx)
	if err == nil && hold.Held && hold.By == "" {
		return fmt.Errorf("the sender is in testing, but may have gone live since the backup that was restored; if so, take it "+
			"live again, and otherwise run `edigw outbound resume`: %w", ErrBusy)
	}
	return err
}

// keepFirstStage gives the interchanges of a payload that its transport ID has carried before the stage in which they
// first arrived. It returns errRestart if that changes a key. A content ID does not identify a retry, and is left alone.
func (in *deliveryState) keepFirstStage(t *dedup.Key) (err error) {
	if t == nil {
		return nil
	}
	first := t.Find(in.SHA256)
	if first == nil || in.hasContentID() && !stagekey.Is(in.TransportID) {
		return nil
	}
	for _, p := range in.parts {
		if p.key.ID == "" || !hadTestingStage(p.owner) && !hadTestingStage(in.Partner) {
			continue
		}
		if testing := in.arrivedInTesting(p, t, first); testing != stagekey.Is(p.key.ID) {
			p.assignKey(testing)
			p.prepared, p.matched, p.compared = false, false, nil
			in.alsoLock = dedup.SortRefs(append(in.alsoLock, p.key)) // it is not locked in this process
			err = errRestart
		}
	}
	return err
}

func hadTestingStage(p *partners.Partner) bool { return p.Testing || !p.LiveSince.IsZero() }

// arrivedInTesting reports whether p belongs to the testing stage, given the variant of t that first brought it. The key
// that it got then decides. If it got none, because it was rejected or quarantined, the time decides.
func (in *deliveryState) arrivedInTesting(p *part, t *dedup.Key, first *dedup.Variant) bool {
	var testing, production bool
	for _, c := range t.Carried {
		if c.Partner == p.owner.ID && c.SHA256 == p.ic.PayloadSHA256 {
			testing, production = testing || stagekey.Is(c.ID), production || !stagekey.Is(c.ID)
		}
	}
	if testing != production && first.State == dedup.Accepted {
		return testing
	}
	addedLater := !p.owner.Testing && journal.TimeOf(first.DeliveryID).Before(p.owner.TestedFrom) // a hub's new supplier
	return !addedLater && precedesGoLive(first, p.owner) || precedesGoLive(first, in.Partner)
}

// precedesGoLive reports whether v arrived while the partner was in testing. An imported variant has no delivery.
func precedesGoLive(v *dedup.Variant, p *partners.Partner) bool {
	return p.Testing || v.DeliveryID != uuid.Nil && time.Unix(v.DeliveryID.Time().UnixTime()).Before(p.LiveSince)
}

// sinceGoLive returns transport key t without the payloads of a testing stage that has ended, so that production may
// use the ID again.
func (in *deliveryState) sinceGoLive(t *dedup.Key) *dedup.Key {
	if in.Partner.LiveSince.IsZero() {
		return t
	}
	return &dedup.Key{
		Variants: slices.DeleteFunc(slices.Clone(t.Variants), func(v *dedup.Variant) bool { return precedesGoLive(v, in.Partner) }),
		Carried:  slices.DeleteFunc(slices.Clone(t.Carried), func(c dedup.Carried) bool { return stagekey.Is(c.ID) }),
	}
}
