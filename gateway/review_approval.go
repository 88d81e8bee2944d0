package gateway

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/edigw/edigw/dedup"
)

// Maker is someone who took part in issuing a user's token or sign-in link, and who could therefore impersonate that
// user.
type Maker struct {
	Name    string    `json:"name"`
	At      time.Time `json:"at"`
	Machine bool      `json:"machine,omitempty"` // issued from the command line on the gateway's host
}

// proposalFacts is stored with a proposal.
type proposalFacts struct {
	decisionFacts
	Makers []Maker `json:"makers,omitempty"` // of the proposer
}

// checkIndependentApprover enforces dual approval. It refuses if the approver is the proposer, or if one person could
// be behind both because they issued credentials after the alert was opened.
func checkIndependentApprover(a *dedup.Alert, approver Person) error {
	if sameName(a.Proposed.By, approver.Name) {
		return refusal(SamePerson, "%s proposed this decision; a different person must approve it", approver.Name)
	}
	var kept proposalFacts
	if err := json.Unmarshal(a.Proposed.Facts, &kept); err != nil {
		return fmt.Errorf("decode the state recorded with the proposal: %w", err)
	}
	proposer := Person{Name: a.Proposed.By, Makers: kept.Makers}
	behind := func(name string, p Person) bool {
		return slices.ContainsFunc(p.Makers, func(m Maker) bool { return sameName(m.Name, name) && !m.At.Before(a.Opened) })
	}
	const gave = "%s gave %s access (a token or a sign-in link) after this drift alert was opened, so one person could be acting as both proposer and approver; %s"
	const otherAccess = "ask another approver, or get new access from another administrator"
	switch {
	case behind(proposer.Name, approver) && slices.ContainsFunc(approver.Makers, func(m Maker) bool { return m.Machine && sameName(m.Name, proposer.Name) }):
		return refusal(SamePerson, gave, proposer.Name, approver.Name, "withdraw the proposal and submit it again from a personal account")
	case behind(proposer.Name, approver):
		return refusal(SamePerson, gave, proposer.Name, approver.Name, otherAccess)
	case behind(approver.Name, proposer):
		return refusal(SamePerson, gave, approver.Name, proposer.Name, "ask another approver")
	}
	for _, m := range approver.Makers {
		if !m.Machine && behind(m.Name, approver) && behind(m.Name, proposer) {
			return refusal(SamePerson, gave, m.Name, proposer.Name+" and "+approver.Name, otherAccess)
		}
	}
	return nil
}

func sameName(a, b string) bool { return strings.EqualFold(strings.TrimSpace(a), strings.TrimSpace(b)) }
