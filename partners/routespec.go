package partners

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/token"

	"github.com/edigw/edigw/internal/protocol/header"
)

// RouteSpec is a partner's route section. Settings that are not set are empty. See [Partner.Route].
type RouteSpec struct {
	Via string `yaml:"via,omitempty" json:"via,omitempty"` // ID of the hub that carries everything sent to the partner
	Key string `yaml:"key,omitempty" json:"key,omitempty"` // label of the signing key

	FileName    string            `yaml:"file_name,omitempty" json:"file_name,omitempty"`
	ContentType string            `yaml:"content_type,omitempty" json:"content_type,omitempty"`
	Subject     string            `yaml:"subject,omitempty" json:"subject,omitempty"`
	Headers     map[string]string `yaml:"headers,omitempty" json:"headers,omitempty"`

	AS4 *RouteAS4 `yaml:"as4,omitempty" json:"as4,omitempty"`
}

// RouteAS4 holds the ebMS header and the algorithms of outbound AS4 messages.
type RouteAS4 struct {
	FromRole string `yaml:"from_role,omitempty" json:"from_role,omitempty"` // the organisation's role
	ToRole   string `yaml:"to_role,omitempty" json:"to_role,omitempty"`

	// Agreement replaces as4.agreement in outbound messages. AS4None omits eb:AgreementRef.
	Agreement string `yaml:"agreement,omitempty" json:"agreement,omitempty"`

	Service     string `yaml:"service,omitempty" json:"service,omitempty"`
	ServiceType string `yaml:"service_type,omitempty" json:"service_type,omitempty"`
	Action      string `yaml:"action,omitempty" json:"action,omitempty"`
	// Acknowledgements replaces the service and action for acknowledgements and advices.
	Acknowledgements *AS4Service `yaml:"acknowledgements,omitempty" json:"acknowledgements,omitempty"`

	ConversationID string `yaml:"conversation_id,omitempty" json:"conversation_id,omitempty"`
	RefToMessageID string `yaml:"ref_to_message_id,omitempty" json:"ref_to_message_id,omitempty"`
	ContentID      string `yaml:"content_id,omitempty" json:"content_id,omitempty"`
	MimeType       string `yaml:"mime_type,omitempty" json:"mime_type,omitempty"`

	Encryption    string `yaml:"encryption,omitempty" json:"encryption,omitempty"`
	KeyTransport  string `yaml:"key_transport,omitempty" json:"key_transport,omitempty"`
	KeyDerivation string `yaml:"key_derivation,omitempty" json:"key_derivation,omitempty"`
}

// SendVia is the value of send.by that selects the channel of the hub in route.via.
const SendVia = "via"

const maxRouteHeaders = 20

// hub returns route.via. s may be nil.
func (s *RouteSpec) hub() string {
	if s == nil {
		return ""
	}
	return s.Via
}

// route reads a route section. An empty one is stored as nil.
func (d *document) route(into **RouteSpec) func(ast.Node, string) {
	return func(n ast.Node, path string) {
		s := &RouteSpec{}
		seen := d.mapping(n, path,
			field{"via", d.shortName(&s.Via)},
			field{"key", d.text(&s.Key, 200)},
			field{"file_name", d.checked(&s.FileName, header.CheckFileName)},
			field{"content_type", d.checked(&s.ContentType, header.CheckMediaType)},
			field{"subject", d.checked(&s.Subject, header.CheckText)},
			field{"headers", d.routeHeaders(&s.Headers)},
			field{"as4", d.routeAS4(&s.AS4)},
		)
		if len(seen) > 0 && !same(s, RouteSpec{}) {
			*into = s
		}
	}
}

// checked reads a value that check validates.
func (d *document) checked(into *string, check func(string) error) func(ast.Node, string) {
	return func(n ast.Node, path string) {
		if _, isMapping := n.(*ast.MappingNode); isMapping {
			d.fault(n.GetToken(), path, "must be a single value; put a template that starts with a placeholder in quotes")
			return
		}
		s, ok := d.scalar(n, path)
		if err := check(s); ok && err != nil {
			d.fault(n.GetToken(), path, "%v", err)
		}
		*into = s
	}
}

func (d *document) routeHeaders(into *map[string]string) func(ast.Node, string) {
	return func(n ast.Node, path string) {
		if !d.plain(n, path) {
			return
		}
		entries := entriesOf(n)
		if _, isMapping := n.(*ast.MappingNode); !isMapping && entries == nil || len(entries) > maxRouteHeaders {
			d.fault(n.GetToken(), path, "must be a mapping of up to %d header names to values, like {X-Route: invoices}", maxRouteHeaders)
			return
		}
		fields, seen := map[string]string{}, map[string]bool{}
		for _, e := range entries {
			name, value := keyOf(e), ""
			if err := header.CheckFieldName(name); err != nil {
				d.fault(e.Key.GetToken(), path, "%q %v", name, err)
			} else if seen[strings.ToLower(name)] {
				d.fault(e.Key.GetToken(), path, "%s is listed twice", name)
			}
			d.checked(&value, header.CheckText)(e.Value, join(path, name))
			fields[name], seen[strings.ToLower(name)] = value, true
		}
		if len(fields) > 0 {
			*into = fields
		}
	}
}

