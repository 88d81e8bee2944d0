package cli

import (
	"strings"
	"testing"
)

func TestPartnersSetPrintsWarnings(t *testing.T) {
	t.Parallel()
	stub := newStubbedAPI(t, map[string]string{
		"GET /partners/acme": `{"revision": 1}`, "PATCH /partners/acme": `{"changes": [], "warnings": ["identifier ZZ ACME"]}`,
	})
	if r := stub.run(exitOK, "partners", "set", "acme", "name=ACME"); !strings.Contains(r.stderr, "identifier ZZ ACME") {
		t.Errorf("standard error lacks the warning: %q", r.stderr)
	}
}
