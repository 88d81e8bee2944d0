package tryton

// A despatch advice becomes a draft supplier shipment, whose reference names the hand-over. One call creates it and takes
// its goods from the purchase's pending moves, on condition that those are unchanged. They are read before the search for an
// earlier attempt's shipment, so only one attempt can succeed. A lookup writes to one of them, so that a late request fails.

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/doc/ledger"
	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/payables/erp/tryton/rpc"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/outbox"
)

const (
	modelShipment = "stock.shipment.in"
	modelMove     = "stock.move"

	// markStart follows the advice's number in the reference of a shipment.
	markStart = " (edigw "
)

func markOf(ref *adapter.Ref) string { return markStart + ref.ID.String() + ")" }

type shipment struct {
	history
	ID                       int64
	Number, Reference, State string
	Supplier                 struct{ Code, Name string } `json:"supplier."`
	Moves                    []int64
}

func (s *shipment) entry() adapter.Entry {
	e := adapter.Entry{ID: strconv.FormatInt(s.ID, 10), Number: s.Number, Status: documents.Posted}
	switch s.State {
	case "draft":
		e.Status = documents.Taken
	case "cancelled":
		e.Status, e.Note = documents.Refused, "The shipment is cancelled in Tryton."
	}
	return e
}

func (s *shipment) isFrom(ref *adapter.Ref) bool {
	return s.Supplier.Code == ref.VendorNumber || sameName(s.Supplier.Name, ref.Supplier)
}

func (b *books) shipments(ctx context.Context, domain ...any) (list []*shipment, err error) {
	err = b.Search(ctx, &list, modelShipment, append(domain, rpc.Where("company", "=", b.company.ID)),
		"number", "reference", "state", "supplier.code", "supplier.name", "moves", "_timestamp", "create_date", "write_date")
	return list, err
}

// shipmentOf returns the shipment of a hand-over, or nil. It also finds one whose reference a clerk has overwritten.
func (b *books) shipmentOf(ctx context.Context, ref *adapter.Ref) (*shipment, error) {
	list, err := b.shipments(ctx, rpc.Where("reference", "like", "%"+markOf(ref)+"%"))
	if id, invalid := strconv.ParseInt(ref.EntryID, 10, 64); len(list) == 0 && err == nil && invalid == nil {
		list, err = b.shipments(ctx, rpc.Where("id", "=", id))
		list = slices.DeleteFunc(list, func(s *shipment) bool { return !s.isFrom(ref) || strings.Contains(s.Reference, markStart) })
	}
	switch {
	case err != nil:
		return nil, err
	case len(list) == 0:
		return nil, b.checkAccess(ctx)
	}
	return slices.MinFunc(list, func(a, b *shipment) int { return cmp.Compare(a.ID, b.ID) }), nil // not a user's copy
}

func (b *books) checkShipments(ctx context.Context) error {
	if active, err := b.hasPurchases(ctx); !active {
		return cmp.Or(err, errors.New("despatch advices need the module purchase; activate it in Tryton"))
	}
	if access, err := b.access(ctx, modelShipment); !access[modelShipment].Create {
		return cmp.Or(err, errors.New("despatch advices need the group Stock; add the user to it in Tryton"))
	}
	return nil
}

// LookupAdvice implements adapter.AdviceReceiver.
func (t *tryton) LookupAdvice(ctx context.Context, ref *adapter.Ref) (adapter.Result, error) {
	b, err := t.connect(ctx)
	if err != nil {
		return adapter.Result{}, err
	}
	if ref.EntryID == "" {
		if err := b.checkShipments(ctx); err != nil {
			return adapter.Result{}, explain(err)
		}
		if err := b.endAttempt(ctx, ref); err != nil {
			return adapter.Result{}, err
		}
	}
	if own, err := b.shipmentOf(ctx, ref); err != nil {
		return adapter.Result{}, explain(err)
	} else if own != nil {
		return adapter.Result{Presence: adapter.Found, Entry: own.entry()}, nil
	}
	number := literal(ref.Number)
	namesakes, err := b.shipments(ctx, rpc.Where("state", "!=", "cancelled"),
		rpc.Where("create_date", ">", rpc.Timestamp(time.Now().AddDate(0, -6, 0))),
		rpc.Domain{"OR", rpc.Where("reference", "ilike", number), rpc.Where("reference", "ilike", number+markStart+"%")})
	for _, s := range namesakes {
		if s.isFrom(ref) {
			return adapter.Result{Presence: adapter.Other, Entry: s.entry()}, nil
		}
	}
	return adapter.Result{Presence: adapter.Absent}, err
}

