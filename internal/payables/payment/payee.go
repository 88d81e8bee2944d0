package payment

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/edigw/edigw/internal/doc/checks"
	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/suppliers"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/partners"
)

// PayeeEvidence is the state of the supplier's payment details.
type PayeeEvidence struct {
	Account       Trust                      // of the accounts that it asks to be paid to, by the supplier's earlier invoices
	MovedAccounts []identity.DomesticAccount // known account numbers at another bank
	Payee         Trust                      // of a payee other than the supplier
	NewRemitTo    bool                       // it asks for a cheque to be sent to a new address
	Unapproved    []string                   // registered accounts that the proposer of their confirmation has added
	Bypassed      *assignment                // the confirmed assignment, if the invoice does not follow it
}

// date returns the day whose terms apply to the invoice.
func (e *Evidence) date() string {
	return cmp.Or(e.Invoice.IssueDate, e.Invoice.PostedAt().Format(time.DateOnly))
}

func checkVendorBlock(e *Evidence) []Reason {
	if s := e.Register.Entry(); s != nil && s.Blocked && !e.isCredit() {
		return because(SupplierBlocked, "Supplier %s is blocked for payment in the supplier register.", s.VendorNumber)
	}
	return nil
}

// unknownAccounts returns those of the invoice's accounts that are not known for its supplier. The register decides if
// there is one, and otherwise the supplier's earlier invoices.
func (e *Evidence) unknownAccounts(accounts []string) []string {
	d := &e.Invoice.Document
	switch e.Register.Outcome {
	case suppliers.NoRegister:
		if e.Account == Trusted && !model.IsSelfBilled(d) { // the accounts of a self-billed invoice are not looked up
			return nil
		}
	case suppliers.Found:
		valid, _ := e.Register.Supplier.AccountsOn(e.date())
		s := suppliers.Supplier{Accounts: slices.DeleteFunc(valid, func(a string) bool { return slices.Contains(e.Unapproved, a) })}
		accounts = slices.DeleteFunc(slices.Clone(accounts), s.HasAccount)
		for _, a := range identity.DomesticAccounts(d) {
			if s.HasAccountAt(a) {
				accounts = slices.DeleteFunc(accounts, func(number string) bool { return number == a.Number })
			}
		}
	}
	return accounts
}

func checkPayee(e *Evidence) (reasons []Reason) {
	if e.isCredit() {
		return nil
	}
	facts := factsOf(&e.Invoice.Document)
	accounts, payee := facts.Accounts(), facts.ThirdPartyPayee()
	unknown := e.unknownAccounts(accounts)
	payeeTrust, why := e.Payee, "has not been confirmed for this supplier"
	bypassed := e.Bypassed
	switch s := e.Register.Supplier; e.Register.Outcome {
	case suppliers.NoRegister:
	case suppliers.Found:
		why = "is not in the supplier register"
		if len(e.Unapproved) > 0 {
			why = "was added to the supplier register by the person who proposed to pay it, so a second person must approve"
		} else if slices.ContainsFunc(unknown, s.HasAccount) {
			why = "is not valid in the supplier register for an invoice of this date"
		}
		// Either the money goes to a registered account, or no account is stated and the payee has been confirmed.
		payeeTrust = Trust(len(unknown) == 0 && (len(accounts) > 0 || e.Payee == Trusted))
		if _, factor := s.AccountsOn(e.date()); factor != "" {
			bypassed = nil
			if len(unknown) > 0 || len(accounts) == 0 && !sameName(payee, factor) {
				bypassed = &assignment{factor: factor}
			}
		}
	default:
		payeeTrust, why = Unconfirmed, "could not be checked against the supplier register"
	}
	add := func(more []Reason) { reasons = append(reasons, more...) }
	if len(unknown) > 0 {
		add(becauseOf(UnconfirmedAccount, []any{unknown, e.Register.Outcome},
			fmt.Sprintf("Bank account %.200s %s.", strings.Join(unknown, " or "), why)))
	}
	for _, a := range e.MovedAccounts {
		if !slices.Contains(unknown, a.Number) {
			add(because(UnconfirmedAccount, "Bank account %.100s has not been confirmed at bank %.100s.", a.Number, strings.Join(a.Banks, " ")))
		}
	}
	if payee != "" && payeeTrust != Trusted {
		add(becauseOf(UnconfirmedPayee, []any{payee, e.Register.Outcome}, fmt.Sprintf("The payee %.200s %s.", payee, why)))
	}
	if e.NewRemitTo {
		add(because(UnconfirmedPayee, "The remit-to address %.200s has not been confirmed for this supplier.", remitTo(&e.Invoice.Document)))
	}
	switch {
	case bypassed == nil:
	case bypassed.factor == "":
		add(because(UnconfirmedPayee, "The assignment of the supplier's invoices ended on %s, but this one is payable to a factor.", bypassed.from))
	default:
		add(because(UnconfirmedPayee, "The supplier has assigned its invoices to %.200s. Paying anyone else may not settle the debt.", bypassed.factor))
	}
	return reasons
}

