package partners

import (
	"net/url"
	"regexp"
	"slices"

	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/token"

	"github.com/edigw/edigw/internal/protocol/header"
)

// AS2Spec holds a partner's AS2 settings (RFC 4130).
type AS2Spec struct {
	Names         []string    `yaml:"names" json:"names"` // accepted AS2-From values; empty disables AS2
	Signature     string      `yaml:"signature" json:"signature"`
	Encryption    string      `yaml:"encryption" json:"encryption"`
	OldAlgorithms []string    `yaml:"old_algorithms" json:"old_algorithms"`
	Expired       string      `yaml:"expired_certificates" json:"expired_certificates"`
	MIC           string      `yaml:"mic" json:"mic"`
	CompressedMIC string      `yaml:"compressed_mic" json:"compressed_mic"`
	MDNDigest     string      `yaml:"mdn_digest" json:"mdn_digest"`
	Scheme        string      `yaml:"signature_scheme" json:"signature_scheme"`
	MDNHosts      []string    `yaml:"mdn_hosts" json:"mdn_hosts"`
	Send          AS2SendSpec `yaml:"send" json:"send"`
}

// AS2SendSpec configures outbound AS2 to a partner.
type AS2SendSpec struct {
	URL           string `yaml:"url" json:"url"` // "none" disables sending
	From          string `yaml:"from" json:"from"`
	To            string `yaml:"to" json:"to"`
	Signature     string `yaml:"signature" json:"signature"`
	Encryption    string `yaml:"encryption" json:"encryption"`
	KeyEncryption string `yaml:"key_encryption" json:"key_encryption"`
	Compression   bool   `yaml:"compression" json:"compression"`
	MDN           string `yaml:"mdn" json:"mdn"`
	MDNTo         string `yaml:"mdn_to" json:"mdn_to"`

	Connection *Connection `yaml:"connection,omitempty" json:"connection,omitempty"`
}

// OrganisationAS2 holds an organisation's AS2 settings.
type OrganisationAS2 struct {
	Names []string `yaml:"names" json:"names"` // accepted AS2-To values
}

// AS2 is the resolved form of an AS2Spec, used by the transport.
type AS2 struct {
	Names             []string
	SignatureRequired bool
	EncryptionNeeded  bool
	CBCRefused        bool     // true if the encryption setting is "authenticated"
	OldAlgorithms     []string // the allowed subset of OldAlgorithms
	ExpiredAccepted   bool     // expired_certificates
	MICRequested      bool     // compute the MIC with the requested algorithm even if the signature uses another
	CompressedMIC     string   // MIC input for a compressed, unsigned message; one of AS2CompressedMICs
	MDNDigest         string   // digest algorithm of the MDN signature, or AS2Requested
	PSS               bool     // signature_scheme: sign with RSASSA-PSS
	MDNHosts          []string // hosts allowed as asynchronous MDN destinations: mdn_hosts, and that of Send.URL
	Send              AS2Send
}

// AS2Send is the resolved form of an AS2SendSpec. An empty URL disables sending. From and To hold the AS2 names to
// use, with defaults already applied. An empty MDNTo requests a synchronous MDN.
type AS2Send AS2SendSpec

// These constants select the data over which the MIC of a compressed, unsigned message is computed.
const (
	AS2MICOfEntity     = "entity"     // the uncompressed entity with its headers (RFC 5402 §4.2)
	AS2MICOfBody       = "body"       // the uncompressed body without headers
	AS2MICOfCompressed = "compressed" // the compressed part
)

// AS2CompressedMICs lists the possible MIC inputs for a compressed, unsigned message, with the default first.
var AS2CompressedMICs = []string{AS2MICOfEntity, AS2MICOfBody, AS2MICOfCompressed}

// AS2Requested is the MDNDigest value that causes each MDN to be signed with the algorithm that the message requests.
const AS2Requested = requested

// OldAlgorithms lists the legacy algorithms that must be allowed explicitly for a partner. A message that uses an
// allowed legacy algorithm is processed, and a finding is reported.
var OldAlgorithms = []string{"3des", "md5", oldRSA, "sha1", "sha224"}

// Keyword values in an AS2Spec.
const (
	required      = "required"
	optional      = "optional"
	authenticated = "authenticated" // GCM or CCM, which detect tampering
	onlyName      = "only"          // selects the only configured AS2 name
	rsaPKCS1      = "rsa-pkcs1"
	rsaPSS        = "rsa-pss"
	response      = "response"
)

