package server

import (
	"bytes"
	"context"
	"crypto/x509"
	"encoding/pem"
	"strings"
	"time"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/backend"
	"github.com/edigw/edigw/partners"
	"github.com/edigw/edigw/partners/keys"
)

// publicEndpoint describes the gateway for the partners' connection details. It uses functions because the listeners
// start later.
func (s *Server) publicEndpoint(store *keys.Store) backend.Front {
	c := &s.config
	return backend.Front{
		URL: func() string {
			if c.PublicURL != "" {
				return strings.TrimRight(c.PublicURL, "/")
			}
			return s.Access.Ingress
		},
		Certificate: func() *x509.Certificate {
			if s.ingress == nil || s.ingress.pair == nil {
				return nil
			}
			pair, err := s.ingress.pair.get(nil)
			if err != nil {
				return nil // unreachable: get falls back to the last valid certificate
			}
			return pair.Leaf
		},
		MaxBody: c.MaxBody, MaxAS2: c.as2Limits().MaxSecured(),
		Keys: func(ctx context.Context, organisation string) ([]api.SheetKey, error) {
			list, err := store.List(ctx)
			if err != nil {
				return nil, err
			}
			var ours []api.SheetKey
			for _, k := range list {
				now := time.Now()
				if k.Organisation != organisation || k.Retired != nil || !now.Before(k.End()) {
					continue
				}
				published := []*keys.Certificate{k.Present(now)}
				if next := k.Next(now); next != nil && next != published[0] {
					published = append(published, next)
				}
				for _, c := range published {
					var b bytes.Buffer
					for _, cert := range c.Chain {
						if err := pem.Encode(&b, &pem.Block{Type: "CERTIFICATE", Bytes: cert.Raw}); err != nil {
							return nil, err
						}
					}
					from, until := c.Window()
					if k.From.After(from) {
						from = k.From
					}
					if k.Until != nil && k.Until.Before(until) {
						until = *k.Until
					}
					ours = append(ours, api.SheetKey{Label: k.Label, Purposes: k.Purposes,
						Fingerprint: partners.Fingerprint(c.Leaf()), From: from.UTC(), Until: until.UTC(), PEM: b.String()})
				}
			}
			return ours, nil
		},
	}
}
