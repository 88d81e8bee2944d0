package archive

import (
	"strings"
	"testing"

	"github.com/edigw/edigw/internal/doc/model"
)

func TestExportedOriginalsAreNamedBySupplierNumberAndFormat(t *testing.T) {
	for _, c := range []struct{ supplier, number, head, want string }{
		{"Müller & Söhne GmbH", "RE/2026/1", "%PDF-1.7", "Müller-Söhne-GmbH_RE-2026-1.pdf"},
		{"../..", "-1\n\\", "\ufeff\n<Invoice", "acme_1.xml"},
		{"", "1", "\xff\xfe<\x00", "acme_1.xml"},
		{strings.Repeat("東", 100), "1", "ISA*00", strings.Repeat("東", 26) + "_1.x12"},
		{"", "", "To: a@example.com\r\nFrom: b@example.com", "acme_original.eml"},
		{"", "1", "0\x82\x10\x00\x06\t*\x86H\x86\xf7\r\x01\x07\x02\xa0", "acme_1.p7m"},
		{"", "", "", "acme_original.dat"},
	} {
		d := &model.Document{Number: c.number, Supplier: model.Name{Name: c.supplier}}
		r := record{Partner: "acme", Documents: []document{documentOf(d.ID, d)}}
		if got := r.exportName([]byte(c.head)); got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}
