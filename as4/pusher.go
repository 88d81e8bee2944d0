package as4

import (
	"cmp"
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/edigw/edigw/as4/wssec"
	"github.com/edigw/edigw/internal/protocol/header"
	"github.com/edigw/edigw/partners"
)

// Pusher builds outbound messages from a partner's settings and certificates and the organisation's signing keys.
type Pusher struct {
	// Signers returns an organisation's signing keys, most recently activated first. The list may be empty.
	Signers func(ctx context.Context, organisation string) ([]*wssec.Signing, error)
	// NamedSigner returns the key in a partner's route.key; see Handler.NamedSigner.
	NamedSigner func(ctx context.Context, organisation, label string) (*wssec.Signing, error)
	Now         func() time.Time
}

// Outgoing describes a message to send.
type Outgoing struct {
	MessageID    string
	At           time.Time           // eb:Timestamp; keep it the same on retries so that the signed references do not change
	Conversation string              // defaults to that of the partner's route, and then to MessageID
	Service      partners.AS4Service // defaults to the one that the partner's route has for acknowledgements
	Payloads     []Payload
	Properties   []Property // added to the partner's as4.properties, replacing those of the same name
}

// ErrNotConfigured reports missing send settings, a missing certificate or a missing key.
var ErrNotConfigured = errors.New("AS4 sending is not configured")

// Compose builds a message to partner p, with the header and signing key of its route. The message's From and To parties
// are the reverse of those configured for messages from p. Send it with [Sender.SendTo]. Compose also returns the
// partner's valid signing certificates; if there are none, the receipt need not be signed. A configuration error wraps
// ErrNotConfigured.
func (s Pusher) Compose(ctx context.Context, p *partners.Partner, o Outgoing) (*Composed, []*x509.Certificate, error) {
	values := header.Values{ID: strings.TrimSuffix(o.MessageID, messageIDSuffix), Created: o.At, Partner: p.ID}
	h := p.Route(partners.ForConnection, nil).Header.Expand(values)
	if o.Conversation != "" || h.ConversationID == nil {
		h.ConversationID = new(cmp.Or(o.Conversation, o.MessageID))
	}
	if o.Service.Service != "" {
		h.AS4.Service, h.AS4.ServiceType, h.AS4.Action = o.Service.Service, o.Service.Type, o.Service.Action
	}
	return s.compose(ctx, p, o, h)
}

// compose is Compose with the header h, which must have a ConversationID. It ignores o.Conversation and o.Service.
func (s Pusher) compose(ctx context.Context, p *partners.Partner, o Outgoing, h header.Header) (*Composed, []*x509.Certificate, error) {
	lacks := func(what string) error { return fmt.Errorf("%w: partner %s has no %s", ErrNotConfigured, p.ID, what) }
	if p.AS4 == nil {
		return nil, nil, lacks("as4.profile")
	}
	switch {
	case p.AS4.URL == "":
		return nil, nil, lacks("as4.url")
	case h.AS4.Service == "":
		return nil, nil, lacks("route.as4.service")
	}
	ours, err := signingKeys{All: s.Signers, Named: s.NamedSigner, NotConfigured: ErrNotConfigured}.For(ctx, p)
	if err != nil {
		return nil, nil, fmt.Errorf("load signing key: %w", err)
	}
	signing := signingFor(p.AS4, ours)
	if signing == nil && p.AS4.Unsigned == partners.AS4Refuse {
		return nil, nil, fmt.Errorf("%w: organisation %s: %w", ErrNotConfigured, p.Organisation, errNoKey)
	}
	var encrypting *wssec.Encrypting
	switch to := p.CertificatesFor(partners.AS4Encrypt, s.Now()); {
	case len(to) > 0:
		encrypting = encryptingFor(to[0].X509, h.AS4)
	case p.AS4.Unencrypted == partners.AS4Refuse && len(o.Payloads) > 0:
		return nil, nil, lacks("valid as4_encrypt certificate")
	}
	var signers []*x509.Certificate
	for _, c := range p.CertificatesFor(partners.AS4Sign, s.Now()) {
		signers = append(signers, c.X509)
	}
	if len(signers) == 0 && p.AS4.Unsigned == partners.AS4Refuse {
		return nil, nil, lacks("valid as4_sign certificate to verify its receipts")
	}
	var agreement Agreement
	if h.AS4.Agreement != header.None {
		agreement = Agreement{Value: cmp.Or(h.AS4.Agreement, p.AS4.Agreement), Type: p.AS4.AgreementType}
	}
	u := &UserMessage{
		MPC:         p.AS4.MPC,
		MessageInfo: MessageInfo{Timestamp: o.At, MessageID: o.MessageID, RefToMessageID: h.RefToMessageID},
		From:        Party{p.AS4.To.ID, p.AS4.To.Type, h.AS4.FromRole},
		To:          Party{p.AS4.From.ID, p.AS4.From.Type, h.AS4.ToRole},
		Collaboration: CollaborationInfo{Agreement: agreement,
			Service: h.AS4.Service, ServiceType: h.AS4.ServiceType, Action: h.AS4.Action, ConversationID: *h.ConversationID},
		Properties: messageProperties(p.AS4.Properties, o.Properties),
	}
	c, err := Compose(u, withHeader(o.Payloads, h), signing, encrypting)
	if err != nil {
		return nil, nil, err
	}
	c.fields = h.Fields
	return c, signers, nil
}

// messageProperties returns the configured properties that are not overridden, followed by the overrides.
func messageProperties(configured []partners.AS4Property, overrides []Property) (list []Property) {
	for _, p := range configured {
		if !slices.ContainsFunc(overrides, func(o Property) bool { return o.Name == p.Name }) {
			list = append(list, Property{Name: p.Name, Type: p.Type, Value: p.Value})
		}
	}
	return append(list, overrides...)
}

// encryptingFor returns the route's algorithms for a recipient. Each setting applies only to the type of key that has it.
func encryptingFor(recipient *x509.Certificate, route header.AS4) *wssec.Encrypting {
	x := &wssec.Encrypting{Recipient: recipient, ConcatKDF: route.KeyDerivation == "concat-kdf"}
	switch route.Encryption {
	case "aes192-gcm":
		x.Data = wssec.AES192GCM
	case "aes256-gcm":
		x.Data = wssec.AES256GCM
	}
	if route.KeyTransport == "rsa-oaep-mgf1p" && recipient.PublicKeyAlgorithm == x509.RSA {
		x.Method = wssec.RSAOAEPMGF1P
	}
	return x
}

// withHeader returns the payloads with the route's values. A message has one document, so they apply to the first.
func withHeader(payloads []Payload, h header.Header) []Payload {
	if len(payloads) == 0 {
		return nil
	}
	payloads = slices.Clone(payloads)
	first := &payloads[0]
	first.ContentID = cmp.Or(first.ContentID, h.AS4.ContentID)
	first.MimeType = cmp.Or(h.AS4.MimeType, first.MimeType)
	first.fileName, first.declaredType = h.FileName, h.AS4.DeclaredType
	return payloads
}
