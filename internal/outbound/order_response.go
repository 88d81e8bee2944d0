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

	"github.com/edigw/edigw/documents"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/msgtype"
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

	class string // of the answered document
	test  bool
}

// responseWithdrawn is the status of a response that cancels an earlier one.
const responseWithdrawn = "withdrawn"

// responseStatuses lists the statuses of a response, the most serious first.
var responseStatuses = []string{documents.StatusRejected, documents.StatusChanged, responseWithdrawn, documents.StatusReceived,
	documents.StatusAccepted}

// OrderResponseOf reduces a received document. It returns nil unless d is an order response that names its order.
func OrderResponseOf(d *documents.Document) *OrderResponse {
	if d == nil || d.Class != msgtype.OrderResponse || d.Detail.Order == nil || d.OrderReference == "" {
		return nil
	}
	r := &OrderResponse{Status: decisionIn(d), Order: cleanText(d.OrderReference), IssueDate: d.IssueDate, class: msgtype.Order, test: d.Test}
	r.Type, _, _ = strings.Cut(cleanText(d.MessageType), " ") // its version follows
	if slices.ContainsFunc(d.Detail.References, func(x documents.Reference) bool { return x.Role == "order_change" }) {
		r.class = msgtype.OrderChange
	}
	return r
}

// decisionIn returns the status of a whole response. Its lines count too, because some suppliers state nothing else, and
// others accept the order in the header and then reject a line.
func decisionIn(d *documents.Document) string {
	lines := map[string]int{}
	for i := range d.Lines {
		if detail := d.Lines[i].Detail; detail != nil {
			lines[detail.Status]++
		}
	}
	all := func(status string) bool { return len(d.Lines) > 0 && lines[status] == len(d.Lines) }
	changed := lines[documents.StatusChanged] + lines[documents.StatusRejected] + lines[documents.StatusBackordered] + lines[documents.StatusAdded]
	switch stated := d.Detail.Order.Status; {
	case stated == documents.StatusRejected:
		return stated
	case d.Revision() == documents.RevisionCancel:
		return responseWithdrawn
	case stated != documents.StatusChanged && all(documents.StatusRejected): // a response with changes may list only those
		return documents.StatusRejected
	case changed > 0:
		return documents.StatusChanged
	case stated == "" && all(documents.StatusAccepted):
		return documents.StatusAccepted
	default:
		return cmp.Or(stated, documents.StatusReceived)
	}
}

// MatchOrders returns, for each response, the partner's outbound message that has its order, or the zero ID. It sets
// Document in those that match. If the order was sent several times, the response is about the latest that has left.
// For mayAnswer, see MatchAddressed.
func MatchOrders(ctx context.Context, pool *pgxpool.Pool, partner string, responses []*OrderResponse, mayAnswer func(recipient edi.Party) bool,
) ([]uuid.UUID, error) {
	var forms []string
	for _, r := range responses {
		forms = append(forms, documents.NumberForms(r.Order)...)
	}
	byForm, err := withNumber(ctx, pool, partner, forms)
	if err != nil {
		return nil, err
	}
	matches := make([]uuid.UUID, len(responses))
	for i, r := range responses {
		var list []*numbered
		for _, form := range documents.NumberForms(r.Order) {
			list = append(list, byForm[form]...)
		}
		list = slices.DeleteFunc(list, func(d *numbered) bool {
			return d.Class != r.class || d.Test != r.test || d.Void || !mayAnswer(d.Recipient)
		})
		list = prefer(list, func(d *numbered) bool { return strings.EqualFold(d.Number, r.Order) })
		if list = prefer(list, func(d *numbered) bool { return !d.Queued }); len(list) > 0 {
			order := slices.MaxFunc(list, func(a, b *numbered) int { return a.Created.Compare(b.Created) })
			matches[i] = order.Message
			r.Document, r.Order = order.Index, order.Number
		}
	}
	return matches, nil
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
		if former == nil || former.Status == documents.StatusReceived {
			latest[r.Document] = r
		} else if overtaken := r.IssueDate != "" && r.IssueDate < former.IssueDate; !overtaken && r.Status != documents.StatusReceived {
			latest[r.Document] = r
		}
	}
	return latest
}

// adoptResponses derives the supplier's decisions on the orders of m from its history.
func (m *Message) adoptResponses(history []Entry) {
	latest := LatestResponses(history)
	m.Response, m.RejectedOrders = "", nil
	for _, index := range slices.Sorted(maps.Keys(latest)) {
		r := latest[index]
		if m.Response == "" || slices.Index(responseStatuses, r.Status) < slices.Index(responseStatuses, m.Response) {
			m.Response = r.Status
		}
		if r.Status == documents.StatusRejected {
			m.RejectedOrders = append(m.RejectedOrders, r.Order)
		}
	}
	m.task.ClosedRejections = slices.DeleteFunc(m.task.ClosedRejections, func(order string) bool { return !slices.Contains(m.RejectedOrders, order) })
}

// OpenRejections returns the numbers of the rejected orders that no operator has closed.
func (m *Message) OpenRejections() []string {
	return slices.DeleteFunc(slices.Clone(m.RejectedOrders), func(order string) bool { return slices.Contains(m.task.ClosedRejections, order) })
}
