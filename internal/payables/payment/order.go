package payment

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/google/uuid"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/shipment"
	"github.com/edigw/edigw/internal/payables/matching"
	"github.com/edigw/edigw/internal/payables/matching/chain"
	"github.com/edigw/edigw/internal/postgres/pgrows"
	"github.com/edigw/edigw/internal/projection"
	"github.com/edigw/edigw/internal/store/documents"
)

// OrderEvidence is the result of comparing the invoice with its orders.
type OrderEvidence struct {
	Order          chain.Result
	OrderReason    string
	OrderWarnings  []chain.Finding
	Unlinked       matching.Verdict // the result of matching.Investigate
	SharedExcess   []chain.Finding  // by how much it exceeds its despatch advices together with other invoices, without an order
	PurgedSharer   string           // the number of one of those invoices, if it has been purged
	TooManySharers bool             // not all of those invoices could be added up
	Uncredited     []chain.Finding  // the further warnings that it has without the order's unreleased credits
	Rivals         []Other          // invoices that exceed the order if this one is counted
	Recount        string           // describes the goods that a released invoice lacks by the ERP's current receipts
	Missing        Shortage         // the goods that it lacks, without the credits that have not been released
	OrderLevel     int              // the Reason.Level of the findings
	ChosenOrder    string           // it cites no order, and waits for the comparison with this one
	OpenOrders     []string         // it cites no order, and may bill any of these
	RequireOrder   bool
	AmountsSettled bool // an earlier release has checked its amounts and released it
}

var orderChecks = []check{checkOrder, checkRecount, checkUnlinked, checkOpenOrders, checkSharedExcess, checkCredits, checkRivals}

func checkOrder(e *Evidence) []Reason {
	if e.isCredit() {
		return nil
	}
	switch e.Order {
	case chain.Matched, chain.AwaitingGoods: // books.go decides how long it waits
		return nil
	case chain.NoOrder, chain.OrderUnknown:
		if e.RequireOrder {
			return because(OrderRequired, "This partner's invoices need an order: %s.", cmp.Or(e.OrderReason, "the invoice cites none"))
		}
		return nil
	case chain.Mismatch:
		if len(e.OrderWarnings) == 0 {
			reasons := because(OrderMismatch, "%s", sentence(e.OrderReason))
			reasons[0].Rule = chain.QuantityRaised
			return reasons
		}
		reasons := mismatches("", e.OrderWarnings)
		for i, f := range e.OrderWarnings {
			recurring(reasons[i:i+1], e.priceFacts(f))
		}
		if shipment.ConsignmentOf(&e.Invoice.Document).Ladings != nil {
			return keptOnRollback(reasons)
		}
		return reasons
	}
	return because(OrderNotCompared, "%s", sentence(cmp.Or(e.OrderReason, "the invoice could not be compared with its order")))
}

// mismatches returns a reason for each warning, so that accepting one does not accept another.
func mismatches(prefix string, warnings []chain.Finding) (reasons []Reason) {
	for _, f := range warnings {
		facts := []any{f.Code, f.Line, f.OrderLine, f.Expected, f.Actual}
		if !f.Actual.Valid() && f.Line == "" { // only the message names the order or delivery
			facts = append(facts, f.Message)
		}
		reason := becauseOf(OrderMismatch, facts, prefix+sentence(f.Message))[0]
		reason.Rule = f.Code
		reason.Twice = f.Shared
		reasons = append(reasons, reason)
	}
	return reasons
}

// shipmentLevel is the Reason.Level of the balance without an order, and of that by bill of lading.
const shipmentLevel = 1

// keptOnRollback marks the reasons about despatch advices as unknown to release 67662624, which then does not start.
func keptOnRollback(reasons []Reason) []Reason {
	for i := range reasons {
		if slices.Contains(chain.DespatchCodes, reasons[i].Rule) {
			reasons[i].Level = shipmentLevel
		}
	}
	return reasons
}

func checkUnlinked(e *Evidence) []Reason {
	if v := &e.Unlinked; v.Result == chain.NotCompared {
		return becauseOf(OrderNotCompared, []any{v.Order}, sentence(v.Reason))
	}
	return keptOnRollback(mismatches("", e.Unlinked.Warnings))
}

