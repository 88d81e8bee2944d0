package cli

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestFormerNamesLeadToCommandsAndHideNone(t *testing.T) {
	t.Parallel()
	root := topLevel(leaves(t)[0]).Parent
	for former, current := range formerNames {
		if strings.HasPrefix(former, "--") {
			continue
		}
		if _, err := findCommand(root, strings.Fields(current)); err != nil {
			t.Errorf("%s: %v", former, err)
		}
		if _, err := findCommand(root, strings.Fields(former)); err == nil {
			t.Errorf("%s is both a command and a former name", former)
		}
	}
}

func TestOnlyTheCommandPathIsRenamed(t *testing.T) {
	t.Parallel()
	for given, want := range map[string]string{
		"outgoing show":                       "outbound show",
		"outgoing hold --reason hold":         "outbound pause --reason hold",
		"--data-dir users users add users":    "--data-dir users access users add users",
		"--config=a outgoing --tables b hold": "--config=a outbound pause --tables b",
		"-h backup":                           "-h database backup",
		"watch -- -dir":                       "sources watch -- -dir",
		"migrate --status":                    "database migrate --status",
		"retention hold acme hold":            "retention holds add acme hold",
		"retention holds":                     "retention holds",
		"inspect backup":                      "inspect backup",
		"--spool-dir backup":                  "--spool-dir backup",
		"--config":                            "--config",
	} {
		if got := strings.Join(withCurrentNames(strings.Fields(given)), " "); got != want {
			t.Errorf("%s: got %s, want %s", given, got, want)
		}
	}
	if args := []string{"outgoing hold"}; !slices.Equal(withCurrentNames(args), args) {
		t.Error("one argument was taken for two commands")
	}
}

func TestFormerNamesSendTheSameRequestsAndPrintTheSame(t *testing.T) {
	t.Parallel()
	api := newStubbedAPI(t, map[string]string{
		"GET /effects":           `{"items":[{"partner":"acme","target":"folder"}]}`,
		"POST /outgoing/confirm": `{"held":false}`,
		"GET /retention/holds":   `{"items":[]}`,
	})
	for former, current := range map[string]string{
		"effects list --target folder -o json": "outbound tasks list --destination folder -o json",
		"outgoing confirm --note checked":      "outbound resume --note checked",
		"retention holds --partner acme":       "retention holds list --partner acme",
		"help outgoing hold":                   "outbound pause --help",
		"completion words -- users l":          "system completion words -- access users l",
	} {
		got, gotRequests := api.run(exitOK, strings.Fields(former)...), api.takeRequests()
		want, wantRequests := api.run(exitOK, strings.Fields(current)...), api.takeRequests()
		if got != want || got.out == "" || !cmp.Equal(gotRequests, wantRequests) {
			t.Errorf("%s: %+v %q\n%s: %+v %q", former, got, gotRequests, current, want, wantRequests)
		}
	}
}

func TestMisspeltFormerNameSuggestsTheCurrentOne(t *testing.T) {
	t.Parallel()
	if r := edigw(t, "", nil, "token", "list"); r.code != exitUsage || !strings.Contains(r.stderr, `"access tokens"`) {
		t.Errorf("exit %d: %s", r.code, r.stderr)
	}
}
