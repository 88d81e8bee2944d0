package imap

import (
	"bufio"
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

// scriptedAccount returns an account whose server sends the given lines for SELECT and SEARCH, and accepts every
// command.
func scriptedAccount(t *testing.T, selected, found string) *Account {
	t.Helper()
	web := httptest.NewTLSServer(nil) // only for its certificate
	t.Cleanup(web.Close)
	listener, err := tls.Listen("tcp", "127.0.0.1:0", web.TLS)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { listener.Close() })
	serve := func(conn net.Conn) {
		defer conn.Close()
		fmt.Fprint(conn, "* OK [CAPABILITY IMAP4rev1] ready\r\n")
		for lines := bufio.NewScanner(conn); lines.Scan(); {
			tag, command, _ := strings.Cut(lines.Text(), " ")
			if strings.HasPrefix(command, "SELECT") {
				fmt.Fprint(conn, selected)
			} else if strings.HasPrefix(command, "UID SEARCH") {
				fmt.Fprint(conn, found)
			}
			fmt.Fprintf(conn, "%s OK [CAPABILITY IMAP4rev1] done\r\n", tag)
		}
	}
	go func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			go serve(conn)
		}
	}()
	roots := web.Client().Transport.(*http.Transport).TLSClientConfig.RootCAs
	return &Account{
		Address: listener.Addr().String(), TLS: &tls.Config{RootCAs: roots, ServerName: "127.0.0.1"},
		Dial: new(net.Dialer).DialContext, User: "user", Credential: func(context.Context) (string, error) { return "password", nil },
	}
}

func TestFlaggingIsRefusedOnlyIfPermanentFlagsExcludeTheKeyword(t *testing.T) {
	t.Parallel()
	for selected, want := range map[string]bool{
		"": true,
		"* OK [PERMANENTFLAGS (\\Seen \\*)] ok\r\n":       true,
		"* OK [PERMANENTFLAGS ($edigwprocessed)] ok\r\n":  true,
		"* OK [PERMANENTFLAGS (\\Seen \\Deleted)] ok\r\n": false,
	} {
		folder, err := scriptedAccount(t, selected, "").Open(t.Context(), "INBOX", "")
		if err == nil {
			folder.Close()
		}
		if (err == nil) != want {
			t.Errorf("%q: %v", selected, err)
		}
	}
}

func TestKeywordThatTheServerForgetsIsAnError(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		selected, found string
		want            bool
	}{
		{"", "* SEARCH\r\n", true},
		{"* OK [PERMANENTFLAGS ()] ok\r\n", "* SEARCH 7\r\n", false},
	} {
		folder, err := scriptedAccount(t, c.selected, c.found).Open(t.Context(), "INBOX", "")
		if err != nil {
			t.Fatal(err)
		}
		if err := folder.Finish(t.Context(), ID{UID: 7}); (err == nil) != c.want || folder.Lost() {
			t.Errorf("%q: %v", c.selected, err)
		}
		folder.Close()
	}
}
