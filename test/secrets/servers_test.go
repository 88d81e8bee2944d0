//go:build integration

package secrets_test

import (
	"bufio"
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/testkit"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func serveHTTP(t *testing.T, handle http.HandlerFunc) string {
	s := httptest.NewServer(handle)
	t.Cleanup(s.Close)
	return s.URL
}

// serveTCP returns the address of a server that closes each connection when handle returns.
func serveTCP(t *testing.T, handle func(net.Conn)) string {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	check(t, err)
	t.Cleanup(func() { _ = l.Close() })
	go func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			go func() {
				defer c.Close()
				handle(c)
			}()
		}
	}()
	return l.Addr().String()
}

// echoServer refuses each request with a page that repeats its URL and header, as a debugging proxy does. The first segment
// of the path is the status. It records the requests in seen.
func echoServer(t *testing.T, seen *testkit.LogBuffer) string {
	return serveHTTP(t, func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		_, password, _ := r.BasicAuth()
		head, _ := httputil.DumpRequest(r, false)
		fmt.Fprintf(seen, "%s %s %s\n", head, password, body)
		var status int
		_, _ = fmt.Sscanf(r.URL.Path, "/%d", &status)
		if status == 0 {
			panic(http.ErrAbortHandler) // the client gets no response
		}
		w.Header().Set("Location", "http://"+r.Host+r.RequestURI)
		w.WriteHeader(status)
		fmt.Fprintln(w, r.RequestURI, r.Header.Get("X-API-Key"), r.Header.Get("Authorization"), password)
	})
}

// recordingServer accepts each request, and records its body.
func recordingServer(t *testing.T, into *testkit.LogBuffer) string {
	return serveHTTP(t, func(w http.ResponseWriter, r *http.Request) { _, _ = io.Copy(into, r.Body) })
}

// mailServer accepts each email, and records its text without the soft line breaks of quoted-printable.
func mailServer(t *testing.T, into *testkit.LogBuffer) string {
	return serveTCP(t, func(c net.Conn) {
		fmt.Fprint(c, "220 mail\r\n")
		inData := false
		for lines := bufio.NewScanner(c); lines.Scan(); {
			switch line := lines.Text(); {
			case inData && line != ".":
				fmt.Fprint(into, strings.TrimSuffix(line+"\n", "=\n"))
			case line == "DATA":
				inData = true
				fmt.Fprint(c, "354 go on\r\n")
			case line == "QUIT":
				fmt.Fprint(c, "221 bye\r\n")
			default:
				inData = false
				fmt.Fprint(c, "250 ok\r\n")
			}
		}
	})
}

// certificate returns a partner's self-signed certificate as PEM.
var certificate = sync.OnceValue(func() string {
	key, err := rsa.GenerateKey(rand.Reader, 2048)
	if err != nil {
		panic(err)
	}
	template := &x509.Certificate{Subject: pkix.Name{CommonName: "partner"}, NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().AddDate(1, 0, 0)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		panic(err)
	}
	return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}))
})
