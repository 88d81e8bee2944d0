package cli

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/gateway"
	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/cli/sending"
	"github.com/edigw/edigw/internal/outbound"
	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/platform/usage"
	"github.com/edigw/edigw/internal/transport/client"
)

// submitTimeout is how long the gateway may take to validate and store a file. It allows for the largest ones.
const submitTimeout = 30 * time.Minute

// sendCommand submits files for sending to a partner.
type sendCommand struct {
	Files   []string      `arg:"" name:"file" help:"Files to send, in order, or - for standard input."`
	Partner string        `placeholder:"ID" help:"Receiving partner (default: the recipient in the envelope)."`
	Key     string        `placeholder:"KEY" help:"Idempotency key for a single file (default: derived from the file's SHA-256 digest)."`
	DryRun  bool          `help:"Validate the files and print what would be sent. Nothing is stored."`
	Wait    bool          `help:"Wait for the final status, including the functional acknowledgement if one is expected."`
	Timeout time.Duration `default:"5m" placeholder:"TIME" help:"How long --wait waits. Sending continues after the timeout."`
	Retries int           `default:"5" help:"Number of retries after a connection error or an HTTP 503 response."`
	Output  string        `short:"o" enum:"table,json" default:"table" help:"Output format: table or json."`
	connection
}

// sentFile is the result for one file. Either Submission or Error is set.
type sentFile struct {
	File       string          `json:"file"`
	Submission *api.Submission `json:"message,omitempty"`
	Error      string          `json:"error,omitempty"`
	Problem    *client.Problem `json:"problem,omitempty"`
}

// Run submits the files one after another, so that the partner receives them in that order.
func (c *sendCommand) Run(a *app) error {
	switch {
	case c.Key != "" && len(c.Files) > 1:
		return usage.Errorf("--key identifies one submission, but %d files were given", len(c.Files))
	case c.DryRun && (c.Wait || c.Output == "json"):
		return usage.Errorf("--dry-run prints the content that would be sent, so it cannot be combined with --wait or --output json")
	}
	connected, err := a.client(c.connection)
	if err != nil {
		return err
	}
	gw := sending.Client{Client: connected}
	gw.SetResponseTimeout(submitTimeout)
	results, refused := make([]sentFile, len(c.Files)), 0
	for i, name := range c.Files {
		r := &results[i]
		r.File = name
		if r.Submission, err = c.send(a, gw, name); err != nil {
			refused++
			r.Error = err.Error()
			if r.Problem, _ = errors.AsType[*client.Problem](err); r.Problem != nil && len(r.Problem.Findings) > 0 {
				printFileFindings(a, name, r.Problem.Findings)
				err = errors.New("not sent; correct the errors above") // the detail would repeat the first one
			}
			a.progress("edigw: %s: %v", display.Printable(name), err)
		}
	}
	settled := true
	if c.Wait {
		settled = c.await(a, gw, results)
	}
	if !c.DryRun {
		if err := c.print(a, results); err != nil {
			return err
		}
	}
	switch {
	case refused == len(results):
		return &exit{exitFailed, nil}
	case refused > 0:
		return &exit{exitPartly, nil}
	case !settled, slices.ContainsFunc(results, sentFile.troubled):
		return findings()
	}
	return nil
}

// troubled reports whether the message is neither on its way nor successful.
func (r sentFile) troubled() bool {
	fine := []outbound.Status{outbound.Queued, outbound.Sent, outbound.Delivered, outbound.Accepted}
	return r.Submission != nil && !r.Submission.Sending && !slices.Contains(fine, r.Submission.Status)
}

