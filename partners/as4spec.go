package partners

import (
	"encoding/json"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/token"
)

// AS4Spec holds a partner's AS4 settings (its processing mode, or P-Mode). From and To describe inbound messages and
// are swapped for outbound ones.
type AS4Spec struct {
	Profile       string       `yaml:"profile" json:"profile"` // one of AS4Profiles; "none" disables AS4
	From          AS4Party     `yaml:"from" json:"from"`       // the partner
	To            AS4Party     `yaml:"to" json:"to"`           // the receiving organisation
	Agreement     string       `yaml:"agreement" json:"agreement"`
	AgreementType string       `yaml:"agreement_type" json:"agreement_type"`
	MPC           string       `yaml:"mpc" json:"mpc"`
	Services      []AS4Service `yaml:"services" json:"services"` // empty accepts any service

	Unsigned     string   `yaml:"unsigned" json:"unsigned"`
	UnsignedBody string   `yaml:"unsigned_body" json:"unsigned_body"`
	Unencrypted  string   `yaml:"unencrypted" json:"unencrypted"`
	Signatures   []string `yaml:"signatures" json:"signatures"` // a subset of AS4Signatures
	SHA1         string   `yaml:"sha1" json:"sha1"`
	CBC          string   `yaml:"cbc" json:"cbc"`

	Errors      string     `yaml:"errors" json:"errors"`
	Token       string     `yaml:"token" json:"token"`
	Compression string     `yaml:"compression" json:"compression"`
	URL         string     `yaml:"url" json:"url"`     // the partner's endpoint
	Reply       AS4Service `yaml:"reply" json:"reply"` // service and action of acknowledgements; Partner.Route has the values in effect

	// Properties are the eb:MessageProperties of outbound messages.
	Properties []AS4Property `yaml:"properties,omitempty" json:"properties,omitempty"`

	Connection *Connection `yaml:"connection,omitempty" json:"connection,omitempty"`
}

// AS4Property is a message property (ebMS 3.0 core §5.2.2.11), such as originalSender or finalRecipient in the
// four-corner profile of eDelivery. The type "none" is treated as absent.
type AS4Property struct {
	Name  string `yaml:"name" json:"name"`
	Type  string `yaml:"type" json:"type"`
	Value string `yaml:"value" json:"value"`
}

// AS4Party is an eb:From or eb:To element (ebMS 3.0 core §5.2.2.3). A field with the value "none" is treated as
// absent.
type AS4Party struct {
	ID   string `yaml:"id" json:"id"`
	Type string `yaml:"type" json:"type"`
	Role string `yaml:"role" json:"role"`
}

// AS4Service is an allowed service and action. The action "none" matches any action.
type AS4Service struct {
	Service string `yaml:"service" json:"service"`
	Type    string `yaml:"type" json:"type"`
	Action  string `yaml:"action" json:"action"`
}

// Keyword values in an AS4Spec.
const (
	AS4None      = "none"
	AS4Refuse    = "refuse"
	AS4Accept    = "accept"
	AS4ByTLS     = "certificate" // accept unsigned messages if the TLS client certificate is the partner's
	AS4AsSignal  = "signal"
	AS4AsFault   = "fault"
	defaultMPC   = "default"
	as4Initiator = "http://docs.oasis-open.org/ebxml-msg/ebms/v3.0/ns/core/200704/initiator"
	as4Responder = "http://docs.oasis-open.org/ebxml-msg/ebms/v3.0/ns/core/200704/responder"
)

// AS4Signatures lists the names of the signature algorithms (RFC 9231; eDelivery AS4 2.0 for Ed25519).
var AS4Signatures = []string{"rsa-sha256", "rsa-sha384", "rsa-sha512", "rsa-pss-sha256", "rsa-pss-sha384", "rsa-pss-sha512", "ecdsa-sha256", "ecdsa-sha384", "ecdsa-sha512", "ed25519"}

// AS4Tokens lists the ways to reference the signing certificate in outbound messages (WSS X.509 token profile §3.2).
var AS4Tokens = []string{"bst", "pkipath", "ski", "issuer-serial"}

