package targets

import (
	"crypto/hmac"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"
)

// signatureHolds is how far the clock of who signs may be off, as the specification
// proposes: an old request that somebody kept is not taken again.
const signatureHolds = 5 * time.Minute

// Signed verifies the signature and timestamp of a webhook request (Standard Webhooks 1.0.0). The secret must be in
// the format that NewWebhookSecret returns.
func Signed(h http.Header, body []byte, secret string, now time.Time) error {
	key, err := webhookKey("of the webhook", strings.TrimSpace(secret))
	if err != nil {
		return err
	}
	id, stamp := h.Get("webhook-id"), h.Get("webhook-timestamp")
	seconds, err := strconv.ParseInt(stamp, 10, 64)
	if err != nil || id == "" {
		return errors.New("webhook-id or webhook-timestamp is missing: check that the subscription has a secret")
	}
	at := time.Unix(seconds, 0)
	if off := now.Sub(at).Abs(); off > signatureHolds {
		return fmt.Errorf("the signature's timestamp differs from the local time by %s: check the clocks of the gateway and the receiver", off.Round(time.Second))
	}
	want := http.Header{}
	sign(want, id, at, body, [][]byte{key})
	for s := range strings.FieldsSeq(h.Get("webhook-signature")) {
		if hmac.Equal([]byte(s), []byte(want.Get("webhook-signature"))) { // in constant time
			return nil
		}
	}
	return errors.New("no signature matches this secret: check that the gateway has the same secret under the name used in the subscription")
}
