package erp

import (
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/approval"
)

// This file gives a possible duplicate that a hand-over finds the dual approval of one that the payment checks find.

// StepProposed is the step of a history that records a Resend which awaits a second person.
const StepProposed = "proposed"

// needsSecondPerson reports whether an action would book a possible duplicate of a partner that has dual approval.
func (c *change) needsSecondPerson(a Action) bool {
	overrulesRival := a == Resend && c.Problem == OtherEntry && !c.store.forAdvices()
	p := c.batch.partners[c.Partner]
	return overrulesRival && (p == nil || p.Policy.FourEyes != "off")
}

func (c *change) propose(r Request) {
	c.Proposer = &r.Person
	c.Detail += " (" + oneLine(r.By.Person) + " proposes to send it anyway; a second person must approve that by sending it too.)"
	c.record(Step{At: c.now, What: StepProposed, Text: r.Note, By: r.By.Person})
}

// checkApprover returns a *Refusal unless the author of r could approve the proposer's release of the invoice.
func (c *change) checkApprover(r Request) error {
	if !r.By.Role.AtLeast(accounts.Approver) {
		return refuse("", "sending invoice %s awaits a second person, who needs the role approver", c.Ref.Number)
	}
	proposal := approval.Proposal{Kind: approval.Release, By: *c.Proposer, Since: c.payment.ReceivedAt}
	if why := proposal.Objection(r.Person); why != "" {
		return refuse("", "%s", why)
	}
	return nil
}

// dropStaleProposal ends a proposal with the problem, or the other entry, that it was about.
func (c *change) dropStaleProposal() {
	if c.Problem != OtherEntry || c.Rival != c.before.Rival {
		c.Proposer = nil
	}
}
