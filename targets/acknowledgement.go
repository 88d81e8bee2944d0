package targets

import (
	"errors"
	"time"

	"github.com/edigw/edigw/internal/outbound/channel"
	"github.com/edigw/edigw/outbox"
	"github.com/edigw/edigw/partners"
)

// Acknowledgements posts functional acknowledgements to partner URLs. The body is the interchange itself, with the
// media type of RFC 1767. Delivery is at least once, and webhook-id is the same on every attempt.
type Acknowledgements struct {
	// Address returns the partner's URL and the name of its signing secret. The name is empty if requests are not
	// signed. Address returns an error if the partner no longer accepts acknowledgements by webhook.
	Address func(partner string) (url, secret string, err error)
	Secret  func(name string) (string, error)
	Guard   *Guard
	Now     func() time.Time
}

// acknowledgementTime bounds one request.
const acknowledgementTime = 30 * time.Second

// Target returns the outbox target, which sends through an [HTTPChannel].
func (a *Acknowledgements) Target() outbox.Target {
	return channel.Acknowledgements{
		Channel: &HTTPChannel{Secret: a.Secret, Guard: a.Guard, Client: a.Guard.Client(acknowledgementTime), Now: a.Now},
		Partner: func(id string) (*partners.Partner, error) {
			address, secret, err := a.Address(id)
			return &partners.Partner{ID: id, Send: partners.Sending{HTTP: &partners.HTTPSend{URL: address, SigningSecret: secret}}}, err
		},
		Logged: true,
	}.Target(outbox.AcknowledgementWebhook)
}

// MediaType returns the media type of a syntax: edifact, x12 (both RFC 1767 §1) or xml.
func MediaType(syntax string) string { return channel.MediaType(syntax) }

// ErrNoAddress reports that the partner no longer has an acknowledge_url.
var ErrNoAddress = errors.New("the partner no longer has an acknowledge_url")
