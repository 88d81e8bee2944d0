// Package email is the ERP adapter that mails each invoice as a UBL attachment to the ERP's invoice inbox.
package email

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/mail"
	"net/textproto"
	"slices"
	"strings"
	"time"
	"unicode"

	gomail "github.com/wneessen/go-mail"

	"github.com/edigw/edigw/internal/outbound/targets"
	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/platform/display"
	"github.com/edigw/edigw/internal/store/outbox"
)

// Kind describes the adapter.
func Kind() adapter.Kind {
	return adapter.Kind{
		Name: "email", Title: "Email", Help: "Mails each invoice as a UBL attachment to the ERP's invoice inbox.",
		Fields: slices.Concat([]adapter.Field{
			{Name: "to", Label: "Invoice inbox", Type: adapter.Text, Required: true, Place: true, Help: "One email address."},
			{Name: "from", Label: "Sender", Type: adapter.Text, Required: true, Help: "Bounces go to this address, so someone must read it."},
			{Name: "server", Label: "SMTP server", Type: adapter.Server, Required: true, Help: "Host and port, such as mail.example:587."},
			{Name: "tls", Label: "Encryption", Type: adapter.Choice, Default: "starttls", Choices: []string{"starttls", "tls", "none"}},
			{Name: "user", Label: "User", Type: adapter.Text},
			{Name: "password", Label: "Password", Type: adapter.Secret},
			{Name: "token", Label: "Access token", Type: adapter.Secret, Help: "For XOAUTH2, in place of the password."},
		}, adapter.TokenFields(), []adapter.Field{
			{Name: "ca", Label: "Trusted certificates", Type: adapter.Certificates, Help: "PEM. They replace the system's root certificates."},
			{Name: "advice_to", Label: "Inbox for despatch advices", Type: adapter.Text},
			adapter.PaymentMeansField,
		}),
		AdviceSettings: map[string]string{"to": "advice_to"},
		Check:          check, Open: open,
	}
}

func check(s adapter.Settings, _ adapter.Env) error {
	for _, field := range []string{"to", "from"} {
		address, err := mail.ParseAddress(s[field])
		if err != nil {
			return &adapter.SettingError{Field: field, Text: "must be one email address, such as invoices@north.example"}
		}
		// RFC 5321 §4.1.2. Other addresses need SMTPUTF8 on every hop, and a bounce would follow the acceptance.
		if strings.ContainsFunc(address.Address, func(r rune) bool { return r > unicode.MaxASCII }) {
			return &adapter.SettingError{Field: field, Text: "must be an ASCII address; write an international domain in its xn-- form"}
		}
	}
	oauth := s["token_url"] != ""
	if err := adapter.CheckTokenFields(s, oauth, "token_url is set"); err != nil {
		return err
	}
	switch hasSecret := s["password"] != "" || s["token"] != "" || oauth; {
	case oauth && (s["password"] != "" || s["token"] != ""):
		return &adapter.SettingError{Field: "token_url", Text: "replaces password and token; remove them"}
	case hasSecret && s["user"] == "":
		return &adapter.SettingError{Field: "user", Text: "is required with a password or token"}
	case !hasSecret && s["user"] != "":
		return &adapter.SettingError{Field: "password", Text: "is required with a user, unless token or token_url is set"}
	case s["tls"] == "none" && (hasSecret || s["ca"] != ""):
		return &adapter.SettingError{Field: "tls", Text: "must be starttls or tls if credentials or certificates are set"}
	}
	return nil
}

type inbox struct {
	settings adapter.Settings
	env      adapter.Env
	from, to *mail.Address
	tokens   *adapter.Tokens // nil without client credentials
}

func open(s adapter.Settings, env adapter.Env) (_ adapter.Adapter, err error) {
	b := &inbox{settings: s, env: env}
	if b.from, err = mail.ParseAddress(s["from"]); err != nil {
		return nil, fmt.Errorf("from: %w", err)
	}
	if b.to, err = mail.ParseAddress(s["to"]); err != nil {
		return nil, fmt.Errorf("to: %w", err)
	}
	if s["token_url"] != "" {
		client, err := env.Client(s["ca"])
		if err != nil {
			return nil, err
		}
		b.tokens = adapter.NewTokens(s, env, client)
	}
	return b, nil
}

// ConfirmationTime implements adapter.SlowConfirmer (RFC 5321 §4.5.3.2.6).
func (*inbox) ConfirmationTime() time.Duration { return 10 * time.Minute }

