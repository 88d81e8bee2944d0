package gateway

import (
	"cmp"
	"context"

	"github.com/edigw/edigw/dedup"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/protocol/header"
	"github.com/edigw/edigw/internal/store/journal"
	"github.com/edigw/edigw/partners"
)

// carriage is how an interchange arrived. It decides the transport response, and the way back for acknowledgements.
type carriage struct {
	hub *partners.Partner   // nil if the owner delivered the interchange itself, or if that is no longer known
	as4 *header.Correlation // nil for other transports

	charset string // see edi.Tolerance.TransportCharset
}

// carriageOf returns the carriage of owner's interchanges in d.
func (d *Delivery) carriageOf(owner *partners.Partner) carriage {
	c := carriage{as4: d.AS4, charset: d.declaredCharset()}
	if d.Partner.ID != owner.ID {
		c.hub = d.Partner
	}
	return c
}

// declaredCharset returns the single-byte character set that all parts of the payload declare, or "".
func (d *Delivery) declaredCharset() (name string) {
	for _, declared := range d.Charsets {
		c, known := edi.NamedCharset(declared)
		if !known || c.UTF8 || c.ASCII || !c.Bytewise() || name != "" && name != c.Name {
			return ""
		}
		name = c.Name
	}
	return name
}

// setCarriage records how p arrived. Call it after p.read is set.
func (p *part) setCarriage(c carriage) {
	p.carriage = c
	p.read.TransportCharset = c.charset
}

// storedCarriage reads the carriage of a stored variant from the journal.
func (g *Gateway) storedCarriage(ctx context.Context, q journal.RowQuerier, partner string, v *dedup.Variant) (c carriage, err error) {
	row, err := journal.Carriage(ctx, q, partner, v.DeliveryID)
	if row.DeliveredBy != "" {
		c.hub = g.Partner(row.DeliveredBy)
	}
	c.as4 = row.AS4
	c.charset = row.Charset
	return c, err
}

// record adds the carriage to a journal row.
func (c carriage) record(d *journal.Delivery) {
	d.AS4 = c.as4
	d.Charset = c.charset
	if c.hub != nil {
		d.DeliveredBy = c.hub.ID
	}
}

// route returns the route of the acknowledgements or advices that answer p.
func (p *part) route(t partners.Traffic) partners.Route { return p.owner.Route(t, p.carriage.hub) }

// correlationFor returns the identifiers of the AS4 message that contained p, if carrier sent that message. They mean
// nothing on another connection.
func (p *part) correlationFor(carrier *partners.Partner) *header.Correlation {
	if deliveredBy := cmp.Or(p.carriage.hub, p.owner); deliveredBy.ID != carrier.ID {
		return nil
	}
	return p.carriage.as4
}

// acknowledgesInResponse reports whether the functional acknowledgement of p is part of the response.
func (p *part) acknowledgesInResponse() bool {
	return p.route(partners.ForAcknowledgements).Carrier.Policy.AnswersInResponse()
}

// wantsAcknowledgement reports whether the owner of p has requested or agreed to its functional acknowledgement. The X12
// writer decides on the TA1.
func (p *part) wantsAcknowledgement() bool {
	switch choice := p.owner.Policy.CONTRL; {
	case p.route(partners.ForAcknowledgements).Channel == "none":
		return false
	case p.ic.Syntax != "edifact":
		return true
	case choice == "requested":
		return p.ic.AckRequested || p.ic.ReceiptRequested
	default:
		return choice != "never"
	}
}

// accepts reports whether the owner of p may send a message type.
func (p *part) accepts(messageType string) bool { return p.owner.Accepts(messageType, p.carriage.hub) }

// policy returns the owner's policy, except for the settings that choose the transport response. Those are the hub's,
// because the hub receives that response and acts on it.
func (p *part) policy() *partners.Policy {
	hub := p.carriage.hub
	if hub == nil {
		return &p.owner.Policy
	}
	policy := p.owner.Policy
	policy.OnDrift, policy.OnDead = hub.Policy.OnDrift, hub.Policy.OnDead
	return &policy
}
