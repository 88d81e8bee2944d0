package payment

import (
	"slices"
	"strings"

	"github.com/edigw/edigw/internal/payables/matching"
	"github.com/edigw/edigw/internal/payables/matching/chain"
	"github.com/edigw/edigw/internal/store/documents"
)

// This file has the rules for the ERP's orders that apply after a release, or to an invoice that cites none.

// booksLevel is the Reason.Level of those rules.
const booksLevel = 1

// maxNamedOrders limits the orders that a reason names.
const maxNamedOrders = 5

func (d *Decision) acceptedAny(code string) bool {
	return d != nil && slices.ContainsFunc(d.Accepted, func(r Reason) bool { return r.Code == code })
}

// checkRecount objects to a released invoice whose goods the ERP no longer has, or has billed otherwise.
func checkRecount(e *Evidence) []Reason {
	if e.Recount == "" || e.isCredit() || e.waivesGoods() {
		return nil
	}
	reasons := becauseOf(OrderMismatch, []any{"goods"}, sentence(e.Recount)+" Look for a return, a corrected receipt or a second bill.")
	reasons[0].Rule = chain.NotReceived
	reasons[0].Twice = true // a payment has bought nothing
	reasons[0].Level = booksLevel
	return reasons
}

// markOrderLevel keeps the reasons in force that an earlier release would not find in the same orders.
func (e *Evidence) markOrderLevel(reasons []Reason) {
	for i, r := range reasons {
		if r.Code == OrderMismatch || r.Code == OrderNotCompared || r.Code == AwaitingReceipt {
			reasons[i].Level = max(r.Level, e.OrderLevel)
		}
	}
}

// chooseOrder gives an invoice that cites no order the only open order of the ERP that fits it, or notes that a person has to
// decide. It follows addBooksEvidence.
func (a *assessment) chooseOrder(x *Payment, e *Evidence) {
	candidates := e.Unlinked.Candidates
	decided := x.WasReleased || e.Decision.acceptedAny(OrderNotCompared) || e.Decision != nil && e.Decision.Action != Release
	switch {
	case candidates.Chosen != "": // it is announced again, because release 67662624 drops the request
		e.ChosenOrder = candidates.Chosen
	case e.Unlinked.Result != chain.NoOrder, e.RequireOrder, decided:
	case e.OwnEntry != nil: // a restore has removed the choice, but the ERP remembers it
		e.ChosenOrder = e.OwnEntry.Order
	case len(candidates.Fitting) == 1:
		e.ChosenOrder = candidates.Fitting[0]
	default:
		e.OpenOrders = candidates.Concerned
	}
	if e.ChosenOrder != "" && e.Outdated == "" {
		matching.QueueChoice(&a.writes, documents.Ref{Partner: x.Partner, ID: x.Document}, e.ChosenOrder)
	}
}

func checkOpenOrders(e *Evidence) []Reason {
	if len(e.OpenOrders) == 0 {
		return nil
	}
	reasons := becauseOf(OrderNotCompared, []any{"open orders"}, "It cites no order, but bills goods that are open on "+
		nameOrders(e.OpenOrders)+". If it is for one of these orders, release it and link its entry to that order in the ERP.")
	reasons[0].Level = booksLevel
	return reasons
}

// checkFormerOrders objects to an invoice that may bill an order of an organisation that its partner has left. Such an order is
// never chosen, because its number means nothing in the current organisation.
func checkFormerOrders(organisation string, candidates matching.Candidates) []Reason {
	if len(candidates.Concerned) == 0 {
		return nil
	}
	reasons := becauseOf(OrderNotCompared, []any{"open orders", organisation}, "It cites no order, but bills goods that are open on "+
		nameOrders(candidates.Concerned)+" in the ERP of the former organisation "+organisation+". Compare it there.")
	reasons[0].Level = booksLevel
	return reasons
}

func nameOrders(numbers []string) string {
	return strings.Join(numbers[:min(len(numbers), maxNamedOrders)], ", ")
}

// awaitsChosenOrder reports whether the invoice stays pending instead of getting a status.
func (e *Evidence) awaitsChosenOrder(status Status) bool {
	return e.ChosenOrder != "" && e.Outdated == "" && (status == Released || e.Undecided)
}

func (e *Evidence) chosenOrderReason() []Reason {
	reasons := because(BooksOutdated, "It cites no order, and waits until it has been compared with order %s.", e.ChosenOrder)
	reasons[0].Level = booksLevel
	return reasons
}
