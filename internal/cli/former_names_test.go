package cli

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"
	"github.com/google/go-cmp/cmp"
)

func TestFormerNamesLeadToCommandsAndHideNone(t *testing.T) {
	t.Parallel()
	root := commandTree(t)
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
		"outgoing erp show erp":               "erp show erp",
		"partners suppliers list":             "suppliers list",
		"partners mappings set unit a b":      "suppliers mappings set unit a b",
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
		"GET /erp/destinations":  `{"items":[]}`,
		"GET /retention/holds":   `{"items":[]}`,
	})
	for former, current := range map[string]string{
		"effects list --target folder -o json": "outbound tasks list --destination folder -o json",
		"outgoing confirm --note checked":      "outbound resume --note checked",
		"retention holds --partner acme":       "retention holds list --partner acme",
		"outbound erp":                         "erp list",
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

func TestHiddenCommandsNameAVisibleSuccessor(t *testing.T) {
	t.Parallel()
	root, visible := commandTree(t), leaves(t)
	for _, command := range root.Leaves(false) {
		if slices.ContainsFunc(visible, func(n *kong.Node) bool { return n.Path() == command.Path() }) {
			continue
		}
		successor := command.Tag.Get("successor")
		if !slices.ContainsFunc(visible, func(n *kong.Node) bool { return n.Path() == successor }) {
			t.Errorf("%s has the successor %q, which is not a visible command", command.Path(), successor)
		}
		if r := edigw(t, "", nil, append(strings.Fields(command.Path()), "--help")...); !strings.Contains(r.out, "edigw "+successor) {
			t.Errorf("the help of %s does not name its successor:\n%s", command.Path(), r.out)
		}
	}
}

func TestHelpOmitsFormerNames(t *testing.T) {
	t.Parallel()
	for command, former := range map[string]string{
		"documents": "payments", "drift": "drift batch", "sources": "sources assign", "drift list": "--severity",
		"outbound as4 send": "--from", "serve": "--hand-over",
		"scan": " -o", "documents export": " -o", "messages evidence": " -o", "archive export": " -o",
	} {
		r := edigw(t, "", nil, append(strings.Fields(command), helpAll)...)
		if r.code != exitOK || regexp.MustCompile(former+`[ ,=_-]`).MatchString(r.out) {
			t.Errorf("the help of %s shows %q:\n%s", command, former, r.out)
		}
	}
}

func TestMisspeltFormerNameSuggestsTheCurrentOne(t *testing.T) {
	t.Parallel()
	if r := edigw(t, "", nil, "token", "list"); r.code != exitUsage || !strings.Contains(r.stderr, `"access tokens"`) {
		t.Errorf("exit %d: %s", r.code, r.stderr)
	}
}
