//go:build integration

package stops_test

import (
	"bytes"
	"encoding/json"
	"io"
	"mime/quotedprintable"
	"net"
	"net/http"
	"net/http/httptest"
	"net/mail"
	"net/textproto"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
)

// consumer is a webhook that takes documents.
type consumer struct {
	url    string
	status atomic.Int32 // if not 0, the response to every event, which is then not taken

	mu     sync.Mutex
	events map[string][]string // the distinct event IDs, by document number
}

func newConsumer(t *testing.T) *consumer {
	c := &consumer{events: map[string][]string{}}
	server := httptest.NewServer(c)
	t.Cleanup(server.Close)
	c.url = server.URL
	return c
}

func (c *consumer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var event struct {
		ID   string
		Data struct{ Number string }
	}
	if status := c.status.Load(); status != 0 {
		w.WriteHeader(int(status))
		return
	}
	if err := json.NewDecoder(r.Body).Decode(&event); err != nil {
		w.WriteHeader(http.StatusServiceUnavailable)
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if ids := c.events[event.Data.Number]; !slices.Contains(ids, event.ID) {
		c.events[event.Data.Number] = append(ids, event.ID)
	}
}

func (c *consumer) eventsOf(number string) []string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.events[number])
}

// news is what an email says about one problem.
type news struct{ headline, event, id string }

var newsPattern = regexp.MustCompile(`(?m)^(\S.*)\n(?:  [^\d].*\n)*  .*  (problem\.\w+)  event (\S+)`)

// mailCatcher is an SMTP server that keeps the news about problems.
type mailCatcher struct {
	address string

	mu   sync.Mutex
	list []news
}

func newMailCatcher(t *testing.T) *mailCatcher {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	t.Cleanup(func() { must(t, listener.Close()) })
	m := &mailCatcher{address: listener.Addr().String()}
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			go m.serve(textproto.NewConn(conn))
		}
	}()
	return m
}

// serve ends at any error, after which the gateway sends the email again.
func (m *mailCatcher) serve(conn *textproto.Conn) {
	defer conn.Close()
	for reply := "220 mail.example"; conn.PrintfLine("%s", reply) == nil; {
		command, err := conn.ReadLine()
		if err != nil {
			return
		}
		reply = "250 ok"
		switch command {
		case "QUIT":
			reply = "221 bye"
		case "DATA":
			if conn.PrintfLine("354 go on") != nil {
				return
			}
			if text, err := conn.ReadDotBytes(); err != nil || m.keep(text) != nil {
				return
			}
		}
	}
}

func (m *mailCatcher) keep(email []byte) error {
	message, err := mail.ReadMessage(bytes.NewReader(email))
	if err != nil {
		return err
	}
	body := message.Body
	if message.Header.Get("Content-Transfer-Encoding") == "quoted-printable" {
		body = quotedprintable.NewReader(body)
	}
	text, err := io.ReadAll(body)
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, match := range newsPattern.FindAllStringSubmatch(strings.ReplaceAll(string(text), "\r", ""), -1) {
		if !slices.ContainsFunc(m.list, func(n news) bool { return n.id == match[3] }) {
			m.list = append(m.list, news{headline: match[1], event: match[2], id: match[3]})
		}
	}
	return err
}

func (m *mailCatcher) news() []news {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.Clone(m.list)
}
