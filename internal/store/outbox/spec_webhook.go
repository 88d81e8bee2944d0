package outbox

import (
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/edigw/edigw/internal/protocol/header"
)

// WebhookSpec configures a Standard Webhooks receiver.
type WebhookSpec struct {
	URL string `json:"url" yaml:"url"`
	// Secrets names the signing secrets. Requests carry one signature for each secret, so list both the old and the
	// new secret during a rotation.
	Secrets []string `json:"secrets" yaml:"secrets"`
	Timeout string   `json:"timeout" yaml:"timeout"`           // per request
	CA      string   `json:"ca,omitempty" yaml:"ca,omitempty"` // PEM; replaces the system's root certificates

	// Headers names additional request headers, such as Authorization. Each value is the secret HeaderSecret(name).
	Headers []string `json:"headers,omitempty" yaml:"headers,omitempty"`
	// IncludeDocument adds the document, as it is just before sending, to the data of document events.
	IncludeDocument bool `json:"include_document,omitempty" yaml:"include_document,omitempty"`
}

func (w *WebhookSpec) complete(fault faultFunc) error {
	u, err := url.Parse(w.URL)
	switch {
	case err != nil || u.Host == "" || u.Scheme != "https" && u.Scheme != "http":
		return fault("webhook.url", "must be a URL like https://erp.example/edigw, not %q", w.URL)
	case header.HasInvalidPort(w.URL):
		return fault("webhook.url", header.PortRule)
	case u.User != nil:
		return fault("webhook.url", "must not contain a user name or password: use an Authorization header instead")
	case u.Fragment != "":
		return fault("webhook.url", "must not have a fragment (#…), because fragments are not sent to the server")
	case len(w.Secrets) == 0 || len(w.Secrets) > 5:
		return fault("webhook.secrets", "must name 1 to 5 secrets, not %d; create one with `edigw subscriptions secret`", len(w.Secrets))
	}
	for _, name := range w.Secrets {
		if !IsSecretName(name) {
			return fault("webhook.secrets", "%q is not a valid secret name; use a name such as \"erp-2026\", not the secret itself", redact(name))
		}
	}
	if err := w.checkHeaders(fault); err != nil {
		return err
	}
	if err := checkCertificates(w.CA, "webhook.ca", u.Scheme == "https", "use an https:// URL", fault); err != nil {
		return err
	}
	return completeDuration(&w.Timeout, defaultTimeout, time.Second, 5*time.Minute, "webhook.timeout", fault)
}

// MaxHeaders is the largest number of entries in WebhookSpec.Headers.
const MaxHeaders = 10

// reservedHeaders are set by the gateway or control the connection (RFC 9110 §7.6.1).
var reservedHeaders = []string{
	"connection", "content-encoding", "content-length", "content-type", "expect", "host", "keep-alive",
	"proxy-authorization", "proxy-connection", "te", "traceparent", "trailer", "transfer-encoding", "upgrade",
	"webhook-id", "webhook-signature", "webhook-timestamp",
}

func (w *WebhookSpec) checkHeaders(fault faultFunc) error {
	if len(w.Headers) > MaxHeaders {
		return fault("webhook.headers", "must name at most %d headers, not %d", MaxHeaders, len(w.Headers))
	}
	for i, name := range w.Headers {
		switch {
		case !headerName.MatchString(name): // not quoted, because it may include the value
			return fault("webhook.headers", "entry %d must be a header name such as Authorization, without its value", i+1)
		case slices.Contains(reservedHeaders, strings.ToLower(name)):
			return fault("webhook.headers", "%s is set by the gateway; remove it", name)
		case slices.ContainsFunc(w.Headers[:i], func(earlier string) bool { return strings.EqualFold(earlier, name) }):
			return fault("webhook.headers", "%s is listed twice", name)
		}
	}
	return nil
}
