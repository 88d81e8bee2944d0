package cli

import (
	"encoding/json"
	"fmt"
	"io"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/edigw/edigw/as4"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/outbound/channel"
	"github.com/edigw/edigw/internal/outbound/targets"
	"github.com/edigw/edigw/internal/server"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/partners"
	"github.com/edigw/edigw/partners/keys"
)

type as4Command struct {
	Send as4Send `cmd:"" help:"Send files to a partner as one AS4 message and verify the receipt."`
}

// as4Send sends to a configured partner.
type as4Send struct {
	Partner      string   `required:"" placeholder:"ID" help:"The partner, whose settings supply the parties, the route and the security options."`
	URL          string   `placeholder:"URL" help:"Endpoint URL (default: the partner's as4.url setting)."`
	AllowTargets []string `setting:"" placeholder:"HOST,…" help:"Private hosts, addresses and networks that may be contacted, such as as4.south.example,10.1.0.0/16."`
	SecretsDir   string   `setting:"" placeholder:"DIR" help:"Directory that contains the secrets named in the partner's connection settings."`
	as4Message
	keyFlags
}

func (c *as4Send) Run(a *app) error {
	m, err := c.toPartner(a)
	if err != nil {
		return err
	}
	return c.send(a, m, "the partner has no as4_sign certificate")
}

// toPartner builds the message that the gateway would send to the partner, with keys from the database. It fails if
// the agreed security policy cannot be met.
func (c *as4Send) toPartner(a *app) (m *as4Prepared, err error) {
	if err := c.checkFlags(); err != nil {
		return nil, err
	}
	guard, err := c.Guard(c.AllowTargets)
	if err != nil {
		return nil, err
	}
	service := partners.AS4Service{Service: c.Service, Type: c.ServiceType, Action: c.Action}
	if c.Ping {
		service = partners.AS4Service{Service: as4.TestService, Action: as4.TestAction}
	}
	by := currentUser() // before root becomes the gateway's user
	payloads, contents, err := c.openPayloads(a)
	if err != nil {
		return nil, err
	}
	err = c.with(a, func(store *keys.Store) error {
		p, ring, err := partnerOf(a, store, c.Partner)
		if err != nil {
			return err
		}
		if err := checkDirectSend(a, store, p, contents...); err != nil {
			return err
		}
		endpoint := channel.Endpoint{Partner: p.ID}
		if p.AS4 != nil { // --url must not take the partner's credentials to another host
			endpoint.URL, endpoint.Connection = p.AS4.URL, p.AS4.Connection
		}
		if p.AS4 != nil && c.URL != "" {
			other := *p.AS4
			other.URL = c.URL
			p.AS4 = &other
		}
		for i := range payloads {
			payloads[i].Compress = p.AS4 != nil && p.AS4.Compression == "gzip"
		}
		composed, _, err := server.Keyring{Ring: ring, Now: time.Now}.AS4Pusher().Compose(a.ctx, p,
			as4.Outgoing{MessageID: c.MessageID, At: time.Now(), Conversation: c.Conversation, Service: service, Payloads: payloads,
				Properties: c.properties})
		if err != nil {
			return err
		}
		if err := guard.Private(p.AS4.URL); err != nil {
			return err
		}
		secrets := targets.Secrets{Dir: c.SecretsDir, Env: a.env}
		base := c.httpClient(guard.Client(0).Transport)
		client, err := endpoint.Client(channel.WithEndpoints(base, secrets.Secret, guard.Private), p.AS4.URL)
		if err != nil {
			return err
		}
		m = &as4Prepared{p.AS4.URL, composed, func() (*as4.Answered, error) {
			return as4.Sender{HTTP: client}.SendTo(a.ctx, p, composed, time.Now())
		}}
		return auditManualSend(a, store, by, "as4.sent", p.ID, m.url, c.MessageID)
	})
	return m, err
}

// openPayloads is like payloads, but opens the files at once, because the gateway's user may have no access to them. They stay
// open until the command ends.
func (c *as4Send) openPayloads(a *app) (payloads []as4.Payload, contents []*edi.Payload, err error) {
	for _, name := range c.Files {
		content, _, err := a.source(name)
		if err != nil {
			return nil, nil, err
		}
		open := func() (io.ReadCloser, error) { return io.NopCloser(content.Reader(0, content.Size())), nil }
		payloads = append(payloads, as4.Payload{MimeType: c.MimeType, Open: open})
		contents = append(contents, content)
	}
	return payloads, contents, nil
}

// partnerOf loads a partner and the private keys.
func partnerOf(a *app, store *keys.Store, id string) (*partners.Partner, *keys.Ring, error) {
	directory := &partners.Directory{Store: &partners.Store{Pool: store.Pool}}
	if err := directory.Load(a.ctx); err != nil {
		return nil, nil, err
	}
	p := directory.Partner(id)
	if p == nil {
		return nil, nil, fmt.Errorf("unknown partner %s", id)
	}
	ring := &keys.Ring{Store: store}
	return p, ring, ring.Load(a.ctx)
}

// auditManualSend records in the audit log, before sending, that a user signed a message with the gateway's keys.
func auditManualSend(a *app, store *keys.Store, by, action, partner, address, messageID string) error {
	detail, err := json.Marshal(map[string]string{"message_id": messageID, "address": address})
	if err != nil {
		return err
	}
	return pgx.BeginFunc(a.ctx, store.Pool, func(tx pgx.Tx) error {
		return (&accounts.Store{Pool: store.Pool}).Audit(a.ctx, tx,
			accounts.Entry{Who: by, Role: accounts.Admin, Action: action, Subject: partner, Partner: partner,
				Detail: detail})
	})
}
