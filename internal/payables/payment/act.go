package payment

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/payables/matching"
	"github.com/edigw/edigw/internal/payables/suppliers"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/projection"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/approval"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/partners"
)

// Request is an operator's decision on one or more invoices.
type Request struct {
	Action       Action
	Documents    []uuid.UUID
	Versions     map[uuid.UUID]string // optional; see Payment.Version
	Note         string
	Confirmation string
	Standing     bool // the release also applies to the supplier's later invoices
	By           approval.Person
	Role         accounts.Role
}

// Refusal is the error for a request that cannot be carried out. No status has changed.
type Refusal struct {
	Field string // of the request, if one is at fault
	Text  string

	retry uuid.UUID // see refuseSetAside
}

func (r *Refusal) Error() string { return r.Text }

func refuse(field, format string, args ...any) error {
	return &Refusal{Field: field, Text: fmt.Sprintf(format, args...)}
}

// Act carries out a request for all of its invoices or for none, with an audit entry for each, and returns their new
// statuses. Where the partner requires dual approval, the first release is only a proposal, and a release by a second
// person approves it.
func (s *Store) Act(ctx context.Context, log *accounts.Store, r Request) (list []*Payment, err error) {
	if strings.TrimSpace(r.Note) == "" {
		return nil, refuse("note", "a note is required; it is shown with the invoice and stored in the audit log")
	}
	if r.Standing && r.Action != Release {
		return nil, refuse("standing", "only a release can apply to later invoices")
	}
	byID := map[string]*partners.Partner{}
	for _, p := range s.Partners() {
		byID[p.ID] = p
	}
	if err := RefuseUnchecked(ctx, s.Pool, s.Partners(), r.Documents); err != nil {
		return nil, err
	}
	err = matching.Transact(ctx, s.Pool, func(tx pgx.Tx, comparisons *matching.Comparisons) error {
		if list, _, err = readForRequest(ctx, tx, r); err != nil {
			return err
		}
		var organisations []string
		for _, id := range r.Documents {
			i := slices.IndexFunc(list, func(x *Payment) bool { return x.Document == id })
			if i < 0 || byID[list[i].Partner] == nil {
				return fmt.Errorf("document %s has %w", id, ErrNoStatus)
			}
			organisations = append(organisations, byID[list[i].Partner].Organisation)
		}
		slices.Sort(organisations)
		for _, organisation := range slices.Compact(organisations) {
			if err := Lock(ctx, tx, organisation); err != nil {
				return err
			}
		}
		var setAside map[uuid.UUID]bool
		if list, setAside, err = readForRequest(ctx, tx, r); err != nil {
			return err
		}
		for _, x := range list {
			action, err := s.actOn(ctx, tx, comparisons, byID, x, r, setAside[x.Document])
			if err != nil {
				return err
			}
			if s.Decided != nil {
				if err := s.Decided(ctx, tx, x.Partner, x.Document, r.Action == Reject); err != nil {
					return err
				}
			}
			fields := map[string]any{"number": x.Number, "reasons": codesOf(x.Reasons), "note": r.Note, "confirmation": r.Confirmation}
			if d := cmp.Or(x.Proposal, x.Decision); r.Action == Release && d != nil && d.Standing {
				fields["standing"] = true
			}
			detail, err := json.Marshal(fields)
			if err != nil {
				return err
			}
			if err := log.Audit(ctx, tx, accounts.Entry{Who: r.By.Name, Role: r.Role, Action: action,
				Subject: x.Document.String(), Partner: x.Partner, Detail: detail}); err != nil {
				return err
			}
		}
		return nil
	})
	if refusal, ok := errors.AsType[*Refusal](err); ok && refusal.retry != uuid.Nil {
		if err := pgx.BeginFunc(ctx, s.Pool, func(tx pgx.Tx) error {
			return projection.Retry(matching.Job, refusal.retry)(ctx, tx)
		}); err != nil {
			return nil, err
		}
	}
	return list, err
}

// Lock keeps other transactions from assessing an organisation's invoices until tx ends.
func Lock(ctx context.Context, tx pgx.Tx, organisation string) error {
	if _, err := tx.Exec(ctx, `select pg_advisory_xact_lock(`+lockKey+`)`, organisation); err != nil {
		return fmt.Errorf("lock payment statuses: %w", err)
	}
	return nil
}

