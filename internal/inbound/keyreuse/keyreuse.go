// Package keyreuse decides whether a drift consists of new interchanges under a used control reference. The queue groups
// drifts by this rule and the gateway releases them by it, so a retry posts nothing that the group's action would keep.
package keyreuse

import (
	"slices"

	"github.com/edigw/edigw/compare"
	"github.com/edigw/edigw/dedup"
)

// MessagesChange is the element of dedup.Review.Changes for whole messages that were added or removed. A payload without
// an original has it only if its documents are new, and otherwise has no changes.
const MessagesChange = "messages"

// Explains reports whether every payload of an alert was found, when it was held, to have only other documents than
// the original, and none was found to change the payment details.
func Explains(a *dedup.Alert) bool {
	review, classes := a.Review(), a.Classes()
	changesPayment := slices.Contains(review.Changes, string(compare.Account)) ||
		slices.Contains(review.Changes, string(compare.Payee))
	mixesClasses := slices.ContainsFunc(classes, func(class string) bool { return class != a.Class })
	if changesPayment || mixesClasses {
		return false
	}
	if a.Class == string(compare.OriginalPurged) {
		coversEveryPayload := 1+review.Merged >= max(a.DigestsSeen(), len(classes))
		return coversEveryPayload && slices.Contains(review.Changes, MessagesChange)
	}
	return a.Class == string(compare.DifferentDocument)
}
