package gateway

import (
	"strings"
	"time"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/format/codec"
	"github.com/edigw/edigw/internal/protocol/header"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/partners"
)

// acknowledgementsToSend returns the outbox events for functional acknowledgements that are not returned in the
// response. An outbox.Relay sends and retries them after the commit. Test interchanges are acknowledged like any other.
func (g *Gateway) acknowledgementsToSend(pl *plan) []outbox.Event {
	var list []outbox.Event
	for _, r := range pl.results {
		if r.functional == nil {
			continue
		}
		by := pl.in.acknowledgeBy(r.p)
		if by == "" {
			continue
		}
		route := r.p.route(partners.ForAcknowledgements)
		route.Channel = by
		e := g.acknowledgementEvent(r.p, pl.in.now, route, r.p.number, r.functional)
		e.Acknowledges.First = r.isFirstUnderKey()
		if body, ok := e.Data.(outbox.AcknowledgementBody); ok && by == outbox.BySource {
			body.Source = pl.in.ReplySource
			e.Data = body
		}
		list = append(list, e)
	}
	return list
}

// acknowledgeBy returns the key of outbox.AcknowledgementTargets that sends the functional acknowledgement of p, an
// interchange in d, or "" if it is not sent.
func (d *Delivery) acknowledgeBy(p *part) string {
	switch by := p.route(partners.ForAcknowledgements).Channel; {
	case p.acknowledgesInResponse() && d.ReplySource != "":
		return outbox.BySource
	case outbox.AcknowledgementTargets[by] != "":
		return by
	}
	return ""
}

// acknowledgementEvent returns the outbox event that sends f on a route whose channel is one of
// outbox.AcknowledgementTargets.
func (g *Gateway) acknowledgementEvent(p *part, now time.Time, route partners.Route, reference string, f *FunctionalAcknowledgement) outbox.Event {
	group, message, groups := numbersOfSent(p.format, f)
	named, rejected := f.namedGroups()
	id, by := g.NewID(), route.Channel
	body := outbox.AcknowledgementBody{Type: f.Type, Syntax: p.ic.Syntax, Reference: reference, MessageID: p.key.ID, Content: f.Content, Base64: f.Base64}
	body.Names = route.Header.Names(header.Values{ID: id.String(), Created: now, Partner: p.owner.ID, Syntax: p.ic.Syntax, Type: f.Type,
		Reference: reference, Answers: p.correlationFor(route.Carrier)})
	if route.Carrier.ID != p.owner.ID {
		body.Carrier = route.Carrier.ID
	}
	return outbox.Event{Partner: p.owner.ID, ID: id, Month: month(now, p.owner, p.owner.Retention.Acknowledgements),
		Kind: outbox.KindAcknowledgement, Type: outbox.AcknowledgementDue, Subject: p.owner.ID + "/" + p.key.ID, Targets: []string{outbox.AcknowledgementTargets[by]},
		Data: body,
		Acknowledges: &outbox.Acknowledgement{Reference: reference, Type: f.Type, By: by, MessageID: p.key.ID, SHA256: p.ic.PayloadSHA256,
			Group: group, Number: message, Groups: groups, Subjects: acknowledgedSubjects(p.ic), Names: named, Rejects: rejected}}
}

// numbersOfSent parses an outbound acknowledgement and returns the numbers by which a reply can refer to it: those of
// its first group and message, and all its groups. They are empty for a TA1, or if parsing fails; replies are then matched
// by control reference alone.
func numbersOfSent(f *codec.Format, sent *FunctionalAcknowledgement) (group, message string, groups []outbox.SentGroup) {
	text := edi.Bytes(sent.bytes())
	read := codec.Reading{Undigested: true}
	ic, err := f.Split(text, 0, read)
	if err == nil {
		err = f.Scan(text, ic, read, func(int, *edi.Body) error { return nil })
	}
	if err != nil {
		return "", "", nil
	}
	for _, g := range ic.Groups {
		groups = append(groups, outbox.SentGroup{Reference: strings.TrimLeft(g.Reference, "0"), Sets: g.Messages})
	}
	for _, m := range ic.Messages {
		if m.Group >= 0 {
			groups[m.Group].Form = m.Type.Type
		}
	}
	if len(ic.Groups) > 0 {
		group = ic.Groups[0].Reference
	}
	if len(ic.Messages) > 0 {
		message = ic.Messages[0].Reference
	}
	return group, message, groups
}
