package gateway

import (
	"slices"

	"github.com/edigw/edigw/internal/format/unwrap"
)

// soleSenderTag returns "sole_sender=ID" if a hub's payload consists only of interchanges of that partner, and "" otherwise.
// A payload under a reused transport ID has no journal row under the partner, so the purge needs this tag in the hub's row
// to apply retention.at_most. Its format is stored and must not change.
func (in *deliveryState) soleSenderTag() string {
	if len(in.parts) == 0 {
		return ""
	}
	sender := in.parts[0].owner
	mayBeAnothers := func(p *part) bool { return p.key.ID == "" || p.owner.ID != sender.ID }
	isUnread := func(f unwrap.File) bool { return f.Outcome == unwrap.Unread }
	if slices.ContainsFunc(in.parts, mayBeAnothers) || slices.ContainsFunc(in.decoded.Files(), isUnread) || sender.ID == in.Partner.ID {
		return ""
	}
	return "sole_sender=" + sender.ID
}
