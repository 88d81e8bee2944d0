//go:build integration

package deploy_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// installTool runs a copy of test/install for one tool, with shell scripts in place of the programs that it calls. It
// returns the copy's bin directory.
func installTool(t *testing.T, tool string, programs map[string]string) string {
	t.Helper()
	clone, path := t.TempDir(), t.TempDir()
	if err := os.Mkdir(filepath.Join(clone, "test"), 0o700); err != nil {
		t.Fatal(err)
	}
	script := filepath.Join(clone, "test", "install")
	files := map[string]string{script: readFile(t, "test/install")}
	for name, body := range programs {
		files[filepath.Join(path, name)] = "#!/bin/sh\n" + body + "\n"
	}
	for name, text := range files {
		if err := os.WriteFile(name, []byte(text), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	c := exec.CommandContext(t.Context(), "bash", script, tool)
	c.Env = append(os.Environ(), "PATH="+path+string(os.PathListSeparator)+os.Getenv("PATH"))
	if out, err := c.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return filepath.Join(clone, "bin")
}

// Not parallel: Linux refuses to run a new script while another test's child process has inherited it open for writing.
func TestInstallerUsesOnlyHelm4FromPath(t *testing.T) {
	for onPath, want := range map[string]string{"v3.19.0+g3d8990f": "v4.0.0+conda", "v4.2.0+g0646808": "v4.2.0+g0646808"} {
		bin := installTool(t, "helm", map[string]string{
			"helm":       "echo " + onPath,
			"micromamba": `mkdir -p "$5/bin" && printf '#!/bin/sh\necho v4.0.0+conda\n' >"$5/bin/helm" && chmod +x "$5/bin/helm"`,
		})
		out, err := exec.CommandContext(t.Context(), filepath.Join(bin, "helm/bin/helm"), "version", "--short").Output()
		if got := strings.TrimSpace(string(out)); err != nil || got != want {
			t.Errorf("with Helm %s on PATH, the tests get %q (%v), want %s", onPath, got, err, want)
		}
	}
}

// Debian 12 has promtool in the package prometheus, and Debian 13 in a separate package. Not parallel, as above.
func TestInstallerFindsPromtoolInEitherDebianPackage(t *testing.T) {
	// The installer would prefer the machine's own programs, so they are hidden from its `command -v`.
	startup := filepath.Join(t.TempDir(), "startup")
	const hide = `command() { [[ $2 != promtool ]] && builtin command "$@"; }`
	if err := os.WriteFile(startup, []byte(hide), 0o600); err != nil {
		t.Fatal(err)
	}
	t.Setenv("BASH_ENV", startup)

	// Each package is a file that lists its programs.
	for release, packages := range map[string]map[string]string{
		"Debian 12": {"prometheus": "prometheus promtool"},
		"Debian 13": {"prometheus": "prometheus", "promtool": "promtool"},
	} {
		t.Run(release, func(t *testing.T) {
			mirror := t.TempDir()
			for name, programs := range packages {
				if err := os.WriteFile(filepath.Join(mirror, name+".deb"), []byte(programs), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			t.Setenv("MIRROR", mirror)
			bin := installTool(t, "prometheus", map[string]string{
				"sudo":      "exit 1",
				"apt-cache": `for name; do :; done; [ -f "$MIRROR/$name.deb" ] && echo "Package: $name"`,
				"apt-get": `[ "$1" = download ] || exit 0
					for name; do case $name in prom*) cp "$MIRROR/$name.deb" . || exit 100;; esac; done`,
				"dpkg-deb": `mkdir -p "$3/usr/bin" && for name in $(cat "$2"); do touch "$3/usr/bin/$name"; done`,
			})
			for _, name := range []string{"prometheus", "promtool"} {
				if _, err := os.Stat(filepath.Join(bin, "prometheus", name)); err != nil {
					t.Error(err)
				}
			}
		})
	}
}
