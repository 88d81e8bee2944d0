package partners

import (
	"slices"

	"github.com/edigw/edigw/edi"
)

var (
	// segmentTypes are the mapped EDIFACT and X12 types, sorted. Earlier releases stored this list as the default.
	segmentTypes = []string{"810", "856", "DESADV", "INVOIC"}
	xmlTypes     = []string{edi.CIIInvoice, edi.UBLCreditNote, edi.UBLDespatchAdvice, edi.UBLInvoice}
)

// defaultTypes returns every mapped message type, sorted.
func defaultTypes() []string {
	return slices.Sorted(slices.Values(slices.Concat(segmentTypes, xmlTypes)))
}
