package cli

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/as2"
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/outbound/channel"
	"github.com/edigw/edigw/internal/outbound/targets"
	"github.com/edigw/edigw/internal/protocol/header"
	"github.com/edigw/edigw/internal/server"
	"github.com/edigw/edigw/partners"
	"github.com/edigw/edigw/partners/keys"
)

// as2Command connects to the database directly, because it signs with the private keys.
type as2Command struct {
	Send as2Send `cmd:"" help:"Send a file to a partner over AS2 and verify the MDN."`
}

type as2Send struct {
	Partner      string        `arg:"" help:"Partner ID. The partner's as2.send settings supply the URL and security options."`
	File         string        `arg:"" help:"File to send, or - for standard input."`
	MessageID    string        `name:"message-id" placeholder:"ID" help:"AS2 Message-ID (default: a new ID). Reuse the original ID when you resend a message."`
	Type         string        `placeholder:"TYPE" help:"Media type (default: detected from the content)."`
	Timeout      time.Duration `default:"5m" placeholder:"TIME" help:"How long to wait for the partner's response."`
	AllowTargets []string      `setting:"" placeholder:"HOST,…" help:"Private hosts, addresses and networks that may be contacted, such as as2.south.example,10.1.0.0/16."`
	SecretsDir   string        `setting:"" placeholder:"DIR" help:"Directory that contains the secrets named in the partner's connection settings."`
	Output       string        `short:"o" enum:"table,json" default:"table" help:"Output format: table or json."`
	server.OutboundProxyConfig
	keyFlags
}

// as2Result is the result of "outbound as2 send".
type as2Result struct {
	Partner     string   `json:"partner"`
	MessageID   string   `json:"message_id"`
	URL         string   `json:"url"`
	Status      int      `json:"status,omitempty"`
	Accepted    bool     `json:"accepted"`
	Disposition string   `json:"disposition,omitempty"`
	MIC         string   `json:"mic"`
	TheirMIC    string   `json:"received_content_mic,omitempty"`
	SignedBy    string   `json:"signed_by,omitempty"` // the partner's certificate
	Errors      []string `json:"errors,omitempty"`
	Failure     string   `json:"failure,omitempty"`
	Again       bool     `json:"may_be_sent_again"` // under the same id
}

// Run sends the message once. It fails if the partner rejects it or the outcome is unknown.
func (c *as2Send) Run(a *app) error {
	text, err := a.readAll(c.File)
	if err != nil {
		return err
	}
	guard, err := c.Guard(c.AllowTargets)
	if err != nil {
		return err
	}
	secrets := targets.Secrets{Dir: c.SecretsDir, Env: a.env}
	client := channel.WithEndpoints(guard.Client(c.Timeout), secrets.Secret, guard.Private)
	if c.MessageID == "" {
		c.MessageID = uuid.Must(uuid.NewV7()).String() + "@edigw"
	}
	result := &as2Result{Partner: c.Partner, MessageID: strings.Trim(c.MessageID, "<>")}
	by := currentUser() // before root becomes the gateway's user
	err = c.with(a, func(store *keys.Store) error {
		p, ring, err := partnerOf(a, store, c.Partner)
		if err != nil {
			return err
		}
		if err := checkDirectSend(a, store, p, edi.Bytes(text)); err != nil {
			return err
		}
		result.URL = p.AS2.Send.URL
		if err := auditManualSend(a, store, by, "as2.sent", p.ID, result.URL, result.MessageID); err != nil {
			return err
		}
		sent, err := server.Keyring{Ring: ring, Now: time.Now}.AS2Sender(client).Send(a.ctx, p, c.outgoing(p, result.MessageID, text))
		if errors.Is(err, as2.ErrNotConfigured) {
			return err
		}
		result.record(sent, err)
		return nil
	})
	if err != nil {
		return err
	}
	if err := result.show(a, c.Output); err != nil {
		return err
	}
	if !result.Accepted {
		return errors.New("the message was not acknowledged: " + result.Failure)
	}
	return nil
}

// outgoing returns the message with the media type and the HTTP fields of the partner's route. It keeps the file's name.
func (c *as2Send) outgoing(p *partners.Partner, id string, text []byte) as2.Outgoing {
	values := header.Values{ID: strings.TrimSuffix(id, "@edigw"), Created: time.Now(), Partner: p.ID}
	h := p.Route(partners.ForConnection, nil).Header.Expand(values)
	return as2.Outgoing{MessageID: id, Type: cmp.Or(c.Type, h.ContentType, detectMediaType(text)),
		Filename: c.filename(), Subject: c.filename(), Fields: h.Fields, Content: text}
}

func (c *as2Send) filename() string {
	if c.File == "-" {
		return ""
	}
	return filepath.Base(c.File)
}

// detectMediaType returns the RFC 1767 media type of text.
func detectMediaType(text []byte) string {
	switch head := strings.TrimSpace(string(text[:min(len(text), 100)])); {
	case strings.HasPrefix(head, "ISA"):
		return targets.MediaType("x12")
	case strings.HasPrefix(head, "UNA"), strings.HasPrefix(head, "UNB"):
		return targets.MediaType("edifact")
	case strings.HasPrefix(strings.TrimPrefix(head, "\uFEFF"), "<"):
		return "application/xml" // RFC 4130 §4.2
	}
	return "application/octet-stream"
}

func (t *as2Result) record(sent *as2.Sent, err error) {
	t.Accepted = err == nil
	if err != nil {
		t.Failure = err.Error()
		t.Again = !errors.Is(err, as2.ErrRefused) && !errors.Is(err, as2.ErrUnexplained)
	}
	if sent == nil {
		return
	}
	t.Status, t.MIC, t.SignedBy = sent.Status, sent.MIC.String(), sent.Certificate
	if n := sent.Notification; n != nil {
		t.Disposition, t.TheirMIC, t.Errors = n.Disposition.String(), n.MIC.String(), n.Errors
	}
}

func (t *as2Result) show(a *app, output string) error {
	if output == "json" {
		return a.json(t)
	}
	rows := [][2]string{
		{"message id", t.MessageID}, {"sent to", t.URL}, {"MIC", t.MIC},
		{"MDN", t.Disposition}, {"MDN MIC", t.TheirMIC}, {"signed by", t.SignedBy},
	}
	if t.Status != 0 {
		rows = append(rows, [2]string{"status", fmt.Sprint(t.Status)})
	}
	for _, e := range t.Errors {
		rows = append(rows, [2]string{"error", e})
	}
	for _, r := range rows {
		if r[1] == "" {
			continue
		}
		if _, err := fmt.Fprintf(a.stdout, "%-11s %s\n", r[0], r[1]); err != nil {
			return err
		}
	}
	return nil
}
