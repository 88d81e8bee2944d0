package targets

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/mail"
	"net/textproto"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	gomail "github.com/wneessen/go-mail"
	"github.com/wneessen/go-mail/smtp"

	"github.com/edigw/edigw/internal/platform/secrecy"
	"github.com/edigw/edigw/internal/store/outbox"
)

// Mail sends a partner's events by email, combining several events in one message and grouping them by type. Delivery
// is at least once, so each message lists its event IDs.
type Mail struct {
	Spec   outbox.MailSpec
	Every  time.Duration
	Secret func(name string) (string, error)
	Guard  *Guard
	Now    func() time.Time
	// Console is the base URL of the console, used for links to drift alerts. If it is empty, there are no links.
	Console string

	from *mail.Address
	to   []*mail.Address
	owed owed

	secure   *tls.Config
	sendTime time.Duration // replaces mailTime in tests
}

const (
	mailBatch = 100
	mailTime  = time.Minute // for one mail, up to the end of its content
	// mailReplyTime is the wait for the reply to the content. Giving up earlier risks a duplicate (RFC 5321 §4.5.3.2.6).
	mailReplyTime = 10 * time.Minute
	// mailAnswers bounds all that the server says for one mail, in bytes: net/smtp reads
	// lines of any length, and any number of them.
	mailAnswers = 1 << 20
)

// Open validates the secret and the addresses, and returns the sink.
func (m *Mail) Open() (outbox.Sink, error) {
	var err error
	if m.from, err = mail.ParseAddress(m.Spec.From); err != nil {
		return outbox.Sink{}, fmt.Errorf("from: %q: %w", m.Spec.From, err)
	}
	if m.secure, err = trusting(m.Spec.CA); err != nil {
		return outbox.Sink{}, fmt.Errorf("ca: %w", err)
	}
	m.to = nil
	for _, text := range m.Spec.To {
		to, err := mail.ParseAddress(text)
		if err != nil {
			return outbox.Sink{}, fmt.Errorf("to: %q: %w", text, err)
		}
		m.to = append(m.to, to)
	}
	for _, name := range []string{m.Spec.Secret, m.Spec.Token} {
		if name == "" {
			continue
		}
		if _, err := m.Secret(name); err != nil {
			return outbox.Sink{}, err
		}
	}
	return outbox.Sink{Send: m.send, Batch: mailBatch, Rest: m.Every}, nil
}

// send sends the batch as one mail. Content that the server refuses is sent in halves,
// down to a mail of one event: only that one is to blame, and those before it arrive.
func (m *Mail) send(ctx context.Context, batch []*outbox.Record) (sent int, log []outbox.Attempt, err error) {
	if d := m.owed.of(batch); d != nil {
		return m.sendOwed(ctx, batch, d)
	}
	at, began := m.Now(), time.Now()
	omitted, later, err := m.deliver(ctx, m.to, m.compose(batch, at))
	if err == nil && len(later) > 0 {
		m.owed.owe(batch, later, at)
		err = notYet(later)
	}
	if errors.Is(err, outbox.ErrRefused) && len(batch) > 1 {
		half := len(batch) / 2
		if sent, log, err = m.send(ctx, batch[:half]); err != nil {
			return sent, log, err
		}
		more, rest, err := m.send(ctx, batch[half:])
		return sent + more, append(log, rest...), err
	}
	log = mailLog(batch, at, time.Since(began), omitted, err)
	if err != nil {
		return 0, log, err
	}
	return len(batch), log, nil
}

// mailLog is the delivery log of a mail.
func mailLog(batch []*outbox.Record, at time.Time, took time.Duration, omitted []string, err error) (log []outbox.Attempt) {
	failure, code := "", 250
	if err != nil {
		failure, code = err.Error(), 0
		if answer, ok := errors.AsType[*textproto.Error](err); ok {
			code = answer.Code
		}
	}
	for _, r := range batch {
		log = append(log, outbox.Attempt{Event: r.ID, At: at, Status: code, Took: took, Failure: failure, Answer: strings.Join(omitted, "; ")})
	}
	return log
}

// unready is somebody whose mail the server does not take now.
type unready struct {
	to  *mail.Address
	err error
}

// errUnconfirmed reports that the server may have accepted a message (RFC 5321 §4.5.3.2.6).
var errUnconfirmed = errors.New("the server did not confirm the message")

