package httpapi

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"
	"github.com/shopspring/decimal"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/outbound/channel"
	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/protocol/httpbody"
	"github.com/edigw/edigw/internal/store/documents"
	"github.com/edigw/edigw/internal/store/outbox"
)

type endpoint struct {
	settings adapter.Settings
	env      adapter.Env
	client   *http.Client
	tokens   *adapter.Tokens
}

// Close closes the idle connections.
func (e *endpoint) Close() error {
	e.client.CloseIdleConnections()
	return nil
}

// answer is the JSON object with which the ERP describes an invoice.
type answer struct {
	Key   string `json:"idempotency_key"`
	Found *bool  `json:"found"`
	entry
	Other *entry `json:"other"`

	age time.Duration // spent in a cache
}

type entry struct {
	ID       scalar `json:"id"`
	Number   scalar `json:"number"`
	Status   scalar `json:"status"`
	Total    scalar `json:"total"`
	Currency scalar `json:"currency"`
	Note     scalar `json:"note"`
	Blocked  scalar `json:"blocked"`
	Vendor   scalar `json:"vendor_number"`
	Tax      scalar `json:"tax"`
	DueDate  scalar `json:"due_date"`
}

// scalar is a JSON string, or the text of another JSON value.
type scalar string

// UnmarshalJSON implements json.Unmarshaler.
func (s *scalar) UnmarshalJSON(text []byte) error {
	var value string
	if json.Unmarshal(text, &value) != nil {
		value = string(text)
	}
	*s = scalar(fmt.Sprintf("%.400s", display.Printable(strings.TrimSpace(value))))
	return nil
}

// value converts the entry. A status or total that cannot be read is named in Unreadable.
func (x *entry) value() adapter.Entry {
	out := adapter.Entry{ID: string(x.ID), Number: string(x.Number), Currency: string(x.Currency), Note: string(x.Note)}
	unreadable := func(field string, value scalar) {
		out.Unreadable = strings.TrimSpace(fmt.Sprintf("%s %s %.30q", out.Unreadable, field, value))
	}
	if status := documents.Reported(strings.ToLower(string(x.Status))); slices.Contains(documents.Reports, status) {
		out.Status = status
	} else if status != "" {
		unreadable("status", x.Status)
	}
	if plainDecimal.MatchString(string(x.Total)) {
		out.Total = model.NumberOf(decimal.RequireFromString(string(x.Total)))
	} else if x.Total != "" {
		unreadable("total", x.Total)
	}
	// An ERP may have used these names for something else before they were defined, so other forms are ignored.
	out.VendorNumber = string(x.Vendor)
	if plainDecimal.MatchString(string(x.Tax)) {
		out.Tax = model.NumberOf(decimal.RequireFromString(string(x.Tax)))
	}
	if _, err := time.Parse(time.DateOnly, string(x.DueDate)); err == nil {
		out.DueDate = string(x.DueDate)
	}
	switch x.Blocked {
	case "true":
		out.Payment = adapter.PaymentBlocked
	case "false":
		out.Payment = adapter.PaymentAllowed
	}
	return out
}

var plainDecimal = regexp.MustCompile(`^-?\d{1,18}(\.\d{1,18})?$`)

// answerFor returns the body if it is an answer about ref, or nil. A wrong URL or a maintenance page does not repeat
// the key.
func (r *response) answerFor(ref *adapter.Ref) *answer {
	var a answer
	if json.Unmarshal(bytes.TrimPrefix(r.body, []byte("\uFEFF")), &a) != nil || !isKeyOf(ref, a.Key) {
		return nil
	}
	return &a
}

// contradicts reports whether the body is a JSON object that denies the invoice or names another key.
func (r *response) contradicts(ref *adapter.Ref) bool {
	var a struct {
		Key   scalar `json:"idempotency_key"`
		Found scalar `json:"found"`
	}
	return json.Unmarshal(bytes.TrimPrefix(r.body, []byte("\uFEFF")), &a) == nil &&
		(a.Found != "" && a.Found != "true" || a.Key != "" && !isKeyOf(ref, string(a.Key)))
}

