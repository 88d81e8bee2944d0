//go:build integration

package compat_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/edigw/edigw/internal/testkit"
)

// Two releases run side by side. Both queue acknowledgements, and first one and then the other writes them to a folder.
func TestReleasesSendEachOthersAcknowledgements(t *testing.T) {
	t.Parallel()
	for _, release := range testkit.Releases {
		t.Run(release[:7], func(t *testing.T) {
			s := newSite(t, release)
			s.previous.run(`
kind: Partner
id: supplier
organisation: buyer
acknowledge_by: folder
identifiers: [{qualifier: ZZ, id: SUPPLIER}]
http: {tokens: [{label: test, env: TOKEN}]}
`, []string{"TOKEN=" + token("") + "-supplier"}, "partners", "apply", "-f", "-")
			s.previous.stop()
			supplierToken := func(string) string { return token("") + "-supplier" }
			previous, current := testkit.ReleaseBinary(t, release), testkit.Binary(t)
			dir, queued := t.TempDir(), 0
			for _, pair := range [][2]string{{previous, current}, {current, previous}} {
				send := func(p *process) {
					queued++
					text := invoic(strings.Repeat("7", queued), "W00:ZZ", "SUPPLIER:ZZ", "20.00", strings.Repeat("2", queued))
					if r := p.send("supplier", "", inNewEnvelope(text, queued)); r.state != "posted" {
						t.Fatalf("got %d %s", r.status, r.body)
					}
				}
				receiver := serve(t, pair[0], s.url, supplierToken)
				send(receiver) // in the first round, before the migration
				sender := serve(t, pair[1], s.url, supplierToken, "EDIGW_ACKNOWLEDGEMENT_DIR="+dir)
				send(receiver)
				send(sender)
				deadline := time.Now().Add(2 * time.Minute)
				for s.count(`select count(*) from effect where state = 3`) < queued {
					if time.Now().After(deadline) {
						t.Fatal("the acknowledgements were not sent")
					}
					time.Sleep(50 * time.Millisecond)
				}
				receiver.stop()
				sender.stop()
			}

			files, err := filepath.Glob(filepath.Join(dir, "supplier", "*.edi"))
			if attempts := s.count(`select count(*) from effect_attempt`); err != nil || len(files) != queued || attempts != queued {
				t.Errorf("%d files after %d attempts, %v; want %d of each", len(files), attempts, err, queued)
			}
			for _, file := range files {
				if text, err := os.ReadFile(file); err != nil || !strings.Contains(string(text), "CONTRL") {
					t.Errorf("%s contains %q, %v", file, text, err)
				}
			}
		})
	}
}
