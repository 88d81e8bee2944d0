package cli

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/goccy/go-yaml"

	"github.com/edigw/edigw/internal/display"
	"github.com/edigw/edigw/internal/usage"
	"github.com/edigw/edigw/partners"
	"github.com/edigw/edigw/web"
)

type partnersTest struct {
	Partner     string `arg:"" help:"Partner ID."`
	File        string `arg:"" optional:"" help:"File to test, or - for standard input."`
	Certificate string `placeholder:"FILE" help:"TLS, signing or encryption certificate to test, in PEM or DER."`
	MessageID   string `name:"message-id" placeholder:"ID" help:"Idempotency-Key to use when testing the file."`
	Output      string `short:"o" enum:"table,json" default:"table" help:"Output format: table or json."`
	connection
}

// testResult is the response of POST /partners/{id}/test.
type testResult struct {
	State       string `json:"state"`
	Certificate *struct {
		Subject     string    `json:"subject"`
		Fingerprint string    `json:"sha256_fingerprint"`
		From        time.Time `json:"valid_from"`
		Until       time.Time `json:"valid_until"`
		Purposes    []struct {
			Purpose string `json:"purpose"`
			Taken   bool   `json:"taken"`
			Label   string `json:"label"`
			Reason  string `json:"reason"`
			Detail  string `json:"detail"`
		} `json:"purposes"`
	} `json:"certificate"`
	Delivery *struct {
		Status  int             `json:"status"`
		Verdict string          `json:"verdict"`
		Outcome string          `json:"outcome"`
		Rules   []string        `json:"rules"`
		Detail  string          `json:"detail"`
		Receipt json.RawMessage `json:"receipt"`
		AS2     *web.TriedAS2   `json:"as2"`
	} `json:"delivery"`
}

// Run reports a finding if the file would be rejected or the certificate is not accepted for any purpose.
func (c *partnersTest) Run(a *app) error {
	send := map[string]any{}
	if c.File != "" {
		text, err := a.readAll(c.File)
		if err != nil {
			return err
		}
		send["payload"] = text
		if c.MessageID != "" {
			send["message_id"] = c.MessageID
		}
	}
	if c.Certificate != "" {
		text, err := os.ReadFile(c.Certificate)
		if err != nil {
			return err
		}
		cert, err := partners.ParseCertificate(text)
		if err != nil {
			return fmt.Errorf("%s %w", c.Certificate, err)
		}
		send["certificate"] = partners.EncodeCertificate(cert)
	}
	if len(send) == 0 {
		return usage.Errorf("specify a file or --certificate")
	}
	api, err := a.client(c.connection)
	if err != nil {
		return err
	}
	var answer testResult
	body, err := api.Call(a.ctx, http.MethodPost, "/partners/"+url.PathEscape(c.Partner)+"/test", nil, send, &answer)
	if err != nil {
		return err
	}
	if c.Output == "json" {
		err = a.rawJSON(body)
	} else {
		err = answer.print(a)
	}
	if err == nil && !answer.passed() {
		err = findings()
	}
	return err
}

// readAll reads a file, or standard input, into memory.
func (a *app) readAll(name string) ([]byte, error) {
	if name == "-" {
		return io.ReadAll(a.stdin)
	}
	return os.ReadFile(name)
}

func (t *testResult) passed() bool {
	taken := t.Certificate == nil
	if t.Certificate != nil {
		for _, p := range t.Certificate.Purposes {
			taken = taken || p.Taken
		}
	}
	return taken && (t.Delivery == nil || t.Delivery.Status < 300)
}

func (t *testResult) print(a *app) error {
	var b bytes.Buffer
	if c := t.Certificate; c != nil {
		fmt.Fprintf(&b, "certificate %s\n  fingerprint  %s\n  valid        %s to %s\n", display.Printable(c.Subject),
			c.Fingerprint, formatTime(c.From), formatTime(c.Until))
		for _, p := range c.Purposes {
			if p.Taken {
				fmt.Fprintf(&b, "  %-12s accepted as %q\n", p.Purpose, display.Printable(p.Label))
			} else {
				fmt.Fprintf(&b, "  %-12s not accepted: %s\n", p.Purpose, display.Printable(p.Detail))
			}
		}
	}
	if d := t.Delivery; d != nil {
		fmt.Fprintf(&b, "the response would be %d: %s", d.Status, d.Outcome)
		if d.Verdict != "" {
			fmt.Fprintf(&b, ", %s (%s)", d.Verdict, strings.Join(d.Rules, ", "))
		}
		fmt.Fprintln(&b)
		if d.Detail != "" {
			fmt.Fprintf(&b, "  %s\n", display.Printable(d.Detail))
		}
		if len(d.Receipt) > 0 {
			text, err := yaml.JSONToYAML(d.Receipt)
			if err != nil {
				return err
			}
			for line := range strings.Lines(string(text)) {
				fmt.Fprintf(&b, "  %s\n", display.Printable(strings.TrimRight(line, "\n")))
			}
		}
		if v := d.AS2; v != nil {
			printAS2Test(&b, v)
		}
		fmt.Fprintln(&b, "dry run: nothing was stored")
	}
	_, err := a.stdout.Write(b.Bytes())
	return err
}

// printAS2Test prints the MDN that the partner would receive.
func printAS2Test(b *bytes.Buffer, v *web.TriedAS2) {
	if v.Failure != "" {
		fmt.Fprintf(b, "the AS2 test could not run: %s\n", display.Printable(v.Failure))
		return
	}
	fmt.Fprintf(b, "the AS2 response would be %s\n", display.Printable(cmp.Or(v.Disposition, "503")))
	for _, s := range slices.Concat(v.Steps, v.Errors) {
		fmt.Fprintf(b, "  %s\n", display.Printable(s))
	}
}