// SendMessage sends a message to the only recipient in Spec.To. Call Open first. A nil message only checks the
// connection, the login and the addresses. The error wraps outbox.ErrFinal if the server has rejected the content, and
// outbox.ErrNotDone if the message certainly has not been accepted. After any other error it may have been.
func (m *Mail) SendMessage(ctx context.Context, message *gomail.Msg) error {
	if len(m.to) != 1 {
		return fmt.Errorf("%w: the message needs exactly one recipient", outbox.ErrNotDone)
	}
	switch _, _, err := m.deliver(ctx, m.to, message); {
	case err == nil, errors.Is(err, errUnconfirmed):
		return err
	case errors.Is(err, outbox.ErrRefused):
		answer, _ := errors.AsType[*textproto.Error](err)
		return fmt.Errorf("%w: the mail server rejected the message: %w", outbox.ErrFinal, answer)
	default:
		return fmt.Errorf("%w: %w", outbox.ErrNotDone, err)
	}
}

// mailboxFailure matches a reply that follows the content, but that any other message would get too. Exchange Online
// reports a full mailbox, its daily limit, a missing permission and a throttled sender only at that point.
var mailboxFailure = regexp.MustCompile(`^5\.2\.(2|25[1-5])\b|QuotaExceededException|SendAsDenied`)

// errNobody: the server knows none of the recipients.
var errNobody = errors.New("the server rejected every recipient")

// deliver speaks SMTP (RFC 5321). Only what the server says of the content itself
// refuses it; a server that wants no mail from us or to them may do so tomorrow. It
// gives whom the server does not know, with what it said, and for whom it may take it
// later: the others have their mail. It is an error where nobody has it.
func (m *Mail) deliver(ctx context.Context, recipients []*mail.Address, message *gomail.Msg) (omitted []string, later []unready, err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var timedOut atomic.Bool
	timeout := time.AfterFunc(cmp.Or(m.sendTime, mailTime), func() {
		timedOut.Store(true)
		cancel()
	})
	defer func() {
		timeout.Stop()
		if timedOut.Load() && errors.Is(err, context.Canceled) {
			err = fmt.Errorf("connect to %s: %w", m.Spec.Server, context.DeadlineExceeded)
		}
	}()
	host, _, err := net.SplitHostPort(m.Spec.Server)
	if err != nil {
		return nil, nil, err
	}
	socket, err := m.Guard.DialContext(ctx, "tcp", m.Spec.Server)
	if err != nil {
		return nil, nil, err
	}
	var conn net.Conn = &bounded{Conn: socket, left: mailAnswers}
	defer func() { _ = conn.Close() }()                           // Quit has ended it, or it failed
	stop := context.AfterFunc(ctx, func() { _ = socket.Close() }) // reads and writes end with ctx
	defer stop()
	secure := m.secure.Clone()
	secure.ServerName = host
	if m.Spec.TLS == "tls" {
		conn = tls.Client(conn, secure)
	}
	c, err := smtp.NewClient(conn, host)
	if err != nil {
		return nil, nil, err
	}
	if err := c.Hello(cmp.Or(m.Spec.HelloName, helloName(conn.LocalAddr()))); err != nil {
		return nil, nil, err
	}
	if m.Spec.TLS == "starttls" {
		if ok, _ := c.Extension("STARTTLS"); !ok {
			return nil, nil, fmt.Errorf("%s does not offer STARTTLS, so the mail would be unencrypted; use a port with "+
				"implicit TLS and set `tls: tls`, or set `tls: none`", m.Spec.Server)
		}
		if err := c.StartTLS(secure); err != nil {
			return nil, nil, err
		}
	}
	if m.Spec.User != "" {
		if err := m.authenticate(c, host); err != nil {
			return nil, nil, fmt.Errorf("authenticate as %s: %w", m.Spec.User, err)
		}
	}
	if err := c.Mail(envelopeAddress(m.from)); err != nil {
		return nil, nil, err
	}
	for _, to := range recipients {
		err := c.Rcpt(envelopeAddress(to))
		answer, ok := errors.AsType[*textproto.Error](err)
		switch {
		case err == nil:
		case !ok: // the connection has ended
			return nil, nil, fmt.Errorf("%s: %w", to.Address, err)
		case answer.Code < 500:
			later = append(later, unready{to, err})
		default:
			omitted = append(omitted, "not sent to "+to.Address+": "+answer.Error())
		}
		switch len(recipients) { // perhaps tomorrow
		case len(omitted):
			return nil, nil, fmt.Errorf("%w: %s: %w", errNobody, to.Address, err)
		case len(omitted) + len(later):
			return nil, nil, fmt.Errorf("the server currently accepts none of the recipients: %s: %w", to.Address, err)
		}
	}
	if message == nil {
		_ = c.Quit() // the check has passed
		return omitted, later, nil
	}
	w, err := c.Data()
	if err != nil {
		return nil, nil, err
	}
	if _, err := message.WriteTo(w); err != nil {
		return nil, nil, err
	}
	timeout.Reset(mailReplyTime)
	if err := w.Close(); err != nil { // the answer to the content
		switch answer, ok := errors.AsType[*textproto.Error](err); {
		case !ok || answer.Code < 400:
			return nil, nil, fmt.Errorf("%w: %w", errUnconfirmed, err)
		case answer.Code >= 500 && !mailboxFailure.MatchString(answer.Msg):
			return nil, nil, fmt.Errorf("%w: %w", outbox.ErrRefused, err)
		}
		return nil, nil, err
	}
	timeout.Reset(mailTime)
	_ = c.Quit() // the server has the mail
	return omitted, later, nil
}

