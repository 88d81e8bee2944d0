package payment

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/matching/chain"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/store/documents"
)

// horizon says that a partner's documents of one class may have been purged without a record, by an earlier release
// or while payment checks were off, or that their records have expired. An invoice that reaches back to that time cannot be checked.
type horizon struct {
	Partner, Organisation, Class string
	LastDay                      string // CCYY-MM-DD
	RecordedAt                   time.Time
}

// The classes of horizons, in addition to those of documents.
const (
	ClassAccount = "account" // trusted accounts, so a supplier that seems new may not be
	classRecords = "records" // any evidence, so a blocked invoice may have lost the cause of its block
)

// undatedPeriod is how long after such a purge an undated reference to an unknown document blocks an invoice.
const undatedPeriod = 366 * 24 * time.Hour

func (a *assessment) readHorizons(ctx context.Context) (err error) {
	a.horizons, err = pgrows.All(ctx, a.tx, pgx.RowToStructByPos[horizon], `
		select partner_id, organisation_id, class, to_char(last_day, 'YYYY-MM-DD'), recorded_at from payment_horizon`)
	if err != nil {
		return fmt.Errorf("read the dates of earlier purges: %w", err)
	}
	return nil
}

// addHorizonEvidence adds the doubts that a purge without a record leaves. It follows addOrderEvidence.
func (a *assessment) addHorizonEvidence(x *Payment, e *Evidence) {
	if len(a.horizons) == 0 {
		return
	}
	a.addAccountHorizon(x, e)
	if x.Status == Released { // neither an upgrade nor a purge takes a release back
		return
	}
	d := e.Invoice
	earliest := a.earliestDay(e)
	unlinked := !e.isCredit() && (e.Order == chain.NoOrder || e.Order == chain.OrderUnknown)
	var invoices, orders bool
	for _, h := range a.horizons {
		if !a.bearsOn(h.Partner, h.Organisation, x.Partner) {
			continue
		}
		isOld := d.IssueDate == "" || h.covers(earliest)
		switch h.Class {
		case model.ClassInvoice:
			known := a.similar[d.ID].lastCited > h.LastDay
			invoices = invoices || isOld || len(citedNumbers(d)) > 0 && !known && h.mayCover(d, "invoice")
		case model.ClassOrder:
			orders = orders || unlinked && (isOld || e.Order == chain.OrderUnknown && h.mayCover(d, "order"))
		case model.ClassDespatch:
			orders = orders || unlinked && isOld
		case classRecords:
			if x.Status == Blocked && h.RecordedAt.After(x.ReceivedAt) {
				e.Outlasting = outlasting(x.Reasons, unlinked, e.PredatesAccounts)
			}
		}
	}
	e.Debt.BeyondRecords = invoices
	if orders {
		e.Unverifiable = because(OrderNotCompared,
			"Its order or despatch advice may have been purged without a record. Compare them in the ERP.")
	}
}

// addAccountHorizon sets Evidence.AccountsExpired and Evidence.PredatesAccounts.
func (a *assessment) addAccountHorizon(x *Payment, e *Evidence) {
	for _, h := range a.horizons {
		if h.Class == ClassAccount && a.bearsOn(h.Partner, h.Organisation, x.Partner) {
			e.AccountsExpired = e.AccountsExpired || x.Status != Released
			e.PredatesAccounts = e.PredatesAccounts || h.covers(x.ReceivedAt.UTC().Format(time.DateOnly))
		}
	}
}

// outlasting returns those of a blocked invoice's reasons that may rest on expired records.
func outlasting(reasons []Reason, unlinked, predatesAccounts bool) []Reason {
	return slices.DeleteFunc(slices.Clone(reasons), func(r Reason) bool {
		switch r.Code {
		case PossibleDuplicate, InvoiceRejected:
			return false
		case EvidenceLost:
			return strings.HasPrefix(r.Facts, temporary)
		case OrderMismatch, OrderNotCompared:
			return !unlinked && !r.Twice
		case UnconfirmedAccount, UnconfirmedPayee:
			return !predatesAccounts
		}
		return true
	})
}

func checkHorizons(e *Evidence) []Reason { return e.Unverifiable }

func (h horizon) covers(day string) bool { return day <= h.LastDay }

// mayCover reports whether the unknown document that d cites in a role may be one of the purged ones.
func (h horizon) mayCover(d *documents.Stored, role string) bool {
	var days []string
	for _, r := range d.Detail.References {
		if r.Role == role {
			days = appendDays(days, r.Dates...)
		}
	}
	if days != nil {
		return h.covers(slices.Min(days))
	}
	return h.Partner == d.Partner && d.PostedAt().Sub(h.RecordedAt) < undatedPeriod
}

// earliestDay returns the first day on which an invoice was issued, supplied or due. A redated copy often keeps one of these.
func (a *assessment) earliestDay(e *Evidence) string {
	d := e.Invoice
	days := []string{d.IssueDate}
	for _, day := range []string{d.DueDate, a.bills[d.ID].FirstSupply(), e.Unlinked.Advised} {
		if day != "" {
			days = append(days, day)
		}
	}
	for _, date := range d.Detail.Dates {
		switch date.Role {
		case "delivery", "despatch", "service_completion", "period", "period_start", "period_end", "tax_point":
			days = appendDays(days, date)
		}
	}
	for _, r := range d.Detail.References {
		if r.Role == "despatch_advice" || r.Role == "delivery_note" || r.Role == "invoice" && !e.isCredit() {
			days = appendDays(days, r.Dates...)
		}
	}
	return slices.Min(days)
}

func appendDays(days []string, dates ...model.Date) []string {
	for _, date := range dates {
		if day := date.Day(); day != "" {
			days = append(days, day)
		}
	}
	return days
}
