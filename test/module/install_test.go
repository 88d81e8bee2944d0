//go:build integration && long

package module_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/internal/testkit/pgtest"
)

const module = "github.com/edigw/edigw"

func TestInstallFromAClone(t *testing.T) {
	const target = "./cmd/edigw"
	root, bin := testkit.Root(t, "."), t.TempDir()
	for _, page := range []string{"README.md", "docs/getting-started.md"} {
		if text, err := os.ReadFile(filepath.Join(root, page)); err != nil || !strings.Contains(string(text), "go install "+target) {
			t.Errorf("%s does not have this command: %v", page, err)
		}
	}
	install := exec.CommandContext(t.Context(), "go", "install", target)
	install.Dir, install.Env = root, append(os.Environ(), "GOBIN="+bin)
	for _, cmd := range []*exec.Cmd{install, exec.CommandContext(t.Context(), filepath.Join(bin, "edigw"), "version")} {
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%s: %v\n%s", cmd, err, out)
		}
	}
}

// TestInstallFromGitAndRunTheDemo follows the manual's installation command, with the repository's URL redirected to a
// local copy of the working tree.
func TestInstallFromGitAndRunTheDemo(t *testing.T) {
	root, repository, bin := testkit.Root(t, "."), t.TempDir(), t.TempDir()
	var env []string
	for _, variable := range os.Environ() {
		if !strings.HasPrefix(variable, "GIT_") { // a git hook would point these at the real repository
			env = append(env, variable)
		}
	}
	run := func(dir, name string, args ...string) string {
		t.Helper()
		cmd := exec.CommandContext(t.Context(), name, args...)
		cmd.Dir, cmd.Env = dir, env
		var stderr strings.Builder
		cmd.Stderr = &stderr
		out, err := cmd.Output()
		if err != nil {
			t.Fatalf("%s: %v\n%s%s", cmd, err, out, &stderr)
		}
		return strings.TrimSpace(string(out))
	}
	downloads := filepath.Join(run(root, "go", "env", "GOMODCACHE"), "cache", "download")

	// The dependencies come from the real module cache, which serves as a proxy and is not written to. With -trimpath and
	// a constant version, the build cache applies although the directories are new.
	env = append(env,
		"GIT_CONFIG_GLOBAL="+os.DevNull, "GIT_CONFIG_NOSYSTEM=1", "GIT_ALLOW_PROTOCOL=file", "GIT_CONFIG_COUNT=1",
		"GIT_CONFIG_KEY_0=url.file://"+repository+".insteadOf", "GIT_CONFIG_VALUE_0=https://"+module,
		"GOPROXY=file://"+downloads, "GONOPROXY="+module, "GOSUMDB=off", "GOWORK=off",
		"GOMODCACHE="+t.TempDir(), "GOBIN="+bin, "GOTOOLCHAIN=local")
	const version = "v0.0.1"
	run(repository, "git", "init", "--quiet")
	run(root, "git", "--git-dir", filepath.Join(repository, ".git"), "--work-tree", root, "add", "--all")
	run(repository, "git", "-c", "user.name=test", "-c", "user.email=test@example.com", "commit", "--quiet", "--message", "Snapshot")
	run(repository, "git", "tag", version)

	const target = module + "/cmd/edigw@latest"
	if manual, err := os.ReadFile(filepath.Join(root, "docs", "operations", "deploy.md")); err != nil || !strings.Contains(string(manual), "go install "+target) {
		t.Errorf("the manual does not have this command: %v", err)
	}
	run(bin, "go", "install", "-trimpath", "-modcacherw", "-ldflags=-w", target)

	env = append(env, "TMPDIR="+pgtest.Dir(t))
	edigw := filepath.Join(bin, "edigw")
	if got := run(bin, edigw, "version"); !strings.HasPrefix(got, "edigw "+version+" ") {
		t.Errorf("the version is %q", got)
	}
	out := run(bin, edigw, "demo", "--once", "--listen", "127.0.0.1:0", "--ops-listen", "127.0.0.1:0")
	if !strings.Contains(out, "no second invoice") || strings.Contains(out, "✗") {
		t.Errorf("the demo printed:\n%s", out)
	}
}
