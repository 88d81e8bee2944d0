package web

import (
	"slices"
	"time"

	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/habits"
	"github.com/edigw/edigw/journal"
	"github.com/edigw/edigw/partners"
)

// withHealth asks for partnerHealth, which costs a look into each partner's journal.
var withHealth = Parameter{"with", Text, []string{"health"}}

// partnerHealth is how the connection with a partner stands.
type partnerHealth struct {
	Last       *time.Time           `json:"last_delivery_at,omitempty"`
	Failing    bool                 `json:"last_try_refused"`
	Silent     bool                 `json:"silent"`
	Gaps       int                  `json:"open_gaps"`
	Ends       *time.Time           `json:"certificates_end_at,omitempty"` // from then on a purpose has none
	TurnedAway []gateway.TurnedAway `json:"turned_away,omitempty"`
	Strangers  []gateway.TurnedAway `json:"strangers,omitempty"` // not in the list
}

// Uncovered reports whether any purpose currently has no valid certificate.
func (h *partnerHealth) Uncovered() bool { return h.Ends != nil && !h.Ends.After(time.Now()) }

// healthOf reads it; standings are those of all partners.
func (c *call) healthOf(p *partners.Partner, standings []habits.Standing) (*partnerHealth, error) {
	last, err := c.api.Journal.List(c.ctx(), journal.Filter{Partners: []string{p.ID}, Limit: 1})
	if err != nil {
		return nil, err
	}
	h := &partnerHealth{TurnedAway: c.turnedAway(p.ID)}
	if len(last) > 0 {
		h.Last, h.Failing = &last[0].Received, notTaken(last[0])
	}
	if len(h.TurnedAway) > 0 && h.TurnedAway[0].Last.After(orZero(h.Last)) {
		h.Failing = true
	}
	if i := slices.IndexFunc(standings, func(s habits.Standing) bool { return s.Partner == p.ID }); i >= 0 {
		h.Silent, h.Gaps = standings[i].Silent, standings[i].Gaps
	}
	for _, end := range p.Ends(time.Now()) {
		if h.Ends == nil || end.At.Before(*h.Ends) {
			h.Ends = new(end.At.UTC())
		}
	}
	return h, nil
}

// turnedAway returns the refused requests in a partner's name, with the recorded causes if the user may see them.
func (c *call) turnedAway(partner string) []gateway.TurnedAway {
	list := c.api.Receiving.TurnedAway(partner)
	if !c.who.SeesPayloads() {
		for i := range list {
			list[i].Diagnosis = nil
		}
	}
	return list
}

// notTaken reports whether a delivery failed verification, or nothing in it was sound.
func notTaken(d *journal.Delivery) bool { return d.Verdict == "refused" || d.Outcome == "rejected" }

// addHealth gives it to the items where it was asked for; all holds their partners.
func (c *call) addHealth(items []partnerItem, all ...*partners.Partner) error {
	if c.text[withHealth.Name] == "" {
		return nil
	}
	standings, err := c.api.Habits.Standings(c.ctx())
	if err != nil {
		return err
	}
	for i, item := range items {
		p := all[slices.IndexFunc(all, func(p *partners.Partner) bool { return p.ID == item.ID })]
		if items[i].Health, err = c.healthOf(p, standings); err != nil {
			return err
		}
	}
	return nil
}
