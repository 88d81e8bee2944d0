package api

import (
	"crypto/x509"
	"slices"
	"strings"
	"time"

	"github.com/edigw/edigw/partners"
)

// SheetKey is a gateway certificate to be given to partners. Its key is either in use or scheduled to start signing.
// Partners can encrypt messages with the certificate immediately.
type SheetKey struct {
	Label       string    `json:"label"`
	Purposes    []string  `json:"purposes"`
	Fingerprint string    `json:"sha256_fingerprint"`
	From        time.Time `json:"use_from"`
	Until       time.Time `json:"use_until"`
	PEM         string    `json:"pem"`
}

// OrganisationCertificates lists the certificates of an organisation's current and scheduled private keys.
type OrganisationCertificates struct {
	Items []SheetKey `json:"items"`
}

// Sheet is the connection sheet: everything that a partner needs in order to connect.
type Sheet struct {
	Partner      string            `json:"partner"`
	Name         string            `json:"name"`
	State        string            `json:"state" enum:"active,paused"`
	Organisation SheetOrganisation `json:"organisation"`
	URL          string            `json:"url"`
	// AS4 settings; absent if the partner does not use AS4
	AS4          *SheetAS4             `json:"as4,omitempty"`
	Server       *SheetServer          `json:"server_certificate,omitempty"`
	Credentials  string                `json:"credentials" enum:"any,token,certificate,both"`
	Tokens       []SheetToken          `json:"tokens"`
	Certificates []SheetCertificate    `json:"certificates"`
	Ours         []SheetKey            `json:"our_certificates"`
	Identifiers  []partners.Identifier `json:"identifiers"`
	SpeaksFor    []string              `json:"speaks_for"`
	Types        []string              `json:"types"`
	Told         SheetAcknowledgements `json:"acknowledgements"`
	Limits       SheetLimits           `json:"limits"`
	// AS2 settings; present only if both the partner and the organisation have an AS2 name
	AS2 *SheetAS2 `json:"as2,omitempty"`
	// How messages reach the partner; absent if it has no route settings
	Route *SheetRoute `json:"route,omitempty"`
}

// KeysOfOtherProfile reports whether all AS4 signing keys, or all decryption keys, have a type that the partner's
// profile does not use. eDelivery 2.0 uses elliptic curves; the other profiles use RSA.
func (s Sheet) KeysOfOtherProfile() bool {
	return s.ofOtherProfile("as4_sign") || s.ofOtherProfile("as4_decrypt")
}

func (s Sheet) ofOtherProfile(purpose string) (other bool) {
	for _, k := range s.Ours {
		if s.AS4 == nil || !slices.Contains(k.Purposes, purpose) {
			continue
		}
		if s.AS4.suits(k) {
			return false
		}
		other = true
	}
	return other
}

// suits reports whether the profile uses keys of k's type.
func (a *SheetAS4) suits(k SheetKey) bool {
	cert, err := partners.ParseCertificate([]byte(k.PEM))
	return err != nil || (cert.PublicKeyAlgorithm == x509.RSA) != (a.Profile == "edelivery-2.0")
}

// keyPurposes returns the purposes for which the partner's transports need a gateway key.
func (s Sheet) keyPurposes() (purposes []string) {
	if s.AS2 != nil {
		purposes = append(purposes, "as2_sign", "as2_decrypt")
	}
	if s.AS4 != nil {
		purposes = append(purposes, "as4_sign", "as4_decrypt")
	}
	return purposes
}

// LackingKeys returns the purposes for which the partner's transports need a gateway key that does not exist.
func (s Sheet) LackingKeys() []string {
	return slices.DeleteFunc(s.keyPurposes(), func(purpose string) bool {
		return slices.ContainsFunc(s.Ours, func(k SheetKey) bool { return slices.Contains(k.Purposes, purpose) })
	})
}

// NeededKeys returns the gateway certificates that the partner needs, each with only the purposes that concern the
// partner. An AS4 encryption certificate of another profile's key type is omitted if a suitable one exists, and so is a
// key that the partner's signing key makes unnecessary. Certificates that are scheduled for later come last.
func (s Sheet) NeededKeys() (keys []SheetKey) {
	needed, now := s.keyPurposes(), time.Now()
	var scheduled []SheetKey
	for _, k := range s.Ours {
		k.Purposes = slices.DeleteFunc(slices.Clone(k.Purposes), func(purpose string) bool {
			return !slices.Contains(needed, purpose) || s.superseded(k, purpose, now) ||
				purpose == "as4_decrypt" && !s.AS4.suits(k) && !s.ofOtherProfile(purpose)
		})
		switch {
		case len(k.Purposes) == 0:
		case k.From.After(now):
			scheduled = append(scheduled, k)
		default:
			keys = append(keys, k)
		}
	}
	return append(keys, scheduled...)
}