// send submits one file, with retries. It returns nil for a dry run.
func (c *sendCommand) send(a *app, gw sending.Client, name string) (s *api.Submission, err error) {
	p, closeSource, err := a.source(name)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, closeSource()) }()
	key := c.Key
	if key == "" {
		digest, err := p.Digest(0, p.Size())
		if err != nil {
			return nil, err
		}
		key = fmt.Sprintf("sha256:%x", digest)
	}
	for try := 0; ; try++ {
		if c.DryRun {
			err = c.preview(a, gw, name, key, p)
		} else if s, err = gw.Submit(a.ctx, c.Partner, key, p); err == nil {
			printFileFindings(a, name, s.Warnings)
		}
		if !isTemporary(err) || try >= c.Retries || !a.sleep(time.Second<<min(try, 4)) {
			return s, err
		}
	}
}

// isTemporary reports whether a request failed in a way that a retry may resolve.
func isTemporary(err error) bool {
	if p, ok := errors.AsType[*client.Problem](err); ok {
		return p.Status == http.StatusServiceUnavailable
	}
	_, unanswered := errors.AsType[*url.Error](err)
	return unanswered
}

// sleep waits for d, and reports false if the command was interrupted.
func (a *app) sleep(d time.Duration) bool {
	select {
	case <-time.After(d):
		return true
	case <-a.ctx.Done():
		return false
	}
}

func (c *sendCommand) preview(a *app, gw sending.Client, name, key string, p *edi.Payload) (err error) {
	resp, err := gw.Preview(a.ctx, c.Partner, key, p)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, resp.Body.Close()) }()
	if _, err := io.Copy(a.stdout, resp.Body); err != nil {
		return fmt.Errorf("the download was interrupted: %w; try again", err)
	}
	for _, warning := range resp.Header.Values(api.WarningHeader) {
		a.progress("%s", display.Printable(name+": warning: "+strings.Trim(warning, `"`)))
	}
	switch resp.Header.Get(api.SubmissionHeader) {
	case string(outbound.Held):
		a.progress("%s: would be held, because it may repeat an earlier document", display.Printable(name))
	case "repeated":
		a.progress("%s: already submitted; this is the stored content", display.Printable(name))
	}
	return nil
}

func printFileFindings(a *app, name string, list []gateway.Finding) {
	for _, f := range list {
		text := f.Code + ": " + f.Message
		if f.Location != nil {
			text = (&edi.Error{Code: f.Code, Text: f.Message, Location: *f.Location}).Error()
		}
		a.progress("%s", display.Printable(name+": "+f.Severity+": "+text))
	}
}

// await updates the messages until nothing more is expected for them, and reports whether that happened in time.
func (c *sendCommand) await(a *app, gw sending.Client, results []sentFile) (settled bool) {
	deadline, settled := time.Now().Add(c.Timeout), true
	for _, r := range results {
		if r.Submission == nil {
			continue
		}
		var err error
		if r.Submission.Message, err = gw.Await(a.ctx, r.Submission.Message, deadline); err != nil {
			settled = false
			a.progress("%s: stopped waiting: %v; run `edigw outbound messages show %s` later", display.Printable(r.File), err, r.Submission.ID)
		}
	}
	return settled
}

func (c *sendCommand) print(a *app, results []sentFile) error {
	if c.Output == "json" {
		return a.json(map[string]any{"files": results})
	}
	var rows [][]string
	var notes []string
	for _, r := range results {
		m := r.Submission
		if m == nil {
			continue
		}
		submission := "new"
		if m.Repeated {
			submission = "repeated"
		}
		rows = append(rows, []string{r.File, submission, string(m.Status), m.Partner, m.Type, m.Number, cmp.Or(m.ControlReference, "-"), m.ID.String()})
		for _, cause := range outboundCauses(m.Message) {
			notes = append(notes, r.File+": "+cause)
		}
	}
	if len(rows) == 0 {
		return nil
	}
	if err := a.table([]string{"FILE", "SUBMISSION", "STATUS", "PARTNER", "TYPE", "NUMBER", "CONTROL", "ID"}, rows); err != nil {
		return err
	}
	for _, note := range notes {
		a.progress("%s", display.Printable(note))
	}
	return nil
}