func as2Defaults() AS2Spec {
	return AS2Spec{
		Signature: required, Encryption: optional, OldAlgorithms: []string{"3des", "sha1"}, Expired: "refuse", MIC: "signature", CompressedMIC: AS2MICOfEntity, MDNDigest: AS2Requested, Scheme: rsaPKCS1,
		Send: AS2SendSpec{URL: nowhere, From: onlyName, To: onlyName, Signature: "sha256", Encryption: "aes128-cbc", KeyEncryption: rsaPKCS1, MDN: "signed", MDNTo: response},
	}
}

// as2Name matches an AS2 name, which consists of printable ASCII characters (RFC 4130 §6.2).
var as2Name = regexp.MustCompile(`^[ -~]{1,128}$`)

// mdnHost matches a host with an optional port, which is needed only if it is not the scheme's default.
var mdnHost = regexp.MustCompile(`^([A-Za-z0-9.-]+|\[[0-9A-Fa-f:.]+\])(:[0-9]{1,5})?$`)

var oldAlgorithm = regexp.MustCompile(`^(3des|md5|rsa-1024|sha1|sha224)$`)

func (d *document) as2(into *AS2Spec, at map[string]*token.Token) func(ast.Node, string) {
	return func(n ast.Node, path string) {
		for key, tok := range d.mapping(n, path,
			field{"names", d.list(&into.Names, as2Name, "an AS2 name of 1 to 128 characters")},
			field{"signature", d.oneOf(&into.Signature, required, optional)},
			field{"encryption", d.oneOf(&into.Encryption, required, optional, authenticated)},
			field{"old_algorithms", d.list(&into.OldAlgorithms, oldAlgorithm, or(OldAlgorithms))},
			field{"expired_certificates", d.oneOf(&into.Expired, "refuse", "accept")},
			field{"mic", d.oneOf(&into.MIC, "signature", requested)},
			field{"compressed_mic", d.oneOf(&into.CompressedMIC, AS2CompressedMICs...)},
			field{"signature_scheme", d.oneOf(&into.Scheme, rsaPKCS1, rsaPSS)},
			field{"mdn_digest", d.oneOf(&into.MDNDigest, AS2Requested, "sha256", "sha384", "sha512", "sha1")},
			field{"mdn_hosts", d.list(&into.MDNHosts, mdnHost, "a host like as2.acme.example, or as2.acme.example:8443 for a non-default port")},
			field{"send", d.as2Send(&into.Send, at)},
		) {
			at[key] = tok
		}
	}
}

func (d *document) as2Send(into *AS2SendSpec, at map[string]*token.Token) func(ast.Node, string) {
	return func(n ast.Node, path string) {
		for key, tok := range d.mapping(n, path,
			field{"url", d.text(&into.URL, 2000)},
			field{"from", d.text(&into.From, 128)},
			field{"to", d.text(&into.To, 128)},
			field{"signature", d.oneOf(&into.Signature, "sha256", "sha384", "sha512", "sha1", "none")},
			field{"encryption", d.oneOf(&into.Encryption, "aes128-cbc", "aes192-cbc", "aes256-cbc", "aes128-gcm", "aes192-gcm", "aes256-gcm", "3des", "none")},
			field{"key_encryption", d.oneOf(&into.KeyEncryption, rsaPKCS1, "rsa-oaep")},
			field{"compression", d.boolean(&into.Compression)},
			field{"mdn", d.oneOf(&into.MDN, "signed", "unsigned", "none")},
			field{"mdn_to", d.text(&into.MDNTo, 2000)},
			field{"connection", d.connection(&into.Connection)},
		) {
			at["send."+key] = tok
		}
	}
}

func (d *document) organisationAS2(into *OrganisationAS2) func(ast.Node, string) {
	return func(n ast.Node, path string) {
		d.mapping(n, path, field{"names", d.list(&into.Names, as2Name, "an AS2 name of 1 to 128 characters")})
	}
}

