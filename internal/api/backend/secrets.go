package backend

import (
	"context"
	"maps"
	"slices"

	"github.com/edigw/edigw/internal/store/outbox"
	"github.com/edigw/edigw/internal/transport/source"
)

// Connections tests subscriptions and sources, and stores their secrets.
type Connections interface {
	// StoreSecrets returns the change that replaces an owner's stored secrets. It fails with a *SecretError if a value
	// is invalid or missing, or was entered for another endpoint.
	StoreSecrets(Secrets) outbox.Change
	// TestSubscription sends a test event and returns the cause of a failure.
	TestSubscription(context.Context, outbox.Spec, Secrets) error
	// TestSource connects to a source without receiving anything and returns the cause of a failure.
	TestSource(context.Context, *source.Spec, Secrets) error
	// NewSigningSecret returns a random webhook secret.
	NewSigningSecret() string
	// ExportDir returns the directory that contains folder destinations, or "" if there is none.
	ExportDir() string
}

// Secrets are the secrets of one subscription or source.
type Secrets struct {
	Owner  string
	Uses   []outbox.SecretUse
	Values map[string]string // newly entered, by secret name
}

// SubscriptionSecrets returns the secrets of a subscription.
func SubscriptionSecrets(spec *outbox.Spec, values map[string]string) Secrets {
	return Secrets{"subscription/" + spec.Name, spec.Secrets(), values}
}

// SourceSecrets returns the secrets of a source.
func SourceSecrets(spec *source.Spec, values map[string]string) Secrets {
	return Secrets{"source/" + spec.Name, spec.Secrets(), values}
}

// SecretError reports a secret that is invalid or has to be entered.
type SecretError struct {
	Key  string // dotted path of the setting
	Text string
}

// Error returns the setting and the text.
func (e *SecretError) Error() string { return e.Key + ": " + e.Text }

// Check rejects values that the spec does not refer to.
func (s Secrets) Check() error {
	for name := range s.Values {
		if !outbox.IsStored(name) || !slices.ContainsFunc(s.Uses, func(u outbox.SecretUse) bool { return u.Name == name }) {
			return &SecretError{"secret_values", "each key must be a secret that the settings refer to: " +
				"stored:NAME, or header: followed by a header name in lower case"}
		}
	}
	return nil
}

// Audited returns the detail of an audit entry, which names the entered secrets but omits their values.
func (s Secrets) Audited(spec any) map[string]any {
	detail := map[string]any{"spec": spec}
	if len(s.Values) > 0 {
		detail["secrets_entered"] = slices.Sorted(maps.Keys(s.Values))
	}
	return detail
}
