package targets

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/edigw/edigw/internal/outbound/channel"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/partners"
)

// Acknowledgements posts functional acknowledgements to partner URLs. The body is the interchange itself, with the
// media type of RFC 1767. Delivery is at least once, and webhook-id is the same on every attempt.
type Acknowledgements struct {
	// Address returns the partner's URL and the name of its signing secret. The name is empty if requests are not
	// signed. Address returns an error if the partner no longer accepts acknowledgements by webhook.
	Address func(partner string) (url, secret string, err error)
	// Partner returns the partner whose route sets the header, or nil. If it is nil, the default header is sent.
	Partner func(id string) *partners.Partner
	Secret  func(name string) (string, error)
	Guard   *Guard
	Now     func() time.Time
}

// acknowledgementTime bounds one request.
const acknowledgementTime = 30 * time.Second

// Target returns the outbox target, which sends through an [HTTPChannel].
func (a *Acknowledgements) Target() outbox.Target {
	return channel.Acknowledgements{
		Channel: acknowledgementWebhook{
			HTTPChannel{Secret: a.Secret, Guard: a.Guard, Client: a.Guard.Client(acknowledgementTime), Now: a.Now}, a.Address,
		},
		Partner: func(id string) (*partners.Partner, error) {
			var p *partners.Partner
			if a.Partner != nil {
				p = a.Partner(id)
			}
			return cmp.Or(p, &partners.Partner{ID: id}), nil
		},
		Logged: true,
	}.Target(outbox.AcknowledgementWebhook)
}

// acknowledgementWebhook is the HTTP channel with the carrier's acknowledge_url in place of send.http.
type acknowledgementWebhook struct {
	HTTPChannel
	address func(partner string) (url, secret string, err error)
}

// Send implements channel.Channel.
func (w acknowledgementWebhook) Send(ctx context.Context, p *partners.Partner, m *channel.Message) (channel.Receipt, error) {
	address, secret, err := w.address(p.ID)
	if err != nil {
		return channel.Receipt{}, m.End(err, outbox.TryOn)
	}
	return w.post(ctx, &partners.HTTPSend{URL: address, SigningSecret: secret}, m, m.HeaderFor(p))
}

// MediaType returns the media type of a syntax: edifact, x12 (both RFC 1767 §1) or xml.
func MediaType(syntax string) string { return channel.MediaType(syntax) }

// ErrNoAddress reports that the partner no longer has an acknowledge_url.
var ErrNoAddress = errors.New("the partner no longer has an acknowledge_url")
