package targets

import (
	"fmt"
	"net/http"
	"strings"

	"github.com/edigw/edigw/internal/store/outbox"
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
