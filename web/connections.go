package web

import (
	"context"
	"errors"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/edigw/edigw/accounts"
	"github.com/edigw/edigw/internal/display"
	"github.com/edigw/edigw/internal/source"
	"github.com/edigw/edigw/outbox"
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

// check rejects values that the spec does not refer to.
func (s Secrets) check() error {
	for name := range s.Values {
		if !outbox.IsStored(name) || !slices.ContainsFunc(s.Uses, func(u outbox.SecretUse) bool { return u.Name == name }) {
			return &SecretError{"secret_values", "each key must be a secret that the settings refer to: " +
				"stored:NAME, or header: followed by a header name in lower case"}
		}
	}
	return nil
}

// audited returns the detail of an audit entry, which names the entered secrets but omits their values.
func (s Secrets) audited(spec any) map[string]any {
	detail := map[string]any{"spec": spec}
	if len(s.Values) > 0 {
		detail["secrets_entered"] = slices.Sorted(maps.Keys(s.Values))
	}
	return detail
}

// withSecrets extends a change to a subscription or source so that it also stores the secrets. If one was entered, it
// runs revise, which makes the gateways reconnect.
func (c *call) withSecrets(do outbox.Change, s Secrets, revise outbox.Change) outbox.Change {
	steps := []outbox.Change{do, c.api.Connections.StoreSecrets(s)}
	if len(s.Values) > 0 {
		steps = slices.Insert(steps, 0, revise)
	}
	return outbox.All(steps...)
}

// subscriptionRequest is the body that creates, updates or tests a subscription.
type subscriptionRequest struct {
	outbox.Spec
	SecretValues map[string]string `json:"secret_values,omitempty"`
}

// sourceRequest is the body that creates, updates or tests a source.
type sourceRequest struct {
	source.Spec
	SecretValues map[string]string `json:"secret_values,omitempty"`
}

// connectionTest is the result of testing a subscription or source.
type connectionTest struct {
	OK      bool   `json:"ok"`
	Failure string `json:"failure,omitempty"`
}

func (c *call) testSubscription() error {
	spec, secrets, err := c.readSubscription()
	if err != nil {
		return err
	}
	return c.test("subscription.tested", spec.Name, secrets.audited(spec), func() error {
		return c.api.Connections.TestSubscription(c.ctx(), spec, secrets)
	})
}

func (c *call) testSource() error {
	spec, secrets, err := c.readSource()
	if err != nil {
		return err
	}
	return c.test("source.tested", spec.Name, secrets.audited(spec), func() error {
		return c.api.Connections.TestSource(c.ctx(), &spec, secrets)
	})
}

// maxFailure bounds the description of a failed test, in bytes.
const maxFailure = 2000

// test writes the audit entry, runs a test and replies with its result.
func (c *call) test(action, name string, detail any, run func() error) error {
	if err := c.api.Change(c.ctx(), c.who, accounts.Entry{Action: action, Subject: name}, detail, outbox.All()); err != nil {
		return err
	}
	err := run()
	if _, invalid := errors.AsType[*SecretError](err); invalid {
		return secretProblem(err)
	}
	if err == nil {
		return c.reply(http.StatusOK, connectionTest{OK: true})
	}
	text := display.Printable(strings.Join(strings.Fields(err.Error()), " "))
	return c.reply(http.StatusOK, connectionTest{Failure: strings.ToValidUTF8(text[:min(len(text), maxFailure)], "")})
}

// backfilled is the result of a backfill.
type backfilled struct {
	Queued int64 `json:"queued"`
}

func (c *call) backfillSubscription() error {
	name, err := c.path("subscription")
	if err != nil {
		return err
	}
	var request struct {
		Since time.Time `json:"since,omitzero"`
	}
	if err := c.decode(&request); err != nil {
		return err
	}
	var result backfilled
	detail := map[string]any{"since": request.Since, "queued": &result.Queued}
	if err := c.change("subscription.backfilled", name, "", outbox.Backfill(name, request.Since, &result.Queued), detail); err != nil {
		return err
	}
	return c.reply(http.StatusOK, result)
}

// secretProblem maps a *SecretError to a problem.
func secretProblem(err error) error {
	if invalid, ok := errors.AsType[*SecretError](err); ok {
		return &problem{Status: http.StatusUnprocessableEntity, Type: "invalid-configuration", Detail: invalid.Error(),
			Faults: []fault{{Key: invalid.Key, Detail: invalid.Text}}}
	}
	return err
}
