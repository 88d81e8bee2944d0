//go:build integration && long

package cli

import (
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/testkit"
	"github.com/edigw/edigw/internal/testkit/site"
)

var (
	tracedSync   = regexp.MustCompile(`fsync\(\d+<([^>]+)>`)
	tracedRename = regexp.MustCompile(`renameat2?\([^"]*"([^"]+)"[^"]*"([^"]+)"`)
)

// A file survives a power failure if it was synced before it got its name, and its directory afterwards.
func TestPasswordAndBackupAreOnDisk(t *testing.T) {
	t.Parallel()
	if _, err := exec.LookPath("strace"); err != nil {
		t.Fatalf("%v; run: test/install strace", err)
	}
	m := newMachine(t)
	p := site.Program{Binary: testkit.Binary(t), DataDir: m.data}
	expectOnDisk := func(args []string, files ...string) {
		t.Helper()
		log := m.root + "/trace"
		cmd := exec.Command("strace", slices.Concat([]string{"-f", "--seccomp-bpf", "-y", "-s", "4096", "-o", log,
			"-e", "trace=fsync,renameat,renameat2", p.Binary}, args)...)
		cmd.Env = p.Command().Env
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%v: %v\n%s", args, err, out)
		}
		synced, named, onDisk := map[string]bool{}, map[string]bool{}, map[string]bool{}
		for line := range strings.Lines(read(t, log)) {
			if call := tracedRename.FindStringSubmatch(line); call != nil {
				named[call[2]] = synced[call[1]]
				onDisk[call[2]] = false
			} else if call := tracedSync.FindStringSubmatch(line); call != nil {
				synced[call[1]] = true
				for file, whole := range named {
					onDisk[file] = onDisk[file] || whole && filepath.Dir(file) == call[1]
				}
			}
		}
		for _, file := range files {
			if !onDisk[file] {
				t.Errorf("%v: %s may not be on disk", args, file)
			}
		}
	}
	expectOnDisk([]string{"demo", "--once"}, m.data+"/postgres/password", m.data+"/demo-master.key", m.data+"/api.json")
	expectOnDisk([]string{"database", "backup", m.root + "/b"}, m.root+"/b/backup.json", m.root+"/b/password")
}