// AS4Profile is a named set of AS4Spec defaults.
type AS4Profile struct {
	Name  string
	For   string // description
	apply func(*AS4Spec)
}

// AS4Profiles lists the profiles. Explicit YAML keys override a profile.
var AS4Profiles = []AS4Profile{
	{AS4None, "the partner does not use AS4", func(*AS4Spec) {}},
	{"edelivery-1.15", "eDelivery AS4 1.15 (Common Profile), with RSA keys", func(*AS4Spec) {}},
	{"edelivery-2.0", "eDelivery AS4 2.0: Ed25519 or ECDSA signatures, X25519 or ECDH key agreement; not compatible with 1.15", func(s *AS4Spec) {
		s.Signatures = []string{"ecdsa-sha256", "ecdsa-sha384", "ecdsa-sha512", "ed25519"}
	}},
	{"peppol", "Peppol AS4 2.0 message profile: eDelivery 1.15 with the Peppol agreement and party types", func(s *AS4Spec) {
		s.Agreement = "urn:fdc:peppol.eu:2017:agreements:tia:ap_provider"
		s.From.Type, s.To.Type = "urn:fdc:peppol.eu:2017:identifiers:ap", "urn:fdc:peppol.eu:2017:identifiers:ap"
	}},
}

// AS4DefaultsOf returns the defaults of a profile. For an unknown name, it returns the defaults of the profile "none".
func AS4DefaultsOf(name string) AS4Spec {
	s := AS4Spec{
		Profile:   AS4None,
		From:      AS4Party{AS4None, AS4None, as4Initiator},
		To:        AS4Party{AS4None, AS4None, as4Responder},
		Agreement: AS4None, AgreementType: AS4None, MPC: defaultMPC,
		Unsigned: AS4Refuse, UnsignedBody: AS4Refuse, Unencrypted: AS4Refuse, SHA1: AS4Refuse, CBC: AS4Refuse,
		Signatures: []string{"rsa-sha256", "rsa-sha384", "rsa-sha512"},
		Errors:     AS4AsSignal, Token: "bst", Compression: "gzip", URL: AS4None, Reply: AS4Service{AS4None, AS4None, AS4None},
	}
	if i := slices.IndexFunc(AS4Profiles, func(p AS4Profile) bool { return p.Name == name }); i >= 0 {
		AS4Profiles[i].apply(&s)
		s.Profile = name
	}
	return s
}

// The limits of the as4 section.
const (
	maxAS4Services   = 20
	maxAS4Properties = 20
	maxAS4Value      = 255 // characters
)

// as4Value matches the identifier of a party, service or action. It excludes white space, which could make values that
// look identical compare unequal.
var as4Value = regexp.MustCompile(`^[!-~]+$`)

func (d *document) as4(into *AS4Spec, at map[string]*token.Token) func(ast.Node, string) {
	return func(n ast.Node, path string) {
		*into = d.as4Profile(n, path)
		party := func(p *AS4Party) func(ast.Node, string) {
			return func(n ast.Node, path string) {
				seen := d.mapping(n, path, field{"id", d.as4Value(&p.ID)}, field{"type", d.as4Value(&p.Type)}, field{"role", d.as4Value(&p.Role)})
				for key, tok := range seen {
					at[strings.TrimPrefix(join(path, key), "as4.")] = tok
				}
			}
		}
		seen := d.mapping(n, path,
			field{"profile", func(ast.Node, string) {}}, // read already
			field{"from", party(&into.From)},
			field{"to", party(&into.To)},
			field{"agreement", d.as4Value(&into.Agreement)},
			field{"agreement_type", d.as4Value(&into.AgreementType)},
			field{"mpc", d.as4Value(&into.MPC)},
			field{"services", d.as4Services(&into.Services)},
			field{"unsigned", d.oneOf(&into.Unsigned, AS4Refuse, AS4ByTLS, AS4Accept)},
			field{"unsigned_body", d.oneOf(&into.UnsignedBody, AS4Refuse, AS4Accept)},
			field{"unencrypted", d.oneOf(&into.Unencrypted, AS4Refuse, AS4Accept)},
			field{"signatures", d.as4Signatures(&into.Signatures)},
			field{"sha1", d.oneOf(&into.SHA1, AS4Refuse, AS4Accept)},
			field{"cbc", d.oneOf(&into.CBC, AS4Refuse, AS4Accept)},
			field{"errors", d.oneOf(&into.Errors, AS4AsSignal, AS4AsFault)},
			field{"token", d.oneOf(&into.Token, AS4Tokens...)},
			field{"compression", d.oneOf(&into.Compression, "gzip", AS4None)},
			field{"url", d.text(&into.URL, 2000)},
			field{"reply", d.as4Service(&into.Reply)},
			field{"properties", d.as4Properties(&into.Properties)},
			field{"connection", d.connection(&into.Connection)},
		)
		for key, tok := range seen {
			at[key] = tok
		}
	}
}