// overAS2 checks that a partner's outbound AS2 settings are valid and consistent with each other.
func (d *document) overAS2(s *AS2Spec, at map[string]*token.Token) {
	send := s.Send
	u, err := url.Parse(send.URL)
	back, backErr := url.Parse(send.MDNTo)
	place := func(key string) *token.Token {
		if at[key] != nil {
			return at[key]
		}
		return at["send.url"]
	}
	switch {
	case send.URL == nowhere:
	case err != nil || u.Host == "" || u.Scheme != "https" && u.Scheme != "http" || u.User != nil:
		d.fault(place("send.url"), "as2.send.url", "must be a URL like https://acme.example/as2; put credentials in as2.send.connection")
	case len(s.Names) == 0:
		d.fault(place("names"), "as2.names", "is missing: expected the partner's AS2 ID, like `names: [ACME-AS2]`")
	case send.To == onlyName && len(s.Names) > 1:
		d.fault(place("send.to"), "as2.send.to", "is missing: choose one of the partner's AS2 names %v", s.Names)
	case send.To != onlyName && !slices.Contains(s.Names, send.To):
		d.fault(place("send.to"), "as2.send.to", "is not one of the partner's AS2 names %v", s.Names)
	}
	d.checkConnection(send.Connection, send.URL, at["send.url"], "as2.send.url")
	switch {
	case send.MDNTo == response:
	case backErr != nil || back.Host == "" || back.Scheme != "https" && back.Scheme != "http" || back.User != nil:
		d.fault(place("send.mdn_to"), "as2.send.mdn_to", "must be \"response\" or the gateway's public AS2 URL, such as https://edi.north.example/as2")
	case send.MDN == "none":
		d.fault(place("send.mdn_to"), "as2.send.mdn_to", "has no effect when mdn is \"none\"")
	}
}

// over returns the resolved form of s. The argument lists the organisation's AS2 names.
func (s AS2Spec) over(ours []string) AS2 {
	v := AS2{Names: s.Names, SignatureRequired: s.Signature == required, EncryptionNeeded: s.Encryption != optional, CBCRefused: s.Encryption == authenticated, OldAlgorithms: s.OldAlgorithms,
		ExpiredAccepted: s.Expired == "accept", MICRequested: s.MIC == requested, CompressedMIC: s.CompressedMIC, MDNDigest: s.MDNDigest, PSS: s.Scheme == rsaPSS, MDNHosts: s.MDNHosts, Send: AS2Send(s.Send)}
	v.Send.URL, v.Send.MDNTo = unless(s.Send.URL, nowhere), unless(s.Send.MDNTo, response)
	if own := header.HostPort(v.Send.URL); own != "" && !header.HasHost(s.MDNHosts, v.Send.URL) {
		v.MDNHosts = append(slices.Clip(s.MDNHosts), own)
	}
	only := func(name string, names []string) string {
		if name != onlyName {
			return name
		}
		if len(names) > 0 {
			return names[0]
		}
		return ""
	}
	v.Send.To = only(s.Send.To, s.Names)
	v.Send.From = only(s.Send.From, ours)
	return v
}

// normalise sorts the lists whose order is not significant.
func (s *AS2Spec) normalise() {
	for _, list := range []*[]string{&s.Names, &s.OldAlgorithms, &s.MDNHosts} {
		sortSet(list)
	}
}

func sortSet(list *[]string) {
	slices.Sort(*list)
	if len(*list) == 0 {
		*list = nil
	}
}

// checkAS2 checks that as2.send.from resolves to one of the organisation's AS2 names, if outbound AS2 is enabled.
func (c *configuration) checkAS2(spec Spec) (faults Faults) {
	p := spec.Partner
	o := c.organisations[p.Organisation]
	if o == nil {
		return faults
	}
	send := p.AS2.Send
	switch {
	case send.URL == nowhere:
	case len(o.AS2.Names) == 0:
		faults = append(faults, spec.fault("as2.send.url", "organisation %s has no AS2 name to send from: add `as2: {names: […]}` to its configuration", o.ID))
	case send.From == onlyName && len(o.AS2.Names) > 1:
		faults = append(faults, spec.fault("as2.send.from", "is missing: choose one of the organisation's AS2 names %v", o.AS2.Names))
	case send.From != onlyName && !slices.Contains(o.AS2.Names, send.From):
		faults = append(faults, spec.fault("as2.send.from", "%q is not an AS2 name of organisation %s; choose one of %v", send.From, o.ID, o.AS2.Names))
	}
	return faults
}

// as2Pair is an AS2-From/AS2-To pair, which identifies one partner.
type as2Pair struct{ from, to string }

// ByAS2 returns the partner with the given AS2-From and AS2-To names, or nil. The names must be unquoted.
func (d *Directory) ByAS2(from, to string) *Partner {
	if v := d.current.Load(); v != nil {
		return v.byAS2[as2Pair{from, to}]
	}
	return nil
}
