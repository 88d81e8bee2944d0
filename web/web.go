// Package web serves the operations listener: the console, the API under /api/v1, metrics and health checks.
//
// It is the public face of four internal packages: api (request and response types), apiserver (routes and handlers),
// console (pages) and backend (the services that they work on).
package web

import (
	"context"
	"net/http"

	"github.com/edigw/edigw/accounts"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/api/apiserver"
	"github.com/edigw/edigw/internal/api/backend"
	"github.com/edigw/edigw/internal/console"
	"github.com/edigw/edigw/internal/transport/source"
	"github.com/edigw/edigw/outbox"
)

// API holds the stores and operations that the listener works on. See [backend.Services] for its fields.
type API backend.Services

// Handler returns the handler of the operations listener.
func (a *API) Handler() http.Handler { return console.Handler(apiserver.New((*backend.Services)(a))) }

const (
	// Prefix is the path prefix of every route.
	Prefix = api.Prefix
	// ProblemBase is the prefix of every problem type.
	ProblemBase = api.ProblemBase
	// SSOCallbackPath is the console path to which the OpenID provider redirects.
	SSOCallbackPath = console.SSOCallbackPath
	// OutlineBytes is the number of payload bytes that an [Outline] covers.
	OutlineBytes = apiserver.OutlineBytes
)

// The kinds of query parameters.
const (
	Text    = apiserver.Text
	Time    = apiserver.Time
	Day     = apiserver.Day
	Decimal = apiserver.Decimal
	Whole   = apiserver.Whole
	Digest  = apiserver.Digest
	ID      = apiserver.ID
	Cursor  = apiserver.Cursor
	Limit   = apiserver.Limit
)

var (
	// Routes lists every API operation with its required role.
	Routes = apiserver.Routes
	// Pages lists every console page with its required role.
	Pages = console.Pages
	// Titles maps each problem type of the API to its title.
	Titles = api.Titles
	// ErrUnsigned indicates that there is no key with which to sign an evidence manifest.
	ErrUnsigned = backend.ErrUnsigned
)

type (
	// Route is one API operation.
	Route = apiserver.Route
	// Parameter is a query parameter that a route accepts.
	Parameter = apiserver.Parameter
	// Kind is the type of a query parameter.
	Kind = apiserver.Kind
	// Page is a console page or form action.
	Page = console.Page

	// Check is a readiness check.
	Check = backend.Check
	// Connections tests subscriptions and sources, and stores their secrets.
	Connections = backend.Connections
	// Front describes the ingress as it appears on a connection sheet.
	Front = backend.Front
	// Secrets are the secrets of one subscription or source.
	Secrets = backend.Secrets
	// SecretError reports a secret that is invalid or has to be entered.
	SecretError = backend.SecretError
	// Signature is the signature of an evidence manifest.
	Signature = backend.Signature

	// Outline is part of a payload, split into segments.
	Outline = api.Outline
	// OutlineSegment is a segment, or text between segments.
	OutlineSegment = api.OutlineSegment
	// OutlineText is raw text of a segment.
	OutlineText = api.OutlineText
	// OutlineValue is a non-empty value of a segment.
	OutlineValue = api.OutlineValue
	// Setting is the effective value of one process setting.
	Setting = api.Setting
	// SheetAS2 holds the AS2 settings on a connection sheet.
	SheetAS2 = api.SheetAS2
	// SheetAS2Send describes outbound AS2 to the partner.
	SheetAS2Send = api.SheetAS2Send
	// SheetAS4 holds the AS4 settings on a connection sheet.
	SheetAS4 = api.SheetAS4
	// SheetAS4Send describes outbound AS4 to the partner.
	SheetAS4Send = api.SheetAS4Send
	// SheetKey is a gateway certificate on a connection sheet.
	SheetKey = api.SheetKey
	// TriedAS2 is the result of an AS2 dry run.
	TriedAS2 = api.TriedAS2
)

// LinkURL returns the console URL at which a user opens the given account link.
func LinkURL(console string, l accounts.Link) string { return apiserver.LinkURL(console, l) }

// LoopbackHost returns the host and port of a URL that only the local machine can reach, and "" for any other URL.
func LoopbackHost(address string) string { return console.LoopbackHost(address) }

// RunChecks runs the checks that affect readiness and returns their results by name.
func RunChecks(ctx context.Context, checks []Check) map[string]error {
	return apiserver.RunChecks(ctx, checks)
}

// SourceSecrets returns the secrets of a source.
func SourceSecrets(spec *source.Spec, values map[string]string) Secrets {
	return backend.SourceSecrets(spec, values)
}

// SubscriptionSecrets returns the secrets of a subscription.
func SubscriptionSecrets(spec *outbox.Spec, values map[string]string) Secrets {
	return backend.SubscriptionSecrets(spec, values)
}
