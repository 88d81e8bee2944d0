package cli

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime"
	"net"
	"net/http"
	"os"
	"sync"
	"time"

	"github.com/edigw/edigw/internal/outbound/targets"
	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/platform/usage"
)

// subscriptionsReceive is a test receiver for webhooks. It verifies and prints events but does not store them.
type subscriptionsReceive struct {
	Secret string `arg:"" placeholder:"FILE" help:"File that contains the webhook secret."`
	Listen string `default:"127.0.0.1:9000" placeholder:"ADDRESS" help:"Listen address."`
	Answer int    `default:"204" placeholder:"STATUS" help:"HTTP status to return for correctly signed events. Use 503 to cause a retry, or 422 to reject the event so that the gateway parks it."`
	Output string `short:"o" enum:"table,json" default:"table" help:"Output format: table (one line per event) or json (the full event)."`
}

// maxEvent is the size limit of an event, in bytes.
const maxEvent = 1 << 20

func (c *subscriptionsReceive) Run(a *app) error {
	secret, err := os.ReadFile(c.Secret)
	if err != nil {
		return fmt.Errorf("%w; create a secret file with `edigw subscriptions secret > %s`", err, c.Secret)
	}
	if c.Answer < 200 || c.Answer > 599 {
		return usage.Errorf("--answer must be a status from 200 to 599, not %d", c.Answer)
	}
	ln, err := net.Listen("tcp", c.Listen)
	if err != nil {
		return fmt.Errorf("%w; choose another address with --listen", err)
	}
	log := a.logger("text", "info")
	s := &http.Server{Handler: c.handler(a, string(secret)), ReadTimeout: 10 * time.Second}
	ended := make(chan error, 1)
	go func() { ended <- s.Serve(ln) }()
	log.Info("ready", "webhook", "http://"+ln.Addr().String()+"/", "answers", c.Answer)
	select {
	case err := <-ended:
		return err
	case <-a.ctx.Done():
		ctx, cancel := context.WithTimeout(context.WithoutCancel(a.ctx), 2*time.Second)
		defer cancel()
		err := s.Shutdown(ctx)
		if e := <-ended; !errors.Is(e, http.ErrServerClosed) {
			err = errors.Join(err, e)
		}
		return err
	}
}

// handler prints each correctly signed event.
func (c *subscriptionsReceive) handler(a *app, secret string) http.Handler {
	var showing sync.Mutex
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, maxEvent))
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		showing.Lock()
		defer showing.Unlock()
		if err := targets.Signed(r.Header, body, secret, time.Now()); err != nil {
			a.progress("rejected: %v", err)
			http.Error(w, err.Error(), http.StatusUnauthorized)
			return
		}
		if err := c.show(a, r.Header, body); err != nil {
			a.progress("%v", err)
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		w.WriteHeader(c.Answer)
	})
}

// showOriginal describes a file from a subscription to originals.
func (c *subscriptionsReceive) showOriginal(a *app, partner string, h http.Header, body []byte) error {
	_, disposition, err := mime.ParseMediaType(h.Get("Content-Disposition"))
	if err != nil {
		return fmt.Errorf("invalid Content-Disposition: %w", err)
	}
	if c.Output == "json" {
		return json.NewEncoder(a.stdout).Encode(map[string]any{"partner": partner, "filename": disposition["filename"], "bytes": len(body)})
	}
	_, err = fmt.Fprintf(a.stdout, "original  %s  %s  %d bytes\n", display.Printable(partner), display.Printable(disposition["filename"]), len(body))
	return err
}

func (c *subscriptionsReceive) show(a *app, h http.Header, body []byte) error {
	if partner := h.Get(targets.PartnerHeader); partner != "" {
		return c.showOriginal(a, partner, h, body)
	}
	var e struct {
		ID      string `json:"id"`
		Type    string `json:"type"`
		Subject string `json:"subject"`
		Time    string `json:"time"`
	}
	if err := json.Unmarshal(body, &e); err != nil {
		return fmt.Errorf("the request body is not an event: %w", err)
	}
	if c.Output == "json" {
		var line bytes.Buffer
		if err := json.Compact(&line, body); err != nil {
			return err
		}
		return a.rawJSON(line.Bytes())
	}
	_, err := fmt.Fprintf(a.stdout, "%s  %s  %s  %s\n", display.Printable(e.Time), display.Printable(e.Type),
		display.Printable(e.Subject), display.Printable(e.ID))
	return err
}
