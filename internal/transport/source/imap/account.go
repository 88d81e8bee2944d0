// Package imap reads the messages of one folder of a mailbox (RFC 9051), and moves or flags those that are finished.
// It keeps no position: every message in the folder that is not finished is pending, so a changed UIDVALIDITY is
// harmless.
package imap

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"

	"github.com/emersion/go-imap/v2"
	"github.com/emersion/go-imap/v2/imapclient"
	"github.com/emersion/go-sasl"

	"github.com/edigw/edigw/internal/platform/secrecy"
)

// Account is a mailbox on a server.
type Account struct {
	Address  string // host:port
	StartTLS bool   // the connection starts unencrypted; credentials are never sent before TLS
	TLS      *tls.Config
	Dial     func(ctx context.Context, network, address string) (net.Conn, error)

	User string
	// Credential returns the password or, with OAuth, the access token. It is called for each connection.
	Credential func(context.Context) (string, error)
	OAuth      bool
}

// ErrLogin is wrapped by the error for credentials that the server rejects.
var ErrLogin = errors.New("the server rejected the login")

// connect logs in.
func (a *Account) connect(ctx context.Context) (*connection, error) {
	credential, err := a.Credential(ctx)
	if err != nil {
		return nil, err
	}
	socket, err := a.Dial(ctx, "tcp", a.Address)
	if err != nil {
		return nil, err
	}
	c := &connection{socket: &progressConn{Conn: socket}}
	err = c.do(ctx, commandTimeout, func() (err error) {
		if c.Client, err = a.secure(ctx, c.socket); err != nil {
			return fmt.Errorf("start TLS with %s: %w", a.Address, err)
		}
		return secrecy.Login(a.logIn(c.Client, credential), credential)
	})
	if err != nil {
		_ = socket.Close() // ends the client too
		return nil, err
	}
	return c, nil
}

func (a *Account) secure(ctx context.Context, socket net.Conn) (*imapclient.Client, error) {
	if a.StartTLS {
		return imapclient.NewStartTLS(socket, &imapclient.Options{TLSConfig: a.TLS})
	}
	encrypted := tls.Client(socket, a.TLS)
	err := encrypted.HandshakeContext(ctx)
	if _, plain := errors.AsType[tls.RecordHeaderError](err); plain {
		return nil, fmt.Errorf("%w; if the port expects STARTTLS, set `tls: starttls`", err)
	}
	if err != nil {
		return nil, err
	}
	client := imapclient.New(encrypted, nil)
	return client, client.WaitGreeting()
}

func (a *Account) logIn(c *imapclient.Client, credential string) (err error) {
	switch offered := c.Caps(); {
	case offered == nil:
		return errors.New("the server did not list its capabilities")
	case !a.OAuth && offered.Has(imap.CapLoginDisabled):
		return errors.New("the server does not accept passwords; use OAuth 2")
	case !a.OAuth:
		err = c.Login(a.User, credential).Wait()
	case offered.Has(imap.AuthCap("XOAUTH2")):
		err = c.Authenticate(xoauth2{a.User, credential})
	case offered.Has(imap.AuthCap(sasl.OAuthBearer)):
		err = c.Authenticate(sasl.NewOAuthBearerClient(&sasl.OAuthBearerOptions{Username: a.User, Token: credential}))
	default:
		return errors.New("the server offers neither XOAUTH2 nor OAUTHBEARER; use a password")
	}
	if _, badToken := errors.AsType[*sasl.OAuthBearerError](err); badToken || isRefusal(err) {
		return fmt.Errorf("%w of %s: %w", ErrLogin, a.User, err)
	}
	return err
}

// xoauth2 is the SASL mechanism of Microsoft 365 and Gmail.
type xoauth2 struct{ user, token string }

// Start implements sasl.Client.
func (x xoauth2) Start() (string, []byte, error) {
	return "XOAUTH2", []byte("user=" + x.user + "\x01auth=Bearer " + x.token + "\x01\x01"), nil
}

// Next implements sasl.Client. A challenge reports a failure, which the server completes after an empty response.
func (xoauth2) Next([]byte) ([]byte, error) { return []byte{}, nil }
