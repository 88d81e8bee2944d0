package cli

import (
	"strings"
	"testing"
)

func TestInspectAcceptsOnlyKnownProfiles(t *testing.T) {
	t.Parallel()
	for _, profile := range []string{"automatic", "eancom", "edifact-d96a"} {
		if got := edigw(t, "", nil, "inspect", "testdata/invoice.edi", "--profile", profile); got.code != exitOK {
			t.Errorf("profile %s: exit %d\n%s%s", profile, got.code, got.out, got.stderr)
		}
	}
	got := edigw(t, "", nil, "inspect", "testdata/invoice.edi", "--profile", "eancon")
	if got.code != exitUsage || !strings.Contains(got.stderr, "automatic, eancom, en16931, retail-x12, edifact-d96a") {
		t.Errorf("exit %d, %s", got.code, got.stderr)
	}
}
