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
