package apiserver

import (
	"errors"
	"net/http"
	"slices"
	"strings"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/backend"
	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/store/accounts"
	"github.com/edigw/edigw/internal/store/outbox"
)

// withSecrets extends a change to a subscription or source so that it also stores the secrets. If one was entered, it
// runs revise, which makes the gateways reconnect.
func (c *call) withSecrets(do outbox.Change, s backend.Secrets, revise outbox.Change) outbox.Change {
	steps := []outbox.Change{do, c.api.Connections.StoreSecrets(s)}
	if len(s.Values) > 0 {
		steps = slices.Insert(steps, 0, revise)
	}
	return outbox.All(steps...)
}

func (c *call) testSubscription() error {
	spec, secrets, err := c.readSubscription()
	if err != nil {
		return err
	}
	return c.test("subscription.tested", spec.Name, secrets.Audited(spec), func() error {
		return c.api.Connections.TestSubscription(c.ctx(), spec, secrets)
	})
}

func (c *call) testSource() error {
	spec, secrets, err := c.readSource()
	if err != nil {
		return err
	}
	return c.test("source.tested", spec.Name, secrets.Audited(spec), func() error {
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
	if _, invalid := errors.AsType[*backend.SecretError](err); invalid {
		return secretProblem(err)
	}
	if err == nil {
		return c.reply(http.StatusOK, api.ConnectionTest{OK: true})
	}
	text := display.Printable(strings.Join(strings.Fields(err.Error()), " "))
	return c.reply(http.StatusOK, api.ConnectionTest{Failure: strings.ToValidUTF8(text[:min(len(text), maxFailure)], "")})
}

func (c *call) backfillSubscription() error {
	name, err := c.path("subscription")
	if err != nil {
		return err
	}
	var request api.BackfillRequest
	if err := c.decode(&request); err != nil {
		return err
	}
	var result api.BackfillResult
	detail := map[string]any{"since": request.Since, "queued": &result.Queued}
	do := outbox.ReducingSkipped(name, outbox.Backfill(name, request.Since, &result.Queued))
	if err := c.change("subscription.backfilled", name, "", do, detail); err != nil {
		return err
	}
	return c.reply(http.StatusOK, result)
}

// secretProblem maps a *SecretError to a problem.
func secretProblem(err error) error {
	if invalid, ok := errors.AsType[*backend.SecretError](err); ok {
		return &api.Problem{Status: http.StatusUnprocessableEntity, Type: "invalid-configuration", Detail: invalid.Error(),
			Faults: []api.Fault{{Key: invalid.Key, Detail: invalid.Text}}}
	}
	return err
}
