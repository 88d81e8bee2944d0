// Package approval holds the rule of dual approval for every kind of proposal. A proposal is stored with the record that
// it is about, so that both change under one lock.
package approval

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// Person is a user, with the users who issued their credential.
type Person struct {
	Name   string  `json:"name"`
	Makers []Maker `json:"makers,omitempty"`
	// Aliases are the other users that single sign-on may have given to this person. Only an approver needs them.
	Aliases []string `json:"-"`
}

// Maker is a user who issued a credential, and so could know it.
type Maker struct {
	Name    string    `json:"name"`
	At      time.Time `json:"at"`
	Machine bool      `json:"machine,omitempty"` // the user of commands on the gateway's machine
}

// The kinds of proposal.
const (
	Drift   = "drift"   // a decision on a drift or suspected duplicate
	Release = "release" // of an invoice for payment
	Mail    = "mail"    // the assignment of an email to a partner
	GoLive  = "go_live" // the end of a partner's testing stage

	PaymentChecks = "payment_checks" // switching them on or off for an organisation
)

// events names the moment at which the need for each kind of decision arises.
var events = map[string]string{
	Drift:   "this drift alert was opened",
	Release: "this invoice was received",
	Mail:    "this email arrived",
	GoLive:  "going live was requested",

	PaymentChecks: "the switch was requested",
}

// Proposal is a decision that awaits a second person.
type Proposal struct {
	Kind  string
	By    Person
	Since time.Time // when the need for the decision arose; credentials count if they were issued since
}

// Objection returns why approver may not approve the proposal, or "".
func (p Proposal) Objection(approver Person) string {
	proposer := p.By
	if sameName(proposer.Name, approver.Name) {
		return approver.Name + " proposed this decision; a different person must approve it"
	}
	if slices.ContainsFunc(approver.Aliases, func(name string) bool { return sameName(name, proposer.Name) }) {
		return fmt.Sprintf("%s and %s could be the same person: one was created by single sign-on and the other is not "+
			"linked to that provider; link it on the console's account page", proposer.Name, approver.Name)
	}
	behind := func(name string, user Person) bool {
		return slices.ContainsFunc(user.Makers, func(m Maker) bool { return sameName(m.Name, name) && !m.At.Before(p.Since) })
	}
	gave := func(who, whom, remedy string) string {
		if p.Kind == GoLive || p.Kind == PaymentChecks { // Since is the time of the request
			remedy = "withdraw the request and submit it again"
		}
		return fmt.Sprintf("%s gave %s access (a token or a sign-in link) after %s, so one person could be acting as both "+
			"proposer and approver; %s", who, whom, events[p.Kind], remedy)
	}
	const otherAccess = "ask another approver, or get new access from another administrator"
	byMachine := slices.ContainsFunc(approver.Makers, func(m Maker) bool { return m.Machine && sameName(m.Name, proposer.Name) })
	switch {
	case behind(proposer.Name, approver) && byMachine:
		return gave(proposer.Name, approver.Name, "withdraw the proposal and submit it again from a personal account")
	case behind(proposer.Name, approver):
		return gave(proposer.Name, approver.Name, otherAccess)
	case behind(approver.Name, proposer):
		return gave(approver.Name, proposer.Name, "ask another approver")
	}
	for _, m := range approver.Makers {
		if !m.Machine && behind(m.Name, approver) && behind(m.Name, proposer) {
			return gave(m.Name, proposer.Name+" and "+approver.Name, otherAccess)
		}
	}
	return ""
}

func sameName(a, b string) bool { return strings.EqualFold(strings.TrimSpace(a), strings.TrimSpace(b)) }
