package cli

import (
	"bytes"
	"io"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/fstest"
)

type fakeTerminal struct{ bytes.Buffer }

func (*fakeTerminal) Stat() (fs.FileInfo, error) {
	return fstest.MapFS{"tty": {Mode: fs.ModeDevice | fs.ModeCharDevice}}.Stat("tty")
}

func TestTerminalGetsNoControlCharacters(t *testing.T) {
	const text = "Plzeň\t\x1b[2J\u009b\x9b\r\n"
	var screen fakeTerminal
	var file bytes.Buffer
	w := io.MultiWriter(filtered(&screen), filtered(&file))
	for _, b := range []byte(text) {
		if _, err := w.Write([]byte{b}); err != nil {
			t.Fatal(err)
		}
	}
	if screen.String() != "Plzeň\t�[2J��\n" || file.String() != text {
		t.Errorf("the terminal got %q, and the file %q", screen.String(), file.String())
	}
}

func TestExportToATerminalStaysText(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "text/csv")
		_, _ = io.WriteString(w, "supplier\r\nMill\x1b[2J\r\n") // the output shows a failure
	}))
	defer server.Close()
	env := func(name string) (string, bool) {
		value, set := map[string]string{"EDIGW_API": server.URL, "EDIGW_TOKEN": "token"}[name]
		return value, set
	}
	var screen fakeTerminal
	Run(t.Context(), []string{"invoices", "export"}, strings.NewReader(""), &screen, &screen, env)
	if !strings.Contains(screen.String(), "Mill�[2J\n") {
		t.Errorf("the terminal got %q", screen.String())
	}
}
