package source

import (
	"cmp"
	"maps"
	"net"
	"net/netip"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/edigw/edigw/internal/outbound/targets"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/transport/source/mailauth"
)

// IMAPSpec configures a source that polls a folder of a mailbox.
type IMAPSpec struct {
	Host string `json:"host" yaml:"host"`                 // host or host:port
	TLS  string `json:"tls" yaml:"tls"`                   // tls or starttls
	CA   string `json:"ca,omitempty" yaml:"ca,omitempty"` // PEM; replaces the system's root certificates

	// The login is a password, an access token that another program refreshes, or OAuth client credentials.
	User           string `json:"user" yaml:"user"`
	PasswordSecret string `json:"password_secret,omitempty" yaml:"password_secret,omitempty"`
	TokenSecret    string `json:"token_secret,omitempty" yaml:"token_secret,omitempty"`
	TokenURL       string `json:"token_url,omitempty" yaml:"token_url,omitempty"`
	ClientID       string `json:"client_id,omitempty" yaml:"client_id,omitempty"`
	ClientSecret   string `json:"client_secret,omitempty" yaml:"client_secret,omitempty"`
	Scope          string `json:"scope,omitempty" yaml:"scope,omitempty"`

	Folder string `json:"folder" yaml:"folder"`
	After  string `json:"after" yaml:"after"` // move or flag
	MoveTo string `json:"move_to,omitempty" yaml:"move_to,omitempty"`
	Poll   string `json:"poll" yaml:"poll"` // interval between polls

	// Senders maps From addresses and domains to partner IDs. An address takes precedence over its domain.
	Senders map[string]string `json:"senders,omitempty" yaml:"senders,omitempty"`
	// AuthServID names the mail server whose Authentication-Results are trusted in addition to DKIM signatures.
	AuthServID string `json:"authserv_id,omitempty" yaml:"authserv_id,omitempty"`
	// TrustMailbox turns authentication off, for a mailbox that only the partners can write to.
	TrustMailbox bool `json:"trust_mailbox,omitempty" yaml:"trust_mailbox,omitempty"`
	// DNSServer is the IP address and port of the resolver for DKIM keys. The default is the system's.
	DNSServer string `json:"dns_server,omitempty" yaml:"dns_server,omitempty"`
}

// The values of IMAPSpec.After and IMAPSpec.TLS.
const (
	afterMove = "move"
	afterFlag = "flag"

	implicitTLS = "tls"
	startTLS    = "starttls"
)

func (m *IMAPSpec) complete(s *Spec, fault faultFunc) error {
	for _, setting := range []Header{{"partner_header", s.PartnerHeader}, {"id_header", s.IDHeader}} {
		if setting.Value != "" {
			return fault(setting.Name, "has no effect with imap, because anyone can write the header of an email: remove it")
		}
	}
	return cmp.Or(m.completeServer(fault), m.completeLogin(fault), m.completeFolders(fault), m.completeSenders(s, fault))
}

func (m *IMAPSpec) completeServer(fault faultFunc) error {
	if m.TLS = cmp.Or(m.TLS, implicitTLS); m.TLS != implicitTLS && m.TLS != startTLS {
		return fault("imap.tls", `must be "tls" or "starttls", not %q`, m.TLS)
	}
	host, port, err := net.SplitHostPort(m.Host)
	if err != nil {
		host, port = strings.Trim(m.Host, "[]"), map[string]string{implicitTLS: "993", startTLS: "143"}[m.TLS]
	}
	if n, err := strconv.ParseUint(port, 10, 16); err != nil || n == 0 || !hostName.MatchString(host) && net.ParseIP(host) == nil {
		return fault("imap.host", "must be a host with an optional port, such as imap.example.com or imap.example.com:993")
	}
	m.Host = net.JoinHostPort(host, port)
	if m.CA != "" {
		if _, err := outbox.Certificates(m.CA); err != nil {
			return fault("imap.ca", "%v", err)
		}
	}
	return nil
}

func (m *IMAPSpec) completeLogin(fault faultFunc) error {
	if m.User == "" || !isPlainText(m.User) {
		return fault("imap.user", "must be the name of the account, which is usually its address")
	}
	logins := 0
	for _, setting := range []Header{
		{"password_secret", m.PasswordSecret}, {"token_secret", m.TokenSecret}, {"client_secret", m.ClientSecret},
	} {
		if setting.Value == "" {
			continue
		}
		if logins++; !outbox.IsSecretName(setting.Value) { // not quoted: it might be the secret itself
			return fault("imap."+setting.Name, "must be the name of a file in --secrets-dir, such as invoices-imap, not a "+
				"path or the secret itself")
		}
	}
	if logins != 1 {
		return fault("imap.password_secret", "set exactly one of password_secret, client_secret and token_secret")
	}
	return outbox.CompleteMailClient("imap", m.TokenURL, m.ClientID, m.ClientSecret, &m.Scope, fault)
}

