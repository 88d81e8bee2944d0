//go:build integration

package compat_test

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/edigw/edigw/internal/testkit"
)

// Every release maps these inputs differently from the current code. A resend must be a duplicate all the same.
func TestRemappedDocumentsAreStillDuplicates(t *testing.T) {
	t.Parallel()
	files, err := filepath.Glob("../../documents/testdata/mapping/*")
	if err != nil || len(files) == 0 {
		t.Fatalf("no inputs: %v", err)
	}
	sender, number := regexp.MustCompile(`([+*])E(\d\d[:* ])`), regexp.MustCompile(`LS-61|SN-61|HF-00815|70415`)
	payloads := map[string]string{}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		name := filepath.Base(file)
		if name >= "40" { // orders and responses, which no release maps
			continue
		}
		payloads[name] = number.ReplaceAllString(sender.ReplaceAllString(string(text), "${1}W$2"), "${0}-"+name[:2])
	}
	for _, release := range testkit.Releases {
		t.Run(release, func(t *testing.T) {
			t.Parallel()
			s := newSite(t, release)
			for name, payload := range payloads {
				if r := s.previous.send(partner, "", payload); r.state != "posted" {
					t.Fatalf("%s: the previous release responded %d %s", name, r.status, r.body)
				}
			}
			current := s.upgrade()
			for name, payload := range payloads {
				resend := inNewEnvelope(payload, 2)
				if r := current.send(partner, "", resend); r.state != "absorbed" {
					t.Errorf("%s: in a new envelope, it got %d %s", name, r.status, r.body)
				}
			}
			if n := s.count(`select count(*) from document`); n != len(payloads) {
				t.Errorf("%d documents after the upgrade, want %d", n, len(payloads))
			}
		})
	}
}
