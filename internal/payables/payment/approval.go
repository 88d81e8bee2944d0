package payment

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/store/approval"
)

// needsSecondPerson reports whether a release of x by a person is only a proposal.
func (a *assessment) needsSecondPerson(x *Payment, e *Evidence, by approval.Person) bool {
	p := a.partners[x.Partner]
	// A person may correct their own rejection.
	overturns := func(o *Payment) bool {
		return o != nil && o.rejectedByOperator() && !strings.EqualFold(o.Decision.By.Name, by.Name)
	}
	doubtfulPayee := x.NeedsConfirmation() || x.Has(SupplierBlocked)
	doubtfulDebt := slices.ContainsFunc(x.Reasons, Reason.billsTwice) || len(e.LaterReasons) > 0
	wasRejected := overturns(x) || overturns(e.Returned)
	risky := doubtfulPayee || doubtfulDebt || wasRejected
	return p.Policy.FourEyes != "off" && (risky || a.isAboveLimit(x))
}

// Proposed returns the proposal of a payment that has one.
func (p *Payment) Proposed() approval.Proposal {
	return approval.Proposal{Kind: approval.Release, By: p.Proposal.By, Since: p.ReceivedAt}
}

// Decline returns the change that removes the proposal of an invoice, and leaves its status as it is. It fails with a
// *Refusal if the payment has changed since it was read.
func Decline(organisation string, seen *Payment) func(context.Context, pgx.Tx) error {
	return func(ctx context.Context, tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, `select pg_advisory_xact_lock(`+lockKey+`)`, organisation); err != nil {
			return fmt.Errorf("lock payment statuses: %w", err)
		}
		list, err := readPayments(ctx, tx, []uuid.UUID{seen.Document})
		if err != nil {
			return err
		}
		if len(list) == 0 || list[0].Version() != seen.Version() {
			return refuse("", "the status of invoice %s has changed since you opened it; look at it again", seen.Number)
		}
		x := list[0]
		attention := x.Status == Blocked || x.Has(Overpaid) || x.Status == Rejected && x.WasReleased && !x.rejectedByOperator()
		_, err = tx.Exec(ctx, `update payment set proposal = null, attention = $2, release_declined = true where document_id = $1`,
			x.Document, attention)
		if err != nil {
			return fmt.Errorf("decline the release of invoice %s: %w", x.Document, err)
		}
		return nil
	}
}

// exceedsLimit reports whether there are limits, such as "10000 EUR", and x is not known to be within one.
func exceedsLimit(x *Payment, limits []string) bool {
	return len(limits) > 0 && x.Amount.Sign() >= 0 && !slices.ContainsFunc(limits, func(text string) bool {
		amount, currency, _ := strings.Cut(text, " ")
		limit, err := decimal.NewFromString(amount)
		return err == nil && currency == x.Currency && x.Amount.Valid() && x.Amount.Decimal().LessThanOrEqual(limit)
	})
}

// The proposer of an account could bypass the second person by adding the account to the register. Proposals and
// approvals are therefore recorded for each account, and such an entry counts only after the approval.

func (c claims) proposedDigest(person, account string) int64 {
	return c.digest("proposed", strings.ToLower(person), account)
}

func (c claims) approvedDigest(account string) int64 { return c.digest("approved", account) }

// eachAuthor calls do for each pair of a registered account that a user has added and an account of the invoice.
func (c claims) eachAuthor(do func(registered string, proposed, approved int64)) {
	if c.entry == nil {
		return
	}
	for registered, author := range c.entry.Authors {
		for _, account := range c.facts.Accounts() {
			do(registered, c.proposedDigest(author, account), c.approvedDigest(account))
		}
	}
}

func (k *knowledge) unapprovedAccounts(c claims) (accounts []string) {
	c.eachAuthor(func(registered string, proposed, approved int64) {
		if k.has(proposed) && !k.has(approved) {
			accounts = append(accounts, registered)
		}
	})
	return accounts
}

// recordApproval notes who has proposed the unknown accounts of x, or that they have been approved.
func (k *knowledge) recordApproval(c claims, x *Payment, e *Evidence) {
	if !x.Has(UnconfirmedAccount) {
		return
	}
	for _, account := range e.unknownAccounts(c.facts.Accounts()) {
		if x.Proposal != nil {
			k.learn(x.Partner, uuid.Nil, []int64{c.proposedDigest(x.Proposal.By.Name, account)})
		} else {
			k.learn(x.Partner, x.Document, []int64{c.approvedDigest(account)})
		}
	}
}