// authenticate logs in with the first mechanism that the server offers and the configured secrets allow: XOAUTH2,
// PLAIN or LOGIN. The secret is read each time, so another program can refresh a token. A token is never sent without
// TLS, and a password only to localhost.
func (m *Mail) authenticate(c *smtp.Client, host string) error {
	_, offered := c.Extension("AUTH")
	mechanisms := strings.Fields(strings.ToUpper(offered))
	offers := func(name string) bool { return slices.Contains(mechanisms, name) }
	switch {
	case m.Spec.Token != "" && offers("XOAUTH2"):
		if _, encrypted := c.TLSConnectionState(); !encrypted {
			return errors.New("XOAUTH2 requires TLS")
		}
		token, err := m.Secret(m.Spec.Token)
		if err != nil {
			return err
		}
		return secrecy.Login(c.Auth(smtp.XOAuth2Auth(m.Spec.User, token)), token)
	// QUIRK: some servers accept PLAIN without advertising any mechanism.
	case m.Spec.Secret != "" && (offers("PLAIN") || offers("LOGIN") || len(mechanisms) == 0):
		password, err := m.Secret(m.Spec.Secret)
		if err != nil {
			return err
		}
		if offers("LOGIN") && !offers("PLAIN") {
			return secrecy.Login(c.Auth(smtp.LoginAuth(m.Spec.User, password, host, false)), password)
		}
		return secrecy.Login(c.Auth(smtp.PlainAuth("", m.Spec.User, password, host, false)), password)
	}
	return fmt.Errorf("%w: the server offers %.200q; PLAIN and LOGIN need mail.secret, "+
		"and XOAUTH2 needs mail.client_secret or mail.token", errNoMechanism, offered)
}

var errNoMechanism = errors.New("no usable authentication mechanism")

// helloName returns the EHLO argument: the host name if it is fully qualified, otherwise the address literal of the
// connection (RFC 5321 §4.1.4). Some relays reject "localhost".
func helloName(local net.Addr) string {
	if name, err := os.Hostname(); err == nil && strings.Contains(name, ".") && !strings.HasPrefix(name, "localhost") {
		return name
	}
	host, _, _ := net.SplitHostPort(local.String()) // a TCP address always has a port
	if host, _, _ = strings.Cut(host, "%"); strings.Contains(host, ":") {
		return "[IPv6:" + host + "]"
	}
	return "[" + host + "]"
}

// envelopeAddress returns the address in angle brackets, without a display name (RFC 5321 §4.1.2).
func envelopeAddress(a *mail.Address) string {
	return (&mail.Address{Address: a.Address}).String()
}

// headerAddress removes line breaks from the display name, which a comment can introduce (RFC 5322 §3.2.2).
func headerAddress(a *mail.Address) *mail.Address {
	return &mail.Address{Name: shortText(a.Name, 100), Address: a.Address}
}
