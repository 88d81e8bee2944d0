//go:build integration

package cli

import (
	"bytes"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/testkit/pgtest"
	"github.com/edigw/edigw/internal/testkit/wait"
)

func TestArchiveOnTheCommandLine(t *testing.T) {
	t.Parallel()
	folder, export := t.TempDir(), filepath.Join(t.TempDir(), "originals.tar")
	g := serveGateway(t, "--archive", folder, "--archive-delay", "0s")
	g.must(nil, "partners", "apply", "-f", "testdata/partners.yaml")
	g.must(nil, "ingest", "testdata/invoice.edi", "--partner", "acme")
	wait.Until(t, "the invoice is archived", func() bool {
		return strings.Contains(g.must(nil, "archive", "status").out, "1 in 1 pack")
	})
	g.must(nil, "archive", "verify")
	g.must(nil, "archive", "export", "--partner", "acme", "--output-file", export)
	invoice, err := os.ReadFile("testdata/invoice.edi")
	if err != nil {
		t.Fatal(err)
	}
	if tar, err := os.ReadFile(export); err != nil || !bytes.Contains(tar, invoice) {
		t.Errorf("the export lacks the invoice: %v", err)
	}

	packs, err := filepath.Glob(filepath.Join(folder, "acme/*/*/*.zip"))
	if err != nil || len(packs) != 1 {
		t.Fatalf("packs: %v, %v", packs, err)
	}
	if err := os.Remove(packs[0]); err != nil {
		t.Fatal(err)
	}
	if r := g.do("archive", "verify"); r.code != 1 || !strings.Contains(r.out, filepath.Base(packs[0])) {
		t.Errorf("verify: %+v", r)
	}
	if _, failed := failedDoctorChecks(t, t.TempDir(), "--database-url", g.url)["archive"]; !failed {
		t.Error("doctor does not report the missing object")
	}
	g.must(nil, "archive", "export", "--output-file", export) // the payload is still in the database
	if _, err := pgtest.Pool(t, g.url).Exec(t.Context(), `delete from payload`); err != nil {
		t.Fatal(err)
	}
	if r := g.do("archive", "export", "--output-file", export); r.code != 1 {
		t.Errorf("an incomplete export: %+v", r)
	}
	if tar, err := os.ReadFile(export); err != nil || !bytes.Contains(tar, []byte(filepath.Base(packs[0]))) {
		t.Errorf("the export does not name the missing pack: %v", err)
	}
}

func TestDoctorWarnsOfASettingThatDeletesOriginals(t *testing.T) {
	t.Parallel()
	g := serveGateway(t)
	g.must(nil, "partners", "apply", "-f", "testdata/partners.yaml")
	for _, c := range []struct {
		setting string
		warns   bool
		inForce string
	}{
		{"retention.payloads=", false, "4026d\n"},
		{"retention.payloads=730d", false, "4026d\n"},
		{"retention.payloads=30d", false, "4026d\n"},
		{"retention.originals=30d", true, "4026d until"},
		{"retention.originals=3660d", false, "4026d until"},
		{"retention.payloads=5000d", false, "5000d\n"},
		{"retention.at_most=4500d", false, "5000d until .*, then 4500d\n"},
	} {
		g.must(nil, "partners", "set", "acme", c.setting)
		if out := g.must(nil, "retention", "show", "acme").out; !regexp.MustCompile(`originals +\w+ +\w+ +` + c.inForce).MatchString(out) {
			t.Errorf("%s: want %q in force\n%s", c.setting, c.inForce, out)
		}
		if out := g.do("doctor", "--database-url", g.url).out; strings.Contains(out, "WARN  retention") != c.warns {
			t.Errorf("%s: want a warning: %v\n%s", c.setting, c.warns, out)
		}
	}
}

func TestAMissingArchiveFolderIsReportedUntilItExists(t *testing.T) {
	t.Parallel()
	folder := filepath.Join(t.TempDir(), "unmounted")
	g := serveGateway(t, "--archive", folder, "--archive-delay", "0s")
	wait.Until(g.t, "archive status fails", func() bool { return g.do("archive", "status").code == 1 })
	if items := g.queued("archive"); len(items) != 1 || !strings.Contains(items[0].Summary, folder) {
		t.Errorf("the queue has %+v", items)
	}
	if !g.failsCheck("archive") {
		t.Error("the overview has no failed check")
	}
	if err := os.Mkdir(folder, 0o700); err != nil {
		t.Fatal(err)
	}
	wait.Until(g.t, "the archive resumes", func() bool { return g.do("archive", "status").code == 0 && len(g.queued("archive")) == 0 })
}
