package partners

import (
	"net/url"

	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/token"
)

// nowhere is the keyword for an unset address, secret or channel.
const nowhere = "none"

// acknowledgeBy reads the channel for functional acknowledgements.
func (d *document) acknowledgeBy(into *string) func(ast.Node, string) {
	return d.oneOf(into, "response", "webhook", "folder", "as2", "as4", "none")
}

// asAcknowledged is the advise_by value that sends application advices through the acknowledge_by channel.
const asAcknowledged = "as_acknowledged"

// adviseBy returns the channel for application advices. They are not sent if the result is "response".
func (s *PartnerSpec) adviseBy() string {
	if s.AdviseBy == asAcknowledged {
		return s.AcknowledgeBy
	}
	return s.AdviseBy
}

// acknowledged checks that acknowledge_by and advise_by are consistent with the settings of the channels they select.
func (d *document) acknowledged(s *PartnerSpec, seen map[string]*token.Token) {
	webhook, given := false, s.AcknowledgeURL != nowhere
	for _, way := range []struct{ key, by string }{{"acknowledge_by", s.AcknowledgeBy}, {"advise_by", s.AdviseBy}} {
		switch {
		case way.by == "as4" && (s.AS4.Profile == AS4None || s.AS4.URL == AS4None || !s.hasAS4Service(ForAcknowledgements)):
			d.fault(seen[way.key], way.key, "the value \"as4\" requires as4.profile, as4.url, route.as4.service and route.as4.action")
		case way.by == "as2" && s.AS2.Send.URL == nowhere:
			d.fault(seen[way.key], way.key, "the value \"as2\" requires as2.send.url, the partner's AS2 URL")
		case way.by == "webhook" && !given:
			d.fault(seen[way.key], way.key, "the value \"webhook\" requires acknowledge_url, the partner's URL for acknowledgements")
		}
		webhook = webhook || way.by == "webhook"
	}
	u, err := url.Parse(s.AcknowledgeURL)
	switch {
	case !webhook && given:
		d.fault(seen["acknowledge_url"], "acknowledge_url", "has no effect when acknowledge_by is \"%s\"; set acknowledge_by to \"webhook\", or remove this key", s.AcknowledgeBy)
	case webhook && given && (err != nil || u.Host == "" || u.Scheme != "https" && u.Scheme != "http" || u.User != nil):
		d.fault(seen["acknowledge_url"], "acknowledge_url", "must be a URL like https://partner.example/edi, without a user name or password")
	case !webhook && s.AcknowledgeSecret != nowhere:
		d.fault(seen["acknowledge_secret"], "acknowledge_secret", "has no effect when acknowledge_by is \"%s\"", s.AcknowledgeBy)
	}
}
