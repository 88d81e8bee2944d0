package cli

import (
	"strings"
	"testing"
)

func TestHealth(t *testing.T) {
	t.Parallel()
	g := serveGatewayOn(t, notDurable(withMonths(t)))
	t.Run("a gateway that runs says that it answers", func(t *testing.T) {
		if r := g.do("system", "health", "--live"); r.code != 0 || r.out != "ok\n" {
			t.Errorf("exit %d, %q %s", r.code, r.out, r.stderr)
		}
	})
	t.Run("what is not ready fails with what is wrong", func(t *testing.T) {
		// The tests' PostgreSQL does not flush, which is never ready.
		if r := g.do("system", "health"); r.code != 1 || !strings.Contains(r.stderr, "503") || !strings.Contains(r.stderr, "[-] durability: fsync and full_page_writes off: ") {
			t.Errorf("exit %d, %q %s", r.code, r.out, r.stderr)
		}
	})
	t.Run("where none runs it fails", func(t *testing.T) {
		if r := edigw(t, "", []string{"EDIGW_DATA_DIR=" + t.TempDir()}, "system", "health"); r.code != 1 || !strings.Contains(r.stderr, "no gateway found") {
			t.Errorf("exit %d, %q", r.code, r.stderr)
		}
	})
}
