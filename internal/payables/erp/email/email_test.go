package email_test

import (
	"bytes"
	"cmp"
	"crypto/tls"
	"encoding/base64"
	"encoding/pem"
	"errors"
	"io"
	"maps"
	"mime"
	"mime/multipart"
	"net"
	"net/http"
	"net/http/httptest"
	"net/mail"
	"net/textproto"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/edigw/edigw/internal/outbound/targets"
	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/payables/erp/email"
)

// server is an SMTP server that requires STARTTLS and a login.
type server struct {
	replies map[string]string // by command, or END for the content; "" closes the connection
	tls     *tls.Config

	mu       sync.Mutex
	messages [][]byte
}

func (s *server) serve(conn net.Conn) {
	defer conn.Close()
	c, encrypted, authenticated := textproto.NewConn(conn), false, false
	_ = c.PrintfLine("220 ready")
	for {
		line, err := c.ReadLine()
		if err != nil {
			return
		}
		command, _, _ := strings.Cut(line, " ")
		reply, scripted := s.replies[command]
		switch {
		case scripted:
		case command == "EHLO":
			reply = "250-mail.example\r\n250-STARTTLS\r\n250 AUTH PLAIN XOAUTH2"
		case command == "STARTTLS":
			_ = c.PrintfLine("220 go on")
			c, encrypted = textproto.NewConn(tls.Server(conn, s.tls)), true
			continue
		case encrypted && line == "AUTH PLAIN "+base64.StdEncoding.EncodeToString([]byte("\x00edigw\x00hidden")):
			reply, authenticated = "235 welcome", true
		case encrypted && strings.HasPrefix(line, "AUTH XOAUTH2 "):
			reply = "535 invalid token"
			if strings.Contains(string(must(base64.StdEncoding.DecodeString(strings.Fields(line)[2]))), "Bearer valid") {
				reply, authenticated = "235 welcome", true
			}
		case command == "QUIT":
			reply = "221 bye"
		case !authenticated:
			reply = "530 log in first"
		case command == "DATA":
			_ = c.PrintfLine("354 go on")
			text, err := c.ReadDotBytes()
			if err != nil {
				return
			}
			s.mu.Lock()
			s.messages = append(s.messages, text)
			s.mu.Unlock()
			if reply, scripted = s.replies["END"]; !scripted {
				reply = "250 queued"
			}
		default:
			reply = "250 ok"
		}
		if reply == "" {
			return
		}
		_ = c.PrintfLine("%s", reply)
	}
}

func (s *server) received() [][]byte {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.messages
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

var env = adapter.Env{Guard: must(targets.NewGuard([]string{"127.0.0.1"})), Secret: func(string) (string, error) { return "hidden", nil }}

func start(t *testing.T, replies map[string]string, changes ...adapter.Settings) (adapter.Adapter, *server) {
	web := httptest.NewTLSServer(nil) // for its certificate, which is valid for 127.0.0.1
	web.Close()
	ca := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: web.Certificate().Raw})
	s := &server{replies: replies, tls: &tls.Config{Certificates: web.TLS.Certificates}}
	l := must(net.Listen("tcp", "127.0.0.1:0"))
	var running sync.WaitGroup
	t.Cleanup(func() { _ = l.Close(); running.Wait() })
	running.Go(func() {
		for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
			s.serve(conn)
		}
	})
	kind := email.Kind()
	settings := adapter.Settings{"server": l.Addr().String(), "from": "EDI <edigw@north.example>",
		"to": "bills@erp.example", "user": "edigw", "password": "stored:password", "ca": string(ca)}
	for _, change := range changes {
		maps.Copy(settings, change)
	}
	return must(kind.Open(must(kind.Complete(settings, env)), env)), s
}

func invoice() *adapter.Invoice {
	return &adapter.Invoice{Ref: adapter.Ref{ID: uuid.New(), Key: uuid.New(), Number: "RE-1\r\nBcc: x@other.example", Supplier: "Müller\n.\nQUIT"},
		UBL: []byte("<Invoice>\n.\nä" + strings.Repeat("x", 2000) + "</Invoice>"), Prepared: time.Date(2026, 12, 1, 9, 0, 0, 0, time.UTC)}
}

func TestEveryAttemptSendsTheSameMessage(t *testing.T) {
	a, s := start(t, nil)
	x := invoice()
	must(a.Deliver(t.Context(), x))
	must(a.Deliver(t.Context(), x))
	got := s.received()
	if len(got) != 2 || !bytes.Equal(got[0], got[1]) {
		t.Fatalf("%q", got)
	}
	m := must(mail.ReadMessage(bytes.NewReader(got[0])))
	if m.Header.Get("Message-ID") != "<"+x.ID.String()+"@north.example>" || m.Header.Get("Bcc") != "" || !must(m.Header.Date()).Equal(x.Prepared) ||
		must(new(mime.WordDecoder).DecodeHeader(m.Header.Get("Subject"))) != "Invoice RE-1 Bcc: x@other.example from Müller . QUIT" {
		t.Errorf("%q", m.Header)
	}
	_, params, _ := mime.ParseMediaType(m.Header.Get("Content-Type"))
	parts := multipart.NewReader(m.Body, params["boundary"])
	must(parts.NextPart())
	file := must(parts.NextPart())
	if content := must(io.ReadAll(base64.NewDecoder(base64.StdEncoding, file))); file.FileName() != x.ID.String()+".xml" || !bytes.Equal(content, x.UBL) {
		t.Errorf("%s: %q", file.FileName(), content)
	}
	if _, err := parts.NextPart(); err != io.EOF {
		t.Errorf("after the attachment: %v", err)
	}
}

