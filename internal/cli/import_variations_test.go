//go:build integration

package cli

import (
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/api"
)

func TestImportReportsRowsThatCannotMatch(t *testing.T) {
	t.Parallel()
	g := serveGateway(t)
	g.must(nil, "partners", "apply", "-f", "testdata/partners.yaml")
	path := importFile(t,
		"partner, kind, class, type, number, date,",
		"acme, document, invoice, 380, F2901, 2026,",
		",,,,,,",
		"acme, documnet, invoice, 380, F2902, 2026,",
		"acme, document, invoce, 380, F2903, 2026,",
		"acme, document, invoice, INVOIC, F2904, 2026,",
		"acme, document, invoice, 380, 2.02612E+13, 2026,",
		"ACME, Document, Invoice, 380, F2905, 27.11.2026,")
	r := g.do("messages", "imports", "run", "-o", "json", path)
	var im api.ImportedRows
	decode(t, r.out, &im)
	if r.code != exitPartly || im.Added != 2 || im.Faulty != 4 {
		t.Errorf("exit %d, %+v", r.code, im.ImportCounts)
	}
	for _, want := range []string{":4: kind: ", ":5: class: ", ":6: type: ", ":7: number: "} {
		if !strings.Contains(r.stderr, path+want) {
			t.Errorf("%q is missing in\n%s", want, r.stderr)
		}
	}
	for _, number := range []string{"F2901", "F2905"} {
		g.sendAs(renumbered(t, "N"+number, number, "100.00"))
		if r := g.must(nil, "documents", "list", "--number", number); strings.Contains(r.out, number) {
			t.Errorf("imported invoice %s was posted again", number)
		}
	}
}