// as4Profile returns the defaults of the selected profile. It runs first, so that the other keys override them.
func (d *document) as4Profile(n ast.Node, path string) AS4Spec {
	var names []string
	for _, p := range AS4Profiles {
		names = append(names, p.Name)
	}
	name := AS4None
	for _, e := range entriesOf(n) {
		if !isKey(e, "profile") {
			continue
		}
		s, ok := d.scalar(e.Value, join(path, "profile"))
		switch near := nearest(s, names); {
		case !ok:
		case slices.Contains(names, strings.ToLower(s)):
			name = strings.ToLower(s)
		case near != "":
			d.fault(e.Value.GetToken(), join(path, "profile"), "unknown profile %q; did you mean %s?", s, near)
		default:
			d.fault(e.Value.GetToken(), join(path, "profile"), "must be %s, not %q", or(names), s)
		}
	}
	return AS4DefaultsOf(name)
}

func (d *document) as4Value(into *string) func(ast.Node, string) {
	return func(n ast.Node, path string) {
		s, ok := d.scalar(n, path)
		if ok && (len(s) > maxAS4Value || !as4Value.MatchString(s)) {
			d.fault(n.GetToken(), path, "must be 1 to %d printable ASCII characters without spaces, not %q", maxAS4Value, s)
		}
		*into = s
	}
}

func (d *document) as4Service(into *AS4Service) func(ast.Node, string) {
	return func(n ast.Node, path string) {
		d.mapping(n, path, field{"service", d.as4Value(&into.Service)}, field{"type", d.as4Value(&into.Type)}, field{"action", d.as4Value(&into.Action)})
	}
}

func (d *document) as4Services(into *[]AS4Service) func(ast.Node, string) {
	return func(n ast.Node, path string) {
		*into = nil
		d.sequence(n, path, maxAS4Services, func(item ast.Node, path string) {
			s := AS4Service{AS4None, AS4None, AS4None}
			before := len(d.faults)
			d.as4Service(&s)(item, path)
			switch {
			case len(d.faults) > before:
			case s.Service == AS4None:
				d.fault(item.GetToken(), join(path, "service"), "is missing: expected the eb:Service that the partner sends")
			case slices.Contains(*into, s):
				d.fault(item.GetToken(), path, "service %s with action %s is listed twice", s.Service, s.Action)
			default:
				*into = append(*into, s)
			}
		})
	}
}

func (d *document) as4Properties(into *[]AS4Property) func(ast.Node, string) {
	return func(n ast.Node, path string) {
		*into = nil
		d.sequence(n, path, maxAS4Properties, func(item ast.Node, path string) {
			p := AS4Property{Type: AS4None}
			before := len(d.faults)
			d.mapping(item, path, field{"name", d.as4Value(&p.Name)}, field{"type", d.as4Value(&p.Type)},
				field{"value", d.text(&p.Value, maxAS4Value)})
			switch {
			case len(d.faults) > before:
			case p.Name == "":
				d.fault(item.GetToken(), join(path, "name"), "is missing: expected a property name like originalSender")
			case strings.TrimSpace(p.Value) == "":
				d.fault(item.GetToken(), join(path, "value"), "is missing: expected the value of %s", p.Name)
			case slices.ContainsFunc(*into, func(other AS4Property) bool { return other.Name == p.Name }):
				d.fault(item.GetToken(), path, "%s is listed twice", p.Name)
			default:
				*into = append(*into, p)
			}
		})
	}
}

