package payment

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/columns"
	"github.com/edigw/edigw/documents"
	"github.com/edigw/edigw/documents/checks"
	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/payables/suppliers"
	"github.com/edigw/edigw/internal/platform/pgrows"
	"github.com/edigw/edigw/partners"
)

// claims holds the digests under which the accounts, payee and buyer of an invoice are looked up.
type claims struct {
	accounts, payee   []identity.AccountUse
	buyer, collection int64
	domestic          []domesticAccount
}

type domesticAccount struct {
	identity.DomesticAccount
	uses []identity.AccountUse
}

// factsOf returns the header facts of an invoice, with the accounts that it may be paid to.
func factsOf(d *documents.Document) *identity.Facts {
	return identity.Summarise(d).WithNotedAccounts(d)
}

func claimsOf(owner identity.Owner, d *documents.Document, f *identity.Facts) claims {
	c := claims{accounts: f.AccountUses(owner), payee: f.PayeeUses(owner), buyer: f.BuyerDigest(owner, buyerOf(d)),
		collection: f.CollectionDigest(owner)}
	for _, a := range identity.DomesticAccounts(d) {
		c.domestic = append(c.domestic, domesticAccount{a, f.BankUses(owner, a)})
	}
	return c
}

func (c claims) banks() (uses []identity.AccountUse) {
	for _, a := range c.domestic {
		uses = append(uses, a.uses...)
	}
	return uses
}

func holders(uses []identity.AccountUse) (digests []int64) {
	for _, u := range uses {
		digests = append(digests, u.Supplier)
	}
	return digests
}

func destinations(uses []identity.AccountUse) (digests []int64) {
	for _, u := range uses {
		digests = append(digests, u.Accounts...)
	}
	return digests
}

func (c claims) all() []int64 {
	return slices.Concat(holders(c.accounts), destinations(c.accounts), destinations(c.payee), holders(c.banks()),
		destinations(c.banks()), []int64{c.buyer, c.collection})
}

// knowledge is the part of table payment_trust that a transaction needs: the suppliers that have been seen, and the
// accounts, payees and buyers that are trusted.
type knowledge struct {
	known   map[int64]bool
	flagged []int64 // unknown digests that the gateway recorded from an invoice with the finding new-bank-account

	learned           []int64        // not yet stored
	partner, document columns.Column // parallel to learned
}

// readKnowledge looks up digests. accounts are those among them that judgePayee will see.
func readKnowledge(ctx context.Context, tx pgx.Tx, digests, accounts []int64) (*knowledge, error) {
	k := &knowledge{known: map[int64]bool{}}
	digests = slices.Compact(slices.Sorted(slices.Values(digests)))
	var digest int64
	if err := pgrows.Each(ctx, tx, []any{&digest}, func() { k.known[digest] = true }, `
		select d from unnest($1::int8[]) as d where exists (select from payment_trust where digest = d offset 0)`,
		digests); err != nil {
		return nil, fmt.Errorf("read the trusted accounts: %w", err)
	}
	slices.Sort(accounts)
	var err error
	k.flagged, err = documents.FlaggedAccounts(ctx, tx, slices.DeleteFunc(slices.Compact(accounts), k.has))
	return k, err
}

func (k *knowledge) has(digest int64) bool { return k.known[digest] }

// learn records digests. If the invoice with the ID by is rejected, they are forgotten; uuid.Nil keeps them for good.
func (k *knowledge) learn(partner string, by uuid.UUID, digests []int64) {
	for _, digest := range digests {
		if !k.known[digest] {
			k.known[digest] = true
			k.learned = append(k.learned, digest)
			k.partner.Text(partner)
			k.document.Bytes(by[:]) // UUID would store uuid.Nil as null
		}
	}
}

func (k *knowledge) queueLearned(b *pgx.Batch) {
	if len(k.learned) > 0 {
		columns.Queue(b, `
			insert into payment_trust (partner_id, document_id, digest)
			select * from unnest($1::text[], $2::uuid[], $3::int8[])`, &k.partner, &k.document, k.learned)
	}
}

