package documents

import (
	"fmt"

	"github.com/edigw/edigw/edi"
	"github.com/edigw/edigw/internal/doc/model"
)

// Elsewhere returns the CodeElsewhere finding for u, which also occurs in the despatch advice with the given number
// and date.
func Elsewhere(u model.Unit, number, day string) *edi.Error {
	return &edi.Error{Code: model.CodeElsewhere, Severity: edi.SeverityNote, Location: u.At,
		Text: fmt.Sprintf("SSCC %s also occurs in despatch advice %s, dated %s", u.SSCC, model.Shorten(number), day)}
}
