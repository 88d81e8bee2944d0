package httpapi

// This file has the optional requests about invoices that have been delivered.

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/outbound/channel"
	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/outbox"
)

var settingFor = map[adapter.Ability]string{
	adapter.Confirm: "lookup_url", adapter.ReadInBulk: "status_url", adapter.Withdraw: "withdraw_url", adapter.Block: "block_url",
}

// Can implements adapter.Limited.
func (e *endpoint) Can(a adapter.Ability) bool { return e.settings[settingFor[a]] != "" }

func checkEntryURLs(s adapter.Settings) error {
	switch {
	case s["status_url"] != "" && s["lookup_url"] == "":
		return &adapter.SettingError{Field: "status_url", Text: "requires lookup_url"}
	case strings.ContainsAny(s["status_url"], "{}"):
		return &adapter.SettingError{Field: "status_url", Text: "cannot contain placeholders"}
	}
	for _, field := range []string{"status_url", "withdraw_url", "block_url"} {
		switch {
		case strings.ContainsAny(strings.ReplaceAll(s[field], "{id}", ""), "{}"):
			return &adapter.SettingError{Field: field, Text: "may contain only the placeholder {id}"}
		case s[field] == s["url"]:
			return &adapter.SettingError{Field: field, Text: "must differ from url, where a request creates an invoice"}
		}
	}
	return nil
}

func (e *endpoint) postJSON(ctx context.Context, address string, body map[string]any) (*response, error) {
	authorization, err := e.authorization(ctx)
	if err != nil {
		return nil, notDone(err)
	}
	text, err := json.Marshal(body)
	if err != nil {
		return nil, notDone(err)
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, address, bytes.NewReader(text))
	if err != nil {
		return nil, notDone(withoutURL(err))
	}
	req.Header.Set("Content-Type", "application/json")
	r, err := e.do(req, authorization)
	return r, adapter.Unsent(err)
}

// Statuses implements adapter.StatusReader. It leaves any conclusion that an invoice is absent to Lookup.
func (e *endpoint) Statuses(ctx context.Context, refs []*adapter.Ref) (map[uuid.UUID]adapter.Result, error) {
	keys := make([]uuid.UUID, len(refs))
	for i, ref := range refs {
		keys[i] = ref.ID
	}
	r, err := e.postJSON(ctx, e.address("status_url"), map[string]any{"idempotency_keys": keys})
	if err != nil {
		return nil, err
	}
	var body struct{ Invoices []answer }
	if r.status != http.StatusOK || json.Unmarshal(bytes.TrimPrefix(r.body, []byte("\uFEFF")), &body) != nil || body.Invoices == nil {
		return nil, r.describe(`; expected JSON with the array "invoices" from status_url`)
	}
	results := make(map[uuid.UUID]adapter.Result, len(refs))
	for _, a := range body.Invoices {
		if id, err := uuid.Parse(strings.Trim(a.Key, `"`)); err == nil && a.Found != nil && *a.Found {
			results[id] = a.found()
		}
	}
	return results, nil
}

// found converts an answer that has "found": true.
func (a *answer) found() adapter.Result {
	result := adapter.Result{Presence: adapter.Found, Entry: a.value()}
	if a.Other != nil && result.Entry.Status == documents.Refused {
		result.Other = new(a.Other.value())
	}
	return result
}

// Withdraw implements adapter.Withdrawer. "found": false is no confirmation, because the import may still be pending.
func (e *endpoint) Withdraw(ctx context.Context, ref *adapter.Ref) error {
	return e.change(ctx, "withdraw_url", "withdraw", ref, func(x adapter.Entry) bool { return x.Status == documents.Refused })
}

// SetBlock implements adapter.Blocker.
func (e *endpoint) SetBlock(ctx context.Context, ref *adapter.Ref, blocked bool) error {
	action, want := "unblock", adapter.PaymentAllowed
	if blocked {
		action, want = "block", adapter.PaymentBlocked
	}
	return e.change(ctx, "block_url", action, ref, func(x adapter.Entry) bool { return x.Payment == want && x.Status != documents.Paid })
}

// change asks the ERP to change an entry. It succeeds only if the answer shows the change.
func (e *endpoint) change(ctx context.Context, field, action string, ref *adapter.Ref, shows func(adapter.Entry) bool) error {
	address := strings.ReplaceAll(e.address(field), "{id}", ref.ID.String())
	r, err := e.postJSON(ctx, address, map[string]any{"idempotency_key": ref.ID, "action": action})
	if err != nil {
		return err
	}
	// With %v, a wrong optional URL reaches an operator without pausing the deliveries.
	switch a := r.answerFor(ref); {
	case r.status/100 == 2 && a != nil && shows(a.value()):
		return nil
	case r.status/100 == 2 && !channel.IsWebPage(r.body):
		return fmt.Errorf("%w: %v", outbox.ErrInconclusive, r.describe("; this does not confirm the request to "+action))
	case r.status/100 != 4, r.status == http.StatusRequestTimeout:
		return r.describe("")
	case r.status == http.StatusUnauthorized, r.status == http.StatusTooManyRequests:
		return notDone(r.describe(""))
	}
	return fmt.Errorf("%w: %v", adapter.ErrFinal, r.describe(" to the request to "+action))
}
