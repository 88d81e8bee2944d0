package source

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"runtime/debug"
	"strings"
	"time"

	"github.com/edigw/edigw/internal/format/unwrap/email"
	"github.com/edigw/edigw/internal/protocol/oauth"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/transport/source/imap"
	"github.com/edigw/edigw/internal/transport/source/mailauth"
)

const (
	tokenTimeout = 30 * time.Second
	// renewTokenBefore leaves a poll time to finish before its token expires.
	renewTokenBefore = 5 * time.Minute
	// keyLookupPeriod is how long an email waits for a DNS failure to end before it counts as unauthenticated.
	keyLookupPeriod = time.Hour
)

// imapConnector polls a folder of a mailbox. It connects for each poll, which also reads the credentials again.
type imapConnector struct {
	env      *Env
	spec     *IMAPSpec
	interval time.Duration
	account  *imap.Account
	tokens   *oauth.Tokens // nil without client credentials
	token    string        // of the latest login
	verifier *mailauth.Verifier
	retries  map[imap.ID]*mailRetry

	firstDownload, laterDownload time.Duration // timeouts
}

func (m *IMAPSpec) open(env *Env) (Connector, error) {
	interval, err := time.ParseDuration(m.Poll)
	if err != nil {
		return nil, err
	}
	secure, err := m.tlsConfig()
	if err != nil {
		return nil, err
	}
	lookup := net.DefaultResolver.LookupTXT
	if m.DNSServer != "" {
		lookup = lookupAt(m.DNSServer, env.Guard.DialContext)
	}
	secret := func() (string, error) { return env.Secret(cmp.Or(m.PasswordSecret, m.TokenSecret, m.ClientSecret)) }
	c := &imapConnector{
		env: env, spec: m, interval: interval, firstDownload: firstDownloadTimeout, laterDownload: laterDownloadTimeout,
		verifier: &mailauth.Verifier{LookupTXT: lookup, Server: m.trustedServer()},
		account: &imap.Account{
			Address: m.Host, StartTLS: m.TLS == startTLS, TLS: secure, Dial: env.Guard.DialContext, User: m.User,
			OAuth: m.PasswordSecret == "", Credential: func(context.Context) (string, error) { return secret() },
		},
	}
	if m.ClientSecret != "" {
		if err := env.Guard.Private(m.TokenURL); err != nil { // --allow-targets may have changed
			return nil, err
		}
		c.tokens = &oauth.Tokens{
			URL: m.TokenURL, ClientID: m.ClientID, Scopes: strings.Fields(m.Scope), Secret: secret, Client: env.Guard.Client(tokenTimeout),
			RenewBefore: renewTokenBefore,
		}
		c.account.Credential = func(ctx context.Context) (_ string, err error) {
			c.token, err = c.tokens.Get(ctx)
			return c.token, err
		}
	}
	return c, nil
}

// lookupAt returns a function that asks the given DNS server for TXT records.
func lookupAt(server string, dial func(context.Context, string, string) (net.Conn, error)) func(context.Context, string) ([]string, error) {
	resolver := &net.Resolver{PreferGo: true, Dial: func(ctx context.Context, network, _ string) (net.Conn, error) {
		return dial(ctx, network, server)
	}}
	return func(ctx context.Context, name string) ([]string, error) {
		records, err := resolver.LookupTXT(ctx, name)
		if failure, ok := errors.AsType[*net.DNSError](err); ok { // it names the server that the resolver meant to dial
			named := *failure
			named.Server = server
			return nil, &named
		}
		return records, err
	}
}

func (m *IMAPSpec) tlsConfig() (*tls.Config, error) {
	host, _, err := net.SplitHostPort(m.Host)
	if err != nil {
		return nil, err
	}
	config := &tls.Config{MinVersion: tls.VersionTLS12, ServerName: host}
	if m.CA == "" {
		return config, nil
	}
	issuers, err := outbox.Certificates(m.CA)
	config.RootCAs = x509.NewCertPool()
	for _, issuer := range issuers {
		config.RootCAs.AddCert(issuer)
	}
	return config, err
}

// Run implements Connector. It reports failures itself and retries at the poll interval, because rapid failed logins
// can get the account locked.
func (c *imapConnector) Run(ctx context.Context) error {
	for {
		switch err := c.poll(ctx); {
		case ctx.Err() != nil:
			return ctx.Err()
		case err != nil:
			c.env.Fail(remoteError{err})
		default:
			c.env.Healthy()
		}
		if !sleep(ctx, c.interval) {
			return ctx.Err()
		}
	}
}

