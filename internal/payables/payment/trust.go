package payment

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/doc/checks"
	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/buyer"
	"github.com/edigw/edigw/internal/payables/suppliers"
	"github.com/edigw/edigw/internal/postgres/pgbulk"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/partners"
)

// claims holds the digests under which the accounts, payee and buyer of an invoice are looked up.
type claims struct {
	organisation string
	facts        *identity.Facts
	entry        *suppliers.Supplier // nil unless the register has the supplier

	accounts, payee, remitTo []identity.AccountUse
	assignments              []int64
	buyer, buyerName         int64
	domestic                 []domesticAccount

	// unauthorised is Partner.Impersonates for the invoice. It is nil if that need not be asked.
	unauthorised func() bool
}

// digest returns a value for table payment_trust. Changing it orphans the stored values.
func (c claims) digest(values ...string) int64 { return digestOf(append(values, c.organisation)...) }

// uses returns the digests of some values under each of the supplier's aliases. It omits empty values.
func (c claims) uses(purpose string, aliases []string, values ...string) []identity.AccountUse {
	uses := make([]identity.AccountUse, len(aliases))
	for i, alias := range aliases {
		uses[i].Supplier = c.digest(purpose, alias)
		for _, value := range values {
			if value != "" {
				uses[i].Accounts = append(uses[i].Accounts, c.digest(purpose, alias, value))
			}
		}
	}
	return uses
}

type domesticAccount struct {
	identity.DomesticAccount
	uses []identity.AccountUse
}

// factsOf returns the header facts of an invoice, with the accounts that it may be paid to.
func factsOf(d *model.Document) *identity.Facts {
	return identity.Summarise(d).WithNotedAccounts(d)
}

func claimsOf(supplier suppliers.Resolved, d *model.Document, f *identity.Facts) claims {
	owner := identity.Owner{Organisation: supplier.Organisation, Partner: supplier.From.Partner}
	party := buyer.Of(d)
	c := claims{organisation: owner.Organisation, facts: f, entry: supplier.Entry(),
		accounts: f.AccountUses(owner), payee: f.PayeeUses(owner), buyer: f.BuyerDigest(owner, party)}
	c.buyerName = c.digest("named buyer", party.Name) ^ c.buyer
	if c.accounts == nil { // it asks for no payment
		return c
	}
	// The digests that earlier releases stored come first. The aliases recognise the supplier in any other format.
	ids, names := supplier.Identifiers(), supplier.Names()
	c.accounts = append(c.accounts, c.uses("supplier", ids, f.Accounts()...)...)
	c.payee = append(c.payee, c.uses("supplier", ids, identity.NormalName(f.ThirdPartyPayee()))...)
	c.assignments = holders(c.uses("assignment", names))
	address := ""
	if len(f.Accounts()) == 0 {
		address = identity.NormalName(remitTo(d))
	}
	c.remitTo = c.uses("remit-to", names, address)
	for _, a := range identity.DomesticAccounts(d) {
		c.domestic = append(c.domestic, domesticAccount{a, f.BankUses(owner, a)})
	}
	return c
}

// cannotVouchFor reports whether some of the digests are unknown, and the invoice's sender cannot make them known.
func (c claims) cannotVouchFor(k *knowledge, digests ...[]int64) bool {
	return k.lacks(slices.Concat(digests...)) && c.unauthorised != nil && c.unauthorised()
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
	uses := slices.Concat(c.accounts, c.banks(), c.remitTo)
	digests := slices.Concat(holders(uses), destinations(uses), destinations(c.payee), c.assignments, c.factorAccounts())
	c.eachAuthor(func(_ string, proposed, approved int64) { digests = append(digests, proposed, approved) })
	return append(digests, c.buyer, c.buyerName)
}

// knowledge is the part of table payment_trust that a transaction needs: the suppliers that have been seen, and the
// accounts, payees and buyers that are trusted.
type knowledge struct {
	known       map[int64]bool
	assignments map[int64][]assignment
	usedAt      map[int64]time.Time // the earliest among a digest's rows
	flagged     []int64             // unknown digests that the gateway recorded from an invoice with the finding new-bank-account

	learned           []int64       // not yet stored
	partner, document pgbulk.Column // parallel to learned
}

// readKnowledge looks up digests. accounts are those among them that judgePayee will see.
func readKnowledge(ctx context.Context, tx pgrows.Querier, digests, accounts []int64) (*knowledge, error) {
	k := &knowledge{known: map[int64]bool{}, assignments: map[int64][]assignment{}, usedAt: map[int64]time.Time{}}
	digests = slices.Compact(slices.Sorted(slices.Values(digests)))
	var digest int64
	var x assignment
	var used time.Time
	add := func() {
		if !k.known[digest] || used.Before(k.usedAt[digest]) {
			k.usedAt[digest] = used
		}
		if k.known[digest] = true; x.from != "" {
			k.assignments[digest] = append(k.assignments[digest], x)
		}
	}
	if err := pgrows.Each(ctx, tx, []any{&digest, &x.document, &x.from, &x.factor, &x.inherited, &used}, add, `
		select d, t.* from unnest($1::int8[]) as d cross join lateral (
			select document_id, coalesce(valid_from, ''), coalesce(factor, ''), inherited is true, used_at
			from payment_trust where digest = d offset 0) as t`,
		digests); err != nil {
		return nil, fmt.Errorf("read the trusted accounts: %w", err)
	}
	slices.Sort(accounts)
	var err error
	k.flagged, err = documents.FlaggedAccounts(ctx, tx, slices.DeleteFunc(slices.Compact(accounts), k.has))
	return k, err
}

