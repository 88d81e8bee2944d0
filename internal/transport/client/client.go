// Package client calls a running gateway: [Client] uses its REST API, and [Ingress] submits files as a partner.
// Without an explicit address, both find the gateway on this machine through its data directory.
package client

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"strings"
	"sync/atomic"
	"time"

	"github.com/edigw/edigw/internal/platform/httppool"
	"github.com/edigw/edigw/internal/platform/usage"
)

// Client calls the gateway's REST API. Methods return a [*Problem] for an error response.
type Client struct {
	url, token string
	http       *http.Client

	// Truncated is set when a response says that a search may have missed matches.
	Truncated atomic.Bool
}

// Endpoint says how to reach the API. If URL is empty, the address and a default token are read from DataDir.
type Endpoint struct {
	URL, Token string
	DataDir    string
}

// New returns a client for the API at e. It does not contact the gateway.
func New(e Endpoint) (*Client, error) {
	at := LocalAccess{URL: e.URL, Token: e.Token}
	if e.URL == "" {
		local, err := ReadLocalAccess(e.DataDir)
		if isAbsent(err) {
			return nil, fmt.Errorf("no gateway found on this machine: %w; start one with `edigw serve`, set --data-dir to its data directory, or pass --api and --token", err)
		}
		if err != nil {
			return nil, err
		}
		at = local
		if at.Token = cmp.Or(e.Token, local.Token); at.Token == "" {
			return nil, usage.Errorf("the gateway on this machine provides no local token: set --token, EDIGW_TOKEN or EDIGW_TOKEN_FILE")
		}
	} else if e.Token == "" {
		return nil, usage.Errorf("--api requires a token: set --token, EDIGW_TOKEN or EDIGW_TOKEN_FILE; create one with `edigw access tokens create`")
	}
	u, err := url.Parse(at.URL)
	if err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https" {
		return nil, usage.Errorf("--api must be a URL such as http://127.0.0.1:8081, not %q", at.URL)
	}
	h, err := NewHTTP(at.Certificate)
	if err != nil {
		return nil, err
	}
	return &Client{url: strings.TrimRight(at.URL, "/"), token: at.Token, http: h}, nil
}

// NewHTTP returns an HTTP client that trusts the system's roots. If certificate names a PEM file, it trusts only that
// certificate and ignores the host name, because the local gateway is reached as 127.0.0.1.
func NewHTTP(certificate string) (*http.Client, error) {
	t := http.DefaultTransport.(*http.Transport).Clone()
	if certificate != "" {
		text, err := os.ReadFile(certificate)
		if err != nil {
			return nil, err
		}
		block, _ := pem.Decode(text)
		if block == nil {
			return nil, fmt.Errorf("%s contains no PEM certificate", certificate)
		}
		t.TLSClientConfig = &tls.Config{
			MinVersion:         tls.VersionTLS12,
			InsecureSkipVerify: true, // VerifyConnection pins the certificate instead
			VerifyConnection: func(c tls.ConnectionState) error {
				if len(c.PeerCertificates) == 0 || !bytes.Equal(c.PeerCertificates[0].Raw, block.Bytes) {
					return fmt.Errorf("the server's certificate does not match %s", certificate)
				}
				return nil
			},
		}
	}
	// Only the headers have a timeout, because a body can be large.
	t.ResponseHeaderTimeout = time.Minute
	return &http.Client{Transport: httppool.New(t)}, nil
}

// SetResponseTimeout sets how long to wait for response headers. The default is one minute.
func (c *Client) SetResponseTimeout(d time.Duration) {
	if t, ok := c.http.Transport.(*httppool.Transport); ok {
		t.Settings.ResponseHeaderTimeout = d
		t.CloseIdleConnections() // they have the old setting
	}
}

// Do sends a request to a path below /api/v1. headers are name-value pairs. The caller must close the response body.
func (c *Client) Do(ctx context.Context, method, path string, query url.Values, contentType string, body io.Reader,
	headers ...string) (*http.Response, error) {
	at := c.url + "/api/v1" + path
	if len(query) > 0 {
		at += "?" + query.Encode()
	}
	r, err := http.NewRequestWithContext(ctx, method, at, body)
	if err != nil {
		return nil, err
	}
	if file, ok := body.(*io.SectionReader); ok {
		r.ContentLength = file.Size()
	}
	r.Header.Set("Authorization", "Bearer "+c.token)
	if contentType != "" {
		r.Header.Set("Content-Type", contentType)
	}
	for i := 0; i+1 < len(headers); i += 2 {
		r.Header.Set(headers[i], headers[i+1])
	}
	resp, err := c.http.Do(r)
	if err != nil {
		return nil, fmt.Errorf("%w; check that the gateway is running, or run `edigw doctor`", err)
	}
	if resp.Header.Get("Edigw-Truncated") != "" { // importing package api for the name would be a cycle
		c.Truncated.Store(true)
	}
	if resp.StatusCode < 400 {
		return resp, nil
	}
	return nil, readProblem(resp)
}

// Call sends send as JSON and decodes the response into v. Either may be nil. It also returns the response body.
func (c *Client) Call(ctx context.Context, method, path string, query url.Values, send, v any) ([]byte, error) {
	var body io.Reader
	contentType := ""
	if send != nil {
		text, err := json.Marshal(send)
		if err != nil {
			return nil, err
		}
		body, contentType = bytes.NewReader(text), "application/json"
	}
	return c.CallBody(ctx, method, path, query, contentType, body, v)
}

// CallBody is like [Client.Call], but sends a body of any content type.
func (c *Client) CallBody(ctx context.Context, method, path string, query url.Values, contentType string, body io.Reader,
	v any, headers ...string) (_ []byte, err error) {
	resp, err := c.Do(ctx, method, path, query, contentType, body, headers...)
	if err != nil {
		return nil, err
	}
	defer func() {
		if e := resp.Body.Close(); err == nil {
			err = e
		}
	}()
	text, err := io.ReadAll(resp.Body)
	if err != nil {
		return nil, fmt.Errorf("read the response: %w", err)
	}
	if v != nil {
		if err := json.Unmarshal(text, v); err != nil {
			return nil, fmt.Errorf("cannot decode the response from %s: %w; check that the client and the gateway are the same version", path, err)
		}
	}
	return text, nil
}

// IssuePartnerToken issues a token for the HTTP ingress. A zero expires means no expiry.
func (c *Client) IssuePartnerToken(
	ctx context.Context, partner, label string, expires time.Time,
) (body []byte, token string, err error) {
	send := map[string]any{"label": label}
	if !expires.IsZero() {
		send["expires_at"] = expires
	}
	var made struct {
		Token string `json:"token"`
	}
	body, err = c.Call(ctx, http.MethodPost, "/partners/"+url.PathEscape(partner)+"/tokens", nil, send, &made)
	return body, made.Token, err
}
