package purge

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/internal/projection/archive"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/partners"
)

// run is a purge in progress, or a preview.
type run struct {
	*Purger
	id       uuid.UUID
	rules    rules
	loadedAt time.Time // when rules was read
	onCommit func()    // set by a transaction to advance its caller's cursor once it has committed
	skipped  []string  // data that was in use and is left for the next run

	rescheduled       map[string]bool            // partners whose periods have ever changed; see relocatedPartners
	applied           map[string]rescheduleState // how far step 1 has applied each partner's periods
	reschedulePending bool                       // step 1 is incomplete, so no partition may be dropped

	owed                        map[string]map[uuid.UUID]string // see owedPayloads
	owedSince                   uint64                          // the oldest open transaction when owed was read
	keyBacklog, documentBacklog backlog                         // see neededAmong

	guard   *archive.Guard     // set by step 0
	secured map[uuid.UUID]bool // the payloads that inBatches has last secured

	preview bool  // count without writing
	tally   tally // the counts of a preview
}

// runSteps runs the steps that the package documentation lists. Deduplication keys come first, so that a row is
// deleted only after the key that refers to it. Stored keys follow their documents.
func (r *run) runSteps(ctx context.Context) error {
	if err := r.refreshRules(ctx); err != nil {
		return err
	}
	// During a rolling upgrade, an earlier release writes these keys without their hold.
	if err := (dedup.Inbox{Pool: r.Pool}).HoldUncheckedAdoptions(ctx); err != nil {
		return err
	}
	for _, step := range []func(context.Context) error{
		r.archiveOriginals,            // step 0
		r.noteHubCopies,               // for step 3
		r.reschedule,                  // step 1
		r.purgeKeys,                   // step 2
		r.purgeOrphanAcknowledgements, // step 2
		r.purgeDocuments,              // step 3
		r.purgeDecisions,              // step 3
		r.purgeDriftCopies,            // step 3
		r.purgeOutbound,               // step 3
		r.purgeOrphanExhibits,         // step 3
		r.purgeGaps,                   // step 3
		r.purgeHubCopies,              // step 3
		r.purgeFigures,                // step 3
		r.limitStoredKeys,             // step 4
		r.purgeStoredKeys,             // step 4
		r.purgePartitions,             // step 5
		r.releaseHeld,                 // step 6
		r.purgeRows,                   // step 6
		r.purgeDescriptions,           // step 6
		r.purgeSetAside,               // step 6
		r.purgeRecords,                // step 7
		r.purgeReports,                // step 7
		r.purgeArchive,                // step 8
		r.recordOverdue,
	} {
		if err := step(ctx); err != nil {
			return err
		}
	}
	if len(r.skipped) > 0 {
		return fmt.Errorf("%w: %s", ErrBusy, strings.Join(r.skipped, ", "))
	}
	return nil
}

// rulesMaxAge is how long the rules are cached if no setting changes. They also depend on the time: the date advances
// and grace periods end.
const rulesMaxAge = time.Minute

// refreshRules reloads the rules if they are outdated. It returns a *Refusal if the purge must not run, but checks that
// only when it reloads, so a pause of outbound delivery may go unnoticed for rulesMaxAge.
func (r *run) refreshRules(ctx context.Context) error {
	counter, err := partners.Counter(ctx, r.Pool)
	if err != nil {
		return err
	}
	if r.rules.Retentions != nil && counter == r.rules.Counter && time.Since(r.loadedAt) < rulesMaxAge {
		return nil
	}
	read := time.Now()
	all, err := r.Partners.Retentions(ctx)
	if errors.Is(err, partners.ErrUnknownRetention) {
		return &Refusal{err.Error()}
	}
	if err != nil {
		return err
	}
	pause, err := outbox.Outgoing{Pool: r.Pool}.Standing(ctx)
	if err != nil {
		return err
	}
	if pause.Held {
		return &Refusal{fmt.Sprintf("outbound delivery is paused (%s): resume it before purging", pause.Reason)}
	}
	if r.rules.Retentions != nil && all.Counter != r.rules.Counter {
		r.secured = nil // the new settings may need copies that the old ones did not
	}
	r.rules, r.loadedAt = rules{all}, read
	return nil
}

// partnerIDs returns the IDs of all current and former partners, in order.
func (r *run) partnerIDs() []string {
	return slices.Sorted(maps.Keys(r.rules.Partners))
}
