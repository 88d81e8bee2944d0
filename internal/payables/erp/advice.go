package erp

// Despatch advices are handed over by the same planner, jobs and rules as invoices, on their own table. A live advice counts
// as released. It causes no event and no status report, because their consumers expect invoices.

import (
	"cmp"
	"context"
	"fmt"
	"iter"

	"github.com/edigw/edigw/internal/doc/ledger"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/complete"
	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/payables/payment"
	"github.com/edigw/edigw/internal/store/documents"
)

// Advices returns the store whose hand-overs are those of despatch advices. It shares the destinations and their health.
func (s *Store) Advices() *Store {
	return &Store{Pool: s.Pool, Partners: s.Partners, Accounts: s.Accounts, Now: s.Now, NewID: s.NewID, Completion: s.Completion,
		Kinds: s.Kinds, Env: s.Env, invoices: s.shared()}
}

// shared returns the store that holds the adapters and the health monitor.
func (s *Store) shared() *Store { return cmp.Or(s.invoices, s) }

func (s *Store) forAdvices() bool { return s.invoices != nil }

func (s *Store) table() string {
	if s.forAdvices() {
		return "erp_advice"
	}
	return "erp_handover"
}

// channel returns the name of a destination's lease and adapter.
func (s *Store) channel(destination string) string {
	if s.forAdvices() {
		return destination + "/advices"
	}
	return destination
}

func (d *Destination) takesAdvices() bool { return d.Settings[adapter.AdvicesField.Name] == "on" }

// noun names the document in a message.
func (h *Handover) noun() string {
	if h.Ref.Advice {
		return "despatch advice"
	}
	return "invoice"
}

// adviceStatus returns the status that makes the rules for invoices apply to an advice.
func adviceStatus(d *documents.Stored) *payment.Payment {
	p := &payment.Payment{Partner: d.Partner, Document: d.ID, Status: payment.Rejected}
	if d.Live {
		p.Status = payment.Released
	}
	return p
}

// readAdviceStatuses adds the statuses of the other versions of advices.
func (b *batch) readAdviceStatuses(ctx context.Context, v *versions, others []*Handover) error {
	var refs documents.Refs
	for _, h := range others {
		refs = append(refs, h.documentRef())
	}
	states, err := refs.States(ctx, b.tx)
	for i := range states {
		v.statuses[states[i].ID] = adviceStatus(&states[i])
	}
	return err
}

// completeAll yields the completed invoices or advices.
func (s *Store) completeAll(ctx context.Context, refs documents.Refs) iter.Seq[complete.Outcome] {
	if !s.forAdvices() {
		return s.Completion.CompleteAll(ctx, refs)
	}
	return func(yield func(complete.Outcome) bool) {
		for _, ref := range refs {
			if !yield(s.Completion.CompleteAdvice(ctx, ref)) {
				return
			}
		}
	}
}

func shipmentOf(d *model.Document) *adapter.Shipment {
	s := &adapter.Shipment{}
	if d.Detail.Despatch != nil {
		s.Arrival = d.Detail.Despatch.EstimatedDelivery
	}
	for _, l := range d.Lines {
		s.Lines = append(s.Lines, adapter.ShipmentLine{No: l.No, Order: l.OrderReference, OrderLine: l.OrderLine,
			Quantity: l.Quantity, Unit: l.Unit,
			Item: ledger.Item{GTIN: l.GTIN, BuyerItem: l.BuyerItem, SupplierItem: l.SupplierItem, Description: l.Description}})
	}
	return s
}

// planShipment is planBooked for a despatch advice.
func (h *Handover) planShipment(f facts) work {
	switch {
	case f.demand == released && h.removed() && h.Entry.Status != documents.Posted && !h.accepted(Refused):
		h.set(h.State, Refused, sentences("The ERP has refused, cancelled or deleted the expected shipment.", h.Entry.Note))
	case f.demand == released:
		h.compareEntry()
	case h.removed() && !h.reentered():
		h.set(Withdrawn, "", "")
	case f.canWithdraw && h.State == Delivered && h.Enforced == "" && !h.removed():
		return withdraw
	default:
		h.set(h.State, RemoveEntry, sentences(fmt.Sprintf("The despatch advice was %s after it had reached the ERP. "+
			"Cancel or correct its shipment there.", f.demand), h.Obstacle))
	}
	return idle
}
