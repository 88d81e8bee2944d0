package cli

import (
	"cmp"
	"crypto/x509"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/edigw/edigw/as4"
	"github.com/edigw/edigw/as4/wssec"
	"github.com/edigw/edigw/internal/platform/usage"
	"github.com/edigw/edigw/partners"
	"github.com/edigw/edigw/partners/keys"
)

// partnersSimulate sends an AS4 message that its flags describe completely, so it needs no database.
type partnersSimulate struct {
	URL string `placeholder:"URL" help:"The gateway's AS4 endpoint, such as http://127.0.0.1:8080/as4."`
	as4Parties
	as4Message
}

// as4Parties holds the flags for the values that a partner's settings would otherwise supply.
type as4Parties struct {
	From      string `placeholder:"ID" help:"eb:PartyId of the sender."`
	FromType  string `placeholder:"TYPE" help:"Type of the sender's eb:PartyId."`
	FromRole  string `placeholder:"ROLE" help:"eb:Role of the sender (default: initiator)."`
	To        string `placeholder:"ID" help:"eb:PartyId of the receiver."`
	ToType    string `placeholder:"TYPE" help:"Type of the receiver's eb:PartyId."`
	ToRole    string `placeholder:"ROLE" help:"eb:Role of the receiver (default: responder)."`
	Agreement string `placeholder:"AGREEMENT" help:"eb:AgreementRef."`
	Compress  bool   `default:"true" negatable:"" help:"Compress the payloads."`

	Key       string `placeholder:"FILE" help:"Signing key and its certificate, in PEM or PKCS#12 format. If omitted, the message is not signed."`
	KeyPass   string `name:"key-password-file" placeholder:"FILE" help:"File that contains the PKCS#12 password."`
	Token     string `name:"token-reference" placeholder:"WORD" help:"How the signature refers to its certificate: bst (default), pkipath, ski or issuer-serial."`
	EncryptTo string `placeholder:"FILE" help:"Receiver's certificate, used to encrypt the message. If omitted, the message is not encrypted."`
	Signer    string `placeholder:"FILE" help:"Certificate used to verify the receipt. If omitted, the receipt's signature is not verified."`
}

func (c *partnersSimulate) Run(a *app) error {
	m, err := c.prepare(a)
	if err != nil {
		return err
	}
	return c.send(a, m, "pass the certificate with --signer")
}

// prepare builds the message.
func (c *partnersSimulate) prepare(a *app) (*as4Prepared, error) {
	switch {
	case c.URL == "" || c.From == "" || c.To == "":
		return nil, usage.Errorf("--url, --from and --to are required")
	case !c.Ping && c.Service == "":
		return nil, usage.Errorf("--service and --action are required unless --ping is set")
	case c.Key == "" && (c.KeyPass != "" || c.Token != ""):
		return nil, usage.Errorf("--key-password-file and --token-reference require --key")
	case c.Token != "" && !slices.Contains(partners.AS4Tokens, c.Token):
		return nil, usage.Errorf("--token-reference must be one of %s, not %q", strings.Join(partners.AS4Tokens, ", "), c.Token)
	}
	if err := c.checkFlags(); err != nil {
		return nil, err
	}
	u := &as4.UserMessage{
		MessageInfo: as4.MessageInfo{Timestamp: time.Now(), MessageID: c.MessageID},
		From:        as4.Party{ID: c.From, Type: c.FromType, Role: cmp.Or(c.FromRole, as4.InitiatorRole)},
		To:          as4.Party{ID: c.To, Type: c.ToType, Role: cmp.Or(c.ToRole, as4.ResponderRole)},
		Collaboration: as4.CollaborationInfo{Agreement: as4.Agreement{Value: c.Agreement}, Service: c.Service,
			ServiceType: c.ServiceType,
			Action:      c.Action, ConversationID: c.Conversation},
		Properties: c.properties,
	}
	if c.Ping {
		u.Collaboration.Service, u.Collaboration.Action = as4.TestService, as4.TestAction
	}
	payloads, err := c.payloads(a, c.Compress)
	if err != nil {
		return nil, err
	}
	signing, err := c.signing()
	if err != nil {
		return nil, err
	}
	var encrypting *wssec.Encrypting
	if c.EncryptTo != "" {
		to, err := oneCertificate(c.EncryptTo)
		if err != nil {
			return nil, err
		}
		encrypting = &wssec.Encrypting{Recipient: to}
	}
	var signers []*x509.Certificate
	if c.Signer != "" {
		by, err := oneCertificate(c.Signer)
		if err != nil {
			return nil, err
		}
		signers = append(signers, by)
	}
	transport, err := c.transportToURL()
	if err != nil {
		return nil, err
	}
	composed, err := as4.Compose(u, payloads, signing, encrypting)
	sender := as4.Sender{HTTP: c.httpClient(transport)}
	return &as4Prepared{c.URL, composed, func() (*as4.Answered, error) { return sender.Send(a.ctx, c.URL, composed, signers) }}, err
}

// transportToURL returns the HTTP transport. The user chose the host, so it is always allowed.
func (c *partnersSimulate) transportToURL() (http.RoundTripper, error) {
	if c.OutboundProxy == "" {
		return http.DefaultTransport, nil
	}
	u, err := url.Parse(c.URL)
	if err != nil || u.Hostname() == "" {
		return nil, usage.Errorf("--url must be a URL like https://edi.example/as4, not %q", c.URL)
	}
	guard, err := c.Guard([]string{u.Hostname()})
	if err != nil {
		return nil, err
	}
	return guard.Client(0).Transport, nil
}

func (c *partnersSimulate) signing() (*wssec.Signing, error) {
	if c.Key == "" {
		return nil, nil
	}
	text, err := os.ReadFile(c.Key)
	if err != nil {
		return nil, err
	}
	password := ""
	if c.KeyPass != "" {
		b, err := os.ReadFile(c.KeyPass)
		if err != nil {
			return nil, err
		}
		password = strings.TrimRight(string(b), "\r\n")
	}
	key, chain, err := keys.Read(text, password)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", c.Key, err)
	}
	if len(chain) == 0 {
		return nil, fmt.Errorf("%s: the file contains no certificate for the key; combine the key and its certificate with `cat key.pem certificate.pem`", c.Key)
	}
	return &wssec.Signing{Key: key, Certificate: chain[0], Chain: chain[1:], Token: as4.TokenForm(cmp.Or(c.Token, "bst"))}, nil
}

func oneCertificate(file string) (*x509.Certificate, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	c, err := partners.ParseCertificate(text)
	if err != nil {
		return nil, fmt.Errorf("%s %w", file, err)
	}
	return c, nil
}
