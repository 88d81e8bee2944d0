package ubl

import (
	"github.com/edigw/edigw/internal/doc/codelist"
	"github.com/edigw/edigw/internal/doc/model"
	"github.com/edigw/edigw/internal/format/draft"
)

// unitCode returns the unit of a quantity in line i, and remarks on one that EN 16931 does not allow.
func (o *out) unitCode(code, term string, i int) string {
	if code = UnitCode(model.FormatOf(o.d.MessageType), code); code != "" && !codelist.Units.Has(code) {
		o.add(Missing, term, i, "a unit of UN/ECE Recommendation 20 or 21; the unit is written as it was sent")
	}
	return code
}

// UnitCode returns the code that is written for a unit in a document of the given format.
func UnitCode(format model.Format, code string) string {
	if format == model.FormatX12 {
		code = draft.PackageUnit(code)
	}
	return unit(code)
}

// unit gives a code of UN/ECE Recommendation 20 (BR-CL-23) for one that is not, where
// there is one that says the same: PCE, a piece, of older directories is H87, and a
// package of Recommendation 21 stands behind an X. Any other is as it was sent.
func unit(code string) string {
	switch code {
	case "PCE":
		return "H87"
	case "BG", "BX", "CT", "PK": // bag, box, carton, package: the same in X12's 355
		return "X" + code
	}
	return code
}
