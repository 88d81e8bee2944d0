package cli

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/testkit"
)

func TestAnUnmappedTypeIsAcceptedWithAWarning(t *testing.T) {
	t.Parallel()
	g := serveGateway(t)
	g.must(nil, "partners", "apply", "-f", "testdata/partners.yaml")
	if r := g.must(nil, "partners", "set", "acme", "types=[INVOIC,UBL]"); !strings.Contains(r.stderr, "type UBL;") ||
		!strings.Contains(r.stderr, "UBL-INVOICE") {
		t.Errorf("no warning: %q", r.stderr)
	}
	if r := g.must(nil, "partners", "set", "acme", "types=[CONTRL,UBL,UBL-INVOICE]"); r.stderr != "" {
		t.Errorf("no unmapped type was added: %q", r.stderr)
	}
	file := filepath.Join(t.TempDir(), "new.yaml")
	exported := g.must(nil, "partners", "export", "acme").out
	testkit.WriteFile(t, file, []byte(strings.Replace(exported, "UBL-INVOICE", "CII", 1)))
	if r := g.do("partners", "diff", "-f", file); !strings.Contains(r.stderr, "type CII;") {
		t.Errorf("no warning for a file: %q", r.stderr)
	}
}

func TestDriftShowNamesTheOriginalOfAHeldDocument(t *testing.T) {
	t.Parallel()
	stub := newStubbedAPI(t, map[string]string{"GET /drift/" + firstID: `{"kind": "document", "compared_with": {"payload_sha256": "c0ffee"}}`})
	requireLineWith(t, stub.run(exitOK, "drift", "show", firstID).out, "original", "c0ffee")
}
