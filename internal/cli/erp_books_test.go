//go:build integration

package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/api"
)

func TestBooksAreImportedFromAFile(t *testing.T) {
	g := serveGateway(t, "--allow-targets", "127.0.0.1")
	g.must(nil, "partners", "apply", "-f", "testdata/partners.yaml")
	g.must(nil, "erp", "set", "books", "--kind", "http", "url=http://127.0.0.1:1/unused", "--three-way-match", "off")
	file := filepath.Join(t.TempDir(), "ledger.csv")
	if err := os.WriteFile(file, []byte("Vendor number;XQ7;Invoice date;Amount\n70012;RE 1;01/02/2026;1.190\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	r := g.must(nil, "erp", "import", "books", "invoices", file, "--column", "number=XQ7", "--dates", "dmy", "--decimal", ",")
	if !strings.Contains(r.out, "RE 1") || !strings.Contains(r.out, "1190") {
		t.Errorf("the sample or the sum is missing from %s", r.out)
	}
	invalid := scanFolder(t, "a.csv", scanLedger+"Acme,RE-2,2026-11-27,\n,RE-3,2026-11-27,5\n")
	r = g.do("erp", "import", "books", "invoices", filepath.Join(invalid, "a.csv"))
	if r.code == exitOK || !strings.Contains(r.stderr, "row 3") || !strings.Contains(r.stderr, "row 4") {
		t.Errorf("want both invalid rows, got %+v", r)
	}
	var d api.ERPDestination
	g.must(&d, "erp", "show", "books", "-o", "json")
	if *d.ThreeWay || len(d.Books.Kinds) != 1 || d.Books.Kinds[0].Records != 1 {
		t.Errorf("three-way match %v, books %+v", *d.ThreeWay, d.Books)
	}
}
