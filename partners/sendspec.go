package partners

import (
	"cmp"
	"net/netip"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/token"

	"github.com/edigw/edigw/internal/protocol/sshkey"
)

// SendSpec is a partner's send section. Optional settings that are not set have their zero value.
type SendSpec struct {
	By string `yaml:"by" json:"by"`

	From                 *Identifier `yaml:"from,omitempty" json:"from,omitempty"`
	To                   *Identifier `yaml:"to,omitempty" json:"to,omitempty"`
	ApplicationSender    string      `yaml:"application_sender,omitempty" json:"application_sender,omitempty"`
	ApplicationRecipient string      `yaml:"application_recipient,omitempty" json:"application_recipient,omitempty"`
	Charset              string      `yaml:"charset" json:"charset"`
	Test                 bool        `yaml:"test" json:"test"`
	Format               string      `yaml:"format" json:"format"`

	FirstControlNumber int64 `yaml:"first_control_number,omitempty" json:"first_control_number,omitempty"`
	Renumber           bool  `yaml:"renumber" json:"renumber"`

	ExpectAcknowledgement string `yaml:"expect_acknowledgement" json:"expect_acknowledgement"`
	AcknowledgeWithin     string `yaml:"acknowledge_within" json:"acknowledge_within"`
	OnUnknown             string `yaml:"on_unknown" json:"on_unknown"`
	RepeatWithin          string `yaml:"repeat_within,omitempty" json:"repeat_within,omitempty"`
	DuplicateCodes        string `yaml:"duplicate_codes,omitempty" json:"duplicate_codes,omitempty"`

	OnRejection string `yaml:"on_rejection,omitempty" json:"on_rejection,omitempty"`

	InFlight int        `yaml:"in_flight,omitempty" json:"in_flight,omitempty"`
	Order    string     `yaml:"order,omitempty" json:"order,omitempty"`
	Batch    *BatchSpec `yaml:"batch,omitempty" json:"batch,omitempty"`

	// The settings of a channel may be present while By selects another one.
	AS4  *AS4Service `yaml:"as4,omitempty" json:"as4,omitempty"`
	HTTP *HTTPSend   `yaml:"http,omitempty" json:"http,omitempty"`
	SFTP *SFTPSend   `yaml:"sftp,omitempty" json:"sftp,omitempty"`
}

// SendDefaults returns the defaults of a send section.
func SendDefaults() SendSpec {
	return SendSpec{
		By: nowhere, Charset: "UNOC", Format: nowhere,
		ExpectAcknowledgement: "auto", AcknowledgeWithin: "24h", OnUnknown: "retry",
	}
}

// The limits of first_control_number. Acknowledgements take their control numbers from the reserved range.
const (
	maxControlNumber    = 99_999_999_999_999 // UNB 0020
	maxX12ControlNumber = 999_999_999        // ISA13
	firstReservedNumber = 500_000_000
	lastReservedNumber  = 599_999_999
)

const maxHostKeys = 8

