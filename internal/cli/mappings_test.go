//go:build integration

package cli

import (
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/api"
)

func TestMappingsOnTheCommandLine(t *testing.T) {
	t.Parallel()
	g := serveGateway(t)
	g.must(nil, "partners", "apply", "-f", "testdata/partners.yaml")
	const rows = "Kind;Partner;Code;Target\nunit;;KAR;XCT\nitem;acme;K-7;P-1007\n"
	list := func(args ...string) (all []api.Mapping) {
		g.must(&all, append([]string{"suppliers", "mappings", "list", "-o", "json"}, args...)...)
		return all
	}

	bad := g.do("suppliers", "mappings", "load", g.write("bad.csv", rows+"unit;;Sack;bag\n"))
	if bad.code != 1 || !strings.Contains(bad.stderr, "line 4") || len(list()) != 0 {
		t.Errorf("a file with a bad row: %+v; stored %v", bad, list())
	}
	var r api.MappingLoadResult
	if g.must(&r, "suppliers", "mappings", "load", g.write("mappings.csv", rows), "-o", "json"); r.Added != 2 {
		t.Errorf("load: %+v", r)
	}
	g.must(nil, "suppliers", "mappings", "set", "unit", "kar", "XBX")
	if found := list("--kind", "unit"); len(found) != 1 || found[0].Target != "XBX" {
		t.Errorf("after the change: %+v", found)
	}
	if g.must(nil, "suppliers", "mappings", "remove", "item", "k-7", "--partner", "acme"); len(list()) != 1 {
		t.Errorf("after the removal: %+v", list())
	}
}
