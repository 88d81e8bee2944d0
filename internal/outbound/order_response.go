package outbound

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/docnumber"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/postgres/pgrows"
)

// OrderResponse is a supplier's decision on an order that was sent. It is about the goods, so unlike an Answer it does not
// change the status of the message.
type OrderResponse struct {
	Status    string `json:"status"`
	Type      string `json:"message_type"`
	Order     string `json:"order_number"`
	Document  int    `json:"document_index"` // of the order in its outbound message
	IssueDate string `json:"issue_date,omitempty"`
	Partner   string `json:"partner"`    // that sent it
	MessageID string `json:"message_id"` // key of the received interchange that contained it
	// Concerns is set unless the response can only be about the order itself.
	Concerns string `json:"concerns,omitempty"`

	change string // the number of the order change that it names, if any
	test   bool
}

// The values of OrderResponse.Concerns.
const (
	concernsChange = "change"          // it names an order change, and is recorded with that
	concernsEither = "order_or_change" // it rejects an order that has been changed, and names no change that was sent
)

// responseWithdrawn is the status of a response that cancels an earlier one.
const responseWithdrawn = "withdrawn"

// responseStatuses lists the statuses of a response, the most serious first.
var responseStatuses = []string{model.StatusRejected, model.StatusChanged, responseWithdrawn, model.StatusReceived,
	model.StatusAccepted}

// OrderResponseOf reduces a received document. It returns nil unless d is an order response that names its order.
func OrderResponseOf(d *model.Document) *OrderResponse {
	if d == nil || d.Class != msgtype.OrderResponse || d.Detail.Order == nil || d.OrderReference == "" {
		return nil
	}
	r := &OrderResponse{Status: decisionIn(d), Order: cleanText(d.OrderReference), IssueDate: d.IssueDate, test: d.Test}
	r.Type, _, _ = strings.Cut(cleanText(d.MessageType), " ") // its version follows
	if i := slices.IndexFunc(d.Detail.References, func(x model.Reference) bool { return x.Role == "order_change" }); i >= 0 {
		r.change = cleanText(d.Detail.References[i].Number)
	}
	return r
}

// decisionIn returns the status of a whole response. Its lines count too, because some suppliers state nothing else, and
// others accept the order in the header and then reject a line.
func decisionIn(d *model.Document) string {
	lines := map[string]int{}
	for i := range d.Lines {
		if detail := d.Lines[i].Detail; detail != nil {
			lines[detail.Status]++
		}
	}
	all := func(status string) bool { return len(d.Lines) > 0 && lines[status] == len(d.Lines) }
	changed := lines[model.StatusChanged] + lines[model.StatusRejected] + lines[model.StatusBackordered] + lines[model.StatusAdded]
	switch stated := d.Detail.Order.Status; {
	case stated == model.StatusRejected:
		return stated
	case d.Revision() == model.RevisionCancel:
		return responseWithdrawn
	case stated != model.StatusChanged && all(model.StatusRejected): // a response with changes may list only those
		return model.StatusRejected
	case changed > 0:
		return model.StatusChanged
	case stated == "" && all(model.StatusAccepted):
		return model.StatusAccepted
	default:
		return cmp.Or(stated, model.StatusReceived)
	}
}

// MatchOrders returns, for each response, the partner's outbound message that has the order change that it names or else
// its order, or the zero ID. It sets Document and Concerns in those that match. If the document was sent several times,
// the response is about the latest that has left. For mayAnswer, see MatchAddressed.
func MatchOrders(ctx context.Context, pool *pgxpool.Pool, partner string, responses []*OrderResponse, mayAnswer func(recipient edi.Party) bool,
) ([]uuid.UUID, error) {
	var forms []string
	for _, r := range responses {
		forms = append(forms, docnumber.IndexForms(r.Order)...)
		if r.change != "" {
			forms = append(forms, docnumber.IndexForms(r.change)...)
		}
	}
	byForm, err := withNumber(ctx, pool, partner, forms)
	if err != nil {
		return nil, err
	}
	matches := make([]uuid.UUID, len(responses))
	for i, r := range responses {
		sent := func(class, number string) (list []*numbered) {
			for _, form := range docnumber.IndexForms(number) {
				list = append(list, byForm[form]...)
			}
			list = slices.DeleteFunc(list, func(d *numbered) bool {
				ofOtherOrder := class == msgtype.OrderChange && !sameNumber(d.Order, r.Order)
				return d.Class != class || ofOtherOrder || d.Test != r.test || d.Void || !mayAnswer(d.Recipient)
			})
			list = prefer(list, func(d *numbered) bool { return strings.EqualFold(d.Number, number) })
			return prefer(list, func(d *numbered) bool { return !d.Queued })
		}
		byAge := func(a, b *numbered) int { return a.Created.Compare(b.Created) }
		if changes := sent(msgtype.OrderChange, r.change); r.change != "" && len(changes) > 0 {
			change := slices.MaxFunc(changes, byAge)
			matches[i] = change.Message
			r.Document, r.Concerns = change.Index, concernsChange
			continue
		}
		orders := sent(msgtype.Order, r.Order)
		if len(orders) == 0 {
			continue
		}
		order := slices.MaxFunc(orders, byAge)
		matches[i] = order.Message
		r.Document, r.Order = order.Index, order.Number
		changed := r.change != ""
		if !changed && r.Status == model.StatusRejected {
			if changed, err = changeWasSent(ctx, pool, partner, slices.MinFunc(orders, byAge)); err != nil {
				return nil, err
			}
		}
		if changed {
			r.Concerns = concernsEither
		}
	}
	return matches, nil
}

