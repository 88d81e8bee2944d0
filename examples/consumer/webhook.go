package main

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"strconv"
	"strings"
	"time"
)

// webhook receives events signed according to Standard Webhooks 1.0.0.
type webhook struct {
	consumer *consumer
	secrets  [][]byte // any of them may have signed a request
	now      func() time.Time
}

// tolerance is the maximum age of a signature. It limits replay attacks.
const tolerance = 5 * time.Minute

// maxEvent limits the size of a request body, in bytes.
const maxEvent = 1 << 20

// readSecrets parses space-separated secrets, each "whsec_" followed by base64.
func readSecrets(text string) (secrets [][]byte, err error) {
	for s := range strings.FieldsSeq(text) {
		key, err := base64.StdEncoding.DecodeString(strings.TrimPrefix(s, "whsec_"))
		if err != nil || len(key) < 24 {
			return nil, errors.New("each secret in WEBHOOK_SECRETS must be \"whsec_\" followed by a base64 key, as printed by `edigw subscriptions secret`")
		}
		secrets = append(secrets, key)
	}
	if len(secrets) == 0 {
		return nil, errors.New("WEBHOOK_SECRETS is not set, so requests cannot be authenticated")
	}
	return secrets, nil
}

// ServeHTTP consumes one event. Status 204 confirms it, 400 makes edigw park it, and other errors cause a retry.
func (h *webhook) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, maxEvent))
	if err != nil {
		http.Error(w, "cannot read the request body", http.StatusBadRequest)
		return
	}
	if err := h.verify(r.Header, body); err != nil {
		http.Error(w, err.Error(), http.StatusUnauthorized)
		return
	}
	e, err := readEvent(body)
	if err == nil && e.ID != r.Header.Get("webhook-id") {
		err = errors.New("webhook-id does not match the event ID")
	}
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	if err := h.consumer.consume(r.Context(), e, nil); err != nil {
		slog.Warn("could not process an event; edigw will retry", "err", err)
		http.Error(w, "try again", http.StatusServiceUnavailable)
		return
	}
	w.WriteHeader(http.StatusNoContent)
}

// verify checks that the body was recently signed with one of the secrets.
func (h *webhook) verify(header http.Header, body []byte) error {
	id, stamp := header.Get("webhook-id"), header.Get("webhook-timestamp")
	seconds, err := strconv.ParseInt(stamp, 10, 64)
	if err != nil || id == "" {
		return errors.New("webhook-id and webhook-timestamp are required")
	}
	if off := h.now().Sub(time.Unix(seconds, 0)).Abs(); off > tolerance {
		return fmt.Errorf("the signature timestamp is off by %s: check both clocks", off.Round(time.Second))
	}
	for _, secret := range h.secrets {
		mac := hmac.New(sha256.New, secret)
		_, _ = io.WriteString(mac, id+"."+stamp+".") // hash writes cannot fail
		_, _ = mac.Write(body)
		want := mac.Sum(nil)
		for s := range strings.FieldsSeq(header.Get("webhook-signature")) {
			encoded, ok := strings.CutPrefix(s, "v1,")
			got, err := base64.StdEncoding.DecodeString(encoded)
			if ok && err == nil && hmac.Equal(got, want) { // in constant time
				return nil
			}
		}
	}
	return errors.New("no signature matches a configured secret")
}
