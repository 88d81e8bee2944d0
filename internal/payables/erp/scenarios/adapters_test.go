package scenarios_test

import (
	"bytes"
	"encoding/json"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/mail"
	"net/textproto"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/edigw/edigw/internal/api"
	"github.com/edigw/edigw/internal/outbound/targets"
	"github.com/edigw/edigw/internal/payables/erp"
	"github.com/edigw/edigw/internal/payables/erp/adapter"
	"github.com/edigw/edigw/internal/payables/erp/email"
	"github.com/edigw/edigw/internal/payables/erp/folder"
	"github.com/edigw/edigw/internal/payables/erp/httpapi"
)

// receiver is the ERP behind a real adapter. It books everything that arrives, also twice.
type receiver struct {
	mu     sync.Mutex
	ids    []string
	lose   bool              // the next response
	answer map[string]string // further members of an HTTP answer
	dir    string            // from which it collects files
	keeps  bool              // collected files, in the folder "taken"
}

// book reports whether to respond.
func (e *receiver) book(id string) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	lost := e.lose
	e.ids, e.lose = append(e.ids, id), false
	return !lost
}

func (e *receiver) with(do func()) {
	e.mu.Lock()
	defer e.mu.Unlock()
	do()
}

func (e *receiver) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	id := path.Base(r.URL.Path)
	if r.Method == http.MethodPost {
		root := map[bool]string{false: "<Invoice", true: "<DespatchAdvice"}[id == "advices"]
		if body, _ := io.ReadAll(r.Body); !bytes.Contains(body, []byte(root)) {
			w.WriteHeader(http.StatusBadRequest)
			return
		}
		if id = strings.Trim(r.Header.Get("Idempotency-Key"), `"`); !e.book(id) {
			panic(http.ErrAbortHandler)
		}
	}
	answer := map[string]any{"idempotency_key": id}
	e.with(func() {
		answer["found"] = slices.Contains(e.ids, id)
		for name, value := range e.answer {
			answer[name] = value
		}
	})
	_ = json.NewEncoder(w).Encode(answer)
}

func (e *receiver) serveSMTP(conn net.Conn) {
	defer conn.Close()
	c := textproto.NewConn(conn)
	for reply := "220 ready"; c.PrintfLine("%s", reply) == nil; {
		line, err := c.ReadLine()
		switch reply = "250 ok"; {
		case err != nil:
			return
		case line == "QUIT":
			reply = "221 bye"
		case line == "DATA":
			_ = c.PrintfLine("354 go on")
			text, _ := c.ReadDotBytes()
			m, err := mail.ReadMessage(bytes.NewReader(text))
			if err != nil {
				return
			}
			if id, _, _ := strings.Cut(strings.TrimPrefix(m.Header.Get("Message-ID"), "<"), "@"); !e.book(id) {
				return
			}
		}
	}
}

// collect books the files, and returns the IDs of everything that has been booked, sorted.
func (e *receiver) collect(r *rig) (ids []string) {
	files, _ := filepath.Glob(filepath.Join(e.dir, "*.xml"))
	for _, file := range files {
		e.book(strings.TrimSuffix(filepath.Base(file), ".xml"))
		if !e.keeps {
			r.check(os.Remove(file))
			continue
		}
		r.check(os.MkdirAll(filepath.Join(e.dir, "taken"), 0o700))
		r.check(os.Rename(file, filepath.Join(e.dir, "taken", filepath.Base(file))))
	}
	e.with(func() { ids = slices.Sorted(slices.Values(e.ids)) })
	return ids
}

// connectReal returns a rig whose destination uses a real adapter. With asks, the adapter can look an invoice up.
func connectReal(t *testing.T, kind string, asks bool) (*rig, *receiver) {
	r, root := newRig(t, ""), t.TempDir()
	e := &receiver{dir: filepath.Join(root, "invoices"), keeps: asks}
	guard, err := targets.NewGuard([]string{"127.0.0.1"})
	r.check(err)
	r.Services.ERP.Kinds = []adapter.Kind{
		adapter.WithAdvices(httpapi.Kind()), adapter.WithAdvices(folder.Kind()), adapter.WithAdvices(email.Kind()),
	}
	r.Services.ERP.Env = func(*erp.Destination, map[string]string) adapter.Env {
		return adapter.Env{Guard: guard, ExportDir: root}
	}
	settings := map[string]string{"folder": "invoices"}
	switch kind {
	case "http":
		server := httptest.NewServer(e)
		t.Cleanup(server.Close)
		if settings = map[string]string{"url": server.URL, "settle": "0s"}; asks {
			settings["lookup_url"] = server.URL + "/{id}"
		}
	case "email":
		l, err := net.Listen("tcp", "127.0.0.1:0")
		r.check(err)
		var running sync.WaitGroup
		t.Cleanup(func() { _ = l.Close(); running.Wait() })
		running.Go(func() {
			for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
				e.serveSMTP(conn)
			}
		})
		settings = map[string]string{"server": l.Addr().String(), "tls": "none", "from": "edigw@north.example", "to": "bills@erp.example"}
	}
	r.call(http.StatusOK, http.MethodPut, "/erp/destinations/books", api.ERPSettings{Kind: kind, Settings: settings})
	return r, e
}

func TestHTTPAnswerIsCheckedAgainstTheInvoice(t *testing.T) {
	r, e := connectReal(t, "http", true)
	r.receive(invoice{number: "A", total: 10})
	for _, c := range []struct{ member, value, want string }{
		{"total", "10.00", "A delivered"},
		{"total", "11,90", "A delivered unreadable-entry"},
		{"status", "posted", "A delivered"},
		{"status", "storniert", "A delivered unreadable-entry"},
		{"total", "11.90", "A delivered total-differs"},
	} {
		e.with(func() { e.answer = map[string]string{c.member: c.value} })
		r.PollERP()
		r.expect(c.want, "")
	}
}