// superseded reports whether k is in use, but another key signs for the partner and also serves the purpose.
func (s Sheet) superseded(k SheetKey, purpose string, now time.Time) bool {
	transport, _, _ := strings.Cut(purpose, "_")
	var signer SheetKey // the one that came into use last
	for _, other := range s.Ours {
		signs := slices.Contains(other.Purposes, transport+"_sign") && (transport != "as4" || s.AS4.suits(other))
		if signs && !other.From.After(now) && !other.From.Before(signer.From) {
			signer = other
		}
	}
	return !k.From.After(now) && k.Label != signer.Label && slices.Contains(signer.Purposes, purpose)
}

// OverHTTP reports whether the partner has a credential for plain HTTP.
func (s Sheet) OverHTTP() bool {
	return len(s.Tokens) > 0 || slices.ContainsFunc(s.Certificates, func(c SheetCertificate) bool { return slices.Contains(c.Purposes, partners.TLSClient) })
}

// Unacknowledged reports whether the partner uses AS2 or AS4 while acknowledgements are still returned in the HTTP
// response, which these transports cannot do.
func (s Sheet) Unacknowledged() bool {
	return (s.AS2 != nil || s.AS4 != nil) && s.Told.By == "response"
}

// Unencryptable reports whether acknowledgements must be encrypted for AS2 but no certificate allows that.
func (s Sheet) Unencryptable() bool {
	return s.Told.By == "as2" && s.AS2 != nil && s.AS2.Sends != nil && s.AS2.Sends.Encryption != "none" &&
		!slices.ContainsFunc(s.Certificates, func(c SheetCertificate) bool { return slices.Contains(c.Purposes, partners.AS2Encrypt) })
}

// SheetOrganisation is the receiving organisation.
type SheetOrganisation struct {
	ID          string                `json:"id"`
	Name        string                `json:"name"`
	Identifiers []partners.Identifier `json:"identifiers"`
}

// SheetServer is the TLS certificate of the ingress.
type SheetServer struct {
	Subject     string    `json:"subject"`
	Fingerprint string    `json:"sha256_fingerprint"`
	Until       time.Time `json:"valid_until"`
}

// SheetToken is a valid token of the partner, without its secret.
type SheetToken struct {
	Label   string     `json:"label"`
	Expires *time.Time `json:"expires_at,omitempty"`
}

// SheetCertificate is a current or future certificate of the partner.
type SheetCertificate struct {
	Label       string    `json:"label"`
	Purposes    []string  `json:"purposes"`
	Fingerprint string    `json:"sha256_fingerprint"`
	From        time.Time `json:"use_from"`
	Until       time.Time `json:"use_until"`
	Pin         string    `json:"pin" enum:"certificate,key"`
}

// SheetAcknowledgements describes how the partner's messages are acknowledged.
type SheetAcknowledgements struct {
	By         string `json:"acknowledge_by"`
	Functional string `json:"functional_acknowledgement"`
	TA1        string `json:"ta1"`
	CONTRL     string `json:"contrl"`
	Receipt    int    `json:"receipt_action"`
	Acceptance string `json:"acceptance"`

	Refusing []string       `json:"refusing"`       // The codes of the document findings that cause a message to be rejected
	Gets     []OutboundType `json:"outbound_types"` // The message types that the partner gets
}

// SheetLimits holds the limits that apply to the partner.
type SheetLimits struct {
	Bytes     int64 `json:"max_body_bytes"`
	RetryDays int   `json:"retry_window_days"`
	KnownDays int   `json:"dedup_window_days"`
	Share     int   `json:"share_percent"`
}

