package cli

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/edigw/edigw/gateway"
)

func TestIngestPrintsWarnings(t *testing.T) {
	t.Parallel()
	g := serveGateway(t)
	g.must(nil, "partners", "apply", "-f", "testdata/partners.yaml")
	env, invoice := []string{"EDIGW_DATA_DIR=" + g.dir}, read(t, "testdata/invoice.edi")
	wrongTotal := strings.NewReplacer("REF000709", "REF000710", "RG-44", "RG-45", "MOA+77:119.01", "MOA+77:999.00").Replace(invoice)
	for _, text := range []string{invoice, wrongTotal} {
		var receipt struct {
			Files []struct {
				Answer struct{ Interchanges []gateway.InterchangeReceipt }
			}
		}
		r := edigw(t, text, env, "ingest", "-", "--partner", "acme")
		asJSON := edigw(t, text, env, "ingest", "-", "--partner", "acme", "-o", "json")
		if err := json.Unmarshal([]byte(asJSON.out), &receipt); err != nil || r.code != exitOK {
			t.Fatalf("exit %d, %v: %s%s", r.code, err, r.out, r.stderr)
		}
		warnings := 0
		for _, f := range receipt.Files[0].Answer.Interchanges[0].Findings {
			if f.Severity != "warning" {
				continue
			}
			if warnings++; !strings.Contains(r.stderr, "("+f.Code+")") {
				t.Errorf("warning %s is missing from:\n%s", f.Code, r.stderr)
			}
		}
		if strings.Count(r.stderr, "\n") != warnings || text == wrongTotal && warnings == 0 {
			t.Errorf("the receipt has %d warnings, and the output is:\n%s", warnings, r.stderr)
		}
	}
}
