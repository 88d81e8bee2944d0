package targets

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"strconv"
	"time"

	"github.com/edigw/edigw/internal/outbound/channel"
	"github.com/edigw/edigw/internal/protocol/header"
	"github.com/edigw/edigw/internal/protocol/httpbody"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/partners"
)

// HTTPChannel posts outbound messages to the URL in the partner's send.http settings. The body is the message itself,
// and Idempotency-Key and webhook-id carry its ID.
type HTTPChannel struct {
	channel.Repeatable
	Secret func(name string) (string, error)
	Guard  *Guard
	Client *http.Client // from Guard.Client
	Now    func() time.Time
}

// Send implements channel.Channel.
func (c *HTTPChannel) Send(ctx context.Context, p *partners.Partner, m *channel.Message) (channel.Receipt, error) {
	if p.Send.HTTP == nil {
		return channel.Receipt{}, m.End(fmt.Errorf("partner %s has no send.http.url", p.ID), outbox.TryOn)
	}
	return c.post(ctx, p.Send.HTTP, m, m.HeaderFor(p))
}

func (c *HTTPChannel) post(ctx context.Context, settings *partners.HTTPSend, m *channel.Message, h header.Header,
) (receipt channel.Receipt, err error) {
	receipt.Address = channel.Address(settings.URL)
	post, err := c.posting(settings, m, h)
	if err != nil {
		return receipt, m.End(err, outbox.TryOn)
	}
	request, cancel := m.WithTimeout(ctx)
	defer cancel()
	request, left := httpbody.Left(request)
	resp, err := post.send(request, c.Client)
	if resp.status != 0 {
		resp.header.Set("Status", strconv.Itoa(resp.status)) // as in RFC 3875 §6.3.3
		receipt.Confirmed, receipt.Evidence = err == nil, channel.Entity(resp.header, resp.body, "Status")
	}
	if err == nil && !m.Acknowledgement && channel.IsWebPage(resp.body) {
		receipt.Confirmed = false
		return receipt, channel.Inconclusive(fmt.Errorf("the server returned %d with a web page, which may be a login or "+
			"maintenance page; check send.http.url and the credentials", resp.status))
	}
	if err == nil || ctx.Err() != nil {
		return receipt, err
	}
	if text := answerText(resp.body); text != "" {
		err = fmt.Errorf("%w: %q", err, text)
	}
	switch status := resp.status; {
	case m.Acknowledgement:
		return receipt, m.End(err, acknowledgementEnding(status))
	case status == 0 && left(), httpbody.Taken(status):
		return receipt, m.End(err, outbox.Lost)
	case channel.RejectsRequest(status):
		return receipt, m.End(channel.Rejection(rejection(resp), resp.body), outbox.Refused)
	}
	return receipt, m.End(err, outbox.TryOn)
}

// rejection describes a response that rejects a document. The error of judged is worded for subscriptions.
func rejection(r response) error {
	return fmt.Errorf("the server returned %d %s: %q", r.status, http.StatusText(r.status), answerText(r.body))
}

func (c *HTTPChannel) posting(settings *partners.HTTPSend, m *channel.Message, h header.Header) (*posting, error) {
	if err := c.Guard.Private(settings.URL); err != nil {
		return nil, err
	}
	p := &posting{
		url: settings.URL, id: m.ID.String(), contentType: cmp.Or(h.ContentType, channel.MediaType(m.Syntax)), at: c.Now(),
		size: m.Size, open: m.Open, header: http.Header{},
	}
	header.SetFields(p.header, h.Fields)
	if !m.Acknowledgement {
		p.header.Set("Idempotency-Key", `"`+p.id+`"`)
	}
	if !m.Acknowledgement || h.FileName != "" {
		p.header.Set("Content-Disposition", header.Disposition(cmp.Or(h.FileName, m.Filename())))
	}
	if name := settings.SigningSecret; name != "" {
		text, err := c.Secret(name)
		if err != nil {
			return nil, err
		}
		key, err := webhookKey(name, text)
		if err != nil {
			return nil, err
		}
		p.keys = [][]byte{key}
	}
	if name := settings.TokenSecret; name != "" {
		token, err := c.Secret(name)
		if err != nil {
			return nil, err
		}
		p.secret = http.Header{"Authorization": {"Bearer " + token}}
	}
	return p, nil
}

// acknowledgementEnding classifies the status that an acknowledgement received. No status is final, because a proxy
// returns the same statuses for limits of its own.
func acknowledgementEnding(status int) outbox.Ending {
	if status == http.StatusRequestEntityTooLarge || status == http.StatusUnprocessableEntity {
		return outbox.Unexplained
	}
	return outbox.TryOn
}
