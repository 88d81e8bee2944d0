package targets

import (
	"bytes"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"crypto/tls"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/edigw/edigw/internal/outbound/channel"
	"github.com/edigw/edigw/internal/platform/httppool"
	"github.com/edigw/edigw/internal/platform/secrecy"
	"github.com/edigw/edigw/internal/platform/tracing"
	"github.com/edigw/edigw/internal/store/outbox"
)

// Webhook posts each event as a CloudEvent, signed according to Standard Webhooks 1.0.0
// (https://www.standardwebhooks.com). webhook-id is the event ID, which is the same on every attempt.
type Webhook struct {
	URL     string
	Names   []string      // names of the secrets; requests carry one signature for each
	Timeout time.Duration // per request
	CA      string        // PEM; empty means the system's root certificates
	Secret  func(name string) (string, error)
	Guard   *Guard
	Now     func() time.Time

	// Headers names additional request headers. Their values are secrets; see outbox.HeaderSecret.
	Headers []string
	// Data, if not nil, returns the data to send in place of the event's own.
	Data func(context.Context, *outbox.Record) ([]byte, error)
	// Original, if not nil, returns the file to send in place of the event.
	Original func(context.Context, *outbox.Record) (*Original, error)

	client *http.Client
}

// answerKept is how much of an answer the delivery log keeps, in bytes; answerRead how
// much is read of it, so that the connection can be used again.
const (
	answerKept = 500
	answerRead = 64 << 10
)

// Open validates the URL and the secrets, and returns the sink.
func (w *Webhook) Open() (outbox.Sink, error) {
	if err := w.Guard.Private(w.URL); err != nil {
		return outbox.Sink{}, err
	}
	if _, err := w.keys(); err != nil {
		return outbox.Sink{}, err
	}
	if _, err := w.headers(); err != nil {
		return outbox.Sink{}, err
	}
	secure, err := trusting(w.CA)
	if err != nil {
		return outbox.Sink{}, fmt.Errorf("ca: %w", err)
	}
	w.client = w.Guard.client(w.Timeout, secure)
	return outbox.Sink{Send: w.send, Close: w.client.CloseIdleConnections}, nil
}

// Private returns an error if address does not use HTTPS and its host is not on the allow-list.
func (g *Guard) Private(address string) error {
	u, err := url.Parse(address)
	if err != nil {
		return err
	}
	if u.Scheme != "https" && !g.Allows(u.Hostname()) {
		return fmt.Errorf("%s is not an https URL, so requests would be unencrypted: use https, or list the host in --allow-targets", address)
	}
	return nil
}

// Client returns an HTTP client that enforces the egress policy and trusts the system's root certificates.
func (g *Guard) Client(timeout time.Duration) *http.Client {
	return g.client(timeout, &tls.Config{MinVersion: tls.VersionTLS12})
}