func checkSharedExcess(e *Evidence) []Reason {
	reasons := keptOnRollback(mismatches("", e.SharedExcess))
	if e.PurgedSharer != "" {
		reasons = append(reasons, because(OrderNotCompared,
			"Invoice %s for the same shipment has been purged, so the quantities could not be added up.", e.PurgedSharer)...)
		reasons[len(reasons)-1].Level = shipmentLevel
	}
	if e.TooManySharers {
		reasons = append(reasons, because(OrderNotCompared,
			"Its shipment has too many invoices or lines, so the quantities could not be added up.")...)
		reasons[len(reasons)-1].Level = shipmentLevel
	}
	return reasons
}

func checkCredits(e *Evidence) []Reason {
	return mismatches("It matches its order only with a credit that has not been released. ", e.Uncredited)
}

// rivalReleased is the Reason.Rule of checkRivals.
const rivalReleased = "rival-released"

func checkRivals(e *Evidence) []Reason {
	for _, rival := range e.Rivals {
		if rival.MayBePaid && !e.isCredit() {
			reasons := because(OrderMismatch, "Together with invoice %s, which has been released, it exceeds the order.", rival.Number)
			reasons[0].Rule = rivalReleased
			reasons[0].Twice = true
			return reasons
		}
	}
	return nil
}

// confirmsGoods tests whether a person, and not a standing release, has accepted one of chain.DespatchCodes. Earlier
// releases stored no rule, but only the texts of those findings have the word.
const confirmsGoods = `(p.decision -> 'standing_releases' is null and exists (
	select from jsonb_array_elements(p.decision -> 'accepted') as r where r ->> 'code' = '` + OrderMismatch + `'
		and coalesce(r ->> 'rule' = any ($3), r ->> 'text' like '%despatch%')))`

// acceptedEarlier tests whether a mismatch was accepted under an earlier release.
const acceptedEarlier = `(p.decision @? '$.accepted[*] ? (@.code == "` + OrderMismatch + `" && !exists (@.rule))') is true`

// Decisions tells matching which of the invoices have been released or rejected.
func Decisions(ctx context.Context, q pgrows.Querier, invoices documents.Refs) (chain.Decisions, error) {
	d := chain.Decisions{Released: map[uuid.UUID]bool{}, Rejected: map[uuid.UUID]bool{}, Accepted: map[uuid.UUID]bool{},
		Delivered: map[uuid.UUID]bool{}, AcceptedEarlier: map[uuid.UUID]bool{}}
	if len(invoices) == 0 {
		return d, nil
	}
	owners, ids := invoices.Arrays()
	var id uuid.UUID
	var released, accepted, delivered, earlier bool
	add := func() {
		d.Released[id], d.Rejected[id] = released, !released
		d.Accepted[id], d.Delivered[id] = accepted, delivered
		d.AcceptedEarlier[id] = earlier
	}
	err := pgrows.Each(ctx, q, []any{&id, &released, &accepted, &delivered, &earlier}, add, `
		select id, p.was_released, (p.decision -> 'accepted' @> '[{"code": "`+OrderMismatch+`"}]') is true,
			`+confirmsGoods+`, `+acceptedEarlier+`
		from unnest($1::text[], $2::uuid[]) as k (partner, id) cross join lateral (
			select was_released and not `+unverified+` as was_released, status, decision
			from payment where partner_id = partner and `+pgrows.Seek("document_id", "id")+`) as p
		where p.was_released or p.status = 'rejected'`, owners, ids, chain.DespatchCodes)
	if err != nil {
		return d, fmt.Errorf("read the payment decisions: %w", err)
	}
	return d, nil
}

// orderState is the part of an assessment that gatherOrders reads.
type orderState struct {
	setAside matching.SetAside
	verdicts map[uuid.UUID]matching.Verdict
	unlinked map[uuid.UUID]matching.Verdict
	balances map[uuid.UUID]shipmentBalance
	credits  *matching.Credits
	relinked []uuid.UUID // released by an earlier release, which saw only their own partner's part of their orders
}

