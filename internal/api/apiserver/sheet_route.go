package apiserver

import (
	"cmp"
	"slices"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/platform/secrecy"
	"github.com/edigw/edigw/partners"
)

// sheetRoute describes the route of the documents sent to p. It returns nil if the partner has no route section.
func sheetRoute(p *partners.Partner) *api.SheetRoute {
	if p.Routing == nil {
		return nil
	}
	h := p.Route(partners.ForDocuments, nil).Header
	s := &api.SheetRoute{Key: p.Route(partners.ForConnection, nil).Key, FileName: h.FileName, ContentType: h.ContentType,
		Subject: h.Subject, Headers: maskedSettings("route.headers.", h.Fields)}
	if p.Via != nil {
		s.Via = p.Via.Name
	}
	return s
}

// sheetAS4Send describes the messages that are sent to p's own AS4 endpoint. It returns nil if there can be none.
func sheetAS4Send(p *partners.Partner) *api.SheetAS4Send {
	h := p.RouteThrough(partners.ForAcknowledgements, p).Header
	if p.AS4.URL == "" || h.AS4.Service == "" {
		return nil
	}
	s := &api.SheetAS4Send{
		URL: secrecy.URL(p.AS4.URL), Compression: p.AS4.Compression != "",
		Reply:    partners.AS4Service{Service: h.AS4.Service, Type: h.AS4.ServiceType, Action: h.AS4.Action},
		FromRole: h.AS4.FromRole, ToRole: h.AS4.ToRole, ConversationID: h.ConversationID, RefToMessageID: h.RefToMessageID,
		Agreement: h.AS4.Agreement, ContentID: h.AS4.ContentID, MimeType: cmp.Or(h.AS4.MimeType, h.ContentType),
		Encryption: h.AS4.Encryption, KeyTransport: h.AS4.KeyTransport, KeyDerivation: h.AS4.KeyDerivation,
	}
	if d := p.RouteThrough(partners.ForDocuments, p); d.Channel == "as4" {
		s.Documents = partners.AS4Service{Service: d.Header.AS4.Service, Type: d.Header.AS4.ServiceType, Action: d.Header.AS4.Action}
	}
	return s
}

// keysFor returns the organisation's certificates as they apply to p. If its route names a key, no other signs for it,
// and that key's first certificate is in use already.
func keysFor(p *partners.Partner, ours []api.SheetKey, now time.Time) (list []api.SheetKey) {
	named := p.Route(partners.ForConnection, nil).Key
	first := slices.IndexFunc(ours, func(k api.SheetKey) bool { return k.Label == named })
	for i, k := range ours {
		if i == first && k.From.After(now) {
			k.From = now.UTC().Truncate(time.Second)
		}
		if named != "" && k.Label != named {
			k.Purposes = slices.DeleteFunc(slices.Clone(k.Purposes), func(purpose string) bool {
				return purpose == partners.AS2Sign || purpose == partners.AS4Sign
			})
		}
		if len(k.Purposes) > 0 {
			list = append(list, k)
		}
	}
	return list
}