func (k *knowledge) has(digest int64) bool { return k.known[digest] }

func (k *knowledge) lacks(digests []int64) bool {
	return slices.ContainsFunc(digests, func(digest int64) bool { return !k.has(digest) })
}

// useStep is the resolution of payment_trust.used_at, which saves a write for most invoices.
const useStep = 24 * time.Hour

// recordUse restarts the retention period of the digests that were looked up for the batch.
func (a *assessment) recordUse(k *knowledge) {
	var latest time.Time
	for _, d := range a.invoices {
		if d.PostedAt().After(latest) {
			latest = d.PostedAt()
		}
	}
	var outdated []int64
	for digest, at := range k.usedAt {
		if latest.Sub(at) > useStep {
			outdated = append(outdated, digest)
		}
	}
	if outdated != nil {
		a.writes.Queue(`update payment_trust set used_at = $2 where digest = any ($1) and used_at < $2`, outdated, latest)
	}
}

// isNew reports whether uses have an account, payee or address that needs a confirmation, and whether its holder is known.
func (k *knowledge) isNew(c claims, uses []identity.AccountUse, e *Evidence) (seen, isNew bool) {
	seen, isNew = identity.NewAccount(uses, k.has)
	if !seen && (e.AccountsExpired || c.cannotVouchFor(k, destinations(uses))) {
		isNew = k.lacks(destinations(uses))
	}
	return seen, isNew
}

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
		pgbulk.Queue(b, `
			insert into payment_trust (partner_id, document_id, digest)
			select * from unnest($1::text[], $2::uuid[], $3::int8[]) on conflict do nothing`, &k.partner, &k.document, k.learned)
	}
}

// judgePayee sets Evidence.Account and Evidence.Payee. A supplier's first invoice is trusted, unless another partner has
// sent it, and each later account or payee needs a confirmation. The gateway's finding covers the suppliers that it
// knew before payment statuses existed.
func (k *knowledge) judgePayee(p *partners.Partner, c claims, e *Evidence) {
	if checks.Of(p.Policy.Checks, checks.NewBankAccount) == checks.Off {
		e.Account, e.Payee = Trusted, Trusted
		return
	}
	seen, newAccount := k.isNew(c, c.accounts, e)
	_, newPayee := k.isNew(c, c.payee, e)
	wasFlagged := slices.ContainsFunc(destinations(c.accounts), func(digest int64) bool { return slices.Contains(k.flagged, digest) })
	if !seen && (wasFlagged || e.finding(checks.NewBankAccount) != nil) {
		newAccount, newPayee = true, true
	}
	e.Account, e.Payee = Trust(!newAccount), Trust(!newPayee)
	if c.cannotVouchFor(k, holders(c.accounts), destinations(c.accounts), destinations(c.payee)) {
		return
	}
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
		listed := registered && e.Register.Supplier.HasAccountAt(a.DomesticAccount)
		if !listed && !k.trustFirst(p, c, a.uses, e) {
			e.MovedAccounts = append(e.MovedAccounts, a.DomesticAccount)
		}
	}
}

// trustFirst reports whether a bank or address is known or is its holder's first, and then records it. A rejection
// withdraws the trust in it, but the holder remains known.
func (k *knowledge) trustFirst(p *partners.Partner, c claims, uses []identity.AccountUse, e *Evidence) bool {
	if _, isNew := k.isNew(c, uses, e); isNew {
		return false
	}
	if c.cannotVouchFor(k, holders(uses), destinations(uses)) {
		return true
	}
	k.learn(p.ID, uuid.Nil, holders(uses))
	if e.Decision == nil || e.Decision.Action != Reject {
		k.learn(p.ID, e.Invoice.ID, destinations(uses))
	}
	return true
}

// confirm records what an operator has accepted for later invoices too. With a register, accounts belong there instead.
func (k *knowledge) confirm(c claims, p *Payment, hasRegister bool) {
	if !hasRegister && p.Has(UnconfirmedAccount, UnconfirmedPayee) {
		k.learn(p.Partner, uuid.Nil, holders(c.accounts))
		k.learn(p.Partner, p.Document, slices.Concat(destinations(c.accounts), destinations(c.payee)))
	} else if p.Has(UnconfirmedPayee) {
		k.learn(p.Partner, p.Document, destinations(c.payee))
	}
	if p.Has(UnconfirmedAccount) {
		k.learn(p.Partner, uuid.Nil, holders(c.banks()))
		k.learn(p.Partner, p.Document, destinations(c.banks()))
	}
	if p.Has(UnconfirmedPayee) {
		k.learn(p.Partner, uuid.Nil, holders(c.remitTo))
		k.learn(p.Partner, p.Document, destinations(c.remitTo))
	}
	if p.Has(UnexpectedBuyer) && c.buyer != 0 {
		k.learn(p.Partner, p.Document, []int64{c.buyer, c.buyerName})
	}
}
