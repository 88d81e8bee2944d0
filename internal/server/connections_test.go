package server

import (
	"net"
	"net/textproto"
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/api/backend"
	"github.com/edigw/edigw/internal/outbound/targets"
	"github.com/edigw/edigw/internal/store/outbox"
)

// serveSMTP handles one SMTP session, in which it rejects recipients named "unknown", and returns the message.
func serveSMTP(l net.Listener) (message string) {
	conn, err := l.Accept()
	if err != nil {
		return ""
	}
	defer conn.Close()
	text := textproto.NewConn(conn)
	for reply := "220 mail.example"; text.PrintfLine("%s", reply) == nil; {
		line, err := text.ReadLine()
		switch reply = "250 ok"; {
		case err != nil:
			return message
		case strings.HasPrefix(line, "RCPT TO:<unknown@"):
			reply = "550 no such user"
		case line == "QUIT":
			reply = "221 bye"
		case line == "DATA" && text.PrintfLine("354 go on") == nil:
			body, _ := text.ReadDotBytes() // the caller checks the message
			message = string(body)
		}
	}
	return message
}

func TestTestingAnEmailDestination(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		allowed, to []string
		arrives     bool
		failure     string
	}{
		"accepted":               {[]string{"127.0.0.1"}, []string{"a@north.example"}, true, ""},
		"one recipient rejected": {[]string{"127.0.0.1"}, []string{"a@north.example", "unknown@north.example"}, true, "unknown@north.example"},
		"all rejected":           {[]string{"127.0.0.1"}, []string{"unknown@north.example"}, false, "550"},
		"not on the allow-list":  {nil, []string{"a@north.example"}, false, "127.0.0.1"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l, err := net.Listen("tcp", "127.0.0.1:0")
			if err != nil {
				t.Fatal(err)
			}
			defer l.Close()
			received := make(chan string, 1)
			go func() { received <- serveSMTP(l) }()
			guard, err := targets.NewGuard(c.allowed)
			if err != nil {
				t.Fatal(err)
			}
			spec := outbox.Spec{Name: "ops", Mail: &outbox.MailSpec{
				Server: l.Addr().String(), TLS: "none", From: "edigw@north.example", To: c.to,
			}}
			if err := spec.Complete(); err != nil {
				t.Fatal(err)
			}
			tester := &connections{guard: guard, now: time.Now, console: func() string { return "" }}
			err = tester.TestSubscription(t.Context(), spec, backend.SubscriptionSecrets(&spec, nil))
			if (err != nil) != (c.failure != "") || err != nil && !strings.Contains(err.Error(), c.failure) {
				t.Errorf("got %v, want a failure that contains %q", err, c.failure)
			}
			l.Close()
			if message := <-received; strings.Contains(message, testEventType) != c.arrives {
				t.Errorf("the server received %q", message)
			}
		})
	}
}
