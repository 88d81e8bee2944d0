package documents

import (
	"os"
	"testing"

	"github.com/google/uuid"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/format/readers"
	"github.com/edigw/edigw/internal/format/xmldoc"
)

func TestUBLDespatchIsFoundByEveryBatchAndSSCC(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile("testdata/xml/despatch-levels.xml")
	if err != nil {
		t.Fatal(err)
	}
	r, payload := row(t, "desadv-d96a.edi"), edi.Bytes(text)
	ic, err := xmldoc.Split(payload, 0, nil)
	if err == nil {
		err = xmldoc.Scan(payload, ic, func(i int, b *edi.Body) error {
			r.Document, _ = readers.Map(ic, i, b, nil)
			return nil
		})
	}
	if err != nil {
		t.Fatal(err)
	}
	pool := testPool(t)
	r.Document.ID = newID(t)
	write(t, pool, "acme", r)
	for _, f := range []Filter{
		{Batch: "L-LINE"}, {Batch: "L-GOODS"}, {Batch: "L-PROPERTY"}, {Batch: "L-PACKAGE"}, {Batch: "L-SHIPMENT"},
		{SSCC: "395200010000000004"}, {SSCC: "395200010000000011"}, {SSCC: "395200010000000028"}, {SSCC: "395200010000000035"},
		{SSCC: "395200010000000042"}, {SSCC: "395200010000000059"}, {SSCC: "395200010000000066"},
	} {
		f.Partner = "acme"
		if got := found(t, Store{Pool: pool}, map[uuid.UUID]string{r.Document.ID: "LS-31"}, f); got != "LS-31" {
			t.Errorf("%s%s found %q", f.Batch, f.SSCC, got)
		}
	}
}
