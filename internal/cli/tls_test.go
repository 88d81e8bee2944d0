package cli

import (
	"bufio"
	"crypto/tls"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func TestACertificateChangesUnderConnections(t *testing.T) {
	dir := t.TempDir()
	certFile, keyFile := selfSigned(t, dir, "first")
	received := make(chan string, 1)
	s := serveFor(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		b, err := io.ReadAll(r.Body)
		if err != nil {
			t.Error(err)
		}
		if r.Method == http.MethodPost {
			received <- string(b)
		}
	}), certFile, keyFile)

	conn, err := tls.Dial("tcp", s.socket.Addr().String(), &tls.Config{InsecureSkipVerify: true})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = conn.Close() }() // the test is over
	if _, err := io.WriteString(conn, "POST / HTTP/1.1\r\nHost: gw\r\nContent-Length: 10\r\n\r\nfirst"); err != nil {
		t.Fatal(err)
	}

	selfSigned(t, dir, "second")
	later := time.Now().Add(time.Minute) // a file system's clock may stand still between two writes
	for _, f := range []string{certFile, keyFile} {
		if err := os.Chtimes(f, later, later); err != nil {
			t.Fatal(err)
		}
	}
	s.pair.readAgain()
	t.Run("who connects now sees the new one", func(t *testing.T) {
		if name, err := shownTo(t, s, &tls.Config{}); err != nil || name != "second" {
			t.Errorf("%s, %v", name, err)
		}
	})
	t.Run("a request that had begun before ends on its connection, and the next one goes there, too", func(t *testing.T) {
		answers := bufio.NewReader(conn)
		for i, more := range []string{"-then", "GET / HTTP/1.1\r\nHost: gw\r\n\r\n"} {
			if _, err := io.WriteString(conn, more); err != nil {
				t.Fatal(err)
			}
			r, err := http.ReadResponse(answers, nil)
			if err != nil {
				t.Fatal(err)
			}
			if r.StatusCode != 200 {
				t.Errorf("%d: %d", i, r.StatusCode)
			}
		}
		if got := <-received; got != "first-then" {
			t.Errorf("got %q", got)
		}
		if name := conn.ConnectionState().PeerCertificates[0].Subject.CommonName; name != "first" {
			t.Errorf("the connection is %s's", name)
		}
	})
}

// refusals are what the journal holds of partner's refused deliveries, the latest
// first: the outcome and who sent it.
//
// They are journalled after the answer, so that it waits until there are so many.
func refusals(t *testing.T, g *gatewayUnderTest, partner string, many int) (told []string) {
	t.Helper()
	waitFor(t, func() bool {
		told = refusedSoFar(t, g, partner)
		return len(told) >= many
	})
	return told
}

func refusedSoFar(t *testing.T, g *gatewayUnderTest, partner string) []string {
	t.Helper()
	var list struct {
		Items []struct {
			Verdict string `json:"verdict"`
			Outcome string `json:"outcome"`
			Status  int    `json:"status"`
			Remote  string `json:"remote"`
		} `json:"items"`
	}
	g.must(&list, "messages", "list", "--partner", partner, "-o", "json")
	var told []string
	for _, d := range list.Items {
		if d.Verdict == "refused" {
			told = append(told, fmt.Sprintf("%s %d %s", d.Outcome, d.Status, d.Remote))
		}
	}
	return told
}

// withCertificates writes partner acme with certificates given as flow mappings.
func withCertificates(t *testing.T, g *gatewayUnderTest, dir string, certificates ...string) {
	t.Helper()
	text, err := os.ReadFile("testdata/partners.yaml")
	if err != nil {
		t.Fatal(err)
	}
	yaml := string(text) + "certificates:\n"
	for _, c := range certificates {
		yaml += "  - {" + c + "}\n"
	}
	file := filepath.Join(dir, "partners.yaml")
	writeText(t, file, []byte(yaml))
	g.must(nil, "partners", "apply", "-f", file)
}

func TestProxyFlags(t *testing.T) {
	for says, args := range map[string][]string{
		"is no address and no network": {"--trusted-proxies", "proxy.example"},
		"trusts everybody":             {"--trusted-proxies", "0.0.0.0/0"},
		"name them":                    {"--client-cert-header", "Client-Cert"},
		"is no name of a header":       {"--trusted-proxies", "10.0.0.1", "--client-cert-header", "Client Cert"},
	} {
		r := edigw(t, "", nil, append([]string{"serve", "--data-dir", t.TempDir()}, args...)...)
		if r.code != exitUsage || !strings.Contains(r.stderr, says) {
			t.Errorf("%v: exit %d %s", args, r.code, r.stderr)
		}
	}
}
