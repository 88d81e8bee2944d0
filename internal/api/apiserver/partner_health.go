package apiserver

import (
	"slices"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/status"
	"github.com/edigw/edigw/internal/projection/baselines"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/partners"
)

// withHealth asks for PartnerHealth, which costs a look into each partner's journal.
var withHealth = Parameter{"with", Text, []string{"health"}, "Include connection health"}

// healthOf reads it; standings are those of all partners, and refused has the open refusals of p.
func (c *call) healthOf(p *partners.Partner, standings []baselines.Standing, refused []status.OpenRefusal) (*api.PartnerHealth, error) {
	last, err := c.api.Journal.List(c.ctx(), journal.Filter{Partners: []string{p.ID}, Limit: 1})
	if err != nil {
		return nil, err
	}
	h := &api.PartnerHealth{}
	if len(last) > 0 {
		h.Last = &last[0].Received
		if h.Failing, err = c.isStillNotAccepted(last[0]); err != nil {
			return nil, err
		}
	}
	for _, r := range refused {
		h.Failing = h.Failing || r.Failing
		if !r.Journalled {
			h.TurnedAway = append(h.TurnedAway, r.TurnedAway)
		}
	}
	if h.Last == nil { // while a connection is set up, an empty test request also helps
		for _, a := range c.status().TurnedAway(p.ID) {
			if !slices.ContainsFunc(refused, func(r status.OpenRefusal) bool { return r.Transport == a.Transport }) {
				h.TurnedAway = append(h.TurnedAway, a)
			}
		}
	}
	if i := slices.IndexFunc(standings, func(s baselines.Standing) bool { return s.Partner == p.ID }); i >= 0 {
		h.Silent, h.Gaps = standings[i].Silent, standings[i].Gaps
	}
	for _, end := range p.Ends(time.Now()) {
		if h.Ends == nil || end.At.Before(*h.Ends) {
			h.Ends = new(end.At.UTC())
		}
	}
	return h, nil
}

// isStillNotAccepted reports whether a delivery was rejected, and no re-evaluation has accepted it since. The work queue judges
// those that failed verification.
func (c *call) isStillNotAccepted(d *journal.Delivery) (bool, error) {
	if !status.NotAccepted(d) || d.Verdict == "refused" {
		return false, nil
	}
	lines := []api.JournalEntry{status.EntryOf(d)}
	err := c.status().AddStates(c.ctx(), lines)
	return lines[0].States.Validation != "valid" && lines[0].States.Processing != "superseded", err
}

// addHealth gives it to the items where it was asked for; all holds their partners.
func (c *call) addHealth(items []api.PartnerItem) error {
	if c.text[withHealth.Name] == "" {
		return nil
	}
	standings, err := c.api.Habits.Standings(c.ctx())
	if err != nil {
		return err
	}
	found, err := c.searchQueue(nil)
	if err != nil {
		return err
	}
	shown, _, err := c.api.Partners.WithOrganisations(c.ctx(), partnerIDs(items))
	if err != nil {
		return err
	}
	only := ""
	if len(items) == 1 {
		only = items[0].ID
	}
	refused, err := c.api.queue.Refusals(c.ctx(), c.who, only)
	if err != nil {
		return err
	}
	for i, item := range items {
		p := shown[item.ID]
		if items[i].Health, err = c.healthOf(p, standings, refused[p.ID]); err != nil {
			return err
		}
		if worst, open := found.Worst[p.ID]; open {
			if !c.who.SeesAmounts() { // the routes redact nothing, and a drift's summary can quote totals
				worst.Summary = maskNumbers(worst.Summary)
			}
			items[i].Health.Problem = &worst
		}
		items[i].Health.Status = partnerStatus(p, items[i].Health)
	}
	return nil
}

// partnerStatus names the state of a partner for every page and command.
func partnerStatus(p *partners.Partner, h *api.PartnerHealth) string {
	switch worst := orZero(h.Problem); {
	case !p.Active:
		return "paused"
	case worst.Stops:
		return "blocked"
	case h.Failing:
		return "failing"
	case h.Problem != nil && worst.Risk != "low":
		return "attention"
	case h.Silent:
		return "silent"
	case h.Last == nil:
		return "waiting"
	}
	return "receiving"
}
