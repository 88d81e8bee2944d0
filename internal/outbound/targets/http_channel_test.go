package targets

import (
	"bytes"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/outbound/channel"
	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/partners"
)

func TestHTTPChannel(t *testing.T) {
	const invoice, token = "<Invoice/>", "a-long-bearer-token"
	secrets := map[string]string{"token": token, "signing": NewWebhookSecret()}
	guard, err := NewGuard([]string{"127.0.0.1"})
	if err != nil {
		t.Fatal(err)
	}
	c := &HTTPChannel{Guard: guard, Client: guard.Client(0), Now: time.Now, Secret: func(name string) (string, error) { return secrets[name], nil }}
	m := &channel.Message{ID: uuid.New(), Syntax: "xml", Type: "UBL-INVOICE"}
	m.Size, m.Open = int64(len(invoice)), func() io.Reader { return io.MultiReader(strings.NewReader(invoice)) }
	send := func(handler http.HandlerFunc) (channel.Receipt, error) {
		s := httptest.NewServer(handler)
		defer s.Close()
		if handler == nil {
			s.Close()
		}
		settings := &partners.HTTPSend{URL: s.URL + "/in?key=x", TokenSecret: "token", SigningSecret: "signing"}
		return c.Send(t.Context(), &partners.Partner{Send: partners.Sending{HTTP: settings}}, m)
	}

	receipt, err := send(func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err := errors.Join(err, Signed(r.Header, body, secrets["signing"], time.Now())); err != nil || string(body) != invoice || r.ContentLength != m.Size {
			t.Errorf("got %q of length %d, %v", body, r.ContentLength, err)
		}
		for name, want := range map[string]string{
			"Idempotency-Key": `"` + m.ID.String() + `"`, "Authorization": "Bearer " + token, "Content-Type": "application/xml",
			"Content-Disposition": `attachment; filename="UBL-INVOICE-` + m.ID.String() + `.xml"`,
		} {
			if got := r.Header.Get(name); got != want {
				t.Errorf("%s is %q, want %q", name, got, want)
			}
		}
		http.Error(w, "receipt 7 for "+token, http.StatusCreated)
	})
	if err != nil || !receipt.Confirmed || !strings.HasSuffix(receipt.Address, "/in") ||
		!bytes.HasPrefix(receipt.Evidence, []byte("Status: 201\r\n")) || !bytes.HasSuffix(receipt.Evidence, []byte("\r\n\r\nreceipt 7 for [redacted]\n")) {
		t.Errorf("got %+v with %q, %v", receipt, receipt.Evidence, err)
	}

	if _, err := send(nil); !errors.Is(err, outbox.ErrNotDone) {
		t.Errorf("no connection: %v", err)
	}
	for body, confirmed := range map[string]bool{"OK": true, "<result>stored</result>": true, "\n<!DOCTYPE html><title>Sign in</title>": false} {
		receipt, err := send(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", "text/html")
			_, _ = io.WriteString(w, body) // a failure shows in the result
		})
		if receipt.Confirmed != confirmed || errors.Is(err, outbox.ErrInconclusive) == confirmed {
			t.Errorf("%q: confirmed %t, %v", body, receipt.Confirmed, err)
		}
	}
	if _, err := send(func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, strings.Repeat("<style></style>", 400)+"Duplicate invoice", http.StatusBadRequest)
	}); !errors.Is(err, outbox.ErrInconclusive) {
		t.Errorf("a long error page that reports a duplicate: %v", err)
	}
	var mayHaveArrived error
	for status, want := range map[int]error{
		0: mayHaveArrived, 409: mayHaveArrived, 500: mayHaveArrived, 504: mayHaveArrived,
		302: mayHaveArrived, 303: mayHaveArrived, 503: mayHaveArrived,
		406: mayHaveArrived, 424: mayHaveArrived, 499: mayHaveArrived,
		401: outbox.ErrNotDone, 404: outbox.ErrNotDone, 408: outbox.ErrNotDone, 429: outbox.ErrNotDone,
		400: outbox.ErrFinal, 413: outbox.ErrFinal, 422: outbox.ErrFinal,
	} {
		receipt, err := send(func(w http.ResponseWriter, r *http.Request) {
			if status == 0 {
				panic(http.ErrAbortHandler)
			}
			if _, err := io.Copy(io.Discard, r.Body); err != nil {
				t.Error(err)
			}
			w.WriteHeader(status)
		})
		for _, class := range []error{outbox.ErrNotDone, outbox.ErrFinal} {
			if err == nil || errors.Is(err, class) != (class == want) || receipt.Confirmed {
				t.Errorf("status %d: got %v, want %v", status, err, want)
			}
		}
	}
}