// changeWasSent reports whether a change to the order has left. Changes are indexed by their own numbers, so it reads the
// partner's documents since the order.
func changeWasSent(ctx context.Context, q querier, partner string, order *numbered) (bool, error) {
	changed, err := pgrows.All(ctx, q, pgx.RowTo[string], `
		select distinct coalesce(d.header->>'order_reference', '')
		from outbound_document d join outbound_message m using (partner_id, outbound_id)
		where d.partner_id = $1 and d.outbound_id >= $2 and d.header->>'class' = $3 and (m.description->'test')::bool = $4
			and m.status <> 'queued' and m.progress->>'transport_status' not in ('held', 'cancelled', 'failed', 'rejected')`,
		partner, order.Message, msgtype.OrderChange, order.Test)
	if err != nil {
		return false, fmt.Errorf("look up the changes to order %s: %w", order.Number, err)
	}
	return slices.ContainsFunc(changed, func(number string) bool { return sameNumber(number, order.Number) }), nil
}

// sameNumber reports whether two document numbers have a form in common.
func sameNumber(a, b string) bool {
	forms := docnumber.IndexForms(a)
	return slices.ContainsFunc(docnumber.IndexForms(b), func(form string) bool { return slices.Contains(forms, form) })
}

// QueueOrderResponse is QueueAnswer for an order response. index is the position of its message in the interchange.
func QueueOrderResponse(b *pgx.Batch, partner string, message uuid.UUID, r OrderResponse, digest [32]byte, index int) {
	sum := sha256.Sum256(fmt.Appendf(digest[:], "%s response %d", r.MessageID, index))
	queuePending(b, partner, message, uuid.UUID(sum[:16]), Entry{Kind: EntryOrderResponse, Response: &r})
}

// LatestResponses returns the response in force for each order of a message that has one, by the order's index. history is
// oldest first. A response that was issued earlier, or that decides nothing, does not replace another.
func LatestResponses(history []Entry) map[int]*OrderResponse {
	latest := map[int]*OrderResponse{}
	for _, e := range history {
		r := e.Response
		if r == nil {
			continue
		}
		former := latest[r.Document]
		if former == nil || former.Status == model.StatusReceived {
			latest[r.Document] = r
		} else if overtaken := r.IssueDate != "" && r.IssueDate < former.IssueDate; !overtaken && r.Status != model.StatusReceived {
			latest[r.Document] = r
		}
	}
	return latest
}

// adoptResponses derives the supplier's decisions on the orders of m from its history.
func (m *Message) adoptResponses(history []Entry) {
	latest := LatestResponses(history)
	m.Response, m.RejectedOrders = "", nil
	m.task.RejectionConcerns = nil
	for _, index := range slices.Sorted(maps.Keys(latest)) {
		r := latest[index]
		if m.Response == "" || slices.Index(responseStatuses, r.Status) < slices.Index(responseStatuses, m.Response) {
			m.Response = r.Status
		}
		if r.Status == model.StatusRejected {
			m.RejectedOrders = append(m.RejectedOrders, r.Order)
			m.task.RejectionConcerns = append(m.task.RejectionConcerns, r.Concerns)
		}
	}
	m.task.ClosedRejections = slices.DeleteFunc(m.task.ClosedRejections, func(order string) bool { return !slices.Contains(m.RejectedOrders, order) })
}

// OpenRejections returns the numbers of the rejected orders that no operator has closed.
func (m *Message) OpenRejections() []string {
	return slices.DeleteFunc(slices.Clone(m.RejectedOrders), func(order string) bool { return slices.Contains(m.task.ClosedRejections, order) })
}

// Rejected says what the supplier has rejected: "order", "change" or, if that is uncertain or differs between the
// RejectedOrders, "order_or_change".
func (m *Message) Rejected() string {
	switch kinds := slices.Compact(slices.Clone(m.task.RejectionConcerns)); len(kinds) {
	case 0:
		return "order"
	case 1:
		return cmp.Or(kinds[0], "order")
	}
	return concernsEither
}