// actOn applies a request to one invoice, and returns the audit action.
func (s *Store) actOn(ctx context.Context, tx pgx.Tx, comparisons *matching.Comparisons, byID map[string]*partners.Partner,
	x *Payment, r Request, isSetAside bool,
) (action string, err error) {
	if seen, given := r.Versions[x.Document]; given && seen != x.Version() {
		return "", refuse("", "the status of invoice %s has changed since you opened it; look at it again", x.Number)
	}
	var forgotten []int64
	if r.Action == Reject && !x.Has(Ended) {
		// What only this invoice has made trusted is no longer trusted, which casts doubt on the supplier's later invoices.
		forgotten, err = pgrows.All(ctx, tx, pgx.RowTo[int64], `
			delete from payment_trust where partner_id = $1 and document_id = $2 returning digest`, x.Partner, x.Document)
		if err != nil {
			return "", fmt.Errorf("forget the account of a rejected invoice: %w", err)
		}
		if _, err := tx.Exec(ctx, withdrawStanding, x.Partner, x.Document); err != nil {
			return "", fmt.Errorf("withdraw the standing releases of a rejected invoice: %w", err)
		}
	}
	invoices, err := refsOf([]*Payment{x}).Load(ctx, tx, documents.WithDetail)
	if err != nil {
		return "", err
	}
	if isSetAside && len(invoices) > 0 {
		return "payment.rejected", s.newAssessment(tx, byID).rejectSetAside(ctx, x, &invoices[0], r, forgotten)
	}
	a, err := s.assess(ctx, tx, comparisons, byID, []*Payment{x}, invoices)
	if err != nil {
		return "", err
	}
	if len(forgotten) > 0 {
		queueLaterReleases(&a.writes, byID, x)
	}
	wasRejected := x.rejectedByOperator()
	d := &Decision{Action: r.Action, By: r.By, At: a.now.UTC(), Note: r.Note, Confirmation: strings.TrimSpace(r.Confirmation),
		Standing: r.Standing}
	switch {
	case r.Action == Release && x.Has(BooksOutdated):
		return "", refuse("", "invoice %s cannot be released until the ERP's books have been read; check its destination", x.Number)
	case x.unchecked():
		return "", refuse("", "the checks of invoice %s have not run yet; try again shortly", x.Number)
	case r.Action == Release && x.Status != Released && !x.Has(Ended) && a.setAside.Has(x.Document):
		return "", refuseSetAside(x)
	case r.Action == Reject && x.Status == Rejected && !x.Attention:
		return "", refuse("", "invoice %s is already rejected", x.Number)
	case r.Action == Reject && wasRejected: // it declines a proposal, and the first rejection stands
		action, x.Proposal, x.Attention = "payment.rejected", nil, false
	case r.Action == Reject:
		action, x.Decision, x.Proposal, x.Attention = "payment.rejected", d, nil, false
	default:
		if action, err = a.release(ctx, x, d, r); err != nil {
			return "", err
		}
	}
	if x.rejectedByOperator() != wasRejected {
		a.queueCredits(x)
	}
	if err := a.update(ctx, x); err != nil {
		return "", err
	}
	if x.rejectedByOperator() != wasRejected {
		a.reportDuplicate(x)
	}
	if x.Decision == d { // a confirmed account or a rejected twin may release other invoices
		a.touch(x, slices.Concat(forgotten, a.trust.learned, a.relations(x)))
	}
	return action, a.flush(ctx)
}

// release proposes or decides the release of x, and records what that confirms for the supplier's other invoices.
func (a *assessment) release(ctx context.Context, x *Payment, d *Decision, r Request) (action string, err error) {
	e, err := a.evidence(ctx, x)
	if err != nil {
		return "", err
	}
	if e == nil {
		return "", fmt.Errorf("document %s has %w", x.Document, ErrNoStatus)
	}
	e.markShortage(x.Reasons) // release 67662624 may have stored them
	if action, err = prepareRelease(x, d, r, a.needsSecondPerson(x, e, r.By)); err != nil {
		return "", err
	}
	if d.Standing {
		reasons := recurringReasons(e, d)
		if len(reasons) == 0 && d.ApprovedBy == "" {
			return "", refuse("standing", "no reason of invoice %s can be accepted for later invoices; release it by itself", x.Number)
		}
		if x.Decision == d {
			a.grantStanding(x, reasons)
		}
	}
	c := a.claims[x.Document]
	a.trust.recordApproval(c, x, e)
	if x.Decision == d {
		a.trust.confirm(c, x, e.Register.Outcome != suppliers.NoRegister)
		a.confirmAssignment(x, e)
	}
	return action, nil
}

// prepareRelease stores d in x as its decision or as a proposal.
func prepareRelease(x *Payment, d *Decision, r Request, dualApproval bool) (action string, err error) {
	d.Accepted = x.Reasons
	switch {
	case x.Status == Released && !x.Attention:
		return "", refuse("", "invoice %s is already released", x.Number)
	case x.Has(Ended):
		return "", refuse("", "invoice %s has been replaced or cancelled, so it cannot be released", x.Number)
	case x.NeedsConfirmation() && len(r.Documents) > 1:
		return "", refuse("", "invoice %s has an unconfirmed account, payee or supplier; release it on its own", x.Number)
	case x.Proposal != nil:
		if !r.Role.AtLeast(accounts.Approver) {
			return "", refuse("", "the release of invoice %s awaits a second person, who needs the role approver", x.Number)
		}
		if why := x.Proposed().Objection(d.By); why != "" {
			return "", refuse("", "%s", why)
		}
		if r.Standing && !x.Proposal.Standing {
			return "", refuse("standing", "the proposed release of invoice %s does not apply to later invoices; "+
				"approve it as it is, or decline it", x.Number)
		}
		if !r.Standing && x.Proposal.Standing {
			return "", refuse("standing", "the proposed release of invoice %s also applies to the supplier's later invoices; "+
				"approve it as a standing release (--standing), or decline it", x.Number)
		}
		*d = *x.Proposal
		d.ApprovedBy = r.By.Name
	case x.NeedsConfirmation() && d.Confirmation == "":
		return "", refuse("confirmation", "record how the payment details of invoice %s were confirmed: contact the supplier by a "+
			"number or address that you already had, not one from the invoice", x.Number)
	case dualApproval:
		x.Proposal = d
		return "payment.proposed", nil
	}
	x.Decision, x.Proposal = d, nil
	return "payment.released", nil
}
