package cli

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/testkit/terms"
)

func TestTopLevelHelpIsShortAndListsEveryCommand(t *testing.T) {
	t.Parallel()
	r := edigw(t, "", nil, helpAll)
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

func TestShortHelpHasOneLineOnAccountsPayable(t *testing.T) {
	t.Parallel()
	out := edigw(t, "", nil, "--help").out
	before, after, found := strings.Cut(out, "\nAccounts payable: invoices, suppliers, erp, scan\n")
	if !found || terms.Payment(before+after) != nil || !strings.Contains(after, helpAll) {
		t.Error(out)
	}
}

func TestShortHelpListsTheCommonNamesAndFullHelpAll(t *testing.T) {
	t.Parallel()
	root := commandTree(t)
	for path, names := range commonNames {
		words := strings.Fields(path)
		command, err := findCommand(root, words)
		if err != nil {
			t.Fatal(err)
		}
		entries := map[string]string{} // the start of each name's line
		for _, child := range command.Children {
			if !child.Hidden {
				entries[child.Name] = child.Path()
			}
		}
		for _, f := range command.Flags {
			if !f.Hidden {
				entries["--"+f.Name] = `(-\w, |    )?--(\[no-\])?` + f.Name
			}
		}
		common := strings.Fields(names)
		for _, name := range common {
			if entries[name] == "" {
				t.Errorf("%q has no %s", path, name)
			}
		}
		if command == root {
			continue
		}
		short := edigw(t, "", nil, append(words, "--help")...).out
		full := edigw(t, "", nil, append(words, helpAll)...).out
		if !strings.Contains(short, path+" "+helpAll) {
			t.Errorf("the help of %s does not lead to the full help:\n%s", path, short)
		}
		for name, entry := range entries {
			line := regexp.MustCompile(`(?m)^  ` + entry + `[= \n]`)
			inShort, inFull := line.MatchString(short), line.MatchString(full)
			if !inFull || inShort != slices.Contains(common, name) {
				t.Errorf("%s %s: in the short help %v, in the full help %v", path, name, inShort, inFull)
			}
			if !inShort && slices.Contains(strings.Fields(strings.Join(examplesOf(command), " ")), name) {
				t.Errorf("an example of %s uses %s, which its help omits", path, name)
			}
		}
	}
}

func TestHelpShowsGlobalFlagsLast(t *testing.T) {
	t.Parallel()
	for command, own := range map[string]string{"drift list": "--risk=", "serve": "--log-format=", "outbound": "outbound pause"} {
		out := edigw(t, "", nil, append(strings.Fields(command), "--help")...).out
		if i := strings.Index(out, own); i < 0 || i > strings.Index(out, "--config=") {
			t.Errorf("%s: %s does not precede the global flags:\n%s", command, own, out)
		}
	}
}

func TestHelpAndVersionHaveBothSpellings(t *testing.T) {
	t.Parallel()
	for command, flag := range map[string]string{
		"help":                    "-h",
		"help serve":              "serve --help",
		"help partners":           "partners --help",
		"help partners apply":     "partners apply --help",
		"help database migrate":   "database migrate --help",
		"--help-all access users": "access users --help-all",
		"version":                 "--version",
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
