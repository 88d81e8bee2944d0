//go:build integration

package server

import (
	"os"
	"path/filepath"
	"testing"
)

func TestFileThatIsReadAheadEqualsOneThatIsReadAlone(t *testing.T) {
	s := newSite(t, 1)
	s.withoutPaymentChecks()
	s.send(invoiceA, invoiceB, trade{reference: 9, number: "<&>", pieces: 9})
	s.call("PUT", "/subscriptions/ahead", "application/json", `{"from": "beginning", "folder": {}}`)
	s.call("PUT", "/subscriptions/alone", "application/json", `{"from": "now", "folder": {}}`)
	s.post("/subscriptions/alone/backfill", `{}`) // it sends each event on its own
	s.awaitFiles("a*/acme/*.json", 6)
	root := s.configs[0].ExportDir
	paths, err := filepath.Glob(filepath.Join(root, "ahead/acme/*.json"))
	s.check(err)
	for _, path := range paths {
		ahead, err := os.ReadFile(path)
		s.check(err)
		alone, err := os.ReadFile(filepath.Join(root, "alone/acme", filepath.Base(path)))
		s.check(err)
		if string(ahead) != string(alone) {
			t.Errorf("read ahead:\n%s\nread alone:\n%s", ahead, alone)
		}
	}
}
