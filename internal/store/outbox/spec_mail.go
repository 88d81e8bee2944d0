package outbox

import (
	"cmp"
	"net/mail"
	"net/netip"
	"slices"
	"strings"
	"time"
)

// MailSpec configures email delivery, which combines several events in one message.
type MailSpec struct {
	Server string   `json:"server" yaml:"server"` // host:port
	TLS    string   `json:"tls" yaml:"tls"`       // "starttls", "tls" or "none"
	User   string   `json:"user,omitempty" yaml:"user,omitempty"`
	Secret string   `json:"secret,omitempty" yaml:"secret,omitempty"` // name of the secret that holds the password
	From   string   `json:"from" yaml:"from"`
	To     []string `json:"to" yaml:"to"`
	Every  string   `json:"every" yaml:"every"`               // minimum interval between messages about one partner
	CA     string   `json:"ca,omitempty" yaml:"ca,omitempty"` // PEM; replaces the system's root certificates

	// Token names the secret that holds an OAuth 2.0 access token for XOAUTH2. It is preferred to the password.
	Token string `json:"token,omitempty" yaml:"token,omitempty"`
	// TokenURL, ClientID, ClientSecret and Scope obtain and renew that token with the client credentials grant instead.
	TokenURL     string `json:"token_url,omitempty" yaml:"token_url,omitempty"`
	ClientID     string `json:"client_id,omitempty" yaml:"client_id,omitempty"`
	ClientSecret string `json:"client_secret,omitempty" yaml:"client_secret,omitempty"` // name of the secret
	Scope        string `json:"scope,omitempty" yaml:"scope,omitempty"`
	// HelloName is the EHLO argument. The default is the fully qualified host name, or else the local address.
	HelloName string `json:"hello_name,omitempty" yaml:"hello_name,omitempty"`
}

func (m *MailSpec) complete(fault faultFunc) error {
	if !isHostPort(m.Server) {
		return fault("mail.server", "must be a host and port, such as mail.example:587, not %q", m.Server)
	}
	if m.TLS == "" {
		m.TLS = "starttls"
	}
	if !slices.Contains([]string{"starttls", "tls", "none"}, m.TLS) {
		return fault("mail.tls", "must be \"starttls\", \"tls\" or \"none\", not %q", m.TLS)
	}
	if m.Token != "" && (m.User == "" || !IsSecretName(m.Token)) {
		return fault("mail.token", `"user" and "token" (the name of the secret that holds the access token) must be set together`)
	}
	if err := CompleteMailClient("mail", m.TokenURL, m.ClientID, m.ClientSecret, &m.Scope, fault); err != nil {
		return err
	}
	if m.ClientSecret != "" && m.Token != "" {
		return fault("mail.token", `cannot be combined with "client_secret", with which the gateway obtains its own tokens`)
	}
	if m.ClientSecret != "" && m.User == "" {
		return fault("mail.user", `is required with "client_secret": give the address of the mailbox that sends`)
	}
	if m.User != "" || m.Secret != "" {
		if m.TLS == "none" {
			return fault("mail.tls", `"none" would send the credentials unencrypted; use "starttls" or "tls", `+
				`or remove "user" and its credentials`)
		}
		if err := checkLogin(m.User, cmp.Or(m.Secret, m.Token, m.ClientSecret), "mail", fault); err != nil {
			return err
		}
	}
	if m.HelloName != "" && !validHelloName(m.HelloName) {
		return fault("mail.hello_name", "must be a host name like edi.north.example or an address like [192.0.2.1], not %q",
			m.HelloName)
	}
	if err := checkCertificates(m.CA, "mail.ca", m.TLS != "none", "set tls to \"starttls\" or \"tls\"", fault); err != nil {
		return err
	}
	if _, err := mail.ParseAddress(m.From); err != nil {
		return fault("mail.from", "must be an address like edigw@north.example, not %q", m.From)
	}
	if len(m.To) == 0 {
		return fault("mail.to", "must name at least one address")
	}
	for _, to := range m.To {
		if _, err := mail.ParseAddress(to); err != nil {
			return fault("mail.to", "each entry must be an address such as edi@north.example, not %q", to)
		}
	}
	return completeDuration(&m.Every, defaultEvery, time.Second, 24*time.Hour, "mail.every", fault)
}

// validHelloName reports whether s is a domain or an address literal (RFC 5321 §4.1.2 and §4.1.3).
func validHelloName(s string) bool {
	if !strings.HasPrefix(s, "[") || !strings.HasSuffix(s, "]") {
		_, err := netip.ParseAddr(s) // an address needs brackets
		return err != nil && len(s) <= 255 && domainName.MatchString(s)
	}
	literal, tagged := strings.CutPrefix(s[1:len(s)-1], "IPv6:")
	ip, err := netip.ParseAddr(literal)
	return err == nil && ip.Zone() == "" && ip.Is6() == tagged
}
