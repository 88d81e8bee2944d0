package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

const (
	contractGuide = "kind: Guide\r\nmessage: INVOIC\r\nsegments:\r\n  - {segment: RFF+CT, name: contract, in: header, use: required}\r\n"
	guidedInvoice = "../../docs/examples/invoice.edi"
)

func wantGuideOutput(t *testing.T, r ran, code int, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if r.code != code || !strings.Contains(r.out+r.stderr, text) {
			t.Errorf("got exit %d, want %d and %q:\n%s%s", r.code, code, text, r.out, r.stderr)
		}
	}
}

func TestValidateAgainstAGuide(t *testing.T) {
	t.Parallel()
	validate := func(guide string) ran {
		file := filepath.Join(t.TempDir(), "guide.yaml")
		if err := os.WriteFile(file, []byte(guide), 0o600); err != nil {
			t.Fatal(err)
		}
		return edigw(t, "", nil, "validate", "--guide", file, guidedInvoice)
	}
	wantGuideOutput(t, validate(strings.Replace(contractGuide, "+CT", "+ON", 1)), exitOK, "0 rejected")
	wantGuideOutput(t, validate(contractGuide), exitFindings, "RFF+CT (contract) is missing")
	wantGuideOutput(t, validate("kind: Guide\nmessage: DESADV\n"), exitFindings, "guide-not-applied")
	wantGuideOutput(t, validate(contractGuide+"version: 96A\r\n"), exitFailed, "guide.yaml:5:10")
}

func TestValidateDoesNotIgnoreAGuideWithoutAnExtension(t *testing.T) {
	invoice := read(t, guidedInvoice)
	t.Chdir(t.TempDir())
	if err := os.WriteFile("invoic", []byte(contractGuide), 0o600); err != nil {
		t.Fatal(err)
	}
	wantGuideOutput(t, edigw(t, invoice, nil, "validate", "--guide", "invoic", "-"), exitFindings, "RFF+CT (contract) is missing")
	wantGuideOutput(t, edigw(t, invoice, nil, "validate", "--guide", "acme", "-"), exitOK, "--guide acme was not applied")
}
