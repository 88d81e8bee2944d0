// Package renewal tests that a partner can renew its signing certificate unannounced without a lost invoice.
package renewal

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/edigw/edigw/bench/peers"
	"github.com/edigw/edigw/bench/site"
	"github.com/edigw/edigw/internal/api"
)

// invoices is the number of invoices that are sent with the renewed key.
const invoices = 20

// Test is one sender's renewal.
type Test struct {
	Name    string // of the sender
	Gateway *site.Keyed
	Tally   *peers.Tally
	Partner string
	Purpose string // of the certificate
	// SendWithNewKey sends the invoices from first to last with a key that it creates, and returns the file of its certificate.
	SendWithNewKey func(ctx context.Context, first, last int64) (certificate string, err error)
}

// Run needs a gateway that has received nothing. It reports the results to the tally.
func (t Test) Run(ctx context.Context) error {
	renewed, err := t.SendWithNewKey(ctx, 1, invoices)
	if err != nil {
		return err
	}
	if _, err := t.SendWithNewKey(ctx, invoices+1, invoices+1); err != nil {
		return err
	}
	row, err := t.row(ctx, invoices+1)
	t.Tally.Says(fmt.Sprintf("%s renews its certificate: %d invoices and 1 of another key are refused", t.Name, invoices),
		errors.Join(err, t.wantDocuments(ctx, 0)))
	if err != nil {
		return nil
	}
	if _, err := t.command(ctx, "partners", "certificates", "add", t.Partner, renewed, "--for", t.Purpose); err != nil {
		return err
	}
	t.Tally.Says(fmt.Sprintf("%s renews its certificate: one action posts the %d invoices once", t.Name, invoices),
		errors.Join(t.resolve(ctx, row, invoices), t.wantDocuments(ctx, invoices)))

	if row, err = t.row(ctx, 1); err == nil {
		_, err = t.command(ctx, "messages", "re-evaluate", t.Partner)
		err = errors.Join(err, t.resolve(ctx, row, 0), t.wantDocuments(ctx, invoices))
	}
	t.Tally.Says(t.Name+" renews its certificate: the request of another key stays refused", err)
	return nil
}

func (t Test) command(ctx context.Context, arguments ...string) ([]byte, error) {
	return t.Gateway.Run(ctx, append([]string{"--data-dir", t.Gateway.Running.DataDir()}, arguments...)...)
}

// row returns the ID of the queue's row of refusals, which must have the given number of requests.
func (t Test) row(ctx context.Context, requests int) (string, error) {
	var items api.Page[api.QueueItem]
	out, err := t.command(ctx, "queue", "--kind", "failure", "-o", "json")
	if err := errors.Join(err, json.Unmarshal(out, &items)); err != nil {
		return "", err
	}
	refusals := slices.DeleteFunc(items.Items, func(item api.QueueItem) bool { return item.Cause != "rejection" })
	if len(refusals) == 0 {
		return "", fmt.Errorf("the queue has no refusal: %s", out)
	}
	var preview api.QueueResolution
	id := refusals[0].ProblemID
	out, err = t.command(ctx, "queue", "resolve", id, "--dry-run", "-o", "json")
	if err := errors.Join(err, json.Unmarshal(out, &preview)); err != nil {
		return "", err
	}
	if preview.Examined != requests || preview.Resolved != 0 {
		return "", fmt.Errorf("the preview is %+v, want %d requests that stay refused", preview, requests)
	}
	return id, nil
}

// resolve takes the action of a row, in which one request must stay.
func (t Test) resolve(ctx context.Context, row string, posted int) error {
	var result api.QueueResolution
	out, failure := t.command(ctx, "queue", "resolve", row, "-o", "json") // it fails because of that request
	if failure == nil || json.Unmarshal(out, &result) != nil || result.Posted != posted || result.Examined-result.Resolved != 1 {
		return errors.Join(fmt.Errorf("the result is %s, want %d posted and 1 left", out, posted), failure)
	}
	return nil
}

// wantDocuments checks that the feed announces n documents, each with a number of its own.
func (t Test) wantDocuments(ctx context.Context, n int64) error {
	for _, sql := range []string{
		`select count(*) from outbox where type = 'document.created'`,
		`select count(distinct number) from document`,
	} {
		if got, err := t.Gateway.Site.Count(ctx, sql); err != nil || got != n {
			return errors.Join(err, fmt.Errorf("%s: got %d, want %d", sql, got, n))
		}
	}
	return nil
}
