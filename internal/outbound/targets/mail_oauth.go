package targets

import (
	"context"
	"errors"
	"fmt"
	"net/textproto"
	"strings"
	"sync"
	"time"

	"github.com/edigw/edigw/internal/protocol/oauth"
	"github.com/edigw/edigw/internal/store/outbox"
)

const (
	tokenTimeout = 30 * time.Second
	// issuedToken is the name under which a Mail reads the token that was issued for it. No stored secret has such a name.
	issuedToken = "(issued token)"
)

// OpenSubscription is like [Mail.Open]. If the spec has a client secret, the sink also obtains and renews the access token.
func (m *Mail) OpenSubscription() (outbox.Sink, error) {
	spec, secret := m.Spec, m.Secret
	if spec.ClientSecret == "" {
		return m.Open()
	}
	if err := m.Guard.Private(spec.TokenURL); err != nil { // --allow-targets may have changed
		return outbox.Sink{}, fmt.Errorf("token_url: %w", err)
	}
	s := &oauthMail{mail: m, tokens: &oauth.Tokens{
		URL: spec.TokenURL, ClientID: spec.ClientID, Scopes: strings.Fields(spec.Scope),
		Secret: func() (string, error) { return secret(spec.ClientSecret) },
		Client: m.Guard.Client(tokenTimeout), RenewBefore: mailTime,
	}}
	if _, err := s.tokens.Secret(); err != nil {
		return outbox.Sink{}, err
	}
	m.Spec.Token = issuedToken
	m.Secret = func(name string) (string, error) {
		if name == issuedToken {
			return s.token, nil
		}
		return secret(name)
	}
	sink, err := m.Open()
	sink.Send = s.send
	sink.Close = s.tokens.Client.CloseIdleConnections
	return sink, err
}

// oauthMail sends mail with the tokens of the client credentials grant.
type oauthMail struct {
	mail   *Mail
	tokens *oauth.Tokens

	mu    sync.Mutex // held while sending
	token string
}

func (s *oauthMail) send(ctx context.Context, batch []*outbox.Record) (sent int, log []outbox.Attempt, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	at, began := s.mail.Now(), time.Now()
	if s.token, err = s.tokens.Get(ctx); err != nil {
		return 0, mailLog(batch, at, time.Since(began), nil, err), err
	}
	sent, log, err = s.mail.send(ctx, batch)
	if reply, ok := errors.AsType[*textproto.Error](err); ok && reply.Code/10 == 53 { // the login was rejected (RFC 4954 §6)
		s.tokens.Discard(s.token)
	}
	return sent, log, err
}