func (d *document) routeAS4(into **RouteAS4) func(ast.Node, string) {
	return func(n ast.Node, path string) {
		s, before := &RouteAS4{}, len(d.faults)
		d.mapping(n, path,
			field{"from_role", d.as4Value(&s.FromRole)},
			field{"to_role", d.as4Value(&s.ToRole)},
			field{"agreement", d.as4Value(&s.Agreement)},
			field{"service", d.as4Value(&s.Service)},
			field{"service_type", d.as4Value(&s.ServiceType)},
			field{"action", d.as4Value(&s.Action)},
			field{"acknowledgements", d.sendAS4(&s.Acknowledgements)},
			field{"conversation_id", d.conversationID(&s.ConversationID)},
			field{"ref_to_message_id", d.oneOf(&s.RefToMessageID, header.None, header.Received)},
			field{"content_id", d.checked(&s.ContentID, header.CheckContentID)},
			field{"mime_type", d.checked(&s.MimeType, header.CheckMediaType)},
			field{"encryption", d.oneOf(&s.Encryption, "aes128-gcm", "aes192-gcm", "aes256-gcm")},
			field{"key_transport", d.oneOf(&s.KeyTransport, "rsa-oaep", "rsa-oaep-mgf1p")},
			field{"key_derivation", d.oneOf(&s.KeyDerivation, "hkdf", "concat-kdf")},
		)
		for _, word := range []*string{&s.FromRole, &s.ToRole, &s.Service, &s.ServiceType, &s.Action} {
			*word = unless(*word, AS4None) // as in the as4 section
		}
		switch {
		case len(d.faults) > before:
		case (s.Service == "") != (s.Action == ""), s.Service == "" && s.ServiceType != "":
			d.fault(n.GetToken(), join(path, "service"), "requires both \"service\" and \"action\"")
		case *s != RouteAS4{}:
			*into = s
		}
	}
}

// conversationID reads a template or a keyword. An empty value is stored as its keyword.
func (d *document) conversationID(into *string) func(ast.Node, string) {
	return func(n ast.Node, path string) {
		if text, isText := n.(*ast.StringNode); isText && text.Value == "" {
			*into = header.None
			return
		}
		d.checked(into, header.CheckText)(n, path)
	}
}

// applyTo overrides the parts of h that the section sets, except for the AS4 service and action.
func (s *RouteSpec) applyTo(h *header.Templates) {
	set := func(into *string, value string) { *into = cmp.Or(value, *into) }
	set(&h.FileName, s.FileName)
	set(&h.ContentType, s.ContentType)
	set(&h.Subject, s.Subject)
	for name, template := range s.Headers {
		if h.Fields == nil {
			h.Fields = map[string]string{}
		}
		maps.DeleteFunc(h.Fields, func(other, _ string) bool { return strings.EqualFold(other, name) })
		h.Fields[name] = template
	}
	a := s.AS4
	if a == nil {
		return
	}
	set(&h.ConversationID, a.ConversationID)
	set(&h.RefToMessageID, a.RefToMessageID)
	set(&h.AS4.FromRole, a.FromRole)
	set(&h.AS4.ToRole, a.ToRole)
	set(&h.AS4.Agreement, a.Agreement)
	set(&h.AS4.ContentID, a.ContentID)
	set(&h.AS4.MimeType, a.MimeType)
	set(&h.AS4.Encryption, a.Encryption)
	set(&h.AS4.KeyTransport, a.KeyTransport)
	set(&h.AS4.KeyDerivation, a.KeyDerivation)
}

// hasAS4Service reports whether the partner's own AS4 messages of one kind have a service and an action.
func (s *PartnerSpec) hasAS4Service(t Traffic) bool {
	p := &Partner{ID: s.ID, AS4: s.AS4.value(), Send: s.Send.value(), Routing: s.Route}
	return p.RouteThrough(t, p).Header.AS4.Service != ""
}

// sending resolves the send section. A partner with route.via needs none.
func (s *PartnerSpec) sending() Sending {
	if s.Send == nil && s.Route.hub() != "" {
		return Sending{By: SendVia}
	}
	return s.Send.value()
}

// checkRoute reports the route settings that contradict the partner's other settings, or that could have no effect.
func (d *document) checkRoute(s *PartnerSpec, seen map[string]*token.Token) {
	via := s.Route.hub()
	if s.Send != nil && s.Send.By == SendVia && via == "" {
		d.fault(seen["send"], "send.by", "the value %q requires route.via, the ID of the partner's hub", SendVia)
	}
	if s.Route == nil {
		return
	}
	at := seen["route"]
	if s.Route.Key != "" && len(s.AS2.Names) == 0 && s.AS4.Profile == AS4None {
		d.fault(at, "route.key", "has no effect, because the partner has no AS2 or AS4 connection of its own; behind a hub, set it for the hub")
	}
	if s.Route.AS4 != nil && via == "" && s.AS4.Profile == AS4None {
		d.fault(at, "route.as4", "has no effect without as4.profile or route.via")
	}
	if via == "" {
		return
	}
	ownChannel := func(key, value string, allowed ...string) {
		if !slices.Contains(allowed, value) {
			d.fault(at, "route.via", "cannot be used while %s is %q, because hub %s decides the channel; set %s to %s",
				key, value, via, key, or(allowed))
		}
	}
	ownChannel("acknowledge_by", s.AcknowledgeBy, response, nowhere)
	ownChannel("advise_by", s.AdviseBy, asAcknowledged, nowhere)
	if s.Send != nil {
		ownChannel("send.by", s.Send.By, SendVia, nowhere)
	}
}