func (d *document) send(into **SendSpec) func(ast.Node, string) {
	return func(n ast.Node, path string) {
		s, before := new(SendDefaults()), len(d.faults)
		*into = s
		seen := d.mapping(n, path,
			field{"by", d.oneOf(&s.By, "as2", "as4", "http", "sftp", "folder", SendVia, nowhere)},
			field{"from", d.envelopeAddress(&s.From)},
			field{"to", d.envelopeAddress(&s.To)},
			field{"application_sender", d.applicationCode(&s.ApplicationSender)},
			field{"application_recipient", d.applicationCode(&s.ApplicationRecipient)},
			field{"charset", d.oneOf(&s.Charset, "UNOA", "UNOB", "UNOC", "UNOD", "UNOE", "UNOF", "UNOW", "UNOY")},
			field{"test", d.boolean(&s.Test)},
			field{"format", d.oneOf(&s.Format, "eancom-d96a", "eancom-d01b", "x12-004010", "x12-005010", "peppol-ubl", nowhere)},
			field{"first_control_number", d.controlNumber(&s.FirstControlNumber)},
			field{"renumber", d.boolean(&s.Renumber)},
			field{"expect_acknowledgement", d.oneOf(&s.ExpectAcknowledgement, "auto", "always", "never")},
			field{"acknowledge_within", d.deadline(&s.AcknowledgeWithin)},
			field{"on_unknown", d.oneOf(&s.OnUnknown, "retry", "hold")},
			field{"repeat_within", d.deadline(&s.RepeatWithin)},
			field{"duplicate_codes", d.code(&s.DuplicateCodes, 200)},
			field{"on_rejection", d.oneOf(&s.OnRejection, "notify", nowhere)},
			field{"in_flight", d.count(&s.InFlight, 1, maxInFlight)},
			field{"order", d.oneOf(&s.Order, "dependencies", "strict")},
			field{"batch", d.sendBatch(&s.Batch)},
			field{"as4", d.sendAS4(&s.AS4)},
			field{"http", d.sendHTTP(&s.HTTP)},
			field{"sftp", d.sendSFTP(&s.SFTP)},
		)
		switch {
		case len(d.faults) > before:
		case seen["by"] == nil && seen["first_control_number"] != nil && len(seen) == 1: // acknowledgements use it too
			s.By = ""
		case seen["by"] == nil:
			d.fault(n.GetToken(), "send.by", "is missing: expected as2, as4, http, sftp, folder, via or none")
		case s.Order == "strict" && s.InFlight > 1:
			d.fault(seen["in_flight"], "send.in_flight", "must be 1 while send.order is strict, because messages in flight can overtake each other")
		case strings.HasPrefix(s.Format, "x12-") && s.FirstControlNumber > maxX12ControlNumber:
			d.fault(seen["first_control_number"], "send.first_control_number", "must have at most 9 digits for X12")
		}
	}
}

// checkChannel checks that the channel in send.by has the settings that it needs. Without send.by, the partner keeps the
// channel that it would have without a send section.
func (d *document) checkChannel(p *PartnerSpec, at *token.Token) {
	s := p.Send
	if s == nil {
		return
	}
	if s.By == "" {
		if s.By = nowhere; p.Route.hub() != "" {
			s.By = SendVia
		}
	}
	requires := func(what string) { d.fault(at, "send.by", "the value %q requires %s", s.By, what) }
	switch {
	case s.By == "as2" && p.AS2.Send.URL == nowhere:
		requires("as2.send.url, the partner's AS2 URL")
	case s.By == "as4" && (p.AS4.Profile == AS4None || p.AS4.URL == AS4None):
		requires("as4.profile and as4.url")
	case s.By == "as4" && !p.hasAS4Service(ForDocuments):
		requires("route.as4.service and route.as4.action")
	case s.By == "http" && s.HTTP == nil:
		requires("send.http.url")
	case s.By == "sftp" && s.SFTP == nil:
		requires("send.sftp, with the server and the account")
	}
}

// checkSender checks that the gateway would accept an acknowledgement addressed to send.from.
func (c *configuration) checkSender(spec Spec) Faults {
	p := spec.Partner
	o := c.organisations[p.Organisation]
	if o == nil || p.Send == nil || p.Send.From == nil || len(o.Identifiers) == 0 || slices.Contains(o.Identifiers, *p.Send.From) {
		return nil
	}
	return Faults{spec.fault("send.from", "%s is not an identifier of organisation %s, so acknowledgements addressed to it "+
		"would be rejected; add it to the organisation, or choose one of %v", p.Send.From, o.ID, o.Identifiers)}
}

func (d *document) envelopeAddress(into **Identifier) func(ast.Node, string) {
	return func(n ast.Node, path string) {
		id, before := &Identifier{}, len(d.faults)
		*into = id
		d.mapping(n, path, field{"qualifier", d.code(&id.Qualifier, 4)}, field{"id", d.code(&id.ID, 35)})
		if len(d.faults) == before && id.ID == "" {
			d.fault(n.GetToken(), join(path, "id"), "is missing: expected the interchange address, like `id: \"5412345000013\"`")
		}
	}
}

// applicationCodeSyntax matches GS02 and GS03. It excludes the usual X12 delimiters.
var applicationCodeSyntax = regexp.MustCompile(`^[^*~>^:|[:^print:]]{2,15}$`)

