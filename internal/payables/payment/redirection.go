package payment

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/partners"
)

// AccountHistory reports whether the supplier of an invoice, which need not be stored, is known, and whether the invoice's
// accounts are trusted for that supplier. If the payment checks do not know the supplier, an account is trusted if an earlier
// invoice has stated it without the finding new-bank-account.
func (s *Store) AccountHistory(ctx context.Context, p *partners.Partner, d *model.Document) (supplierKnown, trusted bool, err error) {
	if !p.PaymentChecksOff {
		e, known, err := lookUpAccounts(ctx, s.Pool, p, d, s.Now())
		if err != nil || known {
			return known, err == nil && e.hasKnownAccounts() && e.Bypassed == nil, err
		}
	}
	uses := factsOf(d).AccountUses(identity.Owner{Organisation: p.Organisation, Partner: p.ID})
	seen := map[int64]bool{}
	var b pgx.Batch
	documents.QueuePayableLookup(&b, nil, append(holders(uses), destinations(uses)...), nil, func(digest int64) { seen[digest] = true })
	if err := s.Pool.SendBatch(ctx, &b).Close(); err != nil {
		return false, false, fmt.Errorf("look up the accounts of a supplier: %w", err)
	}
	known, isNew := identity.NewAccount(uses, func(digest int64) bool { return seen[digest] })
	if !known || isNew || len(identity.DomesticAccounts(d)) > 0 { // the banks of domestic accounts are not recorded
		return known, false, nil
	}
	flagged, err := documents.FlaggedAccounts(ctx, s.Pool, destinations(uses))
	return true, err == nil && len(flagged) == 0, err
}

// Redirection says how the payment details of an invoice go beyond those of another.
type Redirection struct {
	Account bool // it states an account, or a bank for one, that the other does not
	Payee   bool // it names another third party to be paid or, without an account, another remit-to address
}

// RedirectionFrom compares the payment details of d with those of its original. Details that d omits do not count.
func RedirectionFrom(original, d *model.Document) (r Redirection) {
	before, after := factsOf(original), factsOf(d)
	known := map[[2]string]bool{}
	for _, account := range before.Accounts() {
		known[[2]string{account}] = true
	}
	for _, account := range after.Accounts() {
		r.Account = r.Account || !known[[2]string{account}]
	}
	for _, a := range identity.DomesticAccounts(original) {
		for _, bank := range a.Banks {
			known[[2]string{a.Number, bank}] = true
		}
	}
	for _, a := range identity.DomesticAccounts(d) {
		for _, bank := range a.Banks {
			r.Account = r.Account || !known[[2]string{a.Number, bank}]
		}
	}
	differs := func(was, is string) bool { return is != "" && identity.NormalName(was) != identity.NormalName(is) }
	r.Payee = differs(before.ThirdPartyPayee(), after.ThirdPartyPayee()) ||
		len(after.Accounts()) == 0 && differs(remitTo(original), remitTo(d))
	return r
}
