package targets

import (
	"fmt"
	"net/http"
	"strings"

	"github.com/edigw/edigw/outbox"
)

// headers returns the configured request headers with their values.
func (w *Webhook) headers() (http.Header, error) {
	h := http.Header{}
	for _, name := range w.Headers {
		value, err := w.Secret(outbox.HeaderSecret(name))
		if err != nil {
			return nil, err
		}
		h.Set(name, value)
	}
	return h, nil
}

// redact removes the values of secret headers from a response that repeats them. It also removes the credentials that
// follow an authentication scheme such as Bearer (RFC 9110 §11.4).
func redact(text string, secret http.Header) string {
	for _, values := range secret {
		for _, value := range values {
			for _, part := range []string{value, value[strings.LastIndexByte(value, ' ')+1:]} {
				if part != "" {
					text = strings.NewReplacer(part, "[redacted]", strings.ReplaceAll(part, "/", `\/`), "[redacted]").Replace(text)
				}
			}
		}
	}
	return text
}

// CheckSecret returns an error if value cannot serve as the given secret. The error does not contain the value.
func CheckSecret(use outbox.SecretUse, value string) error {
	header, isHeader := strings.CutPrefix(use.Name, outbox.HeaderPrefix)
	switch {
	case value == "" || len(value) > maxSecret:
		return fmt.Errorf("the value must have 1 to %d bytes", maxSecret)
	case isHeader && strings.ContainsFunc(value, func(r rune) bool { return r < ' ' || r > '~' }):
		return fmt.Errorf("the value of %s must be one line of ASCII characters", header)
	case use.Key == "webhook.secrets":
		_, err := webhookKey(use.Name, value)
		return err
	}
	return nil
}