func (d *document) applicationCode(into *string) func(ast.Node, string) {
	return func(n ast.Node, path string) {
		s, ok := d.scalar(n, path)
		if ok && !applicationCodeSyntax.MatchString(s) {
			d.fault(n.GetToken(), path, "must be 2 to 15 ASCII characters other than * ~ > ^ : and |, not %q", s)
		}
		*into = s
	}
}

func (d *document) controlNumber(into *int64) func(ast.Node, string) {
	return func(n ast.Node, path string) {
		s, ok := d.scalar(n, path)
		v, err := strconv.ParseUint(s, 10, 63)
		switch {
		case !ok:
		case err != nil || v < 1 || v > maxControlNumber:
			d.fault(n.GetToken(), path, "must be a positive number of 1 to 14 digits, not %q", s)
		case v >= firstReservedNumber && v <= lastReservedNumber:
			d.fault(n.GetToken(), path, "%d to %d is reserved for acknowledgements; start at %d instead",
				firstReservedNumber, lastReservedNumber, lastReservedNumber+1)
		}
		*into = int64(v)
	}
}

func (d *document) deadline(into *string) func(ast.Node, string) {
	return func(n ast.Node, path string) {
		s, ok := d.scalar(n, path)
		if ok && parseDeadline(s) == 0 {
			d.fault(n.GetToken(), path, "must be a duration from 1s to 30d, like 90m, 24h or 3d, not %q", s)
		}
		*into = s
	}
}

// parseDeadline returns the value of acknowledge_within or repeat_within, or 0 if it is invalid.
func parseDeadline(text string) time.Duration {
	v, _ := time.ParseDuration(text) // 0 on error
	if days := Days(0); days.UnmarshalText([]byte(text)) == nil {
		v = days.Duration()
	}
	if v < time.Second || v > Days(30).Duration() {
		return 0
	}
	return v
}

func (d *document) sendAS4(into **AS4Service) func(ast.Node, string) {
	return func(n ast.Node, path string) {
		s, before := &AS4Service{AS4None, AS4None, AS4None}, len(d.faults)
		*into = s
		d.as4Service(s)(n, path)
		if len(d.faults) == before && (s.Service == AS4None || s.Action == AS4None) {
			d.fault(n.GetToken(), path, "requires both \"service\" and \"action\"")
		}
	}
}

func (d *document) sendHTTP(into **HTTPSend) func(ast.Node, string) {
	return func(n ast.Node, path string) {
		s, before := &HTTPSend{}, len(d.faults)
		*into = s
		seen := d.mapping(n, path,
			field{"url", d.text(&s.URL, 2000)},
			field{"token_secret", d.secretName(&s.TokenSecret)},
			field{"signing_secret", d.secretName(&s.SigningSecret)},
		)
		u, err := url.Parse(s.URL)
		if len(d.faults) == before && (err != nil || u.Host == "" || u.Scheme != "https" && u.Scheme != "http" || u.User != nil) {
			d.fault(cmp.Or(seen["url"], n.GetToken()), join(path, "url"),
				"must be a URL like https://partner.example/edi, without a user name or password")
		}
	}
}

// secretName reads the name of a secret. The error does not quote the value, which might be the secret itself.
func (d *document) secretName(into *string) func(ast.Node, string) {
	return func(n ast.Node, path string) {
		s, ok := d.scalar(n, path)
		if ok && !shortName.MatchString(s) {
			d.fault(n.GetToken(), path, "must be the name of a file in --secrets-dir, such as acme-login, not a path or the secret itself")
		}
		*into = s
	}
}

