// Package ubl reads UBL 2.1 invoices, credit notes, despatch advices, orders, order changes and order responses. The
// writer is package internal/format/docwrite/ubl.
package ubl

import (
	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/en16931"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/mapping"
	"github.com/edigw/edigw/internal/format/xmlmap"
)

// Readers holds the reader of each message type.
var Readers = map[string]mapping.Reader{
	msgtype.UBLInvoice:        mapUBLInvoice,
	msgtype.UBLCreditNote:     mapUBLInvoice,
	msgtype.UBLDespatchAdvice: mapUBLDespatch,
	msgtype.UBLOrder:          mapUBLOrder,
	msgtype.UBLOrderChange:    mapUBLOrder,
	msgtype.UBLOrderResponse:  mapUBLOrder,
}

var binding = xmlmap.Binding{
	Fields: mapping.FieldNames{
		Amount:   []string{"LineExtensionAmount"},
		Quantity: []string{"InvoicedQuantity", "CreditedQuantity", "DeliveredQuantity", "Quantity"},
		Price:    []string{"PriceAmount"},
		Expiry:   []string{"BestBeforeDate", "ExpiryDate"},
		Due:      []string{"DueDate", "PaymentDueDate"},
	},
	KindOf:   xmlmap.ComponentKind,
	Cited:    xmlmap.ComponentCited,
	Profile:  en16931.Declared,
	Withheld: withheld,
}

// reader is the state of reading one document.
type reader struct{ *xmlmap.State }

func begin(ic *edi.Interchange, i int, b *edi.Body, class string, by *mapping.Reading) *reader {
	return &reader{xmlmap.Begin(&binding, ic, i, b, class, by)}
}

func withheld(root edi.Element) (sum model.Number) {
	for e := range root.All("WithholdingTaxTotal") {
		n, _ := xmlmap.ParseDecimal(e.Child("TaxAmount").Text()) // an invalid amount is absent
		sum = model.Add(sum, n)
	}
	return sum
}