// client makes one that trusts whom secure says.
func (g *Guard) client(timeout time.Duration, secure *tls.Config) *http.Client {
	transport := &http.Transport{
		DialContext: g.dialHTTP, Proxy: nil, // with Proxy, the policy would check only the proxy's address
		TLSClientConfig: secure, TLSHandshakeTimeout: 10 * time.Second, ForceAttemptHTTP2: true,
		MaxIdleConnsPerHost: 64, IdleConnTimeout: 90 * time.Second, MaxResponseHeaderBytes: 64 << 10, DisableCompression: true,
		WriteBufferSize: 32 << 10, // an event with its document then takes one write
	}
	return &http.Client{Transport: httppool.New(transport), Timeout: timeout,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
}

// keys reads the secrets anew, so that one can be replaced while the gateway runs.
func (w *Webhook) keys() (keys [][]byte, err error) {
	for _, name := range w.Names {
		text, err := w.Secret(name)
		if err != nil {
			return nil, err
		}
		key, err := webhookKey(name, text)
		if err != nil {
			return nil, err
		}
		keys = append(keys, key)
	}
	return keys, nil
}

func (w *Webhook) send(ctx context.Context, batch []*outbox.Record) (sent int, log []outbox.Attempt, err error) {
	for _, r := range batch {
		a := outbox.Attempt{Event: r.ID, At: w.Now()}
		began := time.Now()
		err := w.post(ctx, r, &a)
		a.Took = time.Since(began)
		if err != nil {
			a.Failure = err.Error()
		}
		log = append(log, a)
		if err != nil {
			return sent, log, err
		}
		sent++
	}
	return sent, log, nil
}

func (w *Webhook) post(ctx context.Context, r *outbox.Record, a *outbox.Attempt) error {
	keys, err := w.keys()
	if err != nil {
		return err
	}
	headers, err := w.headers()
	if err != nil {
		return err
	}
	p := &posting{url: w.URL, id: r.PublishedID().String(), at: a.At, keys: keys, header: http.Header{}, secret: headers}
	if parent := r.TraceHeader(); parent != "" {
		p.header.Set(tracing.Header, parent)
	}
	post := w.postEvent
	if w.Original != nil {
		post = w.postOriginal
	}
	resp, err := post(ctx, r, p)
	a.Status, a.Answer = resp.status, answerText(resp.body)
	return err
}

// postEvent completes p with the CloudEvent of r, and sends it.
func (w *Webhook) postEvent(ctx context.Context, r *outbox.Record, p *posting) (_ response, err error) {
	if w.Data != nil {
		extended := *r
		if extended.Body, err = w.Data(ctx, r); err != nil {
			return response{}, err
		}
		r = &extended
	}
	body := r.AppendCloudEvent(nil)
	p.contentType = outbox.CloudEventType + "; charset=utf-8"
	p.size, p.open = int64(len(body)), func() io.Reader { return bytes.NewReader(body) }
	return p.send(ctx, w.client)
}

// posting is an outbound POST request.
type posting struct {
	url, id, contentType string
	at                   time.Time
	size                 int64
	open                 func() io.Reader // returns the body from its start
	keys                 [][]byte         // signing keys; empty means unsigned
	header               http.Header      // additional headers
	secret               http.Header      // additional headers, whose values must not be logged
}

// response is the answer to a posting, with secrets redacted. Its status is 0 if there was none.
type response struct {
	status int
	header http.Header
	body   []byte // at most answerRead bytes
}

// send makes the request. If there is a response, the error is that of judged.
func (p *posting) send(ctx context.Context, client *http.Client) (response, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, p.url, p.open())
	if err != nil {
		return response{}, err
	}
	req.ContentLength = p.size
	if err := signStream(req.Header, p.id, p.at, p.open, p.keys); err != nil {
		return response{}, err
	}
	req.Header.Set("Content-Type", p.contentType)
	req.Header.Set("User-Agent", "edigw")
	maps.Copy(req.Header, p.secret)
	maps.Copy(req.Header, p.header)
	if p.header.Get("Idempotency-Key") != "" {
		req.GetBody = nil // otherwise net/http repeats a request that may have arrived, and does not report it
	}
	resp, err := client.Do(req)
	if err != nil {
		if u, ok := errors.AsType[*url.Error](err); ok {
			err = u.Err // without the address, whose query may be a secret
		}
		return response{}, err
	}
	defer func() { _ = resp.Body.Close() }()                     // read-only
	text, _ := io.ReadAll(io.LimitReader(resp.Body, answerRead)) // the status decides, even if the body is cut off
	secrets := secrecy.Of(p.url, p.header)
	for _, values := range p.secret {
		secrets = secrets.With(values...)
	}
	text = []byte(secrets.Remove(string(text)))
	resp.Header.Set("Location", secrecy.URL(secrets.Remove(resp.Header.Get("Location"))))
	return response{resp.StatusCode, resp.Header, text}, judged(resp)
}

// sign is like signStream, for a body in memory.
func sign(h http.Header, id string, at time.Time, body []byte, keys [][]byte) {
	_ = signStream(h, id, at, func() io.Reader { return bytes.NewReader(body) }, keys) // reading cannot fail
}

// signStream sets the headers of Standard Webhooks. Each signature covers id.timestamp.body.
func signStream(h http.Header, id string, at time.Time, open func() io.Reader, keys [][]byte) error {
	h.Set("webhook-id", id)
	if len(keys) == 0 {
		return nil
	}
	timestamp := strconv.FormatInt(at.Unix(), 10)
	signatures := make([]string, len(keys))
	for i, key := range keys {
		mac := hmac.New(sha256.New, key)
		_, _ = io.WriteString(mac, id+"."+timestamp+".") // a hash never fails
		if _, err := io.Copy(mac, open()); err != nil {
			return err
		}
		signatures[i] = "v1," + base64.StdEncoding.EncodeToString(mac.Sum(nil))
	}
	h.Set("webhook-timestamp", timestamp)
	h.Set("webhook-signature", strings.Join(signatures, " "))
	return nil
}

// judged says what an answer means. Only what names this very event's content as the
// fault refuses it; a door that is shut, or at another place, is shut for all.
func judged(resp *http.Response) error {
	code := resp.StatusCode
	status := fmt.Sprintf("the server returned %d %s", code, http.StatusText(code))
	switch {
	case code/100 == 2:
		return nil
	case code == http.StatusGone:
		return fmt.Errorf("%w: %s", outbox.ErrGone, status)
	case outbox.ForGood(code):
		return fmt.Errorf("%w: %s", outbox.ErrRefused, status)
	case code/100 == 3:
		return fmt.Errorf("%s with a redirect to %q: redirects are not followed; configure that URL instead", status, resp.Header.Get("Location"))
	}
	return channel.RetryAfter(errors.New(status), resp.Header)
}

// answerText is the beginning of an answer as text that can be kept.
func answerText(b []byte) string {
	if len(b) > answerKept {
		b = b[:answerKept]
	}
	return strings.Map(func(r rune) rune {
		if r == 0 || r == '\uFFFD' {
			return '?'
		}
		return r
	}, strings.ToValidUTF8(string(b), "?"))
}
