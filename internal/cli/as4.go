package cli

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/google/uuid"

	"github.com/edigw/edigw/as4"
	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/platform/httppool"
	"github.com/edigw/edigw/internal/platform/usage"
	"github.com/edigw/edigw/internal/server"
	"github.com/edigw/edigw/partners"
)

// as4Message holds the AS4 message flags that the send and simulate commands share.
type as4Message struct {
	Files []string `arg:"" optional:"" help:"Payload files, in order, or - for standard input. Omit with --ping."`

	Service     string `placeholder:"SERVICE" help:"eb:Service."`
	ServiceType string `placeholder:"TYPE" help:"Type of eb:Service."`
	Action      string `placeholder:"ACTION" help:"eb:Action. Required with --service."`
	Ping        bool   `help:"Send to the AS4 test service, which returns a receipt without processing the message."`

	Property []string `sep:"none" placeholder:"NAME[:TYPE]=VALUE" help:"Message property, such as originalSender. Repeatable."`

	MessageID    string `name:"message-id" placeholder:"ID" help:"eb:MessageId (default: a new ID). Reusing an ID marks the message as a retry."`
	Conversation string `placeholder:"ID" help:"eb:ConversationId."`
	MimeType     string `placeholder:"TYPE" default:"application/edifact" help:"Media type of the payloads."`

	Patience time.Duration `default:"2m" placeholder:"TIME" help:"How long to wait for the response after sending."`
	Retries  int           `default:"3" help:"Number of times to retry if it is unknown whether the message was received."`
	Output   string        `short:"o" enum:"table,json" default:"table" help:"Output format: table or json."`
	server.OutboundProxyConfig

	properties []as4.Property // parsed from Property
}

// as4Prepared is a message that is ready to be sent.
type as4Prepared struct {
	url      string
	composed *as4.Composed
	send     func() (*as4.Answered, error) // makes one attempt
}

// as4Result is the result of sending an AS4 message.
type as4Result struct {
	MessageID  string   `json:"message_id"`
	Outcome    string   `json:"outcome"` // received, refused, unknown
	Status     int      `json:"status,omitempty"`
	References int      `json:"references"`       // number of signed parts that the receipt lists
	Signer     string   `json:"signer,omitempty"` // SHA-256 of the certificate that signed the receipt
	Errors     []string `json:"errors,omitempty"`
	Attempts   int      `json:"attempts"`
}

// send sends the message and retries with the same MessageId while the outcome is unknown, unless the receiver has
// probably processed the message. noSigner explains why a receipt's signature may not have been verified.
func (c *as4Message) send(a *app, m *as4Prepared, noSigner string) (err error) {
	result := as4Result{MessageID: m.composed.MessageID}
	var answered *as4.Answered
	for {
		result.Attempts++
		answered, err = m.send()
		refused := (*as4.Refused)(nil)
		unconfirmed := errors.Is(err, as4.ErrInvalidReceipt) || errors.Is(err, as4.ErrMissingReceipt) && answered.Status/100 == 2
		if err == nil || errors.As(err, &refused) && !refused.Again || unconfirmed ||
			result.Attempts > c.Retries || a.ctx.Err() != nil {
			break
		}
		a.progress("no receipt: %v; resending %s", err, m.composed.MessageID)
		select {
		case <-a.ctx.Done():
		case <-time.After(time.Duration(result.Attempts) * time.Second):
		}
	}
	if answered != nil {
		result.Status = answered.Status
	}
	var refused *as4.Refused
	switch {
	case err == nil:
		result.Outcome, result.References = "received", len(answered.Signal.Receipt.References)
		if answered.Signer != nil {
			result.Signer = partners.Fingerprint(answered.Signer)
		}
	case errors.As(err, &refused):
		result.Outcome = "refused"
		for _, e := range refused.Errors {
			result.Errors = append(result.Errors, strings.TrimSpace(e.Code+" "+e.Short+": "+e.Detail))
		}
	default:
		result.Outcome, result.Errors = "unknown", []string{err.Error()}
	}
	if err := c.print(a, result, noSigner); err != nil {
		return err
	}
	if result.Outcome != "received" {
		return &exit{exitFailed, nil}
	}
	return nil
}

func (c *as4Message) print(a *app, result as4Result, noSigner string) error {
	if c.Output == "json" {
		return a.json(result)
	}
	say := func(format string, args ...any) error {
		_, err := fmt.Fprintf(a.stdout, format+"\n", args...)
		return err
	}
	if result.Outcome == "received" {
		by := "signature not verified (" + noSigner + ")"
		if result.Signer != "" {
			by = "signed by " + result.Signer
		}
		return say("%s was received: the receipt has %d references, %s", display.Printable(result.MessageID), result.References, by)
	}
	for _, e := range result.Errors {
		if err := say("%s: %s: %s", display.Printable(result.MessageID), result.Outcome, display.Printable(e)); err != nil {
			return err
		}
	}
	return nil
}

// checkFlags validates the flags and assigns a message ID.
func (c *as4Message) checkFlags() error {
	switch {
	case c.Ping && (c.Service != "" || c.Action != ""):
		return usage.Errorf("--ping uses the test service and action; omit --service and --action")
	case (c.Service == "") != (c.Action == ""):
		return usage.Errorf("--service and --action must be used together")
	case c.ServiceType != "" && c.Service == "":
		return usage.Errorf("--service-type requires --service")
	case !c.Ping && len(c.Files) == 0:
		return usage.Errorf("specify the files to send, or --ping")
	}
	for _, text := range c.Property {
		key, value, _ := strings.Cut(text, "=")
		name, typ, _ := strings.Cut(key, ":")
		if name == "" || value == "" || !utf8.ValidString(text) || strings.ContainsFunc(text, unicode.IsControl) {
			return usage.Errorf("--property must be NAME=VALUE or NAME:TYPE=VALUE on one line, not %q", text)
		}
		if slices.ContainsFunc(c.properties, func(p as4.Property) bool { return p.Name == name }) {
			return usage.Errorf("--property %s is given twice", name)
		}
		c.properties = append(c.properties, as4.Property{Name: name, Type: typ, Value: value})
	}
	if c.MessageID == "" {
		c.MessageID = uuid.NewString() + "@edigw"
	}
	return nil
}

// payloads returns one payload per file.
func (c *as4Message) payloads(a *app, compress bool) ([]as4.Payload, error) {
	var payloads []as4.Payload
	for _, file := range c.Files {
		p := as4.Payload{MimeType: c.MimeType, Compress: compress, Open: func() (io.ReadCloser, error) { return os.Open(file) }}
		if file == "-" {
			text, err := a.readAll(file)
			if err != nil {
				return nil, err
			}
			p = as4.Bytes(text, c.MimeType)
			p.Compress = compress
		}
		payloads = append(payloads, p)
	}
	return payloads, nil
}

// httpClient returns an HTTP client that waits up to --patience for a response.
func (c *as4Message) httpClient(by http.RoundTripper) *http.Client {
	transport := httppool.Settings(by).Clone()
	transport.ResponseHeaderTimeout = c.Patience // counted from the last byte sent
	return &http.Client{Transport: httppool.New(transport)}
}
