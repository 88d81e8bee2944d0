package cli

import (
	"strings"
	"testing"
)

func TestTopLevelHelpIsShortAndListsEveryCommand(t *testing.T) {
	t.Parallel()
	r := edigw(t, "", nil, "--help")
	lines := strings.Split(strings.TrimSuffix(r.out, "\n"), "\n")
	if r.code != exitOK || len(lines) > 60 {
		t.Errorf("exit %d, %d lines", r.code, len(lines))
	}
	for _, line := range lines {
		if len(line) > 80 {
			t.Errorf("line is wider than 80 columns: %s", line)
		}
	}
	if _, last, _ := strings.Cut(r.out, "\nAccounts payable:\n"); last == "" || strings.Contains(last, ":\n") {
		t.Errorf("accounts payable is not the last group:\n%s", r.out)
	}
	for _, leaf := range leaves(t) {
		command := topLevel(leaf)
		if strings.Contains(r.out, " --"+command.Name) { // help and version
			continue
		}
		if !strings.Contains(r.out, "\n  "+command.Name+" ") || strings.Count(r.out, "\n"+command.Tag.Get("section")+":\n") != 1 {
			t.Errorf("%s is not listed under exactly one heading", command.Name)
		}
	}
}

func TestHelpShowsGlobalFlagsLast(t *testing.T) {
	t.Parallel()
	for command, own := range map[string]string{"drift list": "--risk=", "serve": "--stop-timeout=", "outbound": "outbound pause"} {
		out := edigw(t, "", nil, append(strings.Fields(command), "--help")...).out
		if i := strings.Index(out, own); i < 0 || i > strings.Index(out, "--config=") {
			t.Errorf("%s: %s does not precede the global flags:\n%s", command, own, out)
		}
	}
}

func TestHelpAndVersionHaveBothSpellings(t *testing.T) {
	t.Parallel()
	for command, flag := range map[string]string{
		"help":                "-h",
		"help serve":          "serve --help",
		"help partners":       "partners --help",
		"help partners apply": "partners apply --help",
		"help migrate":        "migrate --help",
		"version":             "--version",
	} {
		got, want := edigw(t, "", nil, strings.Fields(command)...), edigw(t, "", nil, strings.Fields(flag)...)
		if got != want || got.code != exitOK || got.out == "" {
			t.Errorf("%s: %+v\n%s: %+v", command, got, flag, want)
		}
	}
	if r := edigw(t, "", nil, "help", "partners", "aply"); r.code != exitUsage || !strings.Contains(r.stderr, `"partners apply"`) {
		t.Errorf("a misspelt command: exit %d, %s", r.code, r.stderr)
	}
	if r := edigw(t, "", nil, "help", "serve"); !strings.Contains(r.out, "--listen") {
		t.Errorf("the help of serve lacks its flags:\n%s", r.out)
	}
}

func TestDemoHelpStatesTheNumberOfPartners(t *testing.T) {
	t.Parallel()
	n := strings.Count(read(t, "demo/samples/partners.yaml")+read(t, "demo/samples/secured.yaml"), "kind: Partner\n")
	if r := edigw(t, "", nil, "help", "demo"); n != 5 || !strings.Contains(r.out, "five partners") {
		t.Errorf("the demo has %d partners:\n%s", n, r.out)
	}
}
