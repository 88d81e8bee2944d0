package apiserver

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/payables/invoices"
	"github.com/edigw/edigw/internal/payables/payment"
	"github.com/edigw/edigw/internal/store/accounts"
)

// paymentInDetail is paymentOf with the fields that lists omit.
func (c *call) paymentInDetail(p *payment.Payment) (api.Payment, error) {
	converted, err := c.paymentsOf(p)
	if err != nil {
		return api.Payment{}, err
	}
	out := converted[0]
	if partner := c.api.Gateway.Partner(p.Partner); partner != nil && p.LegalEntity != "" {
		for _, e := range orZero(c.api.Payments.Organisation(partner.Organisation)).LegalEntities {
			if e.ID == p.LegalEntity {
				out.LegalEntityName = e.Name
			}
		}
	}
	assignees, err := c.api.Accounts.Assignments(c.ctx(), p.Document.String())
	if err != nil {
		return out, err
	}
	out.Assignee = assignees[p.Document.String()]
	if out.Original, err = c.repeatedInvoice(p); err != nil {
		return out, err
	}
	out.History, err = c.paymentHistory(p)
	return out, err
}

// repeatedInvoice returns the document that p may repeat, or nil if its reasons do not identify exactly one.
func (c *call) repeatedInvoice(p *payment.Payment) (*uuid.UUID, error) {
	for _, r := range p.Reasons {
		if r.Original != uuid.Nil {
			return &r.Original, nil
		}
		number := r.NamedOriginal()
		if number == "" {
			continue
		}
		named, _, err := c.status().Invoices().List(c.ctx(), invoices.Filter{Partner: p.Partner, Number: number, Versions: true,
			Supplier: func(i *invoices.Invoice) bool {
				return i.Key != nil && i.ID != p.Document && !i.Test && i.Supplier == p.Supplier
			}}, uuid.Nil, 2)
		if err != nil {
			return nil, err
		}
		if len(named) == 1 {
			return &named[0].ID, nil
		}
	}
	return nil, nil
}

// paymentHistory merges the results of the checks with the decisions in the audit log.
func (c *call) paymentHistory(p *payment.Payment) (steps []api.PaymentStep, err error) {
	entries, err := c.api.Accounts.ListAudit(c.ctx(), accounts.AuditFilter{Subject: p.Document.String(), Limit: api.MaxLimit})
	if err != nil {
		return nil, err
	}
	for _, e := range slices.Backward(entries) {
		switch e.Action {
		case "payment.proposed", "payment.declined", "payment.released", "payment.rejected":
			var detail struct{ Note string }
			if err := json.Unmarshal(e.Detail, &detail); err != nil {
				return nil, fmt.Errorf("read audit entry %s: %w", e.ID, err)
			}
			steps = append(steps, api.PaymentStep{What: strings.TrimPrefix(e.Action, "payment."), At: e.At, By: e.Who, Note: detail.Note})
		}
	}
	if d := p.Decision; d != nil && len(steps) == 0 { // it was made in a drift review or before a restore, or the log was purged
		what := payment.Released
		if d.Action == payment.Reject {
			what = payment.Rejected
		}
		steps = append(steps, api.PaymentStep{What: string(what), At: d.At, By: d.By.Name, Note: d.Note})
	}
	stages, err := c.api.Payments.Stages(c.ctx(), p)
	if err != nil {
		return nil, err
	}
	for _, s := range stages {
		steps = append(steps, api.PaymentStep{What: string(s.Status), At: s.Since.UTC(), Reasons: paymentReasonsOf(s.Reasons),
			Skipped: s.Skipped})
	}
	slices.SortStableFunc(steps, func(a, b api.PaymentStep) int { return a.At.Compare(b.At) })

	// A decision and the status that it causes are one step. Their times come from two clocks, so either may be first.
	var merged []api.PaymentStep
	for i, s := range steps {
		decides := func(o api.PaymentStep) bool { return o.By != "" && o.What == s.What }
		if s.By != "" || !slices.ContainsFunc(steps[max(0, i-1):min(len(steps), i+2)], decides) {
			merged = append(merged, s)
		}
	}
	return merged, nil
}