func sameName(a, b string) bool { return identity.NormalName(a) == identity.NormalName(b) }

// remitTo returns the postal address of the payee, or "".
func remitTo(d *model.Document) string {
	for _, p := range d.Detail.Parties {
		if p.Role == "payee" && len(p.Street)+len(p.Address) > 0 {
			return strings.TrimSpace(strings.Join(slices.Concat(p.Street, p.Address, []string{p.City}), " "))
		}
	}
	return ""
}

// addPayeeEvidence looks up the invoice's payment details. released is set if the invoice has passed these checks before.
func (k *knowledge) addPayeeEvidence(p *partners.Partner, c claims, e *Evidence, released bool) {
	if e.Register.Outcome == suppliers.NoRegister {
		k.judgePayee(p, c, e)
	} else {
		e.Payee = Trust(slices.ContainsFunc(destinations(c.payee), k.has))
	}
	k.judgeBanks(p, c, e)
	if checks.Of(p.Policy.Checks, checks.NewBankAccount) != checks.Off {
		// Earlier releases recorded no addresses.
		e.NewRemitTo = !k.trustFirst(p, c, c.remitTo, e) && !released
		e.Bypassed = k.bypassedAssignment(c, e.date())
		if released && e.Bypassed != nil && e.Bypassed.inherited { // an upgrade takes no release back
			e.Bypassed = nil
		}
	}
	if p.Policy.FourEyes != "off" {
		e.Unapproved = k.unapprovedAccounts(c)
	}
}

// KnownAccounts reports whether the accounts of an invoice, which need not be stored, are known for its supplier. It
// applies the checks of a received invoice, except that a supplier's first invoice does not vouch for itself.
func (s *Store) KnownAccounts(ctx context.Context, p *partners.Partner, d *model.Document) (bool, error) {
	if p.PaymentChecksOff {
		return s.seenAccounts(ctx, p, d)
	}
	e, _, err := lookUpAccounts(ctx, s.Pool, p, d, s.Now())
	return err == nil && e.hasKnownAccounts() && e.Bypassed == nil, err
}

// JudgeAccounts implements gateway.Gateway.JudgeAccounts by the same rule. It does not decide for an unknown supplier.
func JudgeAccounts(ctx context.Context, q documents.Querier, p *partners.Partner, d *model.Document) (known, decided bool, err error) {
	e, decided, err := lookUpAccounts(ctx, q, p, d, time.Now())
	return err == nil && e.hasKnownAccounts(), decided, err
}

func (e *Evidence) hasKnownAccounts() bool {
	return len(e.unknownAccounts(factsOf(&e.Invoice.Document).Accounts())) == 0 && len(e.MovedAccounts) == 0
}

func lookUpAccounts(ctx context.Context, q documents.Querier, p *partners.Partner, d *model.Document, now time.Time,
) (e *Evidence, supplierKnown bool, err error) {
	resolved, err := suppliers.Resolve(ctx, q, []suppliers.Query{suppliers.QueryFor(p, d)})
	if err != nil {
		return nil, false, err
	}
	invoice := &documents.Stored{Partner: p.ID, ReceivedAt: now, Document: *d}
	invoice.TypeCode = "380" // the accounts of a credit note would not be looked up
	c := claimsOf(resolved[0], &invoice.Document, factsOf(&invoice.Document))
	k, err := readKnowledge(ctx, q, c.all(), nil)
	if err != nil {
		return nil, false, err
	}
	seen, isNew := identity.NewAccount(c.accounts, k.has)
	e = &Evidence{Invoice: invoice, Register: resolved[0].Match}
	k.addPayeeEvidence(p, c, e, false)
	e.Account = Trust(seen && !isNew)
	return e, e.Register.Outcome == suppliers.Found || e.Register.Outcome == suppliers.NoRegister && seen, nil
}