// judgePayee sets Evidence.Account and Evidence.Payee. A supplier's first invoice is trusted, and each later account or
// payee needs a confirmation. The gateway's finding covers the suppliers that it knew before payment statuses existed.
func (k *knowledge) judgePayee(p *partners.Partner, c claims, e *Evidence) {
	if checks.Of(p.Policy.Checks, checks.NewBankAccount) == checks.Off {
		e.Account, e.Payee = Trusted, Trusted
		return
	}
	seen, newAccount := identity.NewAccount(c.accounts, k.has)
	_, newPayee := identity.NewAccount(c.payee, k.has)
	wasFlagged := slices.ContainsFunc(destinations(c.accounts), func(digest int64) bool { return slices.Contains(k.flagged, digest) })
	if !seen && (wasFlagged || e.finding(checks.NewBankAccount) != nil) {
		newAccount, newPayee = true, true
	}
	e.Account, e.Payee = Trust(!newAccount), Trust(!newPayee)
	// A supplier's other identifiers are learned only from a trusted invoice, so that a stranger cannot attach one.
	if trusted := !newAccount && !newPayee; trusted || !seen {
		k.learn(p.ID, uuid.Nil, holders(c.accounts))
		if trusted && (e.Decision == nil || e.Decision.Action != Reject) {
			k.learn(p.ID, e.Invoice.ID, slices.Concat(destinations(c.accounts), destinations(c.payee)))
		}
	}
}

// judgeBanks sets Evidence.MovedAccounts. The first bank that is stated for a domestic account is trusted, and so is one
// that the register has.
func (k *knowledge) judgeBanks(p *partners.Partner, c claims, e *Evidence) {
	registered := e.Register.Outcome == suppliers.Found
	if !registered && checks.Of(p.Policy.Checks, checks.NewBankAccount) == checks.Off {
		return
	}
	for _, a := range c.domestic {
		_, moved := identity.NewAccount(a.uses, k.has)
		switch {
		case registered && e.Register.Supplier.HasAccountAt(a.DomesticAccount):
		case moved:
			e.MovedAccounts = append(e.MovedAccounts, a.DomesticAccount)
		default:
			// A rejection withdraws the trust in the bank, but the account remains known.
			k.learn(p.ID, uuid.Nil, holders(a.uses))
			if e.Decision == nil || e.Decision.Action != Reject {
				k.learn(p.ID, e.Invoice.ID, destinations(a.uses))
			}
		}
	}
}

// judgeBuyer sets Evidence.Buyer. An invoice that names no comparable buyer is judged by its envelope, which the gateway
// has checked.
func (k *knowledge) judgeBuyer(p *partners.Partner, addresses []string, c claims, e *Evidence) {
	if k.has(c.buyer) || checks.Of(p.Policy.Checks, checks.RecipientUnknown) == checks.Off {
		e.Buyer = Trusted
		return
	}
	d := &e.Invoice.Document
	// The GLNs of a company's stores begin with its GS1 company prefix. Seven digits is a common length; with a longer
	// prefix, this also accepts the companies that were allotted neighbouring ones.
	const glnLength, prefixLength = 13, 7
	isOurs := func(id string) bool {
		if n := glnLength - len(id); n == 1 || n == 2 { // a claim has no leading zeros
			id = strings.Repeat("0", n) + id
		}
		return slices.ContainsFunc(addresses, func(own string) bool {
			return identity.SameIdentifier(own, id) || len(own) == glnLength && len(id) == glnLength && strings.HasPrefix(id, own[:prefixLength])
		})
	}
	namesUs := slices.ContainsFunc([]string{"invoicee", "buyer", "payer"}, func(role string) bool {
		return slices.ContainsFunc(identity.ClaimOf(d, role).Identifiers, isOurs)
	})
	e.Buyer = Trust(namesUs || !buyerOf(d).Contradicts(addresses) && e.finding(checks.RecipientUnknown) == nil)
}

// confirm records what an operator has accepted for later invoices too. With a register, accounts belong there instead.
func (k *knowledge) confirm(c claims, p *Payment, hasRegister bool) {
	if !hasRegister && p.Has(UnconfirmedAccount, UnconfirmedPayee) {
		k.learn(p.Partner, p.Document, slices.Concat(destinations(c.accounts), destinations(c.payee)))
	} else if p.Has(UnconfirmedPayee) {
		k.learn(p.Partner, p.Document, destinations(c.payee))
	}
	if p.Has(UnconfirmedAccount) {
		k.learn(p.Partner, p.Document, destinations(c.banks()))
	}
	if p.Has(SupplierCollects) {
		k.learn(p.Partner, p.Document, []int64{c.collection})
	}
	if p.Has(UnexpectedBuyer) && c.buyer != 0 {
		k.learn(p.Partner, p.Document, []int64{c.buyer})
	}
}
