package apiserver

import (
	"errors"
	"slices"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/api/status"
	"github.com/edigw/edigw/internal/store/journal"
)

// sendUnsent sends a partner's recent unsent acknowledgements, oldest first. It stops at the first error, and can be repeated.
func (c *call) sendUnsent(partner string, dryRun bool) (effect api.QueueResolution, _ error) {
	rows, err := c.api.Journal.PossiblyUnacknowledged(c.ctx(), []string{partner}, status.MaxUnsentDepth)
	if err != nil {
		return effect, err
	}
	var lines []api.JournalEntry
	for _, d := range slices.Backward(rows) {
		lines = append(lines, status.EntryOf(d))
	}
	if err := c.status().AddStates(c.ctx(), lines); err != nil {
		return effect, err
	}
	queued := map[dedup.Asked]bool{}
	for _, d := range lines {
		content := d.Content()
		if queued[content] || !d.AwaitsAcknowledgement() {
			continue
		}
		if !dryRun {
			l := gateway.Letter{Partner: partner, MessageID: d.MessageID, Digest: content.SHA256[:]}
			_, err = c.api.Gateway.SendAcknowledgement(c.ctx(), l, c.person())
		}
		if no, ok := errors.AsType[*gateway.Refusal](err); ok && no.Code == gateway.AlreadyQueued {
			continue
		} else if err != nil {
			return effect, err
		}
		queued[content] = true
	}
	effect = api.QueueResolution{Examined: 1, Resolved: 1, Acknowledgements: len(queued)}
	recent, err := c.api.Journal.List(c.ctx(), journal.Filter{Partners: []string{partner}, Limit: status.MaxUnsentDepth + 1})
	if len(recent) > status.MaxUnsentDepth {
		effect.Obstacles = []string{locale.Say("failures.send_all.limit", locale.Number(status.MaxUnsentDepth))}
	}
	return effect, err
}
