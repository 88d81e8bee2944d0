package cli

import (
	"encoding/json"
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
	var d driftDetail
	if err := json.Unmarshal([]byte(`{"kind": "document", "compared_with": {"payload_sha256": "c0ffee"}}`), &d); err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	if err := d.table(&app{stdout: &out, stderr: &out}, false); err != nil || !strings.Contains(out.String(), "original c0ffee\n") {
		t.Errorf("%s, %v", &out, err)
	}
}