// gatherOrders reads the evidence for a batch, and returns the other invoices whose statuses it needs. It follows
// gatherDuplicates.
func (a *assessment) gatherOrders(ctx context.Context, list []*Payment, stored []documents.Stored) (related []uuid.UUID, err error) {
	if a.setAside.All, err = projection.ListSetAside(ctx, a.tx, matching.Job); err != nil {
		return nil, err
	}
	if a.setAside.Open, err = withoutClosed(ctx, a.tx, a.setAside.All); err != nil {
		return nil, err
	}
	if a.verdicts, err = matching.Verdicts(ctx, a.tx, stored); err != nil {
		return nil, err
	}
	if err := a.setAside.Withhold(ctx, a.tx, a.comparisons, a.partners, stored, a.verdicts); err != nil {
		return nil, err
	}
	if a.credits, err = matching.ReadCredits(ctx, a.tx, a.partners, Decisions, refsOf(list)); err != nil {
		return nil, err
	}
	a.credits.Comparisons = a.comparisons
	credited := map[uuid.UUID]bool{}
	var inherited documents.Refs
	for _, x := range list {
		// A paid invoice is never blocked, so the new evidence can only show an overpayment.
		if a.verdicts[x.Document].Orders != nil && a.inheritsRelease(x) && !isPaid(a.invoices[x.Document]) {
			inherited = append(inherited, documents.Ref{Partner: x.Partner, ID: x.Document})
		}
		related = append(related, a.verdicts[x.Document].Rivals...)
		_, invoices := a.credits.Related(x.Document)
		for _, id := range invoices {
			if !credited[id] {
				related, credited[id] = append(related, id), true
			}
		}
	}
	if a.relinked, err = matching.AcrossPartners(ctx, a.tx, inherited); err != nil {
		return nil, err
	}
	return related, a.investigate(ctx, list)
}

// inheritsRelease reports whether x was released before the upgrade, and its orders have not blocked it since.
func (a *assessment) inheritsRelease(x *Payment) bool {
	return a.stored[x.Document].releasedEarlier && (x.Status == Released || !x.Has(OrderMismatch) && !x.Has(OrderNotCompared))
}

// investigate reads the evidence about the invoices whose order is not on record, and about those that share a shipment.
func (a *assessment) investigate(ctx context.Context, list []*Payment) error {
	var unlinked []*matching.Unlinked
	b := shipmentBalancer{assessment: a}
	for _, x := range list {
		d, v := a.invoices[x.Document], a.verdicts[x.Document]
		if d == nil || a.inheritsRelease(x) || d.Effect() == string(msgtype.Credit) {
			continue
		}
		bill := a.bills[d.ID]
		released := x.WasReleased && !x.Unverified
		u := &matching.Unlinked{Invoice: d, Supplier: a.register[d.ID], Routes: a.routes[d.ID], Bill: bill, Released: released,
			Entity:   x.LegalEntity,
			Blocked:  x.Status == Blocked && x.Has(OrderMismatch, OrderNotCompared),
			Settled:  !bill.JudgedByShipment() && (released || x.waitsAfterRelease()),
			Overlaps: a.similar[d.ID].overlapsInGoods}
		lacksOrder := v.Result == chain.NoOrder || v.Result == chain.OrderUnknown
		if lacksOrder {
			u.Verdict = v
			unlinked = append(unlinked, u)
		}
		if !u.Settled && (lacksOrder || u.Overlaps) {
			b.subjects = append(b.subjects, &balanceSubject{Payment: x, invoice: u, lacksOrder: lacksOrder})
		}
	}
	if err := matching.Investigate(ctx, a.tx, a.comparisons, a.partners, unlinked); err != nil {
		return err
	}
	a.unlinked = map[uuid.UUID]matching.Verdict{}
	for _, u := range unlinked {
		a.unlinked[u.Invoice.ID] = u.Verdict
	}
	var err error
	a.balances, err = b.run(ctx, list)
	return err
}

// waitsAfterRelease reports whether an operator has released p, but it is still pending, such as for its goods.
func (p *Payment) waitsAfterRelease() bool {
	return p.Status == Pending && p.Decision != nil && p.Decision.Action == Release
}

