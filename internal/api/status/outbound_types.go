package status

import (
	"context"
	"slices"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/partners"
)

// OutboundTypes lists the message types that a partner gets under the current settings, directly or through a hub. For a
// hub, it includes the acknowledgements and advices that it carries for its suppliers.
func (r Reader) OutboundTypes(ctx context.Context, p *partners.Partner) ([]api.OutboundType, error) {
	spec, err := r.Partners.Spec(ctx, p.ID)
	if err != nil {
		return nil, err
	}
	all, err := r.Partners.Summaries(ctx)
	if err != nil {
		return nil, err
	}
	var ids []string // of its hubs and its suppliers
	for _, other := range all {
		if slices.Contains(other.SpeaksFor, p.ID) || slices.Contains(p.SpeaksFor, other.ID) {
			ids = append(ids, other.ID)
		}
	}
	related, _, err := r.Partners.WithOrganisations(ctx, ids)
	if err != nil {
		return nil, err
	}
	list := outboundTypes{}
	list.addIf(len(p.AS2.Names) > 0, "mdn", "MDN")
	list.addIf(p.AS4 != nil, "signal", "AS4 receipt or error")
	list.addAnswers(p, p, nil)
	for _, id := range ids {
		other := related[id]
		if slices.Contains(other.SpeaksFor, p.ID) {
			list.addAnswers(p, p, other)
		}
		if slices.Contains(p.SpeaksFor, other.ID) {
			list.addAnswers(p, other, p)
		}
	}
	list.addIf(p.Send.NotifyRejection, "rejection", "APERAK", "824", "Invoice Response")
	list.addIf(p.ReceivesDocuments(), "document", spec.AgreedTypes.Send...)
	list.addIf(p.ReceivesDocuments() && len(spec.AgreedTypes.Send) == 0, "document", "Business documents")
	return list, nil
}

type outboundTypes []api.OutboundType

func (l *outboundTypes) addIf(sent bool, when string, types ...string) {
	for _, name := range types {
		if item := (api.OutboundType{Type: name, When: locale.Say("stage.gets." + when)}); sent && !slices.Contains(*l, item) {
			*l = append(*l, item)
		}
	}
}

// addAnswers adds the answers to the interchanges of owner that reach recipient. deliveredBy may be nil.
func (l *outboundTypes) addAnswers(recipient, owner, deliveredBy *partners.Partner) {
	reaches := func(route partners.Route) bool { return recipient.ID == owner.ID || recipient.ID == route.Carrier.ID }
	route, policy := owner.Route(partners.ForAcknowledgements, deliveredBy), &owner.Policy
	if route.Channel != "none" && reaches(route) {
		l.addIf(policy.CONTRL == "", "contrl_always", "CONTRL")
		l.addIf(policy.CONTRL == "requested", "contrl_requested", "CONTRL")
		l.addIf(policy.Form == "", "by_version", "997", "999")
		l.addIf(policy.Form != "", "group", policy.Form)
		l.addIf(policy.TA1 == "", "ta1_requested", "TA1")
		l.addIf(policy.TA1 == "always", "ta1_always", "TA1")
	}
	route = owner.Route(partners.ForAdvices, deliveredBy)
	l.addIf(route.Sends() && reaches(route), "advice", "APERAK", "824")
	l.addIf(route.Sends() && reaches(route) && policy.AdviseFindings, "findings", "APERAK", "824")
}