func TestOnlyAMissingReplyToTheContentIsUncertain(t *testing.T) {
	for _, c := range []struct {
		command, reply string
		want           error
	}{
		{"EHLO", "250 no extensions", adapter.ErrNotDone},
		{"AUTH", "535 wrong password", adapter.ErrNotDone},
		{"RCPT", "550 no such user", adapter.ErrNotDone},
		{"RCPT", "451 greylisted", adapter.ErrNotDone},
		{"DATA", "", adapter.ErrNotDone},
		{"END", "452 disk full", adapter.ErrNotDone},
		{"END", "552 too large", adapter.ErrFinal},
		{"END", "", nil},
		{"END", "nonsense", nil},
	} {
		t.Run(c.command+" "+c.reply, func(t *testing.T) {
			a, _ := start(t, map[string]string{c.command: c.reply})
			x := invoice()
			_, err := a.Deliver(t.Context(), x)
			if err == nil || errors.Is(err, adapter.ErrNotDone) != (c.want == adapter.ErrNotDone) || errors.Is(err, adapter.ErrFinal) != (c.want == adapter.ErrFinal) {
				t.Errorf("got %v, want %v", err, c.want)
			}
			if errors.Is(err, adapter.ErrLoginRefused) != (c.command == "AUTH") || c.command == "END" && errors.Is(err, adapter.ErrUnavailable) {
				t.Errorf("wrong class for the destination's health: %v", err)
			}
			if result := must(a.Lookup(t.Context(), &x.Ref)); result.Presence != adapter.CannotTell {
				t.Errorf("lookup: %+v", result)
			}
		})
	}
}

func TestTheConnectionTestSendsNothing(t *testing.T) {
	a, s := start(t, nil)
	if _, err := a.(adapter.Tester).Test(t.Context()); err != nil || len(s.received()) > 0 {
		t.Errorf("%v, %q", err, s.received())
	}
	a, _ = start(t, map[string]string{"RCPT": "550 no such user"})
	if _, err := a.(adapter.Tester).Test(t.Context()); err == nil {
		t.Error("an unknown recipient passed")
	}
}

func TestInvalidSettingsNameTheirField(t *testing.T) {
	for field, s := range map[string]adapter.Settings{
		"to":       {"to": "a@erp.example, b@erp.example"},
		"from":     {"to": "Büro <a@erp.example>", "from": "edi@müller.example"},
		"user":     {"to": "a@erp.example", "password": "stored:password"},
		"password": {"to": "a@erp.example", "user": "edigw"},
		"tls":      {"to": "a@erp.example", "user": "edigw", "password": "stored:password", "tls": "none"},
	} {
		s["server"], s["from"] = "127.0.0.1:25", cmp.Or(s["from"], "edigw@north.example")
		kind := email.Kind()
		_, err := kind.Complete(s, env)
		if e, ok := errors.AsType[*adapter.SettingError](err); !ok || e.Field != field {
			t.Errorf("%s: %v", field, err)
		}
	}
}

func TestAnAccessTokenIsRenewedWhenItExpiresOrIsRefused(t *testing.T) {
	tokens := []string{`"valid-1", "expires_in": 1`, `"revoked", "expires_in": 3600`, `"valid-2", "expires_in": 3600`}
	var issued atomic.Int32
	issuer := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		_, _ = io.WriteString(w, `{"token_type": "Bearer", "access_token": `+tokens[issued.Add(1)-1]+`}`)
	}))
	defer issuer.Close()
	a, s := start(t, nil, adapter.Settings{"password": "", "token_url": issuer.URL, "client_id": "edigw", "client_secret": "stored:client_secret"})
	for i, want := range []error{nil, adapter.ErrLoginRefused, nil, nil} {
		if _, err := a.Deliver(t.Context(), invoice()); !errors.Is(err, want) {
			t.Errorf("delivery %d: got %v, want %v", i, err, want)
		}
	}
	if issued.Load() != 3 || len(s.received()) != 3 {
		t.Errorf("%d tokens, %d messages", issued.Load(), len(s.received()))
	}
}

func TestANameThatResemblesAnEncodedWordStaysText(t *testing.T) {
	a, s := start(t, nil)
	for i, name := range []string{"=?utf-8?q?Other=0D=0ABcc:_x@other.example?=", "Müller =?utf-8?b?QQ==?=", "a=?b"} {
		x := invoice()
		x.Number, x.Supplier = "RE-1", name
		must(a.Deliver(t.Context(), x))
		m := must(mail.ReadMessage(bytes.NewReader(s.received()[i])))
		if got := must(new(mime.WordDecoder).DecodeHeader(m.Header.Get("Subject"))); got != "Invoice RE-1 from "+name {
			t.Errorf("%q became %q", name, got)
		}
	}
}

func TestAFailureOfTheMailboxPausesTheDestination(t *testing.T) {
	for _, reply := range []string{
		"432 4.3.2 Concurrent connections limit exceeded",
		"554 5.2.2 mailbox full",
		"554 5.2.0 STOREDRV.Submission.Exception:SubmissionQuotaExceededException",
		"554 5.2.252 SendAsDenied",
		"550 5.2.251 Sender throttled",
	} {
		a, _ := start(t, map[string]string{"END": reply})
		_, err := a.Deliver(t.Context(), invoice())
		if !errors.Is(err, adapter.ErrNotDone) || !errors.Is(err, adapter.ErrUnavailable) || errors.Is(err, adapter.ErrLoginRefused) {
			t.Errorf("%s has the wrong class: %v", reply, err)
		}
	}
}