func (a *assessment) addOrderEvidence(ctx context.Context, x *Payment, e *Evidence) error {
	if slices.Contains(a.relinked, x.Document) { // an upgrade takes no release back, but the invoice counts against later ones
		e.Order = chain.Matched
		return nil
	}
	verdict := a.verdicts[x.Document]
	if len(verdict.Warnings) > 0 && a.inheritsRelease(x) { // earlier releases did not bound the amount
		verdict.Warnings = slices.DeleteFunc(slices.Clone(verdict.Warnings), func(w chain.Finding) bool {
			return w.Code == chain.AmountExceedsOrder && x.Decision != nil
		})
		if len(verdict.Warnings) == 0 {
			verdict.Result = chain.Matched
		}
	}
	e.OrderEvidence = OrderEvidence{Order: verdict.Result, OrderReason: verdict.Reason, Unlinked: a.unlinked[x.Document],
		OrderWarnings: verdict.Warnings, RequireOrder: a.partners[x.Partner].Policy.RequireOrder,
		SharedExcess: a.balances[x.Document].Warnings, PurgedSharer: a.balances[x.Document].purged,
		TooManySharers: a.balances[x.Document].Incomplete}
	e.OrderLevel = verdict.Level
	if x.WasReleased {
		e.Recount = verdict.Shortage
		if e.Order == chain.AwaitingGoods { // it can no longer wait
			e.Order = chain.Matched
		}
	}
	for _, id := range verdict.Rivals {
		e.Rivals = append(e.Rivals, a.other(x, id, "of an earlier date"))
	}
	return a.discountCredits(ctx, x, e)
}

// discountCredits adds what matching would find if it did not count the credits that have not been released.
func (a *assessment) discountCredits(ctx context.Context, x *Payment, e *Evidence) error {
	warnings, rivals, err := a.credits.Without(ctx, x.Document, func(id uuid.UUID) bool {
		if known := a.others[id]; known != nil {
			return known.Status == Released
		}
		return a.other(x, id, "").MayBePaid
	})
	known := map[string]bool{}
	for _, w := range e.OrderWarnings {
		known[w.Message] = true
	}
	e.Missing = shortageOf(a.verdicts[x.Document].Missing, warnings)
	shortageKnown := e.Order != chain.Matched || e.Recount != ""
	e.Uncredited = slices.DeleteFunc(warnings, func(w chain.Finding) bool {
		return w.Code == chain.NotReceived && shortageKnown ||
			w.Code == chain.AmountExceedsOrder && a.inheritsRelease(x) || known[w.Message]
	})
	for _, id := range rivals {
		e.Rivals = append(e.Rivals, a.other(x, id, "of an earlier date"))
	}
	return err
}

// rematch has the orders of x compared again if its new status changes whether it counts against them, or if the
// comparison has missed the release of a rival or a change of the legal entity.
func (a *assessment) rematch(x *Payment, e *Evidence, status Status) {
	missed := x.unchecked() && checkRivals(e) != nil || !x.unchecked() && slices.Contains(a.readdressed, x)
	if (missed || (status == Rejected) != (x.Status == Rejected)) && !x.WasReleased && a.verdicts[x.Document].Orders != nil {
		matching.QueueRejection(&a.writes, documents.Ref{Partner: x.Partner, ID: x.Document})
	}
}

// recheckCredited notes the invoices that the new status of x concerns, if x is a credit. A released credit can only
// release the order's other invoices, and a withdrawn one can only block them.
func (a *assessment) recheckCredited(x *Payment, status Status) {
	credits, invoices := a.credits.Related(x.Document)
	if !slices.Contains(credits, x.Document) {
		return
	}
	for _, id := range invoices {
		other := a.others[id]
		if other == nil {
			continue
		}
		// A later invoice whose event came first has taken the credit for one from before payment statuses.
		counted := x.Status == Released || x.Status == Pending && slices.Compare(id[:], x.Document[:]) > 0
		if status == Released && x.Status != Released && other.Status == Blocked ||
			status != Released && counted && other.Status == Released {
			a.recheck[id] = true
		}
	}
}

// orderRelations returns the digests that link x to the other invoices of its orders; see relations.
func (a *assessment) orderRelations(x *Payment) (digests []int64) {
	for _, number := range a.verdicts[x.Document].Orders {
		digests = append(digests, digestOf("order", number), digestOf("order", x.Partner, number)) // the second for earlier releases
	}
	for _, id := range slices.Concat(a.verdicts[x.Document].Awaits, a.balances[x.Document].others) {
		digests = append(digests, digestOf(id.String()))
	}
	return digests
}
