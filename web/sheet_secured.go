package web

import "github.com/edigw/edigw/partners"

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

// overAS2 is what a partner has to know of AS2; nil where either side has no name.
func overAS2(p *partners.Partner, ours []string, url string) *SheetAS2 {
	if len(p.AS2.Names) == 0 || len(ours) == 0 {
		return nil
	}
	has := map[bool]string{true: "required", false: "optional"}
	mic := "signature"
	if p.AS2.MICRequested {
		mic = "requested"
	}
	s := &SheetAS2{URL: url + "/as2", From: p.AS2.Names, To: ours, Signature: has[p.AS2.SignatureRequired], Encryption: has[p.AS2.EncryptionNeeded],
		MDNHosts: append([]string{}, p.AS2.MDNHosts...), OldAlgorithms: append([]string{}, p.AS2.OldAlgorithms...), RSABits: p.FewestRSA(partners.AS2Sign),
		Expired: p.AS2.ExpiredAccepted, MIC: mic, CompressedMIC: p.AS2.CompressedMIC, MDNDigest: p.AS2.MDNDigest, PSS: p.AS2.PSS}
	if p.AS2.CBCRefused {
		s.Encryption = "authenticated"
	}
	if v := p.AS2.Send; v.URL != "" {
		if v.From == "" { // the one name there is
			v.From = ours[0]
		}
		s.Sends = &SheetAS2Send{v.URL, v.From, v.To, v.Signature, v.Encryption, v.KeyEncryption, v.Compression, v.MDN, v.MDNTo}
	}
	return s
}

// overAS4 is what a partner has to know of AS4; nil where it does not use it.
func overAS4(p *partners.Partner, url string) *SheetAS4 {
	a := p.AS4
	if a == nil {
		return nil
	}
	s := &SheetAS4{URL: url + "/as4", Profile: a.Profile, From: a.From, To: a.To, Agreement: a.Agreement, AgreementType: a.AgreementType,
		Services: append([]partners.AS4Service{}, a.Services...), Signatures: a.Signatures, RSABits: p.FewestRSA(partners.AS4Sign), Encrypted: a.Unencrypted == partners.AS4Refuse,
		MPC: a.MPC, SHA1: a.SHA1 == partners.AS4Accept, CBC: a.CBC == partners.AS4Accept, Errors: a.Errors, Token: a.Token}
	if a.URL != "" && a.Reply.Service != "" {
		s.Sends = &SheetAS4Send{a.URL, a.Reply, a.Compression != ""}
	}
	return s
}