// send sends a message, or checks the settings if it is nil.
func (b *inbox) send(ctx context.Context, message *gomail.Msg) error {
	s := b.settings
	m := &targets.Mail{Guard: b.env.Guard, Secret: b.env.Secret,
		Spec: outbox.MailSpec{Server: s["server"], TLS: s["tls"], User: s["user"], From: s["from"], To: []string{s["to"]}, CA: s["ca"]}}
	if s["password"] != "" {
		m.Spec.Secret = "password"
	}
	if s["token"] != "" {
		m.Spec.Token = "token"
	}
	var token string
	if b.tokens != nil {
		limited, cancel := context.WithTimeout(ctx, adapter.Timeout/2) // sending has the other half
		defer cancel()
		var err error
		if token, err = b.tokens.Get(limited); err != nil {
			return fmt.Errorf("%w: %w", adapter.ErrNotDone, err)
		}
		m.Spec.Token = "token"
		m.Secret = func(string) (string, error) { return token, nil }
	}
	if _, err := m.Open(); err != nil {
		return adapter.Unavailable(fmt.Errorf("%w: %w", adapter.ErrNotDone, err))
	}
	err := classify(m.SendMessage(ctx, message))
	if b.tokens != nil && errors.Is(err, adapter.ErrLoginRefused) {
		b.tokens.Discard(token)
	}
	return err
}

// classify marks the failures that concern the whole destination. Every message has the same sender and recipient, so
// only the reply to its content can concern one invoice.
func classify(err error) error {
	reply, replied := errors.AsType[*textproto.Error](err)
	switch {
	case !errors.Is(err, adapter.ErrNotDone):
		return err
	case replied && strings.HasPrefix(reply.Msg, "4.3.2"): // QUIRK: Exchange Online reports its connection limit with 432
		return adapter.Unavailable(err)
	case replied && slices.Contains([]int{432, 530, 534, 535, 538}, reply.Code): // RFC 4954 §6
		return adapter.LoginRefused(err)
	case replied && reply.Code >= 450 && reply.Code <= 452: // these can also answer the content
		return err
	}
	return adapter.Unavailable(err)
}

// Deliver implements adapter.Adapter.
func (b *inbox) Deliver(ctx context.Context, invoice *adapter.Invoice) (adapter.Entry, error) {
	message, err := b.compose(invoice)
	if err != nil {
		return adapter.Entry{}, fmt.Errorf("%w: compose the message: %w", adapter.ErrNotDone, err)
	}
	if invoice.Still != nil {
		if err := invoice.Still(ctx); err != nil {
			return adapter.Entry{}, err
		}
	}
	return adapter.Entry{}, b.send(ctx, message)
}

// compose returns the same message for every attempt. It has one attachment, because some inboxes create an invoice
// for each; the original is embedded in the UBL.
func (b *inbox) compose(invoice *adapter.Invoice) (*gomail.Msg, error) {
	id, kind := invoice.ID.String(), "Invoice"
	if invoice.Credit {
		kind = "Credit note"
	} else if invoice.Advice {
		kind = "Despatch advice"
	}
	m := gomail.NewMsg(gomail.WithNoDefaultUserAgent(), gomail.WithBoundary("edigw-"+id))
	m.FromMailAddress(&mail.Address{Name: line(b.from.Name), Address: b.from.Address})
	m.ToMailAddress(&mail.Address{Name: line(b.to.Name), Address: b.to.Address})
	m.SetDateWithValue(invoice.Prepared.UTC())
	m.SetMessageIDWithValue(id + b.from.Address[strings.LastIndexByte(b.from.Address, '@'):])
	subject := fmt.Sprintf("%s %s from %s", kind, line(invoice.Number), line(invoice.Supplier))
	m.Subject(display.MailSubject(subject))
	// Not Auto-Submitted, because inboxes may discard such messages as automatic replies.
	m.SetGenHeader("X-Auto-Response-Suppress", "OOF")
	m.SetBodyString(gomail.TypeTextPlain, fmt.Sprintf("%s\r\nDocument key: %s\r\n", subject, invoice.Key))
	return m, m.AttachReader(id+".xml", bytes.NewReader(invoice.UBL), gomail.WithFileContentType("application/xml"))
}

// line returns the start of a text on one line.
func line(text string) string {
	words := strings.FieldsFunc(text, func(r rune) bool { return unicode.IsSpace(r) || unicode.IsControl(r) })
	return fmt.Sprintf("%.70s", strings.Join(words, " "))
}

// Lookup implements adapter.Adapter. SMTP cannot ask for a message, and no inbox promises to discard a repeat.
func (*inbox) Lookup(context.Context, *adapter.Ref) (adapter.Result, error) {
	return adapter.Result{Presence: adapter.CannotTell}, nil
}

// Can implements adapter.Limited.
func (*inbox) Can(adapter.Ability) bool { return false }

// Test implements adapter.Tester.
func (b *inbox) Test(ctx context.Context) (string, error) {
	if err := b.send(ctx, nil); err != nil {
		return "", err
	}
	return fmt.Sprintf("%s accepts mail for %s. No message was sent.", b.settings["server"], b.to.Address), nil
}
