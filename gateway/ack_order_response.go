package gateway

import (
	"context"
	"slices"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/outbound"
)

// orderResponse is a received order response, and the submitted order that it answers, if any.
type orderResponse struct {
	*outbound.OrderResponse
	index  int       // of its message in the interchange
	order  uuid.UUID // the outbound message
	sentTo string    // the partner that the order was submitted for: the owner, or its hub
}

// noteOrderResponse remembers message i, whose document is doc, if it is an order response. It also reads one that is
// stored as segments, because its partner has not opted in to the class.
func (g *Gateway) noteOrderResponse(p *part, i int, b *edi.Body, doc *model.Document) {
	if doc == nil {
		return
	}
	if doc.Class == model.ClassGeneric {
		if t := msgtype.Lookup(p.ic.Messages[i].Type.Type); t == nil || t.Class != msgtype.OrderResponse {
			return
		}
		doc, _, _ = g.runHandler(p, i, b, false, []string{msgtype.OrderResponse}) // findings do not apply to segments
	}
	if r := outbound.OrderResponseOf(doc); r != nil {
		p.orderResponses = append(p.orderResponses, &orderResponse{OrderResponse: r, index: i})
	}
}

// matchOrderResponses finds the submitted orders that the responses in p refer to.
func (g *Gateway) matchOrderResponses(ctx context.Context, in *deliveryState, p *part) error {
	if len(p.orderResponses) == 0 {
		return nil
	}
	release, err := g.acquire(ctx, in, lookupConn)
	if err != nil {
		return err
	}
	defer release()
	match := func(partner string, mayAnswer func(edi.Party) bool) error {
		open := slices.DeleteFunc(slices.Clone(p.orderResponses), func(r *orderResponse) bool { return r.order != uuid.Nil })
		responses := make([]*outbound.OrderResponse, len(open))
		for i, r := range open {
			responses[i] = r.OrderResponse
		}
		orders, err := outbound.MatchOrders(ctx, g.Pool, partner, responses, mayAnswer)
		for i, id := range orders {
			open[i].order, open[i].sentTo = id, partner
		}
		return err
	}
	hub := p.carriage.hub
	if err := match(p.owner.ID, func(edi.Party) bool { return true }); err != nil || hub == nil {
		return err
	}
	return match(hub.ID, func(to edi.Party) bool { return g.isAddressOf(p.owner, hub, to) })
}

// queueOrderResponses records the responses to submitted orders that r posts.
func (r *result) queueOrderResponses(b *pgx.Batch) {
	for _, x := range r.p.orderResponses {
		if _, posted := slices.BinarySearch(r.posts, int32(x.index)); posted && x.order != uuid.Nil {
			x.Partner, x.MessageID = r.key.Partner, r.key.ID
			outbound.QueueOrderResponse(b, x.sentTo, x.order, *x.OrderResponse, r.p.ic.PayloadSHA256, x.index)
		}
	}
}
