package posting

import (
	"github.com/edigw/edigw/edi/msgtype"
	"github.com/edigw/edigw/internal/doc/identity"
)

// MayRelate is the condition of the fast path. It reports, from two summaries, whether [Decide] has to consider a stored
// document. It is false for the common harmless cases: a number that another partner's supplier has, or
// that was used a year ago.
func MayRelate(stored, message *identity.Facts, scope identity.Scope) bool {
	return MayBeMisread(stored, message, scope) || identity.Compare(stored, message, scope).Verdict != identity.Different
}

// MayBeMisread reports whether a stored document that differs from the message could turn out to be the message, or its
// original, if its payload were read again under the current rules.
func MayBeMisread(stored, message *identity.Facts, scope identity.Scope) bool {
	if scope == identity.OtherPartner || stored.Test != message.Test ||
		msgtype.ClassOf(stored.Class).KeyClass() != msgtype.ClassOf(message.Class).KeyClass() {
		return false
	}
	return message.MayEqual(stored) ||
		stored.Number == message.Cut && (message.Corrects() || message.DaysFrom(stored) == 0)
}