// SheetAS2 holds the AS2 settings that a partner needs: every setting that can cause a message to fail or change its
// MDN.
type SheetAS2 struct {
	URL        string   `json:"url"`
	From       []string `json:"as2_from"` // The partner's AS2 names
	To         []string `json:"as2_to"`   // The organisation's AS2 names
	Signature  string   `json:"signature" enum:"required,optional"`
	Encryption string   `json:"encryption" enum:"required,optional,authenticated"`
	MDNHosts   []string `json:"mdn_hosts"` // Hosts allowed as asynchronous MDN destinations
	// The size limit of a signed, encrypted or compressed message, which can be lower than max_body_bytes
	MaxBytes int64 `json:"max_message_bytes"`

	OldAlgorithms []string `json:"old_algorithms"` // Accepted legacy algorithms
	RSABits       int      `json:"rsa_bits"`       // The minimum size of an RSA signing key, in bits
	// Whether signatures made with an expired partner certificate are accepted
	Expired bool `json:"expired_certificates_accepted"`
	// Whether the MIC of a signed message uses the signature's algorithm or the algorithm requested by the partner
	MIC string `json:"mic" enum:"signature,requested"`
	// The data over which the MIC of a compressed, unsigned message is computed
	CompressedMIC string `json:"compressed_mic" enum:"entity,body,compressed"`
	// Digest algorithm of MDN signatures
	MDNDigest string `json:"mdn_digest" enum:"requested,sha256,sha384,sha512,sha1"`
	// Whether the gateway uses RSASSA-PSS when it signs MDNs and messages with an RSA key
	PSS bool `json:"rsa_pss"`
	// Outbound settings; absent if the gateway does not send to the partner
	Sends *SheetAS2Send `json:"we_send,omitempty"`
}

// SheetAS2Send describes outbound AS2 to the partner.
type SheetAS2Send struct {
	URL           string `json:"url"`
	From          string `json:"as2_from"`
	To            string `json:"as2_to"`
	Signature     string `json:"signature"`
	Encryption    string `json:"encryption"`
	KeyEncryption string `json:"key_encryption"`
	Compression   bool   `json:"compression"`
	MDN           string `json:"mdn"` // The kind of MDN that the gateway requests (the as2.send.mdn setting)
	// The URL to which asynchronous MDNs are sent; absent if MDNs are synchronous
	MDNTo string `json:"mdn_to,omitempty"`
}

// SheetAS4 holds the AS4 settings for the partner's inbound messages.
type SheetAS4 struct {
	URL           string                `json:"url"`
	Profile       string                `json:"profile" enum:"edelivery-1.15,edelivery-2.0,peppol"`
	From          partners.AS4Party     `json:"from"`
	To            partners.AS4Party     `json:"to"`
	Agreement     string                `json:"agreement,omitempty"`
	AgreementType string                `json:"agreement_type,omitempty"`
	Services      []partners.AS4Service `json:"services"`
	Signatures    []string              `json:"signatures"`
	RSABits       int                   `json:"rsa_bits"`  // The minimum size of an RSA signing key, in bits
	Encrypted     bool                  `json:"encrypted"` // Whether payload parts must be encrypted
	MPC           string                `json:"mpc"`
	SHA1          bool                  `json:"sha1"` // Whether SHA-1 signatures are accepted
	CBC           bool                  `json:"cbc"`  // Whether CBC encryption is accepted
	// How errors are returned: as an error signal only, or with a SOAP Fault
	Errors string `json:"errors" enum:"signal,fault"`
	// How the gateway's signatures reference the signing certificate
	Token string `json:"token" enum:"bst,pkipath,ski,issuer-serial"`
	// The number of hours for which the gateway may repeat a document after a lost response, rounded up
	RepeatHours int `json:"repeat_hours,omitempty"`
	// Outbound settings; absent if the gateway does not send to the partner
	Sends *SheetAS4Send `json:"we_send,omitempty"`
}

// SheetAS4Send describes outbound AS4 to the partner.
type SheetAS4Send struct {
	URL         string              `json:"url"`
	Reply       partners.AS4Service `json:"reply"` // The service and action of acknowledgements
	Compression bool                `json:"compression"`
	// The service and action of documents; absent unless they are sent over AS4
	Documents partners.AS4Service `json:"documents,omitzero"`

	FromRole       string `json:"from_role,omitempty"`
	ToRole         string `json:"to_role,omitempty"`
	Agreement      string `json:"agreement,omitempty"`         // The route.as4.agreement setting
	ConversationID string `json:"conversation_id,omitempty"`   // The route.as4.conversation_id setting
	RefToMessageID string `json:"ref_to_message_id,omitempty"` // The route.as4.ref_to_message_id setting
	ContentID      string `json:"content_id,omitempty"`
	MimeType       string `json:"mime_type,omitempty"`
	Encryption     string `json:"encryption,omitempty"`
	KeyTransport   string `json:"key_transport,omitempty"`
	KeyDerivation  string `json:"key_derivation,omitempty"`
}