func isKeyOf(ref *adapter.Ref, key string) bool {
	return strings.EqualFold(strings.Trim(key, `"`), ref.ID.String())
}

// keyConflict matches the rejection of a key that the server knows with other content, for which the Idempotency-Key
// draft specifies status 422, and which some servers report with 400.
var keyConflict = regexp.MustCompile(`(?is)idempoten.{0,200}\b(?:re-?use|used|in use|same|different|mismatch|conflict)|` +
	`\b(?:re-?use|same|different|mismatch|conflict).{0,60}idempoten|idempotency_?error`)

func notDone(err error) error { return fmt.Errorf("%w: %w", adapter.ErrNotDone, err) }

// Deliver implements adapter.Adapter.
func (e *endpoint) Deliver(ctx context.Context, invoice *adapter.Invoice) (adapter.Entry, error) {
	authorization, err := e.authorization(ctx)
	if err == nil && e.settings["key_lifetime"] != never { // the note costs a commit
		err = noteFirstAttempt(ctx, &invoice.Ref)
	}
	if err != nil {
		return adapter.Entry{}, notDone(err)
	}
	traced, left := httpbody.Left(ctx)
	req, err := http.NewRequestWithContext(traced, http.MethodPost, e.address("url"), bytes.NewReader(invoice.UBL))
	if err != nil {
		return adapter.Entry{}, notDone(withoutURL(err))
	}
	req.GetBody = nil // otherwise net/http repeats a request with an Idempotency-Key, and does not report it
	req.Header.Set("Content-Type", "application/xml")
	req.Header.Set("Content-Disposition", `attachment; filename="`+invoice.ID.String()+`.xml"`)
	req.Header.Set("Idempotency-Key", `"`+invoice.ID.String()+`"`)
	req.Header.Set("Edigw-Document-Key", invoice.Key.String())
	if invoice.Still != nil {
		if err := invoice.Still(ctx); err != nil {
			return adapter.Entry{}, err
		}
	}
	r, err := e.do(req, authorization)
	switch {
	case err == nil:
		return e.judge(r, &invoice.Ref)
	case left() || ctx.Err() != nil: // after a cancellation, the transport may still be writing
		return adapter.Entry{}, err
	}
	return adapter.Entry{}, notDone(err)
}

// judge interprets the response to a delivery.
func (e *endpoint) judge(r *response, ref *adapter.Ref) (adapter.Entry, error) {
	success, page := r.status/100 == 2, channel.IsWebPage(r.body)
	switch a := r.answerFor(ref); {
	case a != nil && success && (a.Found == nil || *a.Found), a != nil && r.status == http.StatusConflict && a.Found != nil && *a.Found:
		entry := a.value()
		entry.Confirmed = r.status != http.StatusAccepted || a.Found != nil // 202 promises nothing (RFC 9110 §15.3.3)
		return entry, nil
	case a == nil && !page && !r.contradicts(ref) &&
		(slices.Contains([]int{201, 202, 204}, r.status) || r.status == 200 && !r.cut && e.settings["accept_200"] == "always"):
		return adapter.Entry{}, nil
	case success:
		return adapter.Entry{}, r.describe("; this does not confirm the invoice, so check url and accept_200")
	case httpbody.Taken(r.status):
		return adapter.Entry{}, r.describe("")
	case !channel.RejectsRequest(r.status), page && r.status != http.StatusRequestEntityTooLarge:
		return adapter.Entry{}, notDone(r.describe(""))
	case a != nil && a.Found != nil && *a.Found, a == nil && keyConflict.Match(r.body):
		return adapter.Entry{}, channel.Inconclusive(r.describe("; the ERP knows this key, so it may have an earlier version"))
	case r.cut, channel.MentionsDuplicate(string(r.body)), e.settings["lookup_url"] == "" && !ref.Attempted.IsZero():
		return adapter.Entry{}, channel.Inconclusive(r.describe("; the ERP may have an earlier copy"))
	}
	return adapter.Entry{}, fmt.Errorf("%w: %w", adapter.ErrFinal, r.describe(""))
}

