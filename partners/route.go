package partners

import (
	"cmp"
	"slices"

	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/protocol/header"
)

// Traffic is a kind of outbound message.
type Traffic int

// The kinds of outbound messages.
const (
	ForDocuments        Traffic = iota // submitted documents
	ForAcknowledgements                // CONTRL, TA1, 997 and 999
	ForAdvices                         // APERAK and 824
	// ForConnection is whatever belongs to the partner's own connection, which no hub can carry: MDNs, AS4 receipts and
	// messages that an operator sends by hand.
	ForConnection
)

// Route is how one kind of message reaches a partner.
type Route struct {
	// Carrier is the partner whose address, credentials and certificates are used: the addressee itself, or a hub.
	Carrier *Partner
	// Channel is a value of send.by for documents, and of acknowledge_by for acknowledgements and advices. It is empty if
	// documents cannot be sent, and for ForConnection.
	Channel string
	// Key is the label of the signing key that the carrier trusts. If it is empty, the newest key signs.
	Key    string
	Header header.Templates
}

// Route resolves the route of one kind of message to p. deliveredBy is the partner that delivered the message that is
// being answered; it is nil for a document, and if it is unknown.
func (p *Partner) Route(t Traffic, deliveredBy *Partner) Route {
	return p.RouteThrough(t, p.carrier(t, deliveredBy))
}

// carrier chooses the hub in route.via, else the partner's own channel, else the hub that delivered the message. It never
// picks a hub merely because that hub speaks for the partner, since several may.
func (p *Partner) carrier(t Traffic, deliveredBy *Partner) *Partner {
	switch {
	case t == ForConnection, !p.leavesChannelOpen(t):
		return p
	case p.Via != nil:
		return p.Via
	case t != ForDocuments && deliveredBy.isHubOf(p):
		return deliveredBy
	}
	return p
}

func (p *Partner) isHubOf(other *Partner) bool {
	return p != nil && slices.Contains(p.SpeaksFor, other.ID)
}

// leavesChannelOpen reports whether the partner has neither chosen a channel of its own nor turned the traffic off.
func (p *Partner) leavesChannelOpen(t Traffic) bool {
	if t == ForDocuments {
		return p.Send.By == SendVia
	}
	return p.ownChannel(t) == "" || p.ownChannel(t) == response
}

func (p *Partner) ownChannel(t Traffic) string {
	switch t {
	case ForDocuments:
		return unless(p.Send.By, SendVia)
	case ForAcknowledgements:
		return p.Policy.Acknowledge
	case ForAdvices:
		return p.Policy.Advise
	}
	return ""
}

// RouteThrough is like Route for a message whose carrier has been chosen already. The header is the carrier's. A partner
// that names the carrier in route.via can override parts of it.
func (p *Partner) RouteThrough(t Traffic, carrier *Partner) Route {
	r := Route{Carrier: carrier, Channel: carrier.ownChannel(t), Header: carrier.mirroredRoles()}
	var sections []*RouteSpec // a later one overrides an earlier one
	if own := carrier.Routing; own != nil {
		r.Key = own.Key
		if own.Via == "" { // otherwise its header is meant for its hub
			sections = append(sections, own)
		}
	}
	if p.Routing != nil && p.Routing.Via == carrier.ID {
		sections = append(sections, p.Routing)
	}
	for _, s := range sections {
		s.applyTo(&r.Header)
	}
	service := carrier.as4Service(t, sections)
	r.Header.AS4.Service, r.Header.AS4.ServiceType, r.Header.AS4.Action = service.Service, service.Type, service.Action
	return r
}

// as4Service returns the service and action of the messages that p carries. The sections override send.as4 for documents
// and as4.reply for everything else, which uses the service of documents only if it has none of its own.
func (p *Partner) as4Service(t Traffic, sections []*RouteSpec) AS4Service {
	var documents, answers AS4Service
	if p.AS4 != nil {
		documents, answers = p.Send.AS4, p.AS4.Reply
	}
	for _, s := range sections {
		if s.AS4 == nil {
			continue
		}
		if s.AS4.Service != "" {
			documents = AS4Service{Service: s.AS4.Service, Type: s.AS4.ServiceType, Action: s.AS4.Action}
		}
		if own := s.AS4.Acknowledgements; own != nil {
			answers = AS4Service{Service: own.Service, Type: unless(own.Type, AS4None), Action: own.Action}
		}
	}
	if t == ForDocuments || answers.Service == "" {
		return documents
	}
	return answers
}

// mirroredRoles returns a header with the default roles, which follow from those of inbound messages.
func (p *Partner) mirroredRoles() (h header.Templates) {
	if p.AS4 == nil {
		return h
	}
	h.AS4.FromRole = cmp.Or(customRole(p.AS4.To.Role), as4Initiator)
	h.AS4.ToRole = cmp.Or(customRole(p.AS4.From.Role), as4Responder)
	return h
}

// customRole returns a role that stays with its party in both directions, or "" for a standard one, which belongs to the
// direction.
func customRole(role string) string { return unless(unless(role, as4Initiator), as4Responder) }

// Sends reports whether the route has a channel through which the gateway sends messages.
func (r Route) Sends() bool { return r.Channel != "" && r.Channel != response && r.Channel != nowhere }

// The message types that answer a document. The functional acknowledgements also answer an advice.
var (
	functionalAnswers = []string{"997", "999", "CONTRL"}
	documentAnswers   = slices.Concat(functionalAnswers, []string{"824", "APERAK", msgtype.UBLApplicationResponse})
)

// Accepts reports whether p may send a message of the given type through deliveredBy, which may be nil. Besides its
// Types, it may answer whatever the gateway can send to it, directly or through that hub.
func (p *Partner) Accepts(messageType string, deliveredBy *Partner) bool {
	switch {
	case slices.Contains(p.Types, messageType):
		return true
	case !slices.Contains(documentAnswers, messageType):
		return false
	case deliveredBy.isHubOf(p) && deliveredBy.Route(ForDocuments, nil).Sends():
		return true
	}
	return slices.Contains(functionalAnswers, messageType) && p.Route(ForAdvices, deliveredBy).Sends()
}

// linkHub sets p.Via. A hub that no longer speaks for the partner carries nothing; an earlier release can cause that.
func (p *Partner) linkHub(hub *Partner) {
	if hub.isHubOf(p) {
		p.Via = hub
	}
}

// ReceivesDocuments reports whether documents can be sent to the partner's address: on its own route, or by submitting them
// for a hub that speaks for it.
func (p *Partner) ReceivesDocuments() bool {
	return len(p.SendingHubs) > 0 || p.Route(ForDocuments, nil).Sends()
}

// markSuppliersOfSendingHubs sets SendingHubs. The partners must be linked to their hubs.
func markSuppliersOfSendingHubs(all map[string]*Partner) {
	for _, hub := range all {
		for _, id := range hub.SpeaksFor {
			if p := all[id]; p != nil && hub.Route(ForDocuments, nil).Sends() {
				p.SendingHubs = append(p.SendingHubs, hub.ID)
				slices.Sort(p.SendingHubs)
			}
		}
	}
}
