package api

import (
	"crypto/x509"
	"slices"
	"time"

	"github.com/edigw/edigw/partners"
)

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
		cert, err := partners.ParseCertificate([]byte(k.PEM))
		if err != nil || (cert.PublicKeyAlgorithm == x509.RSA) != (s.AS4.Profile == "edelivery-2.0") {
			return false
		}
		other = true
	}
	return other
}

// LackingKeys returns the purposes for which the partner's transports need a gateway key that does not exist.
func (s Sheet) LackingKeys() (purposes []string) {
	if s.AS2 != nil {
		purposes = append(purposes, "as2_sign", "as2_decrypt")
	}
	if s.AS4 != nil {
		purposes = append(purposes, "as4_sign", "as4_decrypt")
	}
	return slices.DeleteFunc(purposes, func(purpose string) bool {
		return slices.ContainsFunc(s.Ours, func(k SheetKey) bool { return slices.Contains(k.Purposes, purpose) })
	})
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

// Sheet is what a partner has to know to connect.
type Sheet struct {
	Partner      string                `json:"partner"`
	Name         string                `json:"name"`
	State        string                `json:"state"`
	Organisation SheetOrganisation     `json:"organisation"`
	URL          string                `json:"url"`
	AS4          *SheetAS4             `json:"as4,omitempty"`
	Server       *SheetServer          `json:"server_certificate,omitempty"`
	Credentials  string                `json:"credentials"`
	Tokens       []SheetToken          `json:"tokens"`
	Certificates []SheetCertificate    `json:"certificates"`
	Ours         []SheetKey            `json:"our_certificates"`
	Identifiers  []partners.Identifier `json:"identifiers"`
	SpeaksFor    []string              `json:"speaks_for"`
	Types        []string              `json:"types"`
	Told         SheetAcknowledgements `json:"acknowledgements"`
	Limits       SheetLimits           `json:"limits"`
	AS2          *SheetAS2             `json:"as2,omitempty"` // nil where the partner does not send over it
}

type SheetOrganisation struct {
	ID          string                `json:"id"`
	Name        string                `json:"name"`
	Identifiers []partners.Identifier `json:"identifiers"`
}

type SheetServer struct {
	Subject     string    `json:"subject"`
	Fingerprint string    `json:"sha256_fingerprint"`
	Until       time.Time `json:"valid_until"`
}

type SheetToken struct {
	Label   string     `json:"label"`
	Expires *time.Time `json:"expires_at,omitempty"`
}

type SheetCertificate struct {
	Label       string    `json:"label"`
	Purposes    []string  `json:"purposes"`
	Fingerprint string    `json:"sha256_fingerprint"`
	From        time.Time `json:"use_from"`
	Until       time.Time `json:"use_until"`
	Pin         string    `json:"pin"`
}

type SheetAcknowledgements struct {
	By         string `json:"acknowledge_by"`
	Functional string `json:"functional_acknowledgement"`
	TA1        string `json:"ta1"`
	Receipt    int    `json:"receipt_action"`
	Acceptance string `json:"acceptance"`

	// Refusing are the findings in documents that refuse a message, by their codes, beside
	// those that always do.
	Refusing []string `json:"refusing"`
}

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
	From       []string `json:"as2_from"`
	To         []string `json:"as2_to"`
	Signature  string   `json:"signature"`
	Encryption string   `json:"encryption"`
	MDNHosts   []string `json:"mdn_hosts"`

	OldAlgorithms []string      `json:"old_algorithms"` // accepted legacy algorithms
	RSABits       int           `json:"rsa_bits"`       // minimum size of an RSA signing key
	Expired       bool          `json:"expired_certificates_accepted"`
	MIC           string        `json:"mic"`            // whether the MIC uses the signature's algorithm or the requested one
	CompressedMIC string        `json:"compressed_mic"` // one of partners.AS2CompressedMICs
	MDNDigest     string        `json:"mdn_digest"`     // digest algorithm of the MDN signature
	PSS           bool          `json:"rsa_pss"`        // the gateway's RSA keys sign with RSASSA-PSS
	Sends         *SheetAS2Send `json:"we_send,omitempty"`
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
	MDN           string `json:"mdn"`
	MDNTo         string `json:"mdn_to,omitempty"` // empty for a synchronous MDN
}

// SheetAS4 holds the AS4 settings for the partner's inbound messages.
type SheetAS4 struct {
	URL           string                `json:"url"`
	Profile       string                `json:"profile"`
	From          partners.AS4Party     `json:"from"`
	To            partners.AS4Party     `json:"to"`
	Agreement     string                `json:"agreement,omitempty"`
	AgreementType string                `json:"agreement_type,omitempty"`
	Services      []partners.AS4Service `json:"services"`
	Signatures    []string              `json:"signatures"`
	RSABits       int                   `json:"rsa_bits"`  // minimum size of an RSA signing key
	Encrypted     bool                  `json:"encrypted"` // encryption is required
	MPC           string                `json:"mpc"`
	SHA1          bool                  `json:"sha1"` // SHA-1 is accepted
	CBC           bool                  `json:"cbc"`  // AES-CBC is accepted
	Errors        string                `json:"errors"`
	Token         string                `json:"token"` // how the gateway references its certificate; one of partners.AS4Tokens
	Sends         *SheetAS4Send         `json:"we_send,omitempty"`
}

// SheetAS4Send describes outbound AS4 to the partner.
type SheetAS4Send struct {
	URL         string              `json:"url"`
	Reply       partners.AS4Service `json:"reply"`
	Compression bool                `json:"compression"`
}
