package cli

import (
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/api"
)

func TestSupplierRegisterOnTheCommandLine(t *testing.T) {
	t.Parallel()
	g := serveGateway(t)
	g.must(nil, "partners", "apply", "-f", "testdata/partners.yaml")
	const rows = "Vendor number;Name;Partner;IBAN\n70012;Acme;acme;DE89 3704 0044 0532 0130 00\n70013;Fernlow;;\n"
	list := func(args ...string) (all []api.Supplier) {
		g.must(&all, append([]string{"suppliers", "list", "-o", "json"}, args...)...)
		return all
	}

	bad := g.do("suppliers", "load", g.write("bad.csv", rows+"70014;Oakes;nobody;\n"))
	if bad.code != 1 || !strings.Contains(bad.stderr, "line 4") || len(list()) != 0 {
		t.Errorf("a file with a bad row: %+v; stored %v", bad, list())
	}
	var r api.SupplierLoadResult
	if g.must(&r, "suppliers", "load", g.write("suppliers.csv", rows), "-o", "json"); r.Added != 2 || len(r.Accounts) != 1 {
		t.Errorf("load: %+v", r)
	}
	if found := list("--search", "de89370400440532013000"); len(found) != 1 || found[0].VendorNumber != "70012" {
		t.Errorf("search by account: %+v", found)
	}
	if g.must(nil, "suppliers", "remove", "70012"); len(list()) != 1 {
		t.Errorf("after the removal: %+v", list())
	}
}
