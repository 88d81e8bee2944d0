// Package httpapi is the ERP adapter that posts each invoice as UBL to a URL, and can look it up at another.
// docs/erp/reference/erp-adapters.md defines the requests and responses.
package httpapi

import (
	"slices"
	"strings"
	"time"

	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/platform/httppool"
)

// The values of the setting key_lifetime that are not durations.
const (
	never   = "none"
	forever = "forever"
)

var keyLifetimes = map[string]time.Duration{"1h": time.Hour, "24h": 24 * time.Hour, "7d": 7 * 24 * time.Hour}

// Kind describes the adapter.
func Kind() adapter.Kind {
	return adapter.Kind{
		Name: "http", Title: "HTTP", Help: "Posts each invoice as UBL with an Idempotency-Key header.",
		Fields: slices.Concat([]adapter.Field{
			{Name: "url", Label: "URL", Type: adapter.URL, Required: true, Place: true, Help: "Receives a POST request for each invoice."},
			{Name: "lookup_url", Label: "Lookup URL", Type: adapter.URL,
				Help: "Says whether the ERP has an invoice, such as https://erp.example/invoices/{id}."},
			{Name: "status_url", Label: "Bulk status URL", Type: adapter.URL, Help: "Returns the status of up to 500 invoices at once."},
			{Name: "block_url", Label: "Block URL", Type: adapter.URL, Help: "Sets or lifts the payment block of an invoice."},
			{Name: "withdraw_url", Label: "Withdrawal URL", Type: adapter.URL, Help: "Cancels an invoice that is no longer released."},
			adapter.ConfirmWithinField,
			adapter.PaymentMeansField,
			{Name: "settle", Label: "Longest processing time", Type: adapter.Duration, Default: "10m",
				Help: "For this long after an uncertain attempt, a lookup cannot prove that the invoice is absent."},
			{Name: "key_lifetime", Label: "The ERP ignores a repeated key for", Type: adapter.Choice, Default: never,
				Choices: []string{never, "1h", "24h", "7d", forever}, Help: "Set it only if the ERP's documentation promises it."},
			{Name: "accept_200", Label: "Status 200 counts as sent", Type: adapter.Choice, Default: "with_key",
				Choices: []string{"with_key", "always"}, Help: "With with_key, only if the response repeats the idempotency key."},
			{Name: "auth", Label: "Authentication", Type: adapter.Choice, Default: "none", Choices: []string{"none", "bearer", "basic", "oauth2"}},
			{Name: "token", Label: "Bearer token", Type: adapter.Secret},
			{Name: "user", Label: "User", Type: adapter.Text, Help: "For basic."},
			{Name: "password", Label: "Password", Type: adapter.Secret, Help: "For basic."},
		}, adapter.TokenFields(), []adapter.Field{
			{Name: "ca", Label: "Trusted certificates", Type: adapter.Certificates, Help: "PEM. They replace the system's root certificates."},
			{Name: "advice_url", Label: "URL for despatch advices", Type: adapter.URL},
			{Name: "advice_lookup_url", Label: "Lookup URL for despatch advices", Type: adapter.URL},
			{Name: "advice_withdraw_url", Label: "Withdrawal URL for despatch advices", Type: adapter.URL},
		}),
		AdviceSettings: map[string]string{"url": "advice_url", "lookup_url": "advice_lookup_url", "withdraw_url": "advice_withdraw_url",
			"status_url": "", "block_url": ""},
		Check: check, Open: open,
	}
}

func check(s adapter.Settings, _ adapter.Env) error {
	for _, f := range [][2]string{{"token", "bearer"}, {"user", "basic"}, {"password", "basic"}} {
		switch field, auth := f[0], f[1]; {
		case s[field] == "" && s["auth"] == auth:
			return &adapter.SettingError{Field: field, Text: "is required if auth is " + auth}
		case s[field] != "" && s["auth"] != auth:
			return &adapter.SettingError{Field: field, Text: "has no effect unless auth is " + auth}
		}
	}
	if err := adapter.CheckTokenFields(s, s["auth"] == "oauth2", "auth is oauth2"); err != nil {
		return err
	}
	if strings.Contains(s["user"], ":") { // RFC 7617 §2
		return &adapter.SettingError{Field: "user", Text: "cannot contain a colon; enter the password separately"}
	}
	if strings.ContainsAny(s["url"], "{}") {
		return &adapter.SettingError{Field: "url", Text: "cannot contain placeholders"}
	}
	if err := checkEntryURLs(s); err != nil {
		return err
	}
	if s["lookup_url"] == "" {
		return nil
	}
	// A partner's text may appear only in the query, where it cannot select another resource.
	path, query, _ := strings.Cut(strings.NewReplacer("{id}", "", "{document_key}", "").Replace(s["lookup_url"]), "?")
	switch {
	case !strings.Contains(s["lookup_url"], "{id}"):
		return &adapter.SettingError{Field: "lookup_url", Text: "must contain {id}, which is replaced by the idempotency key"}
	case strings.ContainsAny(path+strings.NewReplacer("{number}", "", "{vendor_number}", "").Replace(query), "{}"):
		return &adapter.SettingError{Field: "lookup_url", Text: "may contain only {id} and {document_key}, and in its query {number} and {vendor_number}"}
	}
	return nil
}

func open(s adapter.Settings, env adapter.Env) (adapter.Adapter, error) {
	client, err := env.Client(s["ca"])
	if err != nil {
		return nil, err
	}
	// A request on a connection that the server is just closing would be an uncertain attempt. Connections are therefore
	// reused during a backlog, but closed before the usual idle timeouts of servers.
	httppool.Settings(client.Transport).IdleConnTimeout = time.Second
	tokens := adapter.NewTokens(s, env, client)
	return &endpoint{settings: s, env: env, client: client, tokens: tokens}, nil
}
