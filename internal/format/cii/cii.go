// Package cii reads UN/CEFACT Cross Industry Invoices, which include Factur-X and ZUGFeRD. The parser presents
// ZUGFeRD 1.0 under the names of D16B.
package cii

import (
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/en16931"
	"github.com/edigw/edigw/internal/format/mapping"
	"github.com/edigw/edigw/internal/format/xmlmap"
)

// Readers holds the reader of each message type.
var Readers = map[string]mapping.Reader{msgtype.CIIInvoice: mapCII}

var binding = xmlmap.Binding{
	Fields: mapping.FieldNames{
		Amount:   []string{"LineTotalAmount"},
		Quantity: []string{"BilledQuantity"},
		Price:    []string{"NetPriceProductTradePrice"},
		Due:      []string{"DueDateDateTime"},
	},
	CodedDates: true,
	KindOf:     xmlmap.ComponentKind,
	Cited:      xmlmap.ComponentCited,
	Profile:    en16931.Declared,
}

// reader is the state of reading one document.
type reader struct{ *xmlmap.State }

func begin(ic *edi.Interchange, i int, b *edi.Body, class string, by *mapping.Reading) *reader {
	return &reader{xmlmap.Begin(&binding, ic, i, b, class, by)}
}
