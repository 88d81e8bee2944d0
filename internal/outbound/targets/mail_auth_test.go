package targets

import (
	"crypto/tls"
	"encoding/base64"
	"errors"
	"net/textproto"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/edigw/edigw/internal/store/outbox"
)

// authDialogue sends one event over TLS to a server that offers the given mechanisms and accepts any credentials except
// the token "expired". It returns the client's lines between EHLO and MAIL.
func authDialogue(t *testing.T, offered string, change func(*Mail)) (lines []string, err error) {
	t.Helper()
	ca, _, pair := issued(t)
	l, err := tls.Listen("tcp", "127.0.0.1:0", &tls.Config{Certificates: []tls.Certificate{pair}})
	if err != nil {
		t.Fatal(err)
	}
	replies := map[string]string{
		"AUTH LOGIN": "334 " + encode("Username:"), encode("edi"): "334 " + encode("Password:"),
		xoauth2("expired"): "334 " + encode(`{"status":"401"}`), "": "535 5.7.8 rejected",
	}
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		conn, err := l.Accept()
		if err != nil {
			return
		}
		authenticating := true
		takeMail(conn, func(line, _ string) string {
			if strings.HasPrefix(line, "EHLO") {
				return "250-mail.example\r\n250 AUTH " + offered
			}
			if authenticating = authenticating && !strings.HasPrefix(line, "MAIL") && line != "QUIT"; !authenticating {
				return "250 ok"
			}
			lines = append(lines, line)
			if reply, ok := replies[line]; ok {
				return reply
			}
			return "235 ok"
		})
	}()
	sink := mailTo(t, l.Addr().String(), func(m *Mail) {
		m.Spec.TLS, m.Spec.CA, m.Spec.User = "tls", ca, "edi"
		m.Secret = func(name string) (string, error) { return name, nil }
	}, change)
	_, _, err = sink.Send(t.Context(), []*outbox.Record{record()})
	if err := l.Close(); err != nil {
		t.Error(err)
	}
	<-ended
	return lines, err
}

func encode(s string) string { return base64.StdEncoding.EncodeToString([]byte(s)) }

func xoauth2(token string) string {
	return "AUTH XOAUTH2 " + encode("user=edi\x01auth=Bearer "+token+"\x01\x01")
}

func TestMailNegotiatesTheMechanism(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		offered, password, token string
		want                     []string // nil: no credentials are sent
	}{
		{"LOGIN PLAIN XOAUTH2", "pw", "tk", []string{xoauth2("tk")}},
		{"login xoauth2", "", "tk", []string{xoauth2("tk")}},
		{"LOGIN PLAIN XOAUTH2", "pw", "", []string{"AUTH PLAIN " + encode("\x00edi\x00pw")}},
		{"LOGIN", "pw", "tk", []string{"AUTH LOGIN", encode("edi"), encode("pw")}},
		{"XOAUTH2 GSSAPI", "pw", "", nil},
		{"LOGIN PLAIN", "", "tk", nil},
	} {
		lines, err := authDialogue(t, c.offered, func(m *Mail) { m.Spec.Secret, m.Spec.Token = c.password, c.token })
		if !cmp.Equal(c.want, lines) || c.want != nil && err != nil || c.want == nil && !errors.Is(err, errNoMechanism) {
			t.Errorf("%+v: sent %q with error %v", c, lines, err)
		}
	}
}

func TestMailRereadsTheTokenAndRetriesIfItHasExpired(t *testing.T) {
	t.Parallel()
	lines, err := authDialogue(t, "XOAUTH2", func(m *Mail) {
		token := "valid when opened"
		m.Spec.Token = "token"
		m.Secret = func(string) (current string, _ error) {
			current, token = token, "expired"
			return current, nil
		}
	})
	reply, ok := errors.AsType[*textproto.Error](err)
	if !ok || reply.Code != 535 || errors.Is(err, outbox.ErrRefused) || !cmp.Equal(lines, []string{xoauth2("expired"), ""}) {
		t.Errorf("sent %q with error %v", lines, err)
	}
}

func TestMailSendsNoTokenWithoutTLS(t *testing.T) {
	t.Parallel()
	address := mailServerThat(t, func(line, _ string) string {
		if !strings.HasPrefix(line, "EHLO") {
			t.Errorf("the client sent %q", line)
		}
		return "250-mail.example\r\n250 AUTH XOAUTH2"
	})
	sink := mailTo(t, address, func(m *Mail) { m.Spec.User, m.Spec.Token = "edi", "token" })
	if sent, _, err := sink.Send(t.Context(), []*outbox.Record{record()}); sent != 0 || err == nil {
		t.Errorf("sent %d: %v", sent, err)
	}
}

func TestMailGreetsWithTheConfiguredName(t *testing.T) {
	t.Parallel()
	greetings := make(chan string, 1)
	address := mailServerThat(t, func(line, _ string) string {
		if name, ok := strings.CutPrefix(line, "EHLO "); ok {
			greetings <- name
		}
		return "250 ok"
	})
	sink := mailTo(t, address, func(m *Mail) { m.Spec.HelloName = "edi.north.example" })
	if _, _, err := sink.Send(t.Context(), []*outbox.Record{record()}); err != nil {
		t.Fatal(err)
	}
	if name := <-greetings; name != "edi.north.example" {
		t.Errorf("EHLO %s", name)
	}
}
