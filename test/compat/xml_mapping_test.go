//go:build integration

package compat_test

import (
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/edigw/edigw/internal/testkit"
)

// The previous release mapped these inputs differently. Their keys and content digests must still be the same.
func TestXMLStoredWithAnOlderMappingIsStillADuplicate(t *testing.T) {
	t.Parallel()
	names, _ := filepath.Glob(testkit.Root(t, "internal/store/documents/testdata/xml") + "/*.xml")         // the pattern is valid
	names = slices.DeleteFunc(names, func(name string) bool { return filepath.Base(name) == "order.xml" }) // no release reads orders
	if len(names) < 14 {
		t.Fatalf("only %d inputs", len(names))
	}
	s := newSite(t, testkit.SecondRelease)
	payloads := map[string]string{}
	for _, name := range names {
		text, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		payloads[name] = string(text)
		if r := s.previous.send(partner, "", payloads[name]); r.State != "posted" {
			t.Fatalf("%s in the previous release: %+v", name, r)
		}
	}
	current := s.upgrade()
	for name, text := range payloads {
		// The comment changes the message ID, so that only the document's key and content identify the resend.
		if r := current.send(partner, "", text+"<!-- resent -->"); r.Status >= http.StatusMultipleChoices || r.State != "absorbed" {
			t.Errorf("%s: %+v", name, r)
		}
	}
	if n := s.count(`select count(*) from document`); n != len(names) {
		t.Errorf("%d documents are stored, want %d", n, len(names))
	}
}