// endAttempt changes the timestamp of the move that the last attempt has noted. If that attempt is running, it waits.
func (b *books) endAttempt(ctx context.Context, ref *adapter.Ref) error {
	if len(ref.Notes) == 0 {
		return nil
	}
	id, _ := strconv.ParseInt(ref.Notes[0], 10, 64) // 0 matches no move
	var pending []struct{}
	err := b.Search(ctx, &pending, modelMove, rpc.Domain{rpc.Where("id", "=", id), rpc.Where("state", "=", "draft")})
	if len(pending) == 0 {
		return err
	}
	return b.Do(ctx, modelMove, "write", id, rpc.Values{})
}

// DeliverAdvice implements adapter.AdviceReceiver.
func (t *tryton) DeliverAdvice(ctx context.Context, advice *adapter.Invoice) (adapter.Entry, error) {
	notDone := func(err error) (adapter.Entry, error) {
		if !errors.Is(err, adapter.ErrFinal) {
			err = fmt.Errorf("%w: %w", adapter.ErrNotDone, explain(err))
		}
		return adapter.Entry{}, err
	}
	b, err := t.connect(ctx)
	if err != nil {
		return notDone(err)
	}
	b.purchases.Lock()
	defer b.purchases.Unlock()
	plan, unplanned := b.planShipment(ctx, advice)
	own, err := b.shipmentOf(ctx, &advice.Ref)
	if own != nil {
		return own.entry(), nil
	}
	if err = cmp.Or(err, unplanned); err == nil && advice.Remember != nil {
		err = advice.Remember(ctx, []string{strconv.FormatInt(plan.guard, 10)})
	}
	if err != nil {
		return notDone(err)
	}
	if advice.Still != nil {
		if err := advice.Still(ctx); err != nil {
			return adapter.Entry{}, err
		}
	}
	// A split move keeps its invoice lines.
	_, err = b.With("_timestamp", plan.timestamps).With("_stock_move_split", true).Create(ctx, modelShipment, plan.values)
	if message := refusedFor(err); message != "" {
		return notDone(final("Tryton cannot create the shipment: %s", message))
	} else if err != nil {
		return adapter.Entry{}, fmt.Errorf("create the shipment: %w", err)
	}
	if own, err = b.shipmentOf(ctx, &advice.Ref); own == nil {
		return adapter.Entry{}, cmp.Or(err, errors.New("the shipment has just been deleted"))
	}
	return own.entry(), nil
}

// shipmentPlan is the call that creates a shipment.
type shipmentPlan struct {
	values, timestamps rpc.Values
	guard              int64 // one of the moves in timestamps
}

// pendingMove is a part of a purchase line that is in no shipment yet.
type pendingMove struct {
	ID        int64
	Origin    string
	Quantity  decimal.Decimal
	Unit      *unit  `json:"unit."`
	Timestamp string `json:"_timestamp"`

	advised decimal.Decimal
}

func (b *books) planShipment(ctx context.Context, advice *adapter.Invoice) (*shipmentPlan, error) {
	assignments := slices.DeleteFunc(slices.Clone(advice.Assignments), func(a ledger.Assignment) bool { return a.Receipt != "" })
	if len(assignments) == 0 {
		return nil, final("no confirmed purchase expects its goods. %s", advice.Unassigned)
	}
	ordered, err := b.assignedLines(ctx, assignments)
	if err != nil {
		return nil, err
	}
	origins := []string{}
	for _, l := range ordered {
		origins = append(origins, reference(modelPurchaseLine, l.ID))
	}
	var moves []*pendingMove
	if err := b.Search(ctx, &moves, modelMove, rpc.Domain{rpc.Where("origin", "in", origins), rpc.Where("shipment", "=", nil),
		rpc.Where("state", "=", "draft"), rpc.Where("from_location.type", "=", "supplier")},
		"origin", "quantity", "unit.factor", "_timestamp"); err != nil {
		return nil, err
	}
	if err := allocate(assignments, ordered, moves); err != nil {
		return nil, err
	}
	purchase := ordered[assignments[0].OrderLine].Purchase
	warehouse := purchase.Warehouse
	var places [1]struct {
		Input   int64 `json:"input_location"`
		Storage int64 `json:"storage_location"`
	}
	if err := b.Call(ctx, &places, "model.stock.location.read", []int64{warehouse}, []string{"input_location", "storage_location"}); err != nil {
		return nil, err
	}
	plan := &shipmentPlan{timestamps: rpc.Values{}, values: rpc.Values{
		"company": b.company.ID, "supplier": purchase.Party, "reference": oneLine(advice.Number) + markOf(&advice.Ref),
		"warehouse": warehouse, "warehouse_input": places[0].Input, "warehouse_storage": places[0].Storage,
	}}
	if day, err := time.Parse(time.DateOnly, advice.Shipment.Arrival); err == nil {
		plan.values["planned_date"] = rpc.Date(day)
	}
	plan.take(moves)
	return plan, nil
}

