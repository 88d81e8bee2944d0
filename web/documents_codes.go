package web

import (
	"cmp"
	"strings"

	"github.com/edigw/edigw/internal/api/locale"
	"github.com/edigw/edigw/internal/doc/model"
)

// TaxCategory names a code of UNTDID 5305. X12 has other codes, which are shown as they are.
func (d documentView) TaxCategory(code string) string {
	if model.FormatOf(d.MessageType) == model.FormatX12 {
		return code
	}
	return cmp.Or(locale.Optional("tax_category."+code), code)
}

// specificationName names the profile that an XML invoice declares (BT-24).
func specificationName(id string) string {
	for _, part := range []string{"xrechnung", "peppol", "factur-x", "zugferd", "en16931"} { // the most specific first
		if strings.Contains(id, part) {
			return wordOf("specification", part)
		}
	}
	return id
}
