package complete

import (
	"fmt"
	"testing"

	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/payables/suppliers"
	"github.com/edigw/edigw/internal/testkit/advice"
	"github.com/edigw/edigw/partners"
)

func TestAdviceIsReadBackFromItsUBL(t *testing.T) {
	t.Parallel()
	for _, format := range advice.Formats {
		read := func(text []byte) *model.Document {
			return documentsIn(t, model.ClassDespatch, string(format), text)[0].document
		}
		sent := advice.Example(format, 1)
		in := Input{Document: read([]byte(sent.Text("ACME", 1))), Organisation: partners.OrganisationSpec{ID: "north"}, HasRegister: true,
			Mappings: []Mapping{{Kind: Item, Code: advice.GTIN(1), Target: "<B&1>"}}}
		if r := Advice(in); r.Complete() {
			t.Errorf("%s: an advice from an unregistered supplier is complete", format)
		}
		in.Supplier = &suppliers.Supplier{VendorNumber: "70012", Name: "Acme"}
		d := read(Advice(in).UBL)
		if d.Number != sent.Number || d.Supplier.ID != sent.Supplier || len(d.Lines) != 2 || d.Lines[0].BuyerItem != "<B&1>" {
			t.Fatalf("%s: the file has %+v", format, d)
		}
		for i, p := range sent.Pallets {
			l := d.Lines[i]
			got := fmt.Sprintln(l.OrderReference, l.GTIN, l.Quantity)
			if want := fmt.Sprintln(sent.Order, advice.GTIN(p.Item), p.Pieces); got != want {
				t.Errorf("%s: got the line %q, want %q", format, got, want)
			}
			if format != advice.VDA && (l.Package == 0 || d.Packages[l.Package-1].SSCC != p.Label) { // VDA has its own labels
				t.Errorf("%s: line %d is in package %d of %+v", format, i+1, l.Package, d.Packages)
			}
		}
	}
}
