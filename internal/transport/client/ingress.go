package client

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime"
	"net/http"
	"net/url"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/protocol/filetimes"
)

// Result is the outcome of submitting one file.
type Result struct {
	File    string          `json:"file"`
	Status  int             `json:"status,omitempty"`
	Verdict string          `json:"verdict,omitempty"`
	Outcome string          `json:"outcome,omitempty"`
	Error   string          `json:"error,omitempty"`
	Answer  json.RawMessage `json:"answer,omitempty"` // the receipt or problem details

	Times filetimes.Times `json:"-"` // set by the caller, like File
}

// Accepted reports whether the response had a 2xx status.
func (s Result) Accepted() bool { return s.Status >= 200 && s.Status < 300 }

// Ingress submits files to the gateway's HTTP ingress on behalf of one partner. It is safe for concurrent use.
type Ingress struct {
	url, partner, token string
	http                *http.Client

	api   *Client // issued the token; nil if the caller supplied it
	label string  // of the issued token
}

// IngressOptions are the arguments of [OpenIngress].
type IngressOptions struct {
	Partner string
	URL     string // empty selects the gateway in API.DataDir
	Token   string // the partner's token; if empty, a temporary one is issued through API
	API     Endpoint
}

// temporaryTokenLifetime limits the damage if a temporary token is never revoked.
const temporaryTokenLifetime = 24 * time.Hour

// OpenIngress locates the ingress and obtains a partner token. The caller must call [Ingress.Close].
func OpenIngress(ctx context.Context, o IngressOptions) (*Ingress, error) {
	local, err := ReadLocalAccess(o.API.DataDir)
	if err != nil && !isAbsent(err) {
		return nil, err
	}
	in, certificate := &Ingress{url: o.URL, partner: o.Partner, token: o.Token}, ""
	if in.url == "" {
		if err != nil {
			return nil, errors.New("no gateway found on this machine; start one with `edigw serve`, set --data-dir to its data directory, or pass --ingress and --partner-token")
		}
		in.url, certificate = local.Ingress, local.IngressCertificate
	}
	if in.http, err = NewHTTP(certificate); err != nil {
		return nil, err
	}
	in.http.Transport = stallTransport{in.http.Transport, stallTimeout}
	if in.token != "" {
		return in, nil
	}
	if in.api, err = New(o.API); err != nil {
		return nil, fmt.Errorf("a partner token is required (pass --partner-token, or provide API access so that a token can be issued): %w", err)
	}
	now := time.Now().UTC()
	in.label = "ingest " + now.Format("2006-01-02T15:04:05.000000Z")
	if _, in.token, err = in.api.IssuePartnerToken(ctx, o.Partner, in.label, now.Add(temporaryTokenLifetime)); err != nil {
		return nil, err
	}
	return in, nil
}

// Close revokes the token if OpenIngress issued one. It takes no context, because an interrupted run must revoke its
// token too.
func (in *Ingress) Close() error {
	if in.api == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	path := "/partners/" + url.PathEscape(in.partner) + "/tokens/" + url.PathEscape(in.label)
	_, err := in.api.Call(ctx, http.MethodDelete, path, nil, nil, nil)
	return err
}

// Post submits p once and stores the response in s. It sends s.File as the file name and a non-empty messageID as the
// Idempotency-Key. wait is the delay before a retry, or negative if a retry would not help.
func (in *Ingress) Post(ctx context.Context, p *edi.Payload, messageID string, s *Result) (wait time.Duration, err error) {
	const never = -1
	r, err := http.NewRequestWithContext(ctx, http.MethodPost,
		strings.TrimRight(in.url, "/")+"/in/"+url.PathEscape(in.partner), p.Reader(0, p.Size()))
	if err != nil {
		return never, err
	}
	r.ContentLength = p.Size()
	r.Header.Set("Authorization", "Bearer "+in.token)
	r.Header.Set("Content-Type", "application/octet-stream")
	if s.File != "-" {
		r.Header.Set("Content-Disposition", mime.FormatMediaType("attachment", map[string]string{"filename": filepath.Base(s.File)}))
	}
	if messageID != "" {
		r.Header.Set("Idempotency-Key", messageID)
	}
	for pair := range slices.Chunk(s.Times.Headers(), 2) {
		r.Header.Set(pair[0], pair[1])
	}
	resp, err := in.http.Do(r)
	if err != nil {
		if ctx.Err() != nil {
			return never, err
		}
		return time.Second, err // resending is safe, because the gateway deduplicates
	}
	text, err := io.ReadAll(resp.Body)
	if err := errors.Join(err, resp.Body.Close()); err != nil {
		return time.Second, fmt.Errorf("read the response: %w", err)
	}
	s.Status, s.Verdict, s.Answer = resp.StatusCode, resp.Header.Get("Edigw-Verdict"), nil
	var answer struct {
		Outcome string `json:"outcome"`
		Title   string `json:"title"`
		Detail  string `json:"detail"`
	}
	if json.Unmarshal(text, &answer) != nil {
		return never, fmt.Errorf("%s returned %s, which is not an edigw response; check the address", resp.Request.URL.Host,
			resp.Status)
	}
	s.Answer, s.Outcome = text, answer.Outcome
	if s.Accepted() {
		return never, nil
	}
	err = errors.New(strings.TrimSuffix(answer.Title+": "+answer.Detail, ": "))
	if strings.HasPrefix(answer.Detail, answer.Title) {
		err = errors.New(answer.Detail)
	}
	seconds, e := strconv.Atoi(resp.Header.Get("Retry-After"))
	if (resp.StatusCode != http.StatusConflict && resp.StatusCode != http.StatusServiceUnavailable) || e != nil {
		return never, err
	}
	return time.Duration(min(max(seconds, 1), 60)) * time.Second, err
}

// Errors returns the errors in the gateway's receipt, one line each. A file that is partly accepted has some.
func (s Result) Errors() []string { return s.findings(edi.SeverityError) }

// Warnings is like Errors. It omits the warnings about a rejected message, which often follow from its error.
func (s Result) Warnings() []string { return s.findings(edi.SeverityWarning) }

func (s Result) findings(severity edi.Severity) (lines []string) {
	var receipt struct {
		Interchanges []gateway.InterchangeReceipt `json:"interchanges"`
	}
	if json.Unmarshal(s.Answer, &receipt) != nil {
		return nil // no response was received
	}
	for _, ic := range receipt.Interchanges {
		rejected := map[int]bool{}
		for _, f := range ic.Findings {
			if f.Refuses() && f.MessageIndex > 0 {
				rejected[f.MessageIndex] = true
			}
		}
		for _, f := range ic.Findings {
			if f.Severity != severity.String() || !f.Refuses() && rejected[f.MessageIndex] {
				continue
			}
			line := fmt.Sprintf("%s (%s)", f.Message, f.Code)
			if f.Location != nil && f.Location.Line > 0 {
				line = fmt.Sprintf("line %d, column %d: %s", f.Location.Line, f.Location.Column, line)
			} else if f.Location != nil && f.Location.Segment > 0 {
				line = strings.TrimSpace(fmt.Sprintf("segment %d %s", f.Location.Segment, f.Location.Tag)) + ": " + line
			}
			if f.MessageReference != "" {
				line = "message " + f.MessageReference + ": " + line
			}
			lines = append(lines, line)
		}
	}
	return lines
}
