package web

import (
	"context"
	"testing"

	"github.com/edigw/edigw/internal/source"
	"github.com/edigw/edigw/outbox"
)

// offlineConnections stands in for the server's implementation, which test/browser exercises.
type offlineConnections struct{}

func (offlineConnections) StoreSecrets(Secrets) outbox.Change { return outbox.All() }

func (offlineConnections) TestSubscription(context.Context, outbox.Spec, Secrets) error { return nil }

func (offlineConnections) TestSource(context.Context, *source.Spec, Secrets) error { return nil }

func (offlineConnections) NewSigningSecret() string { return "whsec_generated" }

func (offlineConnections) ExportDir() string { return "" }

func TestEveryConnectionFieldHasALabel(t *testing.T) {
	t.Parallel()
	for _, side := range []*connectionSide{destinations, sources} {
		for _, kind := range side.kinds {
			for _, f := range side.fields(kind) {
				if f.text("field", side) == "" {
					t.Errorf("%s: %s has no label", side.param, f.Key)
				}
				if f.IsSecret() && !outbox.IsSecretName(f.secretName()) {
					t.Errorf("%s: %s is not a valid secret name", side.param, f.secretName())
				}
			}
		}
	}
}
