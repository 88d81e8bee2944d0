package identity

import (
	"slices"

	"github.com/edigw/edigw/internal/doc/model"
)

// hasBillableAdjustment reports whether a line has an allowance or charge that counts, or that only the invoice's total has
// shown to be informational. Releases up to 0.7 listed the latter among those that count, and stored fingerprints must not change.
func hasBillableAdjustment(l *model.Line) bool {
	isMarkedInformational := func(a model.AllowanceCharge) bool {
		const tax, termsDiscount = "TX", "95" // UNTDID 7161 and 5189
		return model.SettledOutside(&a) || a.Code == tax || a.Code == termsDiscount
	}
	d := l.Detail
	return d != nil && (len(d.AllowanceCharges) > 0 ||
		slices.ContainsFunc(d.InformationalCharges, func(a model.AllowanceCharge) bool { return !isMarkedInformational(a) }))
}