func (m *IMAPSpec) completeFolders(fault faultFunc) error {
	m.Folder, m.After, m.Poll = cmp.Or(m.Folder, "INBOX"), cmp.Or(m.After, afterMove), cmp.Or(m.Poll, "1m")
	if m.After == afterMove {
		m.MoveTo = cmp.Or(m.MoveTo, "Processed")
	}
	for _, setting := range []Header{{"folder", m.Folder}, {"move_to", m.MoveTo}} {
		if !isPlainText(setting.Value) {
			return fault("imap."+setting.Name, "must be a folder name of up to 1024 bytes without control characters")
		}
	}
	switch d, err := time.ParseDuration(m.Poll); {
	case m.After != afterMove && m.After != afterFlag:
		return fault("imap.after", `must be "move" or "flag", not %q`, m.After)
	case m.After == afterFlag && m.MoveTo != "":
		return fault("imap.move_to", "has no effect with `after: flag`: remove it")
	case strings.EqualFold(m.MoveTo, m.Folder):
		return fault("imap.move_to", "must differ from imap.folder, or the source would receive each email again")
	case err != nil || d < time.Second || d > 24*time.Hour:
		return fault("imap.poll", "must be a duration from 1s to 24h, such as 30s or 5m, not %q", m.Poll)
	}
	return nil
}

// senderPattern matches an ASCII address or domain. Only ASCII has unambiguous lower case.
var senderPattern = regexp.MustCompile(`^([!#-'*+\-./0-9=?A-Z^-~]+@)?[A-Za-z0-9_.-]+$`)

func (m *IMAPSpec) completeSenders(s *Spec, fault faultFunc) error {
	senders := make(map[string]string, len(m.Senders))
	for _, written := range slices.Sorted(maps.Keys(m.Senders)) {
		sender, partner := strings.TrimPrefix(written, "@"), m.Senders[written]
		if !senderPattern.MatchString(sender) || mailauth.Domain(sender) == "" || strings.HasPrefix(sender, "*@") {
			return fault("imap.senders", "%.80q is neither an address nor a domain, such as billing@acme.example or acme.example", written)
		}
		if sender = strings.ToLower(sender); senders[sender] != "" {
			return fault("imap.senders", "%s is listed twice", sender)
		}
		if senders[sender] = partner; !slices.Contains(s.PartnerIDs(), partner) {
			return fault("imap.senders", "%s is mapped to %.40q, which is not one of the source's partners", sender, partner)
		}
	}
	if m.Senders = senders; len(senders) == 0 {
		m.Senders = nil
	}
	if address, err := netip.ParseAddr(m.DNSServer); err == nil {
		m.DNSServer = netip.AddrPortFrom(address, 53).String()
	}
	switch _, err := netip.ParseAddrPort(m.DNSServer); {
	case len(senders) == 0 && !(m.TrustMailbox && len(s.PartnerIDs()) == 1):
		return fault("imap.senders", "must map at least one address or domain to a partner, such as acme.example to acme")
	case m.DNSServer != "" && err != nil:
		return fault("imap.dns_server", "must be an IP address with an optional port, such as 10.1.0.53")
	case m.AuthServID != "" && !hostName.MatchString(m.AuthServID):
		return fault("imap.authserv_id", "must be the name at the start of your mail server's Authentication-Results field, or %s",
			mailauth.Microsoft365)
	case m.TrustMailbox && m.AuthServID+m.DNSServer != "":
		return fault("imap.trust_mailbox", "turns authentication off, so authserv_id and dns_server have no effect: remove it or them")
	}
	return nil
}

// microsoftHosts are the IMAP servers of Exchange Online.
var microsoftHosts = []string{"outlook.office365.com", "outlook.office.com"}

// trustedServer returns the mail server whose verdict counts, or "". Exchange Online rewrites the emails that it
// receives, which breaks their signatures, so its verdict counts by default. The default is not stored, because it must
// not survive a change of host.
func (m *IMAPSpec) trustedServer() string {
	host, _, _ := strings.Cut(m.Host, ":")
	if m.AuthServID == "" && slices.Contains(microsoftHosts, strings.ToLower(host)) {
		return mailauth.Microsoft365
	}
	return m.AuthServID
}

// partnerOf returns the partner that a From address is mapped to, or "".
func (m *IMAPSpec) partnerOf(from string) string {
	if !senderPattern.MatchString(from) {
		return ""
	}
	return cmp.Or(m.Senders[strings.ToLower(from)], m.Senders[mailauth.Domain(from)])
}

func (m *IMAPSpec) secrets() []outbox.SecretUse {
	return outbox.SecretUses([]string{"imap", m.Host, m.TLS, m.CA, m.TokenURL}, "imap.password_secret", m.PasswordSecret,
		"imap.token_secret", m.TokenSecret, "imap.client_secret", m.ClientSecret)
}

func (m *IMAPSpec) checkEgress(guard *targets.Guard) error {
	for _, setting := range []struct {
		key, address string
		refuse       func(string) error
	}{{"host", m.Host, guard.RefuseServer}, {"token_url", m.TokenURL, guard.Refuse}, {"dns_server", m.DNSServer, guard.RefuseServer}} {
		if setting.address == "" {
			continue
		}
		if err := setting.refuse(setting.address); err != nil {
			return &outbox.SpecFault{Key: "imap." + setting.key, Text: err.Error()}
		}
	}
	return nil
}

func (m *IMAPSpec) traits() Traits {
	return Traits{Address: m.Host + "/" + m.User + "/" + m.Folder, Exclusive: true}
}
