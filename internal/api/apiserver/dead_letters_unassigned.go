package apiserver

import (
	"encoding/hex"
	"time"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
)

// unassignedLetters lists the payloads with interchanges whose sender was not allowed. Each of those counts as one message.
func (c *call) unassignedLetters() (list []api.RefusedLetter, err error) {
	rows, err := c.api.Journal.Unassigned(c.ctx(), c.text["partner"], c.text["message_id"])
	positions := map[dedup.Ref]int{}
	seen := map[[2]string]bool{}
	for _, d := range rows {
		interchange := [2]string{d.Partner, string(d.SHA256)}
		if seen[interchange] {
			continue
		}
		seen[interchange] = true
		switch givenUp, err := c.isGivenUp(d.Partner, "", d.SHA256); {
		case err != nil:
			return nil, err
		case givenUp:
			continue
		}
		ref := dedup.Ref{Partner: d.Partner, ID: d.MessageID}
		if _, listed := positions[ref]; !listed {
			positions[ref] = len(list)
			list = append(list, api.RefusedLetter{Letter: api.Letter{Partner: d.Partner, MessageID: d.MessageID,
				SHA256: hex.EncodeToString(d.SHA256), State: d.Outcome, Told: d.Outcome,
				LastAt: d.Received.UTC().Format(time.RFC3339), Message: api.MessagePath(d.Partner, d.MessageID)}})
		}
		list[positions[ref]].Messages++
		list[positions[ref]].Refused++
	}
	return list, err
}

// replay is Gateway.Replay. In a hub's batch, it leaves out the dismissed interchanges of senders that were not allowed,
// unless there are no others.
func (c *call) replay(l gateway.Letter, dryRun bool) (*gateway.Replayed, error) {
	rows, err := c.api.Journal.Unassigned(c.ctx(), l.Partner, l.MessageID)
	if err != nil {
		return nil, err
	}
	for _, d := range rows {
		switch dismissed, err := c.api.queue.RejectionDismissed(c.ctx(), d.Partner, "", d.SHA256); {
		case err != nil:
			return nil, err
		case dismissed:
			l.Omit = append(l.Omit, d.SHA256)
		}
	}
	if len(l.Omit) == len(rows) {
		l.Omit = nil
	}
	return c.api.Gateway.Replay(c.ctx(), l, c.person(), dryRun)
}