func (c *imapConnector) openFolder(ctx context.Context) (*imap.Folder, error) {
	folder, err := c.account.Open(ctx, c.spec.Folder, c.spec.MoveTo)
	if c.tokens != nil && errors.Is(err, imap.ErrLogin) {
		c.tokens.Discard(c.token)
	}
	return folder, err
}

func (c *imapConnector) sizeLimit() int64 { return min(c.env.MaxBody, email.MaxBytes) }

// store makes an email durable, as a delivery, as a rejected record or as both.
func (c *imapConnector) store(ctx context.Context, d *download, r *mailRetry) (err error) {
	defer func() { // or one email from anyone would crash one gateway after another
		if cause := recover(); cause != nil {
			c.env.Log.Error("reading an email panicked", "err", cause, "stack", string(debug.Stack()))
			err = fmt.Errorf("panic: %v", cause)
		}
	}()
	mail, err := newMail(d.Payload)
	if err != nil {
		return err
	}
	if why := d.truncated; why != nil {
		return c.env.keepMail(ctx, mail, &RefusedError{Reason: why.Reason, Detail: fmt.Sprintf(
			"%s, so only its start is stored; the whole email is in folder %q", why.Detail, cmp.Or(c.spec.MoveTo, c.spec.Folder))})
	}
	if r.internalErrors >= c.env.poisonAttempts {
		return c.env.keepMail(ctx, mail, &RefusedError{Reason: ReasonFailed, Detail: r.err.Error()})
	}
	partner, unassigned, err := c.authenticate(ctx, mail, d.arrival, time.Since(r.first) < keyLookupPeriod)
	switch {
	case err != nil:
		return err
	case unassigned != nil:
		return c.env.keepMail(ctx, mail, unassigned)
	}
	if p := c.env.Gateway.Partner(partner); p != nil && (!p.LiveSince.IsZero() || len(p.SpeaksFor) > 0) {
		if mail.arrived, err = d.arrival(); err != nil {
			return err
		}
	}
	return c.env.storeMail(ctx, mail, partner)
}

// authenticate returns the partner that sent an email, or else the reason why it has none. With wait, a DNS failure is
// an error instead of a reason.
func (c *imapConnector) authenticate(ctx context.Context, m *mail, arrival mailauth.Arrival, wait bool) (partner string, _ *RefusedError, _ error) {
	if partner = c.spec.partnerOf(m.From); len(c.spec.Senders) == 0 { // valid only for a trusted mailbox with one partner
		partner = c.env.Spec.PartnerIDs()[0]
	}
	switch {
	case partner == "" && m.From == "":
		return "", &RefusedError{Reason: ReasonUnauthenticated, Detail: "the email does not have exactly one From address"}, nil
	case partner == "":
		return "", &RefusedError{Reason: ReasonUnknownPartner, Detail: "neither the From address nor its domain is listed in imap.senders"}, nil
	case m.Automatic:
		return "", &RefusedError{Reason: ReasonUnauthenticated,
			Detail: "the email is a bounce or an automatic reply, so someone else may have written its attachments"}, nil
	case c.spec.TrustMailbox:
		return partner, nil, nil
	}
	switch err := c.verifier.Verify(ctx, &m.Header, m.reader, arrival); {
	case err == nil:
		return partner, nil, nil
	case ctx.Err() != nil:
		return "", nil, ctx.Err()
	case wait && errors.Is(err, mailauth.ErrTemporary):
		return "", nil, err
	default:
		return "", &RefusedError{Reason: ReasonUnauthenticated, Detail: fmt.Sprintf("it claims to be from partner %s, but %v", partner, err)}, nil
	}
}

func (c *imapConnector) check(ctx context.Context) error {
	folder, err := c.openFolder(ctx)
	if err != nil {
		return remoteError{err}
	}
	folder.Close()
	return nil
}

// Reply implements Connector. Email is never answered, because a reply would go to an address that anyone can forge.
func (c *imapConnector) Reply(context.Context, Reply) error {
	return fmt.Errorf("%w: a mailbox has no reply destination", outbox.ErrFinal)
}

// Close implements Connector.
func (c *imapConnector) Close() {
	if c.tokens != nil {
		c.tokens.Client.CloseIdleConnections()
	}
}
