//go:build integration && long

package deploy_test

import (
	"flag"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/internal/testkit/pgtest"
)

var compile = flag.Bool("dist", false, "compile the release binary twice, the second time with an empty build cache")

// TestDist builds the release archive twice and checks its contents.
func TestDist(t *testing.T) {
	// The archive of this version is removed when the test ends.
	const version = "test"
	build := func(cache string) (archive, sum string) {
		args := []string{version}
		if !*compile {
			args = append(args, testkit.Binary(t))
		}
		c := exec.CommandContext(t.Context(), "./dist", args...)
		c.Env = append(os.Environ(), "SOURCE_DATE_EPOCH=1700000000")
		if *compile && cache != "" {
			c.Env = append(c.Env, "GOCACHE="+cache)
		}
		out, err := c.Output()
		if err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		archive = filepath.Join(root, strings.TrimSpace(string(out)))
		text, err := os.ReadFile(archive + ".sha256")
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() {
			for _, f := range []string{archive, archive + ".sha256"} {
				if err := os.Remove(f); err != nil && !os.IsNotExist(err) {
					t.Error(err)
				}
			}
		})
		return archive, string(text)
	}
	archive, first := build("")
	t.Run("the same source gives the same bytes", func(t *testing.T) {
		if _, second := build(t.TempDir()); second != first {
			t.Errorf("built twice:\n%s%s", first, second)
		}
	})
	t.Run("the checksum matches", func(t *testing.T) {
		c := exec.CommandContext(t.Context(), "sha256sum", "--check", filepath.Base(archive)+".sha256")
		c.Dir = filepath.Dir(archive)
		if out, err := c.CombinedOutput(); err != nil {
			t.Errorf("%v\n%s", err, out)
		}
	})
	t.Run("the archive is complete and runs the demo", func(t *testing.T) {
		dir := t.TempDir()
		if out, err := exec.CommandContext(t.Context(), "tar", "--extract", "--strip-components=1", "--directory", dir, "--file", archive).CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		out, err := exec.CommandContext(t.Context(), filepath.Join(dir, "edigw"), "version").CombinedOutput()
		if err != nil || !strings.HasPrefix(string(out), "edigw ") {
			t.Errorf("%v: %s", err, out)
		}
		for _, name := range []string{"LICENSE", "edigw.service", "edigw.sysusers", "edigw.rules.yaml", "edigw.dashboard.json", "Containerfile",
			"docs/README.md", "docs/examples/invoice.edi", "examples/consumer/main.go", "deploy/helm/edigw/Chart.yaml",
			"deploy/nginx/edigw.conf", "deploy/systemd/edigw.socket", "deploy/systemd/edigw-backup.service",
			"deploy/systemd/edigw-backup.timer", "deploy/systemd/edigw-container-backup.service"} {
			if _, err := os.Stat(filepath.Join(dir, name)); err != nil {
				t.Error(err)
			}
		}
		demo := exec.CommandContext(t.Context(), filepath.Join(dir, "edigw"), "demo", "--once", "--listen", "127.0.0.1:0", "--ops-listen", "127.0.0.1:0")
		demo.Dir = dir
		demo.Env = append(os.Environ(), "TMPDIR="+pgtest.Dir(t))
		if out, err := demo.CombinedOutput(); err != nil || !strings.Contains(string(out), "no second invoice") || strings.Contains(string(out), "✗") {
			t.Errorf("the demo ended with %v:\n%s", err, out)
		}
		checkManual(t, dir)
		checkBuildContext(t, dir)
		if !*compile {
			return
		}
		if !strings.HasPrefix(string(out), "edigw "+version+" ") {
			t.Errorf("wrong version: %s", out)
		}
		text, err := os.ReadFile(filepath.Join(dir, "edigw"))
		if err != nil {
			t.Fatal(err)
		}
		if strings.Contains(string(text), "/lib64/ld-linux") {
			t.Error("the program is not static")
		}
		if here, err := filepath.Abs(root); err != nil || strings.Contains(string(text), here) {
			t.Errorf("the binary contains its build directory %s: %v", here, err)
		}
	})
}

var (
	codeSpans    = regexp.MustCompile("(?s)```.*?```|`[^`\n]*`")
	markdownLink = regexp.MustCompile(`\]\(([^)\s#]+)[^)]*\)`)
)

// checkManual fails if the unpacked archive contains a Go test or a dead relative link.
func checkManual(t *testing.T, dir string) {
	t.Helper()
	links := 0
	err := fs.WalkDir(os.DirFS(dir), ".", func(name string, _ fs.DirEntry, err error) error {
		if strings.HasSuffix(name, "_test.go") {
			t.Errorf("the archive contains the test %s", name)
		}
		if err != nil || !strings.HasSuffix(name, ".md") {
			return err
		}
		text, err := os.ReadFile(filepath.Join(dir, name))
		for _, m := range markdownLink.FindAllStringSubmatch(codeSpans.ReplaceAllString(string(text), ""), -1) {
			if strings.Contains(m[1], ":") {
				continue // an absolute URL
			}
			links++
			target := filepath.Join(filepath.Dir(name), m[1])
			if _, err := os.Stat(filepath.Join(dir, target)); err != nil || !filepath.IsLocal(target) {
				t.Errorf("%s links to %s, which is not in the archive", name, m[1])
			}
		}
		return err
	})
	if err != nil || links < 50 {
		t.Errorf("checked %d links: %v", links, err)
	}
}

// checkBuildContext fails if the Containerfile copies a file that the unpacked archive lacks.
func checkBuildContext(t *testing.T, dir string) {
	t.Helper()
	for _, s := range stages(t, filepath.Join(dir, "Containerfile")) {
		for _, args := range s.instructions["COPY"] {
			if strings.HasPrefix(args[0], "--from=") {
				continue
			}
			for _, source := range args[:len(args)-1] {
				if _, err := os.Stat(filepath.Join(dir, source)); err != nil && !strings.HasPrefix(source, "--") {
					t.Errorf("stage %s copies %s, which is not in the archive", s.name, source)
				}
			}
		}
	}
}
