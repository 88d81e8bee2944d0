package cli

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/restore/detection"
)

type recoveryReplay struct {
	Partner string `arg:"" optional:"" help:"The partner's ID (default: all partners)."`
	connection
}

// Run prints the report afterwards, because some originals may be left.
func (c *recoveryReplay) Run(a *app) error {
	query := url.Values{}
	if c.Partner != "" {
		query.Set("partner", c.Partner)
	}
	if _, err := a.call(c.connection, http.MethodPost, "/recovery/replay", query, nil, nil); err != nil {
		return err
	}
	return (&recoveryShow{connection: c.connection}).Run(a)
}

// unreplayedAdvice has the remedy for each cause. PARTNER stands for the partner's ID.
var unreplayedAdvice = map[string]string{
	detection.CauseUnconfirmed: "No receipt log confirms that this gateway received them. If it did, and not a copy of the database, " +
		"run `edigw database recovery replay PARTNER`; otherwise run `edigw database recovery close PARTNER`.",
	detection.CauseOtherLogs: "They wait for the receipt logs of the other gateways. Start those, or resume outbound delivery without them.",
	detection.CauseLostChange: "They wait until you repeat the partner's change that the restore has removed. To receive them under " +
		"the current settings, run `edigw database recovery replay PARTNER`.",
	detection.CauseResumed: "Outbound delivery was resumed without a replay, so they may have been booked another way. " +
		"Run `edigw database recovery replay PARTNER` or `edigw database recovery close PARTNER`.",
	detection.CauseUnknownPartner: "Add partner PARTNER again; the restore has removed it.",
	detection.CauseOtherOutcome: "The current settings would not give them their recorded outcome. Repeat the partner's changes " +
		"since the backup, and they return by themselves.",
	detection.CauseExpired: "Their documents are past their retention period. Run `edigw database recovery close PARTNER`.",
	detection.CauseFailed:  "Receiving them failed, and is tried again.",
}

// archiveFindings explains why the archive has not returned messages.
func archiveFindings(r *detection.Report) string {
	const maxListed = 20 // for each partner and cause
	var b strings.Builder
	if r.ArchiveError != "" {
		fmt.Fprintf(&b, "The archive is unavailable, so lost messages cannot return from it: %s\n", display.Printable(r.ArchiveError))
	}
	if r.ArchiveEmpty {
		b.WriteString("The archive has no originals from the lost period. If it should have, mount or restore it, and restart the gateway.\n")
	}
	var order [][2]string
	groups := map[[2]string][]detection.Unreplayed{}
	for _, u := range r.Originals {
		group := [2]string{u.Partner, u.Cause}
		if groups[group] == nil {
			order = append(order, group)
		}
		groups[group] = append(groups[group], u)
	}
	for _, group := range order {
		list := groups[group]
		partner := display.Printable(group[0])
		fmt.Fprintf(&b, "Partner %s has %s that the database lacks. %s\n", partner, display.Plural(len(list), "archived original"),
			strings.ReplaceAll(unreplayedAdvice[group[1]], "PARTNER", partner))
		for _, u := range list[:min(len(list), maxListed)] {
			fmt.Fprintf(&b, "  %s  %s\n", display.Time(u.At), display.Printable(strings.TrimSpace(u.MessageID+"  "+u.Detail)))
		}
		if len(list) > maxListed {
			fmt.Fprintf(&b, "  and %d more\n", len(list)-maxListed)
		}
	}
	if more := r.Unreplayed - len(r.Originals); more > 0 {
		fmt.Fprintf(&b, "The database also lacks %s.\n", display.Plural(more, "further archived original"))
	}
	return b.String()
}