// allocate spreads the assigned quantities over the pending moves of their purchase lines.
func allocate(assignments []ledger.Assignment, ordered map[string]*purchaseLine, moves []*pendingMove) error {
	byOrigin := map[string][]*pendingMove{}
	for _, m := range moves {
		byOrigin[m.Origin] = append(byOrigin[m.Origin], m)
	}
	for _, a := range assignments {
		l := ordered[a.OrderLine]
		rest, in := a.Quantity, l.Unit
		for _, m := range byOrigin[reference(modelPurchaseLine, l.ID)] {
			rest, in = in.convert(rest, m.Unit), m.Unit
			part := decimal.Min(rest, m.Quantity.Sub(m.advised))
			m.advised = m.advised.Add(part)
			rest = rest.Sub(part)
		}
		// The books show neither the shipments that were entered by hand nor those that an earlier release has delivered.
		if rest.Round(4).IsPositive() {
			return final("Tryton expects less than line %d of the advice under purchase %s; check its shipments, and send the "+
				"advice again", a.Index+1, l.Purchase.Number)
		}
	}
	return nil
}

// take puts the advised quantities into the shipment. The rest of a move stays pending.
func (p *shipmentPlan) take(moves []*pendingMove) {
	var changes []any
	for _, m := range moves {
		id, advised := []int64{m.ID}, rpc.Values{"quantity": m.advised.InexactFloat64()}
		switch rest := m.Quantity.Sub(m.advised); {
		case m.advised.IsZero():
			continue
		case rest.IsPositive():
			changes = append(changes, []any{"copy", id, advised}, []any{"write", id, rpc.Values{"quantity": rest.InexactFloat64()}})
		default:
			changes = append(changes, []any{"add", id}, []any{"write", id, advised})
		}
		p.timestamps[reference(modelMove, m.ID)] = m.Timestamp
		p.guard = m.ID
	}
	p.values["incoming_moves"] = changes
}

// WithdrawAdvice implements adapter.AdviceReceiver. It returns the moves to their purchase before it cancels the shipment,
// because the purchase would not expect the goods of a cancelled move again.
func (t *tryton) WithdrawAdvice(ctx context.Context, ref *adapter.Ref) error {
	b, err := t.connect(ctx)
	if err != nil {
		return err
	}
	for range 3 {
		s, err := b.shipmentOf(ctx, ref)
		if s == nil || s.State == "cancelled" {
			return explain(err)
		}
		switch unchanged := b.ifUnchanged(modelShipment, s.ID, s.Timestamp); {
		case s.State != "draft":
			return final("shipment %s has been received in Tryton", s.Number)
		case !strings.Contains(s.Reference, markOf(ref)), len(s.Moves) > 0 && s.changedAfter(s.Created):
			return final("someone has edited shipment %s in Tryton", s.Number)
		case len(s.Moves) > 0:
			err = unchanged.Do(ctx, modelShipment, "write", s.ID, rpc.Values{"incoming_moves": []any{[]any{"remove", s.Moves}}})
		default:
			err = unchanged.Do(ctx, modelShipment, "cancel", s.ID)
		}
		if message := refusedFor(err); message != "" {
			return final("Tryton refused to cancel shipment %s: %s", s.Number, message)
		} else if err != nil {
			return err
		}
	}
	return fmt.Errorf("%w: Tryton has not cancelled the shipment; a further user may have to cancel it there", outbox.ErrInconclusive)
}