// noteFirstAttempt records when the ERP can first have seen the key, from which the key's lifetime counts.
func noteFirstAttempt(ctx context.Context, ref *adapter.Ref) error {
	if ref.Remember == nil || len(ref.Notes) > 0 && !ref.Attempted.IsZero() {
		return nil
	}
	return ref.Remember(ctx, []string{time.Now().UTC().Format(time.RFC3339)})
}

// repeatable reports whether the ERP will still know the key at the end of a further attempt.
func (e *endpoint) repeatable(ref *adapter.Ref) bool {
	lifetime := e.settings["key_lifetime"]
	if len(ref.Notes) == 0 { // after a restore, the key may stand for another version of the invoice
		return false
	}
	first, err := time.Parse(time.RFC3339, ref.Notes[0])
	return err == nil && (lifetime == forever || lifetime != never && time.Since(first)+adapter.Timeout < keyLifetimes[lifetime])
}

// Lookup implements adapter.Adapter.
func (e *endpoint) Lookup(ctx context.Context, ref *adapter.Ref) (adapter.Result, error) {
	if e.settings["lookup_url"] == "" {
		if e.repeatable(ref) {
			return adapter.Result{Presence: adapter.Repeatable}, nil
		}
		return adapter.Result{Presence: adapter.CannotTell}, nil
	}
	wait := time.Until(ref.Attempted.Add(e.settings.Duration("settle"))) // before the ERP forms its answer
	a, err := e.ask(ctx, ref)
	if err != nil {
		return adapter.Result{}, fmt.Errorf("look up the invoice: %w", err)
	}
	if !ref.Attempted.IsZero() {
		wait += a.age
	}
	switch {
	case *a.Found:
		return a.found(), nil
	case wait > 0 && a.Other == nil && e.repeatable(ref):
		return adapter.Result{Presence: adapter.Repeatable}, nil
	case wait > 0:
		return adapter.Result{}, &outbox.RetryError{After: wait, Err: adapter.ErrSettling}
	case a.Other != nil:
		return adapter.Result{Presence: adapter.Other, Entry: a.Other.value()}, nil
	}
	return adapter.Result{Presence: adapter.Absent}, nil
}

// ask returns an answer in which Found is set.
func (e *endpoint) ask(ctx context.Context, ref *adapter.Ref) (*answer, error) {
	authorization, err := e.authorization(ctx)
	if err != nil {
		return nil, err
	}
	address := strings.NewReplacer("{id}", ref.ID.String(), "{document_key}", ref.Key.String(),
		"{number}", escape(ref.Number), "{vendor_number}", escape(ref.VendorNumber)).Replace(e.address("lookup_url"))
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return nil, withoutURL(err)
	}
	req.Header.Set("Cache-Control", "no-cache, no-store")
	r, err := e.do(req, authorization)
	if err != nil {
		return nil, err
	}
	switch a := r.answerFor(ref); {
	case r.status != http.StatusOK && r.status != http.StatusNotFound:
		return nil, r.describe("")
	case a == nil || a.Found == nil || *a.Found && r.status != http.StatusOK:
		return nil, r.describe(`; expected JSON with "idempotency_key" and "found", so check lookup_url`)
	default:
		a.age = r.age()
		return a, nil
	}
}

// Test implements adapter.Tester. It never posts, because that could create an invoice.
func (e *endpoint) Test(ctx context.Context) (string, error) {
	if e.settings["lookup_url"] == "" {
		if _, err := e.authorization(ctx); err != nil {
			return "", err
		} else if e.settings["auth"] == "oauth2" {
			return "An access token was issued. Without a lookup URL, the ERP itself was not contacted.", nil
		}
		return "Without a lookup URL, the ERP cannot be tested before the first invoice.", nil
	}
	id := uuid.New()
	a, err := e.ask(ctx, &adapter.Ref{ID: id, Key: id, Number: id.String()})
	if err != nil {
		return "", err
	}
	if *a.Found {
		return "", errors.New("the lookup URL reports an invoice that does not exist, so no invoice would be delivered")
	}
	return "The lookup URL answers correctly for an unknown invoice.", nil
}
