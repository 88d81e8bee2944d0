package apiserver

import (
	"encoding/hex"
	"time"

	"github.com/edigw/edigw/dedup"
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
