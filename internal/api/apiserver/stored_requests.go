package apiserver

import (
	"encoding/hex"
	"errors"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/api/queue"
	"github.com/edigw/edigw/internal/outbound"
)

// A request that failed verification has no key, and neither has an outbound message. As a letter, each is named by its ID.

// storedEvidenceLetters lists the stored requests and receipts that can be re-evaluated, oldest first.
func (c *call) storedEvidenceLetters() (list []api.RefusedLetter, err error) {
	wanted := c.text["message_id"]
	if wanted != "" && uuid.Validate(wanted) != nil {
		return nil, nil
	}
	items, err := c.api.queue.StoredEvidence(c.ctx(), c.text["partner"])
	slices.SortStableFunc(items, func(a, b queue.Item) int { return a.Since.Compare(b.Since) })
	for _, item := range items {
		if wanted != "" && wanted != item.ID {
			continue
		}
		l := api.Letter{Partner: item.Partner, MessageID: item.ID, Messages: 1, LastAt: item.Since.Format(time.RFC3339)}
		if m := item.Outbound; m != nil {
			l.SHA256 = m.SHA256
			l.State = string(m.Transport)
			l.Message = api.Prefix + api.Path("outbound", "messages", m.ID)
		} else {
			d := item.Refused[0]
			l.SHA256 = hex.EncodeToString(d.SHA256)
			l.State = dedup.Refused.String()
			l.Told = d.Outcome
			l.Message = api.Prefix + api.Path("deliveries", d.Partner, d.ID)
		}
		list = append(list, api.RefusedLetter{Letter: l, Refused: 1})
	}
	return list, err
}

// reevaluate is Gateway.Replay, extended to stored requests and receipts.
func (c *call) reevaluate(l gateway.Letter, dryRun bool) (*gateway.Replayed, error) {
	if id, err := uuid.Parse(l.MessageID); err == nil && c.api.Reauthenticate != nil { // a key is never a bare UUID
		switch row, err := c.api.Journal.Refused(c.ctx(), l.Partner, id); {
		case err != nil:
			return nil, err
		case row != nil:
			return c.api.Reauthenticate(c.ctx(), c.person(), row, dryRun)
		}
		switch m, err := c.api.Submissions.Store.Get(c.ctx(), id); {
		case err == nil && m.Partner == l.Partner:
			return c.api.VerifyReceipt(c.ctx(), c.person(), m, dryRun)
		case err != nil && !errors.Is(err, outbound.ErrNotFound):
			return nil, err
		}
	}
	return c.replay(l, dryRun)
}

// verifyMember re-evaluates one stored request or receipt of a problem.
func (c *call) verifyMember(item queue.Item, dryRun bool) (api.QueueResolution, error) {
	effect := api.QueueResolution{Examined: 1}
	if !item.HasStoredEvidence() {
		effect.Examined = item.Count
		effect.Obstacles = []string{locale.Say("reauthenticate.not_kept")}
		return effect, nil
	}
	did, err := c.reevaluate(gateway.Letter{Partner: item.Partner, MessageID: item.ID}, dryRun)
	switch {
	case err != nil:
		return effect, err
	case did.Diagnosis == nil:
		effect.Resolved = 1
		effect.Posted = did.Posted
		effect.Held = did.Held
	default:
		why := locale.Say("reauthenticate.refused")
		if d := c.status().Recorded(did.Diagnosis); d != nil {
			why += " " + d.Summary
		}
		effect.Obstacles = []string{why}
	}
	return effect, nil
}
