package documents

import (
	"github.com/edigw/edigw/documents/roles"
	"github.com/edigw/edigw/edi"
)

// Handler maps one message type to a Document.
type Handler struct {
	Type  string // 0065 of UNH, ST01: INVOIC, 810
	Class string

	// Map maps message i of ic to a document. The last argument holds the partner's settings; nil means the defaults.
	// If a finding has severity error, the message is rejected and the document is nil. Map does not retain the body
	// and does not panic on any input.
	Map func(ic *edi.Interchange, i int, b *edi.Body, by *Reading) (*Document, []*edi.Error)
}

// Reading holds a partner's mapping settings. The zero value means the defaults.
type Reading struct {
	Roles  *roles.Set        // the roles of qualifiers; nil selects a profile from the message
	Checks map[string]string // the action for each finding code; see package checks
}

// Handlers lists the mapped message types. Generic handles any other types that a partner is allowed to send.
func Handlers() []Handler {
	return []Handler{
		{Type: "INVOIC", Class: ClassInvoice, Map: mapInvoic},
		{Type: "DESADV", Class: ClassDespatch, Map: mapDesadv},
		{Type: "810", Class: ClassInvoice, Map: mapX810},
		{Type: "856", Class: ClassDespatch, Map: mapX856},
		{Type: edi.UBLInvoice, Class: ClassInvoice, Map: mapUBLInvoice},
		{Type: edi.UBLCreditNote, Class: ClassInvoice, Map: mapUBLInvoice},
		{Type: edi.UBLDespatchAdvice, Class: ClassDespatch, Map: mapUBLDespatch},
		{Type: edi.CIIInvoice, Class: ClassInvoice, Map: mapCII},
	}
}
