package cli

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strings"

	"github.com/goccy/go-yaml"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/platform/usage"
	"github.com/edigw/edigw/partners"
)

type partnersTest struct {
	Partner     string `arg:"" help:"Partner ID."`
	File        string `arg:"" optional:"" help:"File to test, or - for standard input."`
	Certificate string `placeholder:"FILE" help:"TLS, signing or encryption certificate to test, in PEM or DER."`
	MessageID   string `name:"message-id" placeholder:"ID" help:"Idempotency-Key to use when testing the file."`
	Output      string `short:"o" enum:"table,json" default:"table" help:"Output format: table or json."`
	connection
}

// Run reports a finding if the file would be rejected or the certificate is not accepted for any purpose.
func (c *partnersTest) Run(a *app) error {
	var send api.Trial
	if c.File != "" {
		text, err := a.readAll(c.File)
		if err != nil {
			return err
		}
		send.Payload, send.MessageID = text, c.MessageID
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
		send.Certificate = partners.EncodeCertificate(cert)
	}
	if c.File == "" && c.Certificate == "" {
		return usage.Errorf("specify a file or --certificate")
	}
	var answer api.TrialResult
	body, err := a.call(c.connection, http.MethodPost, "/partners/"+url.PathEscape(c.Partner)+"/test", nil, send, &answer)
	if err != nil {
		return err
	}
	if c.Output == "json" {
		err = a.rawJSON(body)
	} else {
		err = printTrial(a, &answer)
	}
	if err == nil && !trialPassed(&answer) {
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

func trialPassed(t *api.TrialResult) bool {
	taken := t.Certificate == nil
	if t.Certificate != nil {
		for _, p := range t.Certificate.Purposes {
			taken = taken || p.Taken
		}
	}
	return taken && (t.Delivery == nil || t.Delivery.Status < 300)
}

func printTrial(a *app, t *api.TrialResult) error {
	var b bytes.Buffer
	if c := t.Certificate; c != nil {
		fmt.Fprintf(&b, "certificate %s\n  fingerprint  %s\n  valid        %s to %s\n", display.Printable(c.Subject),
			c.Fingerprint, display.Time(c.From), display.Time(c.Until))
		for _, p := range c.Purposes {
			if p.Taken {
				fmt.Fprintf(&b, "  %-12s accepted as %q\n", p.Purpose, display.Printable(p.Label))
			} else {
				fmt.Fprintf(&b, "  %-12s not accepted: %s\n", p.Purpose, display.Printable(p.Detail))
			}
		}
	}
	if d := t.Delivery; d != nil {
		fmt.Fprintf(&b, "the response would be %d: %s", d.Status, stateWord(d.Outcome))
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
func printAS2Test(b *bytes.Buffer, v *api.TriedAS2) {
	if v.Failure != "" {
		fmt.Fprintf(b, "the AS2 test could not run: %s\n", display.Printable(v.Failure))
		return
	}
	fmt.Fprintf(b, "the AS2 response would be %s\n", display.Printable(cmp.Or(v.Disposition, "503")))
	for _, s := range slices.Concat(v.Steps, v.Errors) {
		fmt.Fprintf(b, "  %s\n", display.Printable(s))
	}
}
