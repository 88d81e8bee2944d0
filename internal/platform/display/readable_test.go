package display_test

import (
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/platform/display"
)

func TestReadableKeepsTextAndDropsBinaryData(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"Müller & 株式会社: no key":                      "Müller & 株式会社: no key",
		"wrong key\r\n  decryption\terror\n":         "wrong key; decryption error",
		"M\xfcller":                                  "M?ller",
		"found \x89PNG\r\n\x1a\n\x00\xff, want XML":  "found [binary data], want XML",
		"stored as \ufffd\ufffdk\ufffd by a release": "stored as [binary data] by a release",
	} {
		if got := display.Readable(text); got != want {
			t.Errorf("Readable(%q) = %q, want %q", text, got, want)
		}
	}
	data := make([]byte, 2000)
	_, _ = rand.NewChaCha8([32]byte{1}).Read(data) // it never fails
	if got := display.Readable(string(data)); len(got) > 100 || strings.ContainsAny(got, "\ufffd\x00\n") {
		t.Errorf("random bytes became %q", got)
	}
}