func (d *document) sendSFTP(into **SFTPSend) func(ast.Node, string) {
	return func(n ast.Node, key string) {
		s, before := &SFTPSend{Directory: ".", Upload: "rename"}, len(d.faults)
		*into = s
		seen := d.mapping(n, key,
			field{"host", d.server(&s.Host, "22")},
			field{"host_keys", d.hostKeys(&s.HostKeys)},
			field{"user", d.text(&s.User, 255)},
			field{"private_key_secret", d.secretName(&s.PrivateKeySecret)},
			field{"passphrase_secret", d.secretName(&s.PassphraseSecret)},
			field{"password_secret", d.secretName(&s.PasswordSecret)},
			field{"directory", d.text(&s.Directory, 1024)},
			field{"upload", d.oneOf(&s.Upload, "rename", "direct")},
		)
		if len(d.faults) > before {
			return
		}
		s.Directory = path.Clean(s.Directory)
		for _, rule := range []struct {
			broken    bool
			key, text string
		}{
			{s.Host == "", "host", "is missing: expected the partner's server, like sftp.acme.example"},
			{len(s.HostKeys) == 0, "host_keys", "must list the server's host key or its SHA256 fingerprint: ask the server's operator for it"},
			{s.User == "", "user", "is missing: expected the name of the account on the server"},
			{s.PrivateKeySecret == "" && s.PasswordSecret == "", "private_key_secret", "set private_key_secret, password_secret or both"},
			{s.PrivateKeySecret == "" && s.PassphraseSecret != "", "passphrase_secret", "has no effect without private_key_secret"},
		} {
			if rule.broken {
				d.fault(cmp.Or(seen[rule.key], n.GetToken()), join(key, rule.key), "%s", rule.text)
			}
		}
	}
}

// server reads a host with an optional port, and stores it with a port.
func (d *document) server(into *string, defaultPort string) func(ast.Node, string) {
	return func(n ast.Node, path string) {
		s, ok := d.scalar(n, path)
		if !ok {
			return
		}
		if ip, err := netip.ParseAddr(s); err == nil && ip.Is6() {
			s = "[" + s + "]"
		}
		if m := mdnHost.FindStringSubmatch(s); m != nil && len(s) <= 260 {
			port, err := strconv.ParseUint(cmp.Or(strings.TrimPrefix(m[2], ":"), defaultPort), 10, 16)
			if err == nil && port > 0 {
				*into = m[1] + ":" + strconv.FormatUint(port, 10)
				return
			}
		}
		d.fault(n.GetToken(), path, "must be a host with an optional port, like sftp.acme.example or sftp.acme.example:2222")
	}
}

func (d *document) hostKeys(into *[]string) func(ast.Node, string) {
	return func(n ast.Node, path string) {
		d.sequence(n, path, maxHostKeys, func(item ast.Node, path string) {
			var key string
			before := len(d.faults)
			d.text(&key, 2000)(item, path)
			if _, _, err := sshkey.Parse(key); err != nil && len(d.faults) == before {
				d.fault(item.GetToken(), path, "%v", err)
			}
			*into = append(*into, key)
		})
	}
}

// value resolves the section, which may be nil.
func (s *SendSpec) value() Sending {
	if s == nil {
		return Sending{}
	}
	v := Sending{
		By: unless(s.By, nowhere), ApplicationSender: s.ApplicationSender, ApplicationRecipient: s.ApplicationRecipient,
		Charset: s.Charset, Test: s.Test, Format: unless(s.Format, nowhere),
		FirstControlNumber: s.FirstControlNumber, Renumber: s.Renumber,
		ExpectAcknowledgement: unless(s.ExpectAcknowledgement, "auto"), AcknowledgeWithin: parseDeadline(s.AcknowledgeWithin),
		HoldUnknown: s.OnUnknown == "hold", RepeatWithin: parseDeadline(s.RepeatWithin), HTTP: s.HTTP, SFTP: s.SFTP,
	}
	v.DuplicateCodes = s.DuplicateCodes
	v.InFlight, v.StrictOrder, v.NotifyRejection = s.InFlight, s.Order == "strict", s.OnRejection == "notify"
	if s.Batch != nil {
		v.BatchDocuments, v.BatchWait = s.Batch.MaxDocuments, parseDeadline(s.Batch.MaxWait)
	}
	if s.From != nil {
		v.From = *s.From
	}
	if s.To != nil {
		v.To = *s.To
	}
	if s.AS4 != nil {
		v.AS4 = AS4Service{s.AS4.Service, unless(s.AS4.Type, AS4None), s.AS4.Action}
	}
	return v
}
