package cli

import (
	"os"
	"path/filepath"
	"testing"
)

// A configuration file makes the parser include every command, so the two runs compare both forms of the grammar.
func TestOmittingOtherCommandsChangesNoOutput(t *testing.T) {
	t.Parallel()
	config := filepath.Join(t.TempDir(), "edigw.yaml")
	if err := os.WriteFile(config, []byte("listen: 127.0.0.1:8080\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, args := range [][]string{
		{"partners"}, {"partners", "--help"}, {"partners", "aply"}, {"partners", "apply", "--help"},
		{"outbound", "as2", "send", "--help"}, {"validate"}, {"validate", "--listen", "x"}, {"version"}, {"version", "serve"},
	} {
		if len(commandsOmittedFor(args[0])) == 0 {
			t.Errorf("%v: no command is omitted", args)
		}
		partial, whole := edigw(t, "", nil, args...), edigw(t, "", []string{"EDIGW_CONFIG=" + config}, args...)
		if partial != whole {
			t.Errorf("%v:\n got %+v\nwant %+v", args, partial, whole)
		}
	}
}
