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
	"time"

	"github.com/edigw/edigw/internal/usage"
)

// Client asks the API.
type Client struct {
	url, token string
	http       *http.Client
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
		return nil, usage.Errorf("--api requires a token: set --token, EDIGW_TOKEN or EDIGW_TOKEN_FILE; create one with `edigw tokens create`")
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

// NewHTTP trusts what the system trusts; where a certificate file is named,
// that very certificate and no other, whatever name it is for: the gateway's own
// machine is reached as 127.0.0.1.
func NewHTTP(certificate string) (*http.Client, error) {
	t := http.DefaultTransport.(*http.Transport).Clone()
	if certificate != "" {
		text, err := os.ReadFile(certificate)
		if err != nil {
			return nil, err
		}
		block, _ := pem.Decode(text)
		if block == nil {
			return nil, fmt.Errorf("%s holds no PEM certificate", certificate)
		}
		t.TLSClientConfig = &tls.Config{
			MinVersion:         tls.VersionTLS12,
			InsecureSkipVerify: true, // the certificate itself is compared below
			VerifyConnection: func(c tls.ConnectionState) error {
				if len(c.PeerCertificates) == 0 || !bytes.Equal(c.PeerCertificates[0].Raw, block.Bytes) {
					return fmt.Errorf("the certificate shown is not the one in %s", certificate)
				}
				return nil
			},
		}
	}
	// A question is answered soon or not at all; a body may take its time.
	t.ResponseHeaderTimeout = time.Minute
	return &http.Client{Transport: t}, nil
}

// SetResponseTimeout makes the client wait so long for an answer to begin.
func (c *Client) SetResponseTimeout(d time.Duration) {
	if t, ok := c.http.Transport.(*http.Transport); ok {
		t.ResponseHeaderTimeout = d
	}
}

// Do asks and gives the answer's body, which the caller closes. headers are names
// and values.
func (c *Client) Do(ctx context.Context, method, path string, query url.Values, contentType string, body io.Reader, headers ...string) (*http.Response, error) {
	at := c.url + "/api/v1" + path
	if len(query) > 0 {
		at += "?" + query.Encode()
	}
	r, err := http.NewRequestWithContext(ctx, method, at, body)
	if err != nil {
		return nil, err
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
		return nil, fmt.Errorf("%w; is the gateway running there? `edigw doctor` tells more", err)
	}
	if resp.StatusCode < 400 {
		return resp, nil
	}
	return nil, readProblem(resp)
}

// Call gets path and reads the JSON answer into v, if v is not nil; it gives the
// bytes too.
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

func (c *Client) CallBody(ctx context.Context, method, path string, query url.Values, contentType string, body io.Reader, v any, headers ...string) (_ []byte, err error) {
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
		return nil, fmt.Errorf("read the answer: %w", err)
	}
	if v != nil {
		if err := json.Unmarshal(text, v); err != nil {
			return nil, fmt.Errorf("the answer to %s is not what this version expects: %w; are client and gateway of the same version?", path, err)
		}
	}
	return text, nil
}

// IssuePartnerToken has a token made that a partner shows on plain HTTP.
func (c *Client) IssuePartnerToken(ctx context.Context, partner, label string, expires time.Time) (body []byte, token string, err error) {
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
