package payment

import (
	"cmp"
	"context"
	"encoding/json"
	"strings"

	"github.com/edigw/edigw/internal/doc/identity"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/suppliers"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/approval"
	"github.com/edigw/edigw/internal/store/documents"
)

// Details describes where an invoice asks for its money to be sent, or returns "" if it does not say. The review of a
// drift shows this text, and its confirmation covers only invoices with the same text.
func Details(d *model.Document) string {
	facts := factsOf(d)
	var parts []string
	add := func(label, value string) {
		if value != "" {
			parts = append(parts, label+" "+value)
		}
	}
	add("account", strings.Join(facts.Accounts(), " or "))
	for _, a := range identity.DomesticAccounts(d) {
		add(a.Number+" at bank", strings.Join(a.Banks, " "))
	}
	add("payee", facts.ThirdPartyPayee())
	add("remit-to address", remitTo(d))
	if len(parts) == 0 {
		return ""
	}
	add("for supplier", strings.TrimSpace(d.Supplier.Name+" "+d.Supplier.ID))
	return strings.Join(parts, ", ")
}

// decide is like Decide, but releases a new invoice whose payment details were confirmed in the review of its drift.
func (a *assessment) decide(ctx context.Context, x *Payment, e *Evidence) (Status, []Reason, error) {
	status, reasons := Decide(e)
	if x.Status != Pending || x.WasReleased || x.Decision != nil || x.Proposal != nil {
		return status, reasons, nil
	}
	confirmed := *x
	if confirmed.Reasons = confirmable(e, reasons); len(confirmed.Reasons) == 0 {
		return status, reasons, nil
	}
	d, err := a.reviewOf(ctx, e.Invoice)
	if err != nil || d == nil || d.ApprovedBy == "" && a.needsSecondPerson(&confirmed, e, d.By) {
		return status, reasons, err
	}
	d.Accepted = confirmed.Reasons
	x.Decision = d
	e.Decision = d

	c := a.claims[x.Document]
	learned := len(a.trust.learned)
	a.trust.recordApproval(c, &confirmed, e)
	a.trust.confirm(c, &confirmed, e.Register.Outcome != suppliers.NoRegister)
	a.confirmAssignment(&confirmed, e)
	a.touch(x, a.trust.learned[learned:])
	status, reasons = Decide(e)
	return status, reasons, nil
}

// confirmable returns the reasons that a confirmation of the payment details settles. It returns none if there is an
// objection that the reviewers of a drift have not seen, such as another failed check or the supplier's factor.
func confirmable(e *Evidence, reasons []Reason) (settled []Reason) {
	for _, r := range reasons {
		switch r.Code {
		case UnconfirmedAccount, UnconfirmedPayee:
			settled = append(settled, r)
		case AwaitingReceipt, BooksOutdated: // the invoice goes on waiting
		default:
			return nil
		}
	}
	if len(settled) == 0 || e.Bypassed != nil || len(e.LaterReasons) > 0 {
		return nil
	}
	if s := e.Register.Entry(); s != nil {
		if _, factor := s.AccountsOn(e.date()); factor != "" {
			return nil
		}
	}
	return settled
}

// reviewOf returns the release that the review of an invoice's drift amounts to, or nil.
func (a *assessment) reviewOf(ctx context.Context, invoice *documents.Stored) (*Decision, error) {
	if a.reviews == nil {
		var ids []string
		for id := range a.invoices {
			ids = append(ids, id.String())
		}
		entries, err := accounts.AuditOf(ctx, a.tx, approval.ConfirmedAction, ids)
		if err != nil {
			return nil, err
		}
		a.reviews = map[string]accounts.Entry{}
		for _, e := range entries {
			a.reviews[e.Subject] = e
		}
	}
	entry, found := a.reviews[invoice.ID.String()]
	var r approval.Review
	if !found || json.Unmarshal(entry.Detail, &r) != nil || !r.Covers(Details(&invoice.Document)) {
		return nil, nil
	}
	return &Decision{Action: Release, By: approval.Person{Name: r.By}, At: entry.At.UTC(), ApprovedBy: r.ApprovedBy,
		Note: cmp.Or(r.Note, "Confirmed when the changed invoice was accepted"), Confirmation: r.Text}, nil
}