func (d *document) as4Signatures(into *[]string) func(ast.Node, string) {
	return func(n ast.Node, path string) {
		*into = nil
		before := len(d.faults)
		d.sequence(n, path, len(AS4Signatures), func(item ast.Node, path string) {
			s, ok := d.scalar(item, path)
			near := nearest(s, AS4Signatures)
			switch {
			case !ok:
			case !slices.Contains(AS4Signatures, s) && near != "":
				d.fault(item.GetToken(), path, "unknown algorithm %q; did you mean %s?", s, near)
			case !slices.Contains(AS4Signatures, s):
				d.fault(item.GetToken(), path, "must be %s, not %q", or(AS4Signatures), s)
			case slices.Contains(*into, s):
				d.fault(item.GetToken(), path, "%s is listed twice", s)
			default:
				*into = append(*into, s)
			}
		})
		if len(*into) == 0 && len(d.faults) == before {
			d.fault(n.GetToken(), path, "must name at least one of %s", or(AS4Signatures))
		}
	}
}

// agreedOnAS4 checks that a partner's AS4 settings are complete and consistent with each other.
func (d *document) agreedOnAS4(s *AS4Spec, mapping *token.Token, at map[string]*token.Token) {
	if s.Profile == AS4None {
		meant := slices.ContainsFunc(d.faults, func(f Fault) bool { return f.Key == "as4.profile" }) // an invalid profile was given
		if !meant && !same(withoutAS4, plainAS4(*s)) {
			d.fault(mapping, "as4", "has no effect without a profile: set profile to edelivery-1.15, edelivery-2.0 or peppol")
		}
		return
	}
	if s.From.ID == AS4None {
		d.fault(mapping, "as4.from.id", "is missing: expected the eb:PartyId that the partner sends in eb:From")
	}
	if s.To.ID == AS4None {
		d.fault(mapping, "as4.to.id", "is missing: expected your eb:PartyId, which the partner sends in eb:To")
	}
	if (s.Reply.Service == AS4None) != (s.Reply.Action == AS4None) {
		d.fault(at["reply"], "as4.reply", "requires both \"service\" and \"action\"")
	}
	if u, err := url.Parse(s.URL); s.URL != AS4None && (err != nil || u.Host == "" || u.Scheme != "https" && u.Scheme != "http" || u.User != nil) {
		d.fault(at["url"], "as4.url", "must be a URL like https://partner.example/as4; put credentials in as4.connection")
	}
	d.checkConnection(s.Connection, s.URL, at["url"], "as4.url")
}

// withoutAS4 holds the settings of a partner that does not use AS4.
var withoutAS4 = plainAS4(AS4DefaultsOf(AS4None))

// plainAS4 is an AS4Spec without the custom marshalling methods, so it is serialised field by field.
type plainAS4 AS4Spec

// onlyProfile is the serialised form of the profile "none". The other keys are omitted because they have no effect, and
// would override the defaults of a profile that is selected later.
type onlyProfile struct {
	Profile string `yaml:"profile" json:"profile"`
}

func (s AS4Spec) written() any {
	if s.Profile == AS4None {
		return onlyProfile{AS4None}
	}
	return plainAS4(s)
}

// MarshalJSON omits settings that have no effect.
func (s AS4Spec) MarshalJSON() ([]byte, error) { return json.Marshal(s.written()) }

// MarshalYAML omits settings that have no effect.
func (s AS4Spec) MarshalYAML() (any, error) { return s.written(), nil }

func (s *AS4Spec) normalise() {
	if s.Profile == AS4None {
		*s = AS4DefaultsOf(AS4None)
	}
	slices.SortFunc(s.Services, func(a, b AS4Service) int {
		return strings.Compare(a.Service+" "+a.Type+" "+a.Action, b.Service+" "+b.Type+" "+b.Action)
	})
	slices.SortFunc(s.Signatures, func(a, b string) int { return slices.Index(AS4Signatures, a) - slices.Index(AS4Signatures, b) })
	if len(s.Services) == 0 {
		s.Services = nil
	}
	if len(s.Properties) == 0 {
		s.Properties = nil
	}
}
