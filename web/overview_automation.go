package web

import (
	"slices"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/payables/erp"
	"github.com/edigw/edigw/internal/payables/invoices"
	"github.com/edigw/edigw/internal/payables/payment"
	"github.com/edigw/edigw/internal/store/accounts"
)

const (
	automationCauses = 5           // that the overview lists
	automationMaxAge = time.Minute // counting reads many invoices, so a live page does not repeat it on every update
)

// automationView is the share of invoices that needed no person, with the commonest causes of the rest.
type automationView struct {
	api.Automation
	Percent int // rounded down, so that 100 means all
	Rows    []causeRow

	loadedAt time.Time
}

type causeRow struct {
	api.ManualCause
	List   string
	Remedy remedy
}

func (v *visit) loadAutomation(period string) (automationView, error) {
	if v.automation.Invoices > 0 && time.Since(v.automation.loadedAt) < automationMaxAge {
		return v.automation, nil
	}
	a, err := get[api.Automation](v, link("/invoices/automation", "period", period, "grouped", "true"))
	v.automation = automationView{Automation: a, Percent: 100 * a.Touchless / max(1, a.Invoices), loadedAt: time.Now()}
	for _, c := range a.Causes[:min(len(a.Causes), automationCauses)] {
		row := causeRow{ManualCause: c, List: link("/invoices", "cause", c.Cause, "period", period)}
		row.Remedy = remedyForCause(c.Cause, row.List).offeredTo(v.who.Role)
		v.automation.Rows = append(v.automation.Rows, row)
	}
	return v.automation, err
}

// remedy says how to make a cause of manual work rarer, and on which page.
type remedy struct {
	Text, Page string
	needs      accounts.Role // to apply it
}

// offeredTo removes the link if the page would offer a user with that role nothing to do.
func (r remedy) offeredTo(role accounts.Role) remedy {
	if role.AtLeast(r.needs) {
		return r
	}
	if r.needs == accounts.Admin {
		r.Text = say("automation.remedy.by_admin", r.Text)
	}
	r.Page = ""
	return r
}

// remedyForCause returns the remedy for a cause of manual work. list is the page of the cause's invoices.
func remedyForCause(cause, list string) remedy {
	switch cause {
	case payment.UnconfirmedAccount, payment.UnconfirmedPayee, payment.UnexpectedSupplier, payment.SupplierBlocked:
		return remedy{say("automation.remedy.suppliers"), "/suppliers", accounts.Admin}
	case payment.SupplierCollects:
		return remedy{say("automation.remedy.standing"), list, accounts.Operator}
	case payment.OrderMismatch:
		return remedy{say("automation.remedy.tolerances"), "/partners", accounts.Admin}
	case payment.OrderRequired, payment.AwaitingReceipt, payment.BooksOutdated:
		return remedy{say("automation.remedy.books"), "/erp", accounts.Admin}
	case payment.UnexpectedBuyer:
		return remedy{say("automation.remedy.buyer"), "/organisation", accounts.Admin}
	case payment.PossibleDuplicate, invoices.CauseReview:
		return remedy{say("automation.remedy.resends"), link(preventedPath, "period", "90d"), accounts.Operator}
	case payment.TotalsDiffer, payment.TotalsUnverified, payment.OrderNotCompared, payment.OriginalMissing, payment.UnknownEffect:
		return remedy{say("automation.remedy.content"), list, accounts.Operator}
	case invoices.CauseFailure:
		return remedy{say("automation.remedy.failures"), "/failures", accounts.Operator}
	case string(erp.MissingValue):
		return remedy{say("automation.remedy.mappings"), "/mappings", accounts.Admin}
	}
	if slices.Contains(erp.Problems, erp.Problem(cause)) {
		return remedy{say("automation.remedy.erp"), "/erp", accounts.Operator}
	}
	return remedy{say("automation.remedy.other"), list, accounts.Operator}
}
